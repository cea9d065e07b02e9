import { randomInt } from "node:crypto";
import { closeSync, fdatasync, fdatasyncSync, fstatSync, ftruncateSync, openSync, renameSync, rmSync, writeSync } from "node:fs";
import { basename, dirname } from "node:path";
import { setImmediate } from "node:timers/promises";
import { orNull } from "@bft/basics/errors";
import { openFile, syncFolder } from "@bft/basics/files";
import { DamageError } from "@bft/core";
import type { Work } from "@bft/net";
import { encodeGroup, GroupFile } from "./group-file.ts";
import { makesRoom } from "./ring.ts";

/** If the average sync is faster than this, blocking is cheaper than using another thread. */
const FAST_SYNC_MS = 2;
/** The weight of the latest sync in the average. */
const LATEST_SHARE = 1 / 8;

/** These zeros extend the file in advance, because a sync is faster if the file's length has not changed. */
const ROOM = new Uint8Array(256 << 10);
const WITH_ROOM_BYTES_MAX = 64 << 10;
/** Larger writes are split into several groups, because each write blocks the replica. */
const GROUP_BYTES = 4 << 20;

/** `fsync`: durable records are on disk. `buffered`: the operating system has them, but a power cut can lose them. */
export type Durability = "fsync" | "buffered";

/**
 * An append-only file of groups of records (group-file.ts).
 * Disks can write in any order, so a crash can tear any group that is not synced yet.
 * Each group's header says how much of the file was synced, so that a reader can tell such a torn group from damage.
 */
export class FileLog {
  readonly #folder: string;
  readonly #file: number;
  readonly #durability: Durability;
  readonly #mark: number;
  #end: number;
  /** Everything before this position is durable, as `Durability` defines it. */
  durableBytes: number;
  /** The file is at least this long. After `#end`, it contains only zeros. */
  #bytes: number;
  #hasFailed = false;
  #averageSyncMs = 0;

  private constructor(path: string, file: number, durability: Durability, mark: number) {
    this.#folder = dirname(path);
    this.#file = file;
    this.#durability = durability;
    this.#mark = mark;
    this.#end = fstatSync(file).size;
    this.durableBytes = this.#end;
    this.#bytes = this.#end;
  }

  /** With `fsync`, a crash can't leave half a file at `path`. */
  static async create(path: string, records: readonly Uint8Array[], durability: Durability): Promise<FileLog> {
    const unnamed = `${path}.new`;
    const log = new FileLog(path, openSync(unnamed, "w", 0o600), durability, randomInt(1, 2 ** 32));
    try {
      await log.append(records, true);
    } catch (error) {
      log.close();
      // Free the space, because the disk might be full.
      rmSync(unnamed);
      throw error;
    }
    renameSync(unnamed, path);
    syncFolder(dirname(path));
    return log;
  }

  /** Call `readLog` first, which removes torn groups and the zeros at the end. */
  static open(path: string, durability: Durability): FileLog {
    using log = new GroupFile(path);
    return new FileLog(path, openSync(path, "r+"), durability, log.mark);
  }

