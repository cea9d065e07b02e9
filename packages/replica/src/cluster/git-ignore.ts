// Keeps a cluster out of git. The patterns list bft's names, so that git still sees the user's files beside them.

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { orNull } from "@bft/basics/errors";
import { namesIn, replaceFile } from "@bft/basics/files";
import { beginsLike } from "@bft/basics/own-files";
import { distinct, range } from "@bft/core";
import { contentOf, removeOwn } from "./own-files.ts";
import { CLUSTER, GIT_IGNORE_HEAD, gitIgnoreEnd, isGitIgnore, KEY, KEYS, type OwnName } from "./own-names.ts";
import { ClusterPaths, replicaKeyFiles } from "./paths.ts";

const GIT_IGNORE = ".gitignore";

/** Users have files with these names, too. So they are ignored only in a cluster that has such a file. */
const COMMON = ["protocol.js", "service.js", "initial-state"];
/** These names occur rarely, or only for a moment, and hold no secret that `keys/.gitignore` doesn't cover. */
const RARE = /^(?:\.gitignore|successor|converted|lies|initial-state\.new)$|%(?:\.new)?$/;

const DIGITS_MAX = { id: 3, instance: 6 };

function patternsOf(row: OwnName, above = "/"): readonly string[] {
  if (RARE.test(row.name)) return [];
  const isShared = row.kind === "folder" && row.isOwn === undefined;
  if (isShared) return row.names.flatMap((each) => patternsOf(each, `${above}${row.name}/`));
  // Git has no pattern for a number of any length, and `client-[0-9]*.json` would also match `client-1-notes.json`.
  const lengths = row.name.includes("#") ? range(row.name === "#" ? DIGITS_MAX.instance : DIGITS_MAX.id, 1) : [0];
  const names = lengths.map((length) => row.name.replace("#", "[0-9]".repeat(length)));
  return names.map((name) => above + name.replaceAll("#", "[0-9]*").replaceAll("%", "*"));
}

function gitIgnoreText(patterns: readonly string[]): string {
  return [GIT_IGNORE_HEAD, ...patterns, gitIgnoreEnd(patterns), ""].join("\n");
}

/** Writes a .gitignore, unless the folder has one. A folder that can't be written stays as it is. */
function ignoreInGit(folder: string, patterns: readonly string[]): void {
  orNull(() => writeFileSync(join(folder, GIT_IGNORE), gitIgnoreText(patterns), { flag: "wx", flush: true }));
}

const KEY_PATTERNS = KEYS.flatMap((row) => patternsOf(row));

/** The keys have a .gitignore of their own, because the user's can already be in the cluster's folder. */
export function keepKeysOutOfGit(dir: string): void {
  ignoreInGit(new ClusterPaths(dir).keys, [...KEY_PATTERNS, `/${GIT_IGNORE}`]);
}

/**
 * No replica ever starts in an operator's folder, so each command calls this. Earlier releases of `bft init` left its
 * keys unprotected, like those in the hosts' folders beside it, and in the file for Kubernetes.
 */
export function keepOperatorOutOfGit(dir: string): void {
  const paths = new ClusterPaths(dir);
  if (!beginsLike(paths.operatorKey, KEY) || replicaKeyFiles(dir).length > 0) return;
  const home = dirname(paths.dir);
  keepManifestOutOfGit(home);
  if (existsSync(join(paths.keys, GIT_IGNORE))) return;
  const hasKey = (folder: string) => replicaKeyFiles(folder).some(({ file }) => beginsLike(file, KEY));
  const beside = namesIn(home).map((name) => join(home, name));
  for (const folder of [dir, ...beside.filter(hasKey)]) keepKeysOutOfGit(folder);
}

/** The .gitignore must ignore itself. Otherwise, `git stash -u` and `git clean` remove it, and leave the secrets. */
function manifestIn(home: string): readonly string[] {
  return beginsLike(join(home, "kubernetes.yaml"), /contains all keys/) ? ["/kubernetes.yaml", `/${GIT_IGNORE}`] : [];
}

export function keepManifestOutOfGit(home: string): void {
  const needed = manifestIn(home);
  if (needed.length === 0) return;
  const file = join(home, GIT_IGNORE);
  if (!isGitIgnore(file)) return ignoreInGit(home, needed);
  // The file of an earlier release doesn't ignore itself.
  const patterns = readFileSync(file, "utf8").trimEnd().split("\n").slice(1, -1);
  if (needed.every((pattern) => patterns.includes(pattern))) return;
  orNull(() => replaceFile(file, gitIgnoreText(distinct([...patterns, ...needed])), true));
}

/** Lies have the names that their authors chose, so each is listed. */
export function keepLiesOutOfGit(dir: string): void {
  const { lies } = new ClusterPaths(dir);
  const own = contentOf(dir, lies).own.filter(({ kind }) => kind === "file");
  removeOwn(own.filter(({ path }) => basename(path) === GIT_IGNORE));
  ignoreInGit(lies, distinct([...own.map(({ path }) => `/${basename(path)}`), `/${GIT_IGNORE}`]));
}

/** A node keeps its keys among its data. */
export function keepNodeOutOfGit(dir: string, id: number): void {
  ignoreInGit(new ClusterPaths(dir).replica(id), ["/node", "/twin", "/node-tracked", "/twin-tracked", `/${GIT_IGNORE}`]);
}

/** Ignores the rest of the cluster too, because a checkout without the keys could not start it. */
export function keepOutOfGit(dir: string): void {
  keepKeysOutOfGit(dir);
  keepLiesOutOfGit(dir);
  if (namesIn(dir).includes(GIT_IGNORE)) return;
  const paths = new ClusterPaths(dir);
  const { own, foreign } = contentOf(dir);
  const isOwn = (name: string) => own.some(({ path }) => path === join(paths.dir, name));
  const taken = foreign.filter(({ isTaken }) => isTaken).map(({ path }) => path.slice(paths.dir.length));
  const rows = CLUSTER.filter(({ name }) => !COMMON.includes(name) || isOwn(name));
  const patterns = distinct([...rows.flatMap((row) => patternsOf(row)), ...manifestIn(dir)]).filter(
    (pattern) => !taken.includes(pattern),
  );
  // In a project's folder, people add their own lines to this file, and then want to commit it.
  const isProject = paths.dir === process.cwd() || (foreign.length > 0 && !basename(paths.dir).startsWith("."));
  ignoreInGit(dir, isProject ? patterns : distinct([...patterns, `/${GIT_IGNORE}`]));
}
