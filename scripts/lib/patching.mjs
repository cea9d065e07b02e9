// @ts-check
// Replaces text in dependencies while they are bundled. After an upgrade, a replacement might silently match nothing.
import { readFileSync } from "node:fs";
import { UserError } from "./say.mjs";

/**
 * @typedef {readonly [files: RegExp, from: string | RegExp, to: string]} Patch
 * @typedef {import("esbuild").Plugin} Plugin
 */

/** By the name of the plugin. @type {Map<string, ReadonlySet<Patch>>} */
const unmatchedOf = new Map();

/**
 * @param {string} name
 * @param {readonly Patch[]} patches
 * @returns {Plugin}
 */
export function patching(name, patches) {
  const unmatched = new Set(patches);
  unmatchedOf.set(name, unmatched);
  const filter = new RegExp(patches.map(([files]) => files.source).join("|"));
  /** @param {string} path */
  function patched(path) {
    let text = readFileSync(path, "utf8");
    for (const patch of patches.filter(([files]) => files.test(path))) {
      const changed = text.replace(patch[1], patch[2]);
      if (changed !== text) unmatched.delete(patch);
      text = changed;
    }
    return text;
  }
  return { name, setup: (build) => build.onLoad({ filter }, ({ path }) => ({ contents: patched(path) })) };
}

/**
 * Call this after all bundles, because each has only some of the dependencies.
 * @param {readonly Plugin[]} plugins
 */
export function requireMatches(plugins) {
  const misses = plugins.flatMap(({ name }) =>
    [...(unmatchedOf.get(name) ?? [])].map(([files, from]) => `${name}: ${from} in ${files}`),
  );
  if (misses.length > 0)
    throw new UserError(`a dependency no longer has this text; adapt scripts/lib/bundle-plugins.mjs:\n${misses.join("\n")}`);
}
