// Tells whether a build is still that of its sources. The contents decide, because a ZIP, a copy or a wrong clock can
// give a changed file any time.

import { createHash } from "node:crypto";
import type { Stats } from "node:fs";
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { inRoot, packageNames, root } from "./paths.ts";
import { saveTimes, timesOf } from "./untouched.cjs";

/** Two hashes of all sources. */
interface Stamp {
  readonly contents: string;
  /** Of their sizes and times. While these stay the same, nobody has to read the files. */
  readonly marks: string;
}

/** Files and folders, relative to the root. */
const SOURCES = [
  ...["package.json", "pnpm-lock.yaml", "tsconfig.json", "tsconfig.base.json", "biome.json"],
  ...["scripts/build.ts", "scripts/lib", "adapters"],
  ...packageNames.flatMap((name) => [`packages/${name}/src`, `packages/${name}/package.json`]),
];
/** The program is not built if one of these is missing. */
const NEEDED = ["packages/cli/oclif.manifest.json", "packages/cli/bundle/start.cjs", "node_modules/esbuild"];
/** The file with the `Stamp` of the last build. */
export const STAMP = "packages/cli/bundle/sources.json";

/** What editors, Python and the builds of adapters leave beside the sources. */
const LEFTOVER = /\/\.|~$|\/__pycache__$|^adapters\/.*\/(?:target|replica|bft-test)$/;

function filesBelow(folder: string): string[] {
  return readdirSync(`${root}/${folder}`, { withFileTypes: true }).flatMap((entry) => {
    const name = `${folder}/${entry.name}`;
    if (LEFTOVER.test(name)) return [];
    return entry.isDirectory() ? filesBelow(name) : [name];
  });
}

const statOf = (name: string) => statSync(`${root}/${name}`, { throwIfNoEntry: false });

function hashOf(sources: readonly string[], describe: (name: string, stats: Stats) => string | Buffer) {
  const hash = createHash("sha256");
  for (const name of sources.flatMap((source) => (statOf(source)?.isDirectory() ? filesBelow(source) : source))) {
    const stats = statOf(name);
    if (stats?.isFile()) hash.update(`${name}\0${stats.size}\0`).update(describe(name, stats));
  }
  return hash.digest("hex");
}

/**
 * Changes whenever a source is written. A program can set the time of a modification, but not `ctime`.
 * @param others further files and folders
 */
export function marksOf(others: readonly string[] = []) {
  return hashOf([...SOURCES, ...others], (_, { mtimeMs, ctimeMs }) => `${mtimeMs} ${ctimeMs}`);
}

/** @returns the file, or the folder and all below it */
function namesFrom(name: string): string[] {
  if (!statOf(name)?.isDirectory()) return [name];
  const inside = readdirSync(`${root}/${name}`).map((each) => `${name}/${each}`);
  return [name, ...inside.filter((each) => !LEFTOVER.test(each)).flatMap(namesFrom)];
}

/** Like `isUntouched()`. If that is true, the quick check of untouched.cjs passes from then on. */
export function confirmUntouched() {
  // Take the times first, so that an edit during the comparison makes the quick check fail.
  const times = timesOf([...SOURCES.flatMap(namesFrom), ...NEEDED, STAMP]);
  if (!isUntouched()) return false;
  try {
    saveTimes(times);
  } catch {
    // The clone belongs to somebody else.
  }
  return true;
}

export function stampOf(): Stamp {
  return { marks: marksOf(), contents: hashOf(SOURCES, (name) => readFileSync(inRoot(name))) };
}

export function saveStamp(stamp: Stamp) {
  writeFileSync(inRoot(STAMP), JSON.stringify(stamp));
}

/** @returns null if it is missing or half written */
function savedStamp(): Stamp | null {
  try {
    return JSON.parse(readFileSync(inRoot(STAMP), "utf8"));
  } catch {
    return null;
  }
}

/** True if no source has been written since the last build. */
export function isUntouched() {
  return isThere() && savedStamp()?.marks === marksOf();
}

/** True if the last build was made from these contents. */
export function isBuiltFrom({ contents }: Stamp) {
  return isThere() && savedStamp()?.contents === contents;
}

export function isThere() {
  return NEEDED.every((name) => existsSync(inRoot(name)));
}
