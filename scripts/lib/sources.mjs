// @ts-check
// Tells whether a build is still that of its sources. The contents decide, because a ZIP, a copy or a wrong clock can
// give a changed file any time.
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { inRoot, packageNames, root } from "./paths.mjs";
import { saveTimes, timesOf } from "./untouched.cjs";

/**
 * Something that is built. Its paths are relative to the root.
 * @typedef {object} Product
 * @property {readonly string[]} sources files and folders
 * @property {readonly string[]} needs it is not built if one of these is missing
 * @property {string} stamp the file with the `Stamp` of its last build
 *
 * Two hashes of all sources.
 * @typedef {object} Stamp
 * @property {string} contents
 * @property {string} marks of their sizes and times. While these stay the same, nobody has to read the files.
 */

const inPackages = (/** @type {string[]} */ ...names) =>
  packageNames.flatMap((each) => names.map((name) => `packages/${each}/${name}`));

/** @type {Product} */
export const program = {
  sources: [
    ...["package.json", "pnpm-lock.yaml", "tsconfig.base.json", "tsconfig.page.json", "biome.json"],
    ...["scripts/build.mjs", "scripts/lib", "adapters"],
    ...inPackages("src", "package.json", "tsconfig.json"),
  ],
  needs: ["packages/cli/oclif.manifest.json", "packages/cli/bundle/start.cjs", "node_modules/esbuild"],
  stamp: "packages/cli/bundle/sources.json",
};

/** @type {Product} */
export const tests = {
  sources: [...program.sources, ...["tsconfig.test.json", "test", "bench"], ...inPackages("test")],
  needs: ["build/test/test/support/hooks.js", "build/rules/files.json", ...inPackages("dist/.tsbuildinfo")],
  stamp: "packages/cli/bundle/test-sources.json",
};

/** What editors, Python and the builds of adapters leave beside the sources. */
const LEFTOVER = /\/\.|~$|\/__pycache__$|^adapters\/.*\/(?:target|replica|bft-test)$/;

/**
 * @param {string} folder
 * @returns {string[]}
 */
function filesBelow(folder) {
  return readdirSync(`${root}/${folder}`, { withFileTypes: true }).flatMap((entry) => {
    const name = `${folder}/${entry.name}`;
    if (LEFTOVER.test(name)) return [];
    return entry.isDirectory() ? filesBelow(name) : [name];
  });
}

const statOf = (/** @type {string} */ name) => statSync(`${root}/${name}`, { throwIfNoEntry: false });

/**
 * @param {Product} product
 * @param {(name: string, stats: import("node:fs").Stats) => string | Buffer} describe
 */
function hashOf({ sources }, describe) {
  const hash = createHash("sha256");
  for (const name of sources.flatMap((source) => (statOf(source)?.isDirectory() ? filesBelow(source) : source))) {
    const stats = statOf(name);
    if (stats?.isFile()) hash.update(`${name}\0${stats.size}\0`).update(describe(name, stats));
  }
  return hash.digest("hex");
}

/**
 * Changes whenever a source is written. A program can set the time of a modification, but not `ctime`.
 * @param {Product} product
 */
export function marksOf(product) {
  return hashOf(product, (_, { mtimeMs, ctimeMs }) => `${mtimeMs} ${ctimeMs}`);
}

/**
 * @param {string} name
 * @returns {string[]} the file, or the folder and all below it
 */
function namesFrom(name) {
  if (!statOf(name)?.isDirectory()) return [name];
  const inside = readdirSync(`${root}/${name}`).map((each) => `${name}/${each}`);
  return [name, ...inside.filter((each) => !LEFTOVER.test(each)).flatMap(namesFrom)];
}

/** Like `isUntouched(program)`. If that is true, the quick check of untouched.cjs passes from then on. */
export function confirmUntouched() {
  // Take the times first, so that an edit during the comparison makes the quick check fail.
  const times = timesOf([...program.sources.flatMap(namesFrom), ...program.needs, program.stamp]);
  if (!isUntouched(program)) return false;
  try {
    saveTimes(times);
  } catch {
    // The clone belongs to somebody else.
  }
  return true;
}

/**
 * @param {Product} product
 * @returns {Stamp}
 */
export function stampOf(product) {
  return { marks: marksOf(product), contents: hashOf(product, (name) => readFileSync(inRoot(name))) };
}

/**
 * @param {Product} product
 * @param {Stamp} stamp
 */
export function saveStamp(product, stamp) {
  writeFileSync(inRoot(product.stamp), JSON.stringify(stamp));
}

/**
 * @param {Product} product
 * @returns {Stamp | null} null if it is missing or half written
 */
function savedStamp(product) {
  try {
    return JSON.parse(readFileSync(inRoot(product.stamp), "utf8"));
  } catch {
    return null;
  }
}

/**
 * True if no source has been written since the last build.
 * @param {Product} product
 */
export function isUntouched(product) {
  return isThere(product) && savedStamp(product)?.marks === marksOf(product);
}

/**
 * True if the last build was made from these contents.
 * @param {Product} product
 * @param {Stamp} stamp
 */
export function isBuiltFrom(product, { contents }) {
  return isThere(product) && savedStamp(product)?.contents === contents;
}

/** @param {Product} product */
export function isThere({ needs }) {
  return needs.every((name) => existsSync(inRoot(name)));
}
