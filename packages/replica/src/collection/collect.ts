import { existsSync, mkdirSync, renameSync, rmSync, statSync } from "node:fs";
import { type FileHandle, open, readFile, utimes } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import { inflateRaw } from "node:zlib";
import { ClusterError, reasonOf } from "@bft/basics/errors";
import { namesIn, sizeOfFile } from "@bft/basics/files";
import { AdminClient, invalidAnswer, UnreachableError } from "../admin/client.ts";
import { type OfferedFile, PIECE_BYTES_MAX, PLACES, type PlaceName } from "../admin/offered-files.ts";
import type { ClusterConfig } from "../cluster/config.ts";
import { accessTo, ClusterPaths } from "../cluster/paths.ts";
import { keepLostRecords, moveIfAsked } from "../earlier-clusters/earlier-clusters.ts";
import { EvidenceFolder, PROOF_BYTES_MAX } from "../evidence/proofs.ts";
import { takeLock } from "../processes/lock.ts";
import { isPacked } from "../trace/packing.ts";
import { keepClock, wallClockMs } from "../trace/replica-clock.ts";

/** `events` means only the uncompressed segments of a trace. `trace` means all of its files. */
export type Wanted = PlaceName | "events";

export interface CollectOptions {
  readonly wanted: readonly Wanted[];
  readonly replicas?: readonly number[];
  readonly timeoutMs: number;
  /** In bytes. `all` grows as more files become known. */
  readonly onProgress?: (arrived: number, all: number) => void;
}

/** `why` is one clause. */
export type MissingPart = Readonly<{ replica: number; why: string }>;

/**
 * Copies new data from the replicas on other hosts into `dir`. The next call continues an interrupted copy.
 * A lying replica can affect only the copies of its own files.
 */
export async function collect(
  dir: string,
  config: ClusterConfig,
  { wanted, replicas, timeoutMs, onProgress = () => undefined }: CollectOptions,
): Promise<readonly MissingPart[]> {
  const deadline = performance.now() + timeoutMs;
  const progress = { arrived: 0, all: 0 };
  const onBytes = (arrived: number, all: number) => {
    progress.arrived += arrived;
    progress.all += all;
    onProgress(progress.arrived, progress.all);
  };
  const ids = replicas ?? config.replicas.map(({ id }) => id);
  const copied = ids.map(async (replica): Promise<readonly MissingPart[]> => {
    const access = accessTo(dir, config, replica);
    if (access === "here") return [];
    if (access === "none") return [{ replica, why: "only the operator can copy them" }];
    try {
      using admin = await AdminClient.connect(dir, replica);
      await collectFrom(admin, { dir, config, replica, deadline, onBytes }, wanted);
      return [];
    } catch (error) {
      return [{ replica, why: error instanceof UnreachableError ? error.why : reasonOf(error) }];
    }
  });
  return (await Promise.all(copied)).flat();
}

/** Readers ignore files with this suffix. */
const PART = ".part";
/** A partial copy continues only if this many bytes at its end match the replica's file. */
const OVERLAP = 256;
/** This many bytes at the start of a segment include the time of its first event, and so identify the segment. */
const BEGINNING = 2048;
const AT_ONCE = 4;
const PIECE_MS = 20_000;
/** Copying can fail, because the replica compresses and deletes segments meanwhile. */
const ATTEMPTS = 3;
const LOCK_LOOK_MS = 50;
/** A correct replica never has this many files in one folder. */
const FILES_MAX = 2_500;

interface CollectorOptions {
  readonly dir: string;
  readonly config: ClusterConfig;
  readonly replica: number;
  readonly deadline: number;
  readonly onBytes: (arrived: number, all: number) => void;
}

/** `skipped` bytes at the beginning of the file are left out. */
type Remote = OfferedFile & { readonly place: PlaceName; readonly skipped?: number };

class ChangedError extends Error {}

