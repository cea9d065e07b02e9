import { randomInt } from "node:crypto";
import {
  closeSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  renameSync,
  rmSync,
  writeSync,
} from "node:fs";
import { basename, dirname } from "node:path";
import { setImmediate } from "node:timers/promises";
import { promisify } from "node:util";
import { DamageError } from "@bft/core";
import type { Work } from "@bft/net";
import { openFile } from "../text.js";
import { encodeGroup, GroupFile } from "./group-file.js";
import { makesRoom } from "./ring.js";

/** If syncs usually take less time than this, blocking is cheaper than using another thread. */
const FAST_SYNC_MS = 2;
/** How much the latest sync counts in the average. A single slow sync says little, because the machine might just be busy. */
const LATEST_SHARE = 1 / 8;

/** Zeros that extend the file in advance. Later records overwrite them. */
const ROOM = new Uint8Array(256 << 10);
/** If a group is larger than this, we don't extend the file with zeros first. */
const WITH_ROOM_BYTES_MAX = 64 << 10;
/** More bytes than this, such as a fetched state, are written in several groups, because each write blocks the replica. */
const GROUP_BYTES = 4 << 20;

/** `fsync`: durable records are on disk. `buffered`: the operating system has them, but a power cut can lose them. */
export type Durability = "fsync" | "buffered";

/**
 * An append-only file of groups. Disks can write in any order, so a crash can tear any unsynced group. Each group's header says
 * where the unsynced part of the file began. Zeros can follow the last group, to reserve space for later groups.
 */
export class FileLog {
  /** The folder of this log. If the disk is full, `makesRoom` deletes the replica's old traces and recordings. */
  readonly #folder: string;
  readonly #file: number;
  readonly #durability: Durability;
  /** The number with which all groups after the first one start. */
  readonly #mark: number;
  #end: number;
  /** Everything before this position is durable, as defined by `Durability`. */
  durableBytes: number;
  /** The file is at least this long. After `#end`, it contains only zeros. */
  #bytes: number;
  #hasFailed = false;
  /** The average duration of a sync. */
  #syncMs = 0;

  private constructor(path: string, file: number, durability: Durability, mark: number) {
    this.#folder = dirname(path);
    this.#file = file;
    this.#durability = durability;
    this.#mark = mark;
    this.#end = fstatSync(file).size;
    this.durableBytes = this.#end;
    this.#bytes = this.#end;
  }

  /** Resolves when the records and the file's name are durable. With `fsync`, a crash can't leave half a file at `path`. */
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

  /** Call `readLog` first. It removes torn groups and the zeros at the end, and makes the rest durable. */
  static open(path: string, durability: Durability): FileLog {
    using log = new GroupFile(path);
    return new FileLog(path, openSync(path, "r+"), durability, log.mark);
  }

  /**
   * The returned `Work` is done when the operating system has the records. If `sync` is true, the records are then also durable. After a
   * crash, records can be missing only at the end of the log.
   */
  append(records: readonly Uint8Array[], sync: boolean): Work {
    const mustSync = sync && this.#durability === "fsync";
    const parts = partsOf(records);
    if (parts.length > 1 || (mustSync && this.#syncMs > FAST_SYNC_MS)) return this.#appendSlowly(parts, mustSync);
    this.#orFail(() => {
      this.#writeGroup(records, mustSync);
      const began = performance.now();
      if (mustSync) fdatasyncSync(this.#file);
      this.#noteWritten(this.#end, mustSync, began);
    });
    return undefined;
  }

  async #appendSlowly(parts: readonly (readonly Uint8Array[])[], mustSync: boolean): Promise<void> {
    for (const part of parts) {
      if (part !== parts[0]) await setImmediate();
      this.#orFail(() => this.#writeGroup(part, mustSync));
    }
    const [end, began] = [this.#end, performance.now()];
    try {
      if (mustSync) await promisify(fdatasync)(this.#file);
    } catch (error) {
      this.#hasFailed = true;
      throw error;
    }
    this.#noteWritten(end, mustSync, began);
  }

  #orFail(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#hasFailed = true;
      throw error;
    }
  }

