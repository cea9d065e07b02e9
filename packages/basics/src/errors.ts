import { accessSync, constants, lstatSync, statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, resolve } from "node:path";
import { types } from "node:util";
import { shellWord } from "./commands.ts";

export type ClusterErrorCode =
  | "no-cluster"
  | "cluster-exists"
  | "file-exists"
  | "cluster-damaged"
  | "cluster-version"
  | "diverged"
  | "bad-backup"
  | "no-such-replica"
  | "port-busy"
  | "start-failed"
  | "not-running"
  | "no-answer"
  | "no-quorum"
  | "no-free-client"
  | "client-in-use"
  | "bad-client-file"
  | "window-full"
  | "missed"
  | "replaced"
  | "operation-too-large"
  | "bad-protocol"
  | "bad-service"
  | "bad-node"
  | "bad-lie"
  | "no-program"
  | "not-for-nodes"
  | "no-log"
  | "not-now"
  | "no-moment"
  | "too-few-hosts"
  | "refused";

/** An error that the user can fix. `message` gives the problem, the reason and the next step. */
export class ClusterError extends Error {
  override readonly name = "ClusterError";
  readonly code: ClusterErrorCode;

  constructor(code: ClusterErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

export function reasonOf(error: unknown): string {
  return refusalOf(error) ?? (error instanceof Error ? error.message : String(error));
}

export function systemCode(error: unknown): string | null {
  // In Jest's sandbox, the errors of Node.js are no instances of Error.
  if (!(error instanceof Error || types.isNativeError(error))) return null;
  const { code = null, syscall, path } = error as NodeJS.ErrnoException;
  return code === "ENOENT" && syscall === "mkdir" && path !== undefined ? (whyNoFolder(path) ?? code) : code;
}

/** With `recursive`, Node.js reports a read-only or full file system as a missing folder. */
function whyNoFolder(path: string): string | null {
  const folder = folderAbove(path);
  try {
    accessSync(folder, constants.W_OK);
    const { blocks, bavail, files, ffree } = statfsSync(folder);
    return (blocks > 0 && bavail === 0) || (files > 0 && ffree === 0) ? "ENOSPC" : null;
  } catch (error) {
    return systemCode(error);
  }
}

function isMissing(path: string): boolean {
  return orNull(() => lstatSync(path, { throwIfNoEntry: false }) === undefined) === true;
}

/** The nearest one that exists. */
function folderAbove(path: string): string {
  const folder = dirname(resolve(path));
  return isMissing(folder) ? folderAbove(folder) : folder;
}

export function isDiskFull(error: unknown): boolean {
  return ["ENOSPC", "EDQUOT"].includes(systemCode(error) ?? "");
}

const REFUSALS: Readonly<Record<string, readonly [what: string, remedy: string]>> = {
  EACCES: ["permission denied", "change its permissions"],
  EPERM: ["permission denied", "change its permissions"],
  EROFS: ["the file system is read-only", "use another folder"],
  EEXIST: ["the file already exists", "use another folder"],
  ENOTDIR: ["a part of this path is not a folder", "use another folder"],
  ENOSPC: ["the disk is full", "free some space"],
  EDQUOT: ["your disk quota is used up", "free some space"],
  EMFILE: ["too many files are open", "close some programs"],
  ENFILE: ["too many files are open", "close some programs"],
};

const NO_INODES = ["the disk has no room for more files (inodes; see df -i)", "delete some files"] as const;

/** Without inodes, a disk reports that it is full although `df` shows free space. */
export function lacksInodes(error: unknown): boolean {
  const { path } = Object(error) as NodeJS.ErrnoException;
  if (systemCode(error) !== "ENOSPC" || path === undefined) return false;
  const disk = orNull(() => statfsSync(folderAbove(path)));
  // The process that failed may have freed a few inodes since.
  return disk !== null && disk.files > 0 && disk.ffree < 16 && disk.bavail > 0;
}

export function userNamed(uid: number): string {
  return uid === 0 ? "root" : `user ${uid}`;
}

/**
 * Explains a missing permission that a command with sudo has caused: a file of root within a folder of the user.
 * Returns null if `path` is no such file, and lies below none.
 */
export function whyOthersOwn(path: string): string | null {
  const self = process.getuid?.() ?? 0;
  const ownerOf = (each: string) => orNull(() => lstatSync(each).uid);
  let ofRoot: string | null = null;
  let at = resolve(path);
  for (; ownerOf(at) !== self && at !== dirname(at); at = dirname(at)) if (ownerOf(at) === 0) ofRoot = at;
  if (self === 0 || ofRoot === null || ownerOf(at) !== self) return null;
  // The command has probably left other files in the cluster's folder, too.
  const [, cluster = ofRoot] = /^(.*)\/(?:replica-\d+|node-supervisor|clients|history|evidence|lies)(?:\/|$)/.exec(ofRoot) ?? [];
  const next = `sudo find ${shellWord(cluster)} -user root -exec chown -h ${self} {} +`;
  return `${ofRoot} belongs to root, probably after a command with sudo; to take it back: ${next}`;
}

/** For an error in `REFUSALS`, returns text such as `.bft/keys: permission denied; change its permissions`. */
export function refusalOf(error: unknown): string | null {
  const refusal = REFUSALS[systemCode(error) ?? ""];
  if (refusal === undefined) return null;
  const { path } = error as NodeJS.ErrnoException;
  if (path === undefined) return refusal.join("; ");
  const [what, remedy] = lacksInodes(error) ? NO_INODES : refusal;
  const folder = folderAbove(path);
  // People know a file by its final name, and not by that of `unfinishedFor`.
  const name = path.replace(/\.new-[0-9a-f]{16}\b.*/, "");
  if (folder === resolve(tmpdir()) && /\/bft-[^/]*$/.test(path)) return `${folder}: ${what}; set TMPDIR to another folder`;
  const isForbidden = ["EACCES", "EPERM"].includes(systemCode(error) ?? "");
  const owner = isForbidden ? whyOthersOwn(path) : null;
  if (owner !== null) return `${name}: ${what}; ${owner}`;
  if (isForbidden && isMissing(path)) return `${name}: ${what}; use another folder, or change the permissions of ${folder}`;
  return `${name}: ${what}; ${remedy}`;
}

export function dirFlag(dir: string): string {
  return dir === ".bft" || dir === process.env["BFT_DIR"] ? "" : ` --dir ${shellWord(dir)}`;
}

export { shellWord };

/** Use this only where the reason for an error makes no difference. */
export function orNull<T>(work: () => T): T | null {
  try {
    return work();
  } catch {
    return null;
  }
}

export function ignoring<T>(codes: readonly string[], work: () => T): T | null {
  try {
    return work();
  } catch (error) {
    if (codes.includes(systemCode(error) ?? "")) return null;
    throw error;
  }
}

/** Yarn's Plug'n'Play replaces the file handles of Node.js with its own, which lack what a cluster needs. */
export function whyNotUnderYarn(): string | null {
  if (process.versions["pnp"] === undefined) return null;
  return `bft can't keep a cluster's files under Yarn's Plug'n'Play; add "nodeLinker: node-modules" to .yarnrc.yml, then run: yarn install`;
}

export function refuseUnderYarn(): void {
  const why = whyNotUnderYarn();
  if (why !== null) throw new ClusterError("refused", why);
}