export async function collectFrom(admin: AdminClient, options: CollectorOptions, wanted: readonly Wanted[]): Promise<void> {
  const { dir, config, replica, deadline, onBytes } = options;
  const paths = new ClusterPaths(dir);
  // Without the lock, two commands would delete or move each other's files.
  using _lock = await lock();
  moveIfAsked(paths, replica);
  using _move = { [Symbol.dispose]: () => moveIfAsked(paths, replica) };
  const overwrites = wanted.some((each) => each === "events" || each === "trace" || each === "recording");
  if (overwrites && (await hasBegunAnew())) keepLostRecords(paths, config, replica);
  mkdirSync(paths.replica(replica), { recursive: true, mode: 0o700 });
  const askedAt = wallClockMs();
  const { clock } = await admin.ask("clock", {});
  // Assume that the replica read its clock halfway through the round trip.
  keepClock(paths, replica, { boot: clock.boot, aheadMs: clock.nowMs - (askedAt + wallClockMs()) / 2 });
  for (const each of wanted) await copyAll(each);

  /** True if the replica's trace does not continue our copy, which means that the replica has lost its disk. */
  async function hasBegunAnew(): Promise<boolean> {
    const folder = paths.trace(replica);
    const unpacked = namesIn(folder).filter((each) => each.endsWith(".jsonl"));
    const name = unpacked.sort().at(-1);
    if (name === undefined) return false;
    const offered = await listed("trace");
    const same = offered.find((file) => file.name === name);
    // A replica that has merely compressed or deleted this segment offers later ones.
    // If it offers only earlier ones, it began anew.
    if (same === undefined) return offered.length > 0 && offered.every((file) => file.name < name);
    const own = (await readFile(join(folder, name))).subarray(0, Math.min(same.bytes, BEGINNING));
    const there = await pieceOf(admin, same, 0, own.length).catch((error: unknown) => {
      if (error instanceof ChangedError) return own;
      throw error;
    });
    return !own.equals(there);
  }

  async function lock() {
    for (;;) {
      const lock = takeLock(paths.collecting(replica));
      if (lock !== null) return lock;
      refuseLate();
      await setTimeout(LOCK_LOOK_MS);
    }
  }

  function refuseLate(): void {
    if (performance.now() < deadline) return;
    throw new ClusterError("no-answer", "there was no time to copy everything; the next command continues");
  }

  async function copyAll(wanted: Wanted): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        if (wanted === "log" || wanted === "backup") return await copySingle(wanted);
        return await (wanted === "evidence" ? copyProofs() : copySegments(wanted));
      } catch (error) {
        if (!(error instanceof ChangedError)) throw error;
        if (attempt === ATTEMPTS) throw new ClusterError("no-answer", "its files changed while they were copied");
      }
    }
  }

  /** Newest first. The file `state-N` belongs before segment N. */
  async function listed(place: PlaceName): Promise<readonly Remote[]> {
    const { names, bytesMax } = PLACES[place];
    const valid = (await admin.ask("files", { place })).files.filter(({ name }) => names.test(name));
    const numberOf = ({ name }: OfferedFile) => Number(/\d+/.exec(name)?.[0]);
    valid.sort((a, b) => numberOf(b) - numberOf(a));
    const within: Remote[] = [];
    let bytes = 0;
    for (const file of valid.slice(0, FILES_MAX)) {
      bytes += file.bytes;
      if (bytes <= bytesMax) within.push({ ...file, place });
    }
    return within;
  }

  /**
   * Copies the newest segments first. If time runs out, old segments are missing, which readers of a trace expect
   * anyway. Readers accept an incomplete segment only if it is the newest one. So an older segment has the suffix
   * `PART` until its copy is complete.
   */
  async function copySegments(wanted: "events" | "trace" | "recording"): Promise<void> {
    const place = wanted === "events" ? "trace" : wanted;
    const folder = PLACES[place].folderOf(paths, replica);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const offered = await listed(place);
    // If the replica offers nothing, it might be unable to read its files.
    // Keep our copies, which might be the only ones.
    if (offered.length === 0) return;
    const names = new Set(offered.map(({ name }) => name));
    const isOutdated = (name: string) => PLACES[place].names.test(name) && !names.has(name);
    for (const name of namesIn(folder)) if (isOutdated(name.replace(PART, ""))) rmSync(join(folder, name), { force: true });
    const needed = offered.filter(({ name }) => wanted !== "events" || (!isPacked(name) && !name.startsWith("state")));
    const newest = needed.find(({ name }) => /^\d+\.(?:jsonl|rec)$/.test(name));
    const changed = needed.filter((file) => !isSame(join(folder, file.name), file));
    for (const file of changed) {
      const path = join(folder, file.name);
      if (file !== newest && existsSync(path)) renameSync(path, path + PART);
    }
    for (const file of changed) {
      const path = join(folder, file.name);
      await copy(file, file === newest ? path : path + PART);
      if (file !== newest) renameSync(path + PART, path);
    }
  }

  async function copySingle(place: "log" | "backup"): Promise<void> {
    const { folderOf, names, bytesMax } = PLACES[place];
    const found = (await admin.ask("files", { place })).files.find(({ name }) => names.test(name));
    if (found === undefined) return;
    const path = join(folderOf(paths, replica), found.name);
    const bytes = Math.min(found.bytes, bytesMax);
    const file = { ...found, place, bytes, skipped: found.bytes - bytes };
    if (!isSame(path, file)) await copy(file, path);
  }

  async function copyProofs(): Promise<void> {
    const known = new Set(namesIn(paths.evidence));
    const folder = new EvidenceFolder(paths.evidence, config);
    const path = join(paths.replica(replica), `proof${PART}`);
    for (const file of await listed("evidence")) {
      if (known.has(file.name) || file.bytes > PROOF_BYTES_MAX) continue;
      rmSync(path, { force: true });
      await copy(file, path);
      folder.keepText(await readFile(path, "utf8"), file.modifiedMs);
    }
    rmSync(path, { force: true });
  }

  async function copy(file: Remote, path: string): Promise<void> {
    const before = sizeOfFile(path);
    await using handle = await open(path, before > 0 && before <= file.bytes ? "r+" : "w", 0o600);
    const kept = before <= file.bytes && (await continues(admin, file, handle, before)) ? before : 0;
    onBytes(0, file.bytes - kept);
    const pieces: Promise<Buffer>[] = [];
    let asked = kept;
    for (let at = kept; at < file.bytes;) {
      refuseLate();
      for (; pieces.length < AT_ONCE && asked < file.bytes; asked += PIECE_BYTES_MAX) {
        const piece = pieceOf(admin, file, asked, Math.min(PIECE_BYTES_MAX, file.bytes - asked));
        // Avoid an unhandled rejection if an earlier piece fails.
        piece.catch(() => undefined);
        pieces.push(piece);
      }
      const bytes = (await pieces.shift()) ?? Buffer.alloc(0);
      await handle.write(bytes, 0, bytes.length, at);
      at += bytes.length;
      onBytes(bytes.length, 0);
    }
    await handle.truncate(file.bytes);
    await utimes(path, file.modifiedMs / 1000, file.modifiedMs / 1000);
  }
}

