import { appendFile, appendFileSync, closeSync, mkdirSync, openSync, rmSync, statfsSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { isDiskFull, orNull } from "@bft/basics/errors";
import { namesIn, sizeOfFile } from "@bft/basics/files";
import { sum } from "@bft/core";

/** One of the numbered files in a folder. The oldest files are deleted to make room for new ones. */
export type RingSegment = Readonly<{ number: number; path: string }>;

export interface RingBounds {
  readonly segmentBytesMax: number;
  readonly totalBytesMax: number;
  /** Each process begins a new segment, so a replica that keeps restarting could fill the folder. */
  readonly segmentsMax: number;
}

/** If a segment exists both compressed and uncompressed, lists the compressed file. */
export function ringSegments(folder: string): readonly RingSegment[] {
  const names = new Set(namesIn(folder));
  return [...names]
    .filter((name) => /^\d{6,}\.(jsonl|rec)(\.gz)?$/.test(name) && !names.has(`${name}.gz`))
    .map((name) => ({ number: Number.parseInt(name, 10), path: join(folder, name) }))
    .sort((a, b) => a.number - b.number);
}

/** If the disk has less free space, old segments are deleted, because the protocol's log needs the space. */
const FREE_BYTES_MIN = 100_000_000;

function makeRoom(folder: string, bounds: RingBounds, bytesNeeded: number): void {
  const segments = ringSegments(folder).map(({ path }) => ({ path, bytes: sizeOfFile(path) }));
  let total = sum(segments, ({ bytes }) => bytes);
  const { bavail, bsize } = statfsSync(folder);
  let free = bavail * bsize;
  for (const [index, { path, bytes }] of segments.entries()) {
    const left = segments.length - index;
    const fits = total + bytesNeeded <= bounds.totalBytesMax && left < bounds.segmentsMax;
    if (fits && free >= FREE_BYTES_MIN) return;
    rmSync(path, { force: true });
    total -= bytes;
    free += bytes;
  }
}

/**
 * If the disk is full, deletes the oldest segment of the replica's trace or recording, and returns whether there was
 * one. The latest segments stay, because deleting an open file frees nothing.
 */
export function makesRoom(dataFolder: string, error: unknown): boolean {
  if (!isDiskFull(error)) return false;
  // The log has its own folder, except that earlier releases put the first log into the replica's folder.
  const replicaFolder = /^(log|data)-/.test(basename(dataFolder)) ? dirname(dataFolder) : dataFolder;
  // The numbers say which segment of a ring is the oldest. The wall clock only chooses between the two rings.
  const closed = ["trace", "recording"].flatMap((name) => ringSegments(join(replicaFolder, name)).slice(0, -1)[0] ?? []);
  const dated = closed.map(({ path }) => ({ path, at: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }));
  const [oldest] = dated.sort((a, b) => a.at - b.at);
  if (oldest !== undefined) rmSync(oldest.path, { force: true });
  return oldest !== undefined;
}

const FLUSH_MS = 100;
/** Nobody waits for the items of an idle replica (replica/routine.ts). Any other item takes them along. */
const ROUTINE_FLUSH_MS = 5_000;
const CHUNK_BYTES = 128 << 10;
/** The state at the start of a recording alone can have 32 MiB. */
const WAITING_BYTES_MAX = 48 << 20;
/** This limit keeps pauses short, because the replica does nothing else while it encodes items. */
const ENCODED_TOGETHER_MAX = 64;
const BUFFER_BYTES_KEPT = 4 << 20;

/** If a write takes less time, blocking is cheaper than using another thread. */
const FAST_WRITE_MS = 10;
const WRITES_AFTER_SLOW_WRITE = 64;
const BLOCKING_BYTES_MAX = 1 << 20;

export interface RingWriterOptions {
  readonly folder: string;
  readonly extension: string;
  readonly bounds: RingBounds;
  /** Returns the first items of a segment. `isFirst` is true for the first segment of this process. */
  readonly header: (segment: number, isFirst: boolean) => readonly Uint8Array[];
  /** Called at most once. */
  readonly onStopped: (error: unknown) => void;
}

/** Writes an item, and returns the position after it. */
type Encode = (buffer: Buffer, at: number) => number;

/** Successive items of one segment. They are written only after `recordsDurable` has reached `needs`. */
type Group = { readonly segment: number; readonly needs: number; bytes: number };

type Task = Readonly<{ needs: number; run: () => void }>;

/**
 * Buffers items, and writes them a little later.
 * Callers never wait long for the disk, and continue if it fails or is too slow.
 */
export class RingWriter {
  /**
   * The caller counts the records of the protocol's log here.
   * An item waits until all records seen before it are durable.
   */
  recordsSeen = 0;
  recordsDurable = 0;
  readonly #options: RingWriterOptions;
  #tasks: Task[] = [];
  #taskBytes = 0;
  /** While a task runs, this is `recordsSeen` from the time when the task was added. */
  #needs: number | null = null;
  #segment = 0;
  #segmentBytes = 0;
  /** The first `#waitingBytes` bytes are the items that are not on disk yet. */
  #buffer = Buffer.allocUnsafeSlow(2 * CHUNK_BYTES);
  #waitingBytes = 0;
  #groups: Group[] = [];
  #file: { readonly segment: number; readonly file: number } | null = null;
  /** After a slow write, this many further writes go through another thread. */
  #asyncWrites = 0;
  #timer: NodeJS.Timeout | null = null;
  #timerMs = 0;
  #writing: Promise<void> | null = null;
  #stopped = false;

  constructor(options: RingWriterOptions) {
    this.#options = options;
    try {
      mkdirSync(options.folder, { recursive: true, mode: 0o700 });
      this.#begin((ringSegments(options.folder).at(-1)?.number ?? -1) + 1, true);
    } catch (error) {
      this.#fail(error);
    }
  }

  /**
   * Calls `run` later, together with other tasks, because code runs much faster while it is in the processor's caches.
   * `bytes` is the memory that `run` holds until then.
   */
  protected later(bytes: number, run: () => void, isRoutine = false): void {
    if (this.#stopped) return;
    this.#tasks.push({ needs: this.recordsSeen, run });
    this.#taskBytes += bytes;
    if (this.#tasks.length >= ENCODED_TOGETHER_MAX || this.#taskBytes > CHUNK_BYTES) this.#catchUp();
    else this.#flushSoon(isRoutine ? ROUTINE_FLUSH_MS : FLUSH_MS);
  }

  #catchUp(): void {
    const tasks = this.#tasks;
    this.#tasks = [];
    this.#taskBytes = 0;
    for (const { needs, run } of tasks) {
      this.#needs = needs;
      run();
    }
    this.#needs = null;
  }

  protected write(bytesMax: number, encode: Encode): void {
    if (this.#tasks.length > 0) this.#catchUp();
    if (this.#stopped) return;
    let bytes = this.#encode(bytesMax, encode);
    if (this.#segmentBytes + bytes > this.#options.bounds.segmentBytesMax) {
      this.#begin(this.#segment + 1, false);
      bytes = this.#encode(bytesMax, encode);
    }
    this.#queue(bytes);
    if (this.#waitingBytes > WAITING_BYTES_MAX)
      return this.#fail(new Error(`the disk is too slow: ${this.#waitingBytes} bytes are waiting`));
    if (this.#waitingBytes > CHUNK_BYTES && this.#writing === null) void this.flush();
    else this.#flushSoon();
  }

  async flush(): Promise<void> {
    await this.#writing;
    this.#writing ??= this.#writeAll().finally(() => {
      this.#writing = null;
      if (this.#groups.length > 0 || this.#tasks.length > 0) this.#flushSoon();
    });
    await this.#writing;
  }

  async close(): Promise<void> {
    await this.flush();
    await this.#stop();
  }

  #begin(segment: number, isFirst: boolean): void {
    this.#segment = segment;
    this.#segmentBytes = 0;
    for (const item of this.#options.header(segment, isFirst)) {
      this.#encode(item.length, (buffer, at) => {
        buffer.set(item, at);
        return at + item.length;
      });
      this.#queue(item.length);
    }
  }

  /** Puts the item after the waiting items, and returns its size. */
  #encode(bytesMax: number, encode: Encode): number {
    const needed = this.#waitingBytes + bytesMax;
    if (needed > this.#buffer.length) {
      const larger = Buffer.allocUnsafeSlow(2 * needed);
      larger.set(this.#buffer.subarray(0, this.#waitingBytes));
      this.#buffer = larger;
    }
    return encode(this.#buffer, this.#waitingBytes) - this.#waitingBytes;
  }

  #queue(bytes: number): void {
    const needs = this.#needs ?? this.recordsSeen;
    const last = this.#groups.at(-1);
    if (last?.segment === this.#segment && last.needs === needs) last.bytes += bytes;
    else this.#groups.push({ segment: this.#segment, needs, bytes });
    this.#segmentBytes += bytes;
    this.#waitingBytes += bytes;
  }

  #flushSoon(withinMs = FLUSH_MS): void {
    const isPlanned = this.#timer !== null && this.#timerMs <= withinMs;
    if (isPlanned || this.#writing !== null || this.#stopped) return;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timerMs = withinMs;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      void this.flush();
    }, withinMs);
    this.#timer.unref();
  }

  async #writeAll(): Promise<void> {
    try {
      this.#catchUp();
      while (this.#groups[0] !== undefined) {
        const { segment } = this.#groups[0];
        const end = this.#groups.findIndex((group) => group.segment !== segment || group.needs > this.recordsDurable);
        const groups = this.#groups.splice(0, end < 0 ? this.#groups.length : end);
        if (groups.length === 0) return;
        const bytes = sum(groups, (group) => group.bytes);
        await this.#append(this.#fileOf(segment), this.#buffer.subarray(0, bytes));
        this.#forget(bytes);
      }
    } catch (error) {
      this.#fail(error);
    }
  }

  async #append(file: number, bytes: Uint8Array): Promise<void> {
    if (this.#asyncWrites > 0 || bytes.length > BLOCKING_BYTES_MAX) {
      this.#asyncWrites = Math.max(0, this.#asyncWrites - 1);
      return promisify(appendFile)(file, bytes);
    }
    const began = performance.now();
    appendFileSync(file, bytes);
    if (performance.now() - began > FAST_WRITE_MS) this.#asyncWrites = WRITES_AFTER_SLOW_WRITE;
  }

  #forget(bytes: number): void {
    const rest = this.#buffer.subarray(bytes, this.#waitingBytes);
    this.#waitingBytes = rest.length;
    if (rest.length === 0 && this.#buffer.length > BUFFER_BYTES_KEPT) this.#buffer = Buffer.allocUnsafeSlow(2 * CHUNK_BYTES);
    else this.#buffer.set(rest);
  }

  #fileOf(segment: number): number {
    if (this.#file?.segment === segment) return this.#file.file;
    this.#closeFile();
    const { folder, extension, bounds } = this.#options;
    // The first segment of a recording can be larger than `segmentBytesMax`.
    makeRoom(folder, bounds, Math.max(bounds.segmentBytesMax, this.#waitingBytes));
    const file = openSync(join(folder, `${String(segment).padStart(6, "0")}.${extension}`), "w", 0o600);
    this.#file = { segment, file };
    return file;
  }

  #closeFile(): void {
    const open = this.#file;
    this.#file = null;
    if (open !== null) closeSync(open.file);
  }

  #fail(error: unknown): void {
    if (this.#stopped) return;
    void this.#stop();
    this.#options.onStopped(error);
  }

  async #stop(): Promise<void> {
    this.#stopped = true;
    this.#tasks = [];
    this.#groups = [];
    if (this.#timer !== null) clearTimeout(this.#timer);
    await this.#writing;
    this.#buffer = Buffer.alloc(0);
    orNull(() => this.#closeFile());
  }
}