  #writeGroup(records: readonly Uint8Array[], mustSync: boolean): void {
    const group = this.#end === 0 ? encodeGroup(records, this.#mark) : encodeGroup(records, this.durableBytes, this.#mark);
    if (mustSync) this.#makeRoom(group.length);
    this.#write(group, this.#end);
    this.#end += group.length;
  }

  /** @param began when the sync began, if there was one */
  #noteWritten(end: number, hasSynced: boolean, began: number): void {
    if (hasSynced) this.#syncMs += LATEST_SHARE * (performance.now() - began - this.#syncMs);
    if (hasSynced || this.#durability === "buffered") this.durableBytes = end;
  }

  /** Extends the file with zeros. Syncing is faster if later records don't change the file's length. */
  #makeRoom(groupBytes: number): void {
    if (this.#end + groupBytes <= this.#bytes || groupBytes > WITH_ROOM_BYTES_MAX) return;
    const from = Math.max(this.#end, this.#bytes);
    this.#write(ROOM, from);
    this.#bytes = from + ROOM.length;
  }

  #write(bytes: Uint8Array, position: number): void {
    for (let written = 0; written < bytes.length; )
      try {
        written += writeSync(this.#file, bytes, written, bytes.length - written, position + written);
      } catch (error) {
        if (!makesRoom(this.#folder, error)) throw error;
      }
  }

  /**
   * Syncs the file, and returns whether all records are durable now. After a failed write or sync, always returns false, because Linux
   * reports a failure only once, so a later success proves nothing.
   */
  sync(): boolean {
    if (this.#hasFailed) return false;
    try {
      fdatasyncSync(this.#file);
    } catch {
      return false;
    }
    this.durableBytes = this.#end;
    return true;
  }

  close(): void {
    closeSync(this.#file);
  }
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

/** The records of a log. They stay on the disk, and are read again whenever somebody iterates over them. */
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

/** Cuts off a torn last write. @param durableBytes this many bytes are known to be durable @throws DamageError for any other damage */
export function readLog(path: string, durableBytes = 0): { readonly records: LogRecords; readonly tornBytes: number } {
  using log = new GroupFile(path);
  let [count, goodBytes] = [0, 0];
  for (const { records, end } of log.groups()) [count, goodBytes] = [count + records.length, end];
  if (goodBytes === 0 || goodBytes < durableBytes || log.wasDurable(goodBytes))
    throw new DamageError(`${basename(path)} ${goodBytes < log.bytes ? "is damaged" : "is truncated"} at byte ${goodBytes}`);
  const tornBytes = log.dataEnd(goodBytes) - goodBytes;
  using file = openFile(path, "r+");
  // After a failed sync, Linux still shows the lost records, but considers them synced. So write them again.
  for (let at = durableBytes; at < goodBytes; ) {
    const piece = log.from(at);
    at += writeSync(file.fd, piece, 0, Math.min(piece.length, goodBytes - at), at);
  }
  ftruncateSync(file.fd, goodBytes);
  // Sync, because the records might not be on disk yet if they were written in `buffered` mode.
  fdatasyncSync(file.fd);
  return { records: { bytes: goodBytes, count, [Symbol.iterator]: () => recordsIn(path, goodBytes) }, tornBytes };
}

/** Reads a log of an earlier release without changing it. @throws DamageError if a durable group is invalid */
export function readWholeLog(path: string): readonly Buffer[] {
  using log = new GroupFile(path);
  const groups = [...log.groups()];
  const goodBytes = groups.at(-1)?.end ?? 0;
  if (log.wasDurable(goodBytes)) throw new DamageError(`${basename(path)} is damaged at byte ${goodBytes}`);
  return groups.flatMap(({ records }) => records);
}

/** Makes the names of new files in a folder durable. */
export function syncFolder(path: string): void {
  using folder = openFile(path);
  fsyncSync(folder.fd);
}