/** True if the replica's file seems to begin with the `bytes` bytes of our copy. */
async function continues(admin: AdminClient, file: Remote, handle: FileHandle, bytes: number): Promise<boolean> {
  const length = Math.min(bytes, OVERLAP);
  if (length === 0) return false;
  const { buffer: own } = await handle.read(Buffer.alloc(length), 0, length, bytes - length);
  return own.equals(await pieceOf(admin, file, bytes - length, length));
}

/** @throws ChangedError if the file has been compressed, deleted or shortened */
async function pieceOf(admin: AdminClient, file: Remote, at: number, length: number): Promise<Buffer> {
  const { place, name, skipped = 0 } = file;
  const asked = { place, name, from: skipped + at, length };
  const { piece } = await admin.ask("piece", asked, PIECE_MS).catch((error: unknown) => {
    throw error instanceof ClusterError && error.code === "refused" ? new ChangedError(error.message) : error;
  });
  const bytes = await promisify(inflateRaw)(Buffer.from(piece, "base64"), { maxOutputLength: Math.max(1, length) }).catch(() => {
    throw invalidAnswer();
  });
  if (bytes.length !== length) throw new ChangedError(`${name} is shorter than before`);
  return bytes;
}

function isSame(path: string, { bytes, modifiedMs }: OfferedFile): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  return found?.size === bytes && Math.abs(found.mtimeMs - modifiedMs) < 1;
}
