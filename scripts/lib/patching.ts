// Replaces text in dependencies while they are bundled. After an upgrade, a replacement might silently match nothing.

import { readFileSync } from "node:fs";
import type { Plugin } from "esbuild";
import { UserError } from "./say.ts";

type Patch = readonly [files: RegExp, from: string | RegExp, to: string];

/** By the name of the plugin. */
const unmatchedOf = new Map<string, ReadonlySet<Patch>>();

export function patching(name: string, patches: readonly Patch[]): Plugin {
  const unmatched = new Set(patches);
  unmatchedOf.set(name, unmatched);
  const filter = new RegExp(patches.map(([files]) => files.source).join("|"));
  function patched(path: string) {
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

/** Call this after all bundles, because each has only some of the dependencies. */
export function requireMatches(plugins: readonly Plugin[]) {
  const misses = plugins.flatMap(({ name }) =>
    [...(unmatchedOf.get(name) ?? [])].map(([files, from]) => `${name}: ${from} in ${files}`),
  );
  if (misses.length > 0)
    throw new UserError(`a dependency no longer has this text; adapt scripts/lib/bundle-plugins.ts:\n${misses.join("\n")}`);
}
