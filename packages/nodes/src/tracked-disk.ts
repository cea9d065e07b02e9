import { randomUUID } from "node:crypto";
import {
  closeSync,
  constants,
  copyFileSync,
  existsSync,
  ftruncateSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  realpathSync,
  rmSync,
  statfsSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { ClusterError, orNull } from "@bft/basics/errors";
import { linkAt, namesIn, openFile, textIfThere } from "@bft/modules";
import { filesBelow, leadsOutOf, requireOwnFolder } from "./own-folder.js";
import { callsIn } from "./power/calls.js";
import { FOLLOWED_CALLS, type FollowedFile, follow } from "./power/follow.js";
import { lossOf } from "./power/loss.js";

// A copy of a folder, and a trace of each later write and sync, tell what a power failure leaves (ADR 183).

/** With -D, the program keeps its process id. With --seccomp-bpf, a traced call fails if strace is gone. */
const STRACE = "strace -D -f --seccomp-bpf -I never -qqq -y -xx -s 16777216 -e signal=none -e raw=read,readv,preadv2".split(" ");
/** Through these, a program could write and sync unseen. They fail as on a kernel that lacks them. */
const HIDING_CALLS = "io_setup,io_uring_setup";
const CHUNK_BYTES = 1 << 20;
const FILE_BYTES_MAX = 1 << 30;
/** On a full disk, strace might have failed to record a sync. */
const FREE_BYTES_MIN = 16 << 20;

/** The files of one node or replica that can lose data. */
export interface TrackedDisk {
  /** The cluster's folder. */
  readonly cluster: string;
  readonly folder: string;
  /** The folder for the copy and the traces. */
  readonly records: string;
  /** Gets a path relative to `folder`. */
  isData(name: string): boolean;
}

/** What a power failure has done. Paths are relative to the folder of the node or replica. */
export interface Discarded {
  readonly bytes: number;
  readonly files: readonly string[];
  /** The files whose writes bft could not follow, and the links that lead out of the folder. They have lost nothing. */
  readonly spared: readonly string[];
}

export function diskOfNode(cluster: string, folder: string): TrackedDisk {
  return { cluster, folder, records: `${folder}-tracked`, isData: () => true };
}

const copyOf = ({ records }: TrackedDisk) => join(records, "first");

/** Call this while no program runs. What the folder contains now counts as synced. */
export function beginTracking(disk: TrackedDisk): void {
  requireOwnFolder(disk.cluster, disk.folder);
  endTracking(disk);
  mkdirSync(copyOf(disk), { recursive: true, mode: 0o700 });
  for (const path of filesBelow(disk.folder)) {
    const name = relative(disk.folder, path);
    if (!disk.isData(name) || !lstatSync(path).isFile()) continue;
    const copy = join(copyOf(disk), name);
    mkdirSync(dirname(copy), { recursive: true });
    copyFileSync(path, copy, constants.COPYFILE_FICLONE);
  }
}

export function endTracking({ records }: TrackedDisk): void {
  rmSync(records, { recursive: true, force: true });
}

/** The words to put before a command. Each command gets a trace of its own. */
export function trackingWords({ records }: TrackedDisk): readonly string[] {
  const calls = ["-e", `trace=${FOLLOWED_CALLS},${HIDING_CALLS}`, "-e", `inject=${HIDING_CALLS}:error=ENOSYS`];
  return [...STRACE, ...calls, "-o", join(realpathSync(records), `${randomUUID()}.log`), "--"];
}

/** True if the records of `disk` are those of this process. */
export function isTracked({ records }: TrackedDisk, pid: number): boolean {
  return existsSync(records) && tracerCommandOf(pid).includes(`${realpathSync(records)}/`);
}

export function hasTrackedWrites(pid: number): boolean {
  return tracerCommandOf(pid).includes(HIDING_CALLS);
}

function tracerCommandOf(pid: number): string {
  const tracer = /^TracerPid:\s*(\d+)/m.exec(textIfThere(`/proc/${pid}/status`) ?? "")?.[1];
  return textIfThere(`/proc/${tracer}/cmdline`) ?? "";
}

/** Gives each file the content of its last sync, and ends the tracking. All tracked programs must have ended. */
export function discardUnsynced(disk: TrackedDisk): Discarded {
  try {
    requireTrustedRecords(disk);
    return discard(disk);
  } finally {
    endTracking(disk);
  }
}

function requireTrustedRecords(disk: TrackedDisk): void {
  requireOwnFolder(disk.cluster, disk.folder);
  const refusal = (why: string) => new ClusterError("refused", `${disk.folder} has lost nothing, because ${why}`);
  if (!existsSync(copyOf(disk))) throw refusal("the record of its writes is gone");
  const { bavail, bsize } = statfsSync(disk.records);
  if (bavail * bsize < FREE_BYTES_MIN) throw refusal("the disk is too full to trust the record of its writes");
}

function discard(disk: TrackedDisk): Discarded {
  const root = realpathSync(disk.folder);
  const copy = copyOf(disk);
  const firstPaths = filesBelow(copy).map((path) => join(root, relative(copy, path)));
  const isData = (path: string) => path.startsWith(`${root}/`) && disk.isData(relative(root, path));
  const folder = { firstPaths, isData, realOf: (path: string) => orNull(() => realpathSync(path)) ?? path };
  const traces = namesIn(disk.records).filter((name) => name.endsWith(".log"));
  const programs = traces.map((name) => follow(callsIn(linesOf(join(disk.records, name))), folder));
  const firstContentOf = ({ firstPath }: FollowedFile) =>
    firstPath === null ? Buffer.alloc(0) : readFileSync(join(copy, relative(root, firstPath)));
  const discarded = { bytes: 0, files: [] as string[], spared: [] as string[] };
  // The paths come from the folder, and not from a trace. So none leads through a link.
  for (const path of filesBelow(root).filter(isData)) {
    if (leadsOutOf(root, path)) discarded.spared.push(relative(root, path));
    if (linkAt(path) !== null) continue;
    const users = programs.filter(({ files }) => files.get(path)?.isUsed);
    const file = users[0]?.files.get(path);
    if (file === undefined || (!file.isUnclear && file.synced === file.changes.length)) continue;
    // The traces of two programs have no common order.
    const isShared = programs.some((each) => each !== users[0] && (each.hasSyncedAll || users.includes(each)));
    const isClear = !file.isUnclear && !file.wasLinked && !isShared && isPlainFile(path);
    const loss = isClear ? lossOf(firstContentOf(file), file, readFileSync(path)) : null;
    if (loss?.bytes === 0 && loss.content.equals(readFileSync(path))) continue;
    (loss === null ? discarded.spared : discarded.files).push(relative(root, path));
    if (loss === null) continue;
    putBack(path, loss.content);
    discarded.bytes += loss.bytes;
  }
  return discarded;
}

/** A hard link could share its content with a file outside the folder. */
function isPlainFile(path: string): boolean {
  const stats = lstatSync(path);
  return stats.isFile() && stats.nlink === 1 && stats.size <= FILE_BYTES_MAX && (stats.mode & constants.S_IWUSR) !== 0;
}

/** Doesn't empty the file first, so that synced bytes survive even if bft is killed here. */
function putBack(path: string, content: Buffer): void {
  const file = openSync(path, constants.O_WRONLY | constants.O_NOFOLLOW);
  try {
    writeFileSync(file, content);
    ftruncateSync(file, content.length);
  } finally {
    closeSync(file);
  }
}

/** A trace can be too long for one string. */
function* linesOf(path: string): Generator<string> {
  using file = openFile(path, "r");
  const chunk = Buffer.alloc(CHUNK_BYTES);
  let rest = "";
  for (let length = readSync(file.fd, chunk); length > 0; length = readSync(file.fd, chunk)) {
    const lines = chunk.toString("latin1", 0, length).split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? "";
    yield* lines;
  }
  yield rest;
}