  /** When the `Work` is done, the operating system has the records. With `sync`, the records are also durable. */
  append(records: readonly Uint8Array[], sync: boolean): Work {
    const mustSync = sync && this.#durability === "fsync";
    const parts = partsOf(records);
    if (parts.length > 1 || (mustSync && this.#averageSyncMs > FAST_SYNC_MS))
      return this.#appendSlowly(parts, mustSync).catch((error) => this.#fail(error));
    try {
      this.#writeGroup(records, mustSync);
      const began = performance.now();
      if (mustSync) fdatasyncSync(this.#file);
      this.#noteWritten(this.#end, mustSync, began);
    } catch (error) {
      this.#fail(error);
    }
    return undefined;
  }

  async #appendSlowly(parts: readonly (readonly Uint8Array[])[], mustSync: boolean): Promise<void> {
    for (const part of parts) {
      if (part !== parts[0]) await setImmediate();
      this.#writeGroup(part, mustSync);
    }
    const end = this.#end;
    const began = performance.now();
    if (mustSync) await syncInBackground(this.#file);
    this.#noteWritten(end, mustSync, began);
  }

  #fail(error: unknown): never {
    this.#hasFailed = true;
    throw error;
  }

  #writeGroup(records: readonly Uint8Array[], mustSync: boolean): void {
    const group = this.#end === 0 ? encodeGroup(records, this.#mark) : encodeGroup(records, this.durableBytes, this.#mark);
    if (mustSync) this.#makeRoom(group.length);
    this.#write(group, this.#end);
    this.#end += group.length;
  }

  #noteWritten(end: number, hasSynced: boolean, syncBegan: number): void {
    if (hasSynced) this.#averageSyncMs += LATEST_SHARE * (performance.now() - syncBegan - this.#averageSyncMs);
    if (hasSynced || this.#durability === "buffered") this.durableBytes = end;
  }

  #makeRoom(groupBytes: number): void {
    if (this.#end + groupBytes <= this.#bytes || groupBytes > WITH_ROOM_BYTES_MAX) return;
    const from = Math.max(this.#end, this.#bytes);
    this.#write(ROOM, from);
    this.#bytes = from + ROOM.length;
  }

  #write(bytes: Uint8Array, position: number): void {
    for (let written = 0; written < bytes.length;)
      try {
        written += writeSync(this.#file, bytes, written, bytes.length - written, position + written);
      } catch (error) {
        if (!makesRoom(this.#folder, error)) throw error;
      }
  }

  /** Returns whether all records are durable now. */
  sync(): boolean {
    // Linux reports a failed write only once, so a successful sync after a failure proves nothing.
    if (this.#hasFailed || orNull(() => fdatasyncSync(this.#file)) === null) return false;
    this.durableBytes = this.#end;
    return true;
  }

  close(): void {
    closeSync(this.#file);
  }
}

function syncInBackground(file: number): Promise<void> {
  return new Promise((resolve, reject) => fdatasync(file, (error) => (error ? reject(error) : resolve())));
}

function partsOf(records: readonly Uint8Array[]): readonly (readonly Uint8Array[])[] {
  const parts: Uint8Array[][] = [[]];
  let bytes = 0;
  for (const record of records) {
    if (bytes >= GROUP_BYTES) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)?.push(record);
    bytes += record.length;
  }
  return parts;
}

/** Each iteration reads the records from the disk again. */
export interface LogRecords extends Iterable<Buffer> {
  /** The size of the log when it was opened. */
  readonly bytes: number;
  readonly count: number;
}

function* recordsIn(path: string, bytes: number): Generator<Buffer> {
  using file = new GroupFile(path);
  for (const { records, end } of file.groups()) {
    if (end > bytes) return;
    yield* records;
  }
}

/** Cuts off the `tornBytes` of an unfinished write. The first `durableBytes` must be intact. @throws DamageError */
export function readLog(path: string, durableBytes = 0): Pick<ExaminedLog, "records" | "tornBytes"> {
  const { repair, ...found } = examineLog(path, durableBytes);
  repair();
  return found;
}

export interface ExaminedLog {
  readonly records: LogRecords;
  readonly tornBytes: number;
  /** Removes the torn end of the file, and makes the rest durable. */
  repair(): void;
}

/** Like `readLog`, but changes nothing yet. @throws DamageError */
export function examineLog(path: string, durableBytes: number): ExaminedLog {
  using log = new GroupFile(path);
  let count = 0;
  let goodBytes = 0;
  for (const { records, end } of log.groups()) {
    count += records.length;
    goodBytes = end;
  }
  if (goodBytes === 0 || goodBytes < durableBytes || log.wasDurable(goodBytes))
    throw new DamageError(`${basename(path)} ${goodBytes < log.bytes ? "is damaged" : "is truncated"} at byte ${goodBytes}`);
  const records = { bytes: goodBytes, count, [Symbol.iterator]: () => recordsIn(path, goodBytes) };
  return { records, tornBytes: log.dataEnd(goodBytes) - goodBytes, repair: () => repairLog(path, durableBytes, goodBytes) };
}

function repairLog(path: string, durableBytes: number, goodBytes: number): void {
  using log = new GroupFile(path);
  using file = openFile(path, "r+");
  // If an earlier sync failed, Linux still has the records in its cache, but will never write them.
  // So write them again.
  for (let at = durableBytes; at < goodBytes;) {
    const piece = log.from(at);
    at += writeSync(file.fd, piece, 0, Math.min(piece.length, goodBytes - at), at);
  }
  ftruncateSync(file.fd, goodBytes);
  // Records that were written in `buffered` mode might not be on disk yet.
  fdatasyncSync(file.fd);
}

/** Unlike `readLog`, leaves the file unchanged. This is for logs that earlier releases wrote. */
export function readWholeLog(path: string): readonly Buffer[] {
  using log = new GroupFile(path);
  const groups = [...log.groups()];
  const goodBytes = groups.at(-1)?.end ?? 0;
  if (log.wasDurable(goodBytes)) throw new DamageError(`${basename(path)} is damaged at byte ${goodBytes}`);
  return groups.flatMap(({ records }) => records);
}
