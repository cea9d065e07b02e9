import { randomInt, randomUUID } from "node:crypto";
import { closeSync, fsyncSync, lstatSync, openSync, readdirSync, rmSync, writeFileSync, writeSync } from "node:fs";
import { unlink } from "node:fs/promises";
import { basename, join } from "node:path";
import { crc32 } from "node:zlib";
import { orNull } from "@bft/basics/errors";
import { numbersIn, openFile, readIfThere, syncFolder } from "@bft/basics/files";
import { CLOSED, DamageError, PowerMark, sum } from "@bft/core";
import { afterwards, type Work } from "@bft/net";
import { type Durability, type ExaminedLog, examineLog, FileLog, type LogRecords } from "./durable-log.ts";
import { encodeGroup } from "./group-file.ts";
import { bootId } from "./host-clock.ts";

/** The records in this segment follow the checkpoint at `seq`. */
export function segmentPath(folder: string, seq: number): string {
  return join(folder, `protocol-${seq}.log`);
}

/** The first record of each segment says where the previous segment ended, to reveal lost records. */
function firstRecord(before: LogPlace): Uint8Array {
  return Buffer.from(JSON.stringify(before));
}

function joined(segments: readonly LogRecords[]): LogRecords {
  return {
    count: sum(segments, ({ count }) => count - 1),
    bytes: sum(segments, ({ bytes }) => bytes),
    *[Symbol.iterator]() {
      for (const segment of segments) {
        let index = 0;
        for (const record of segment) if (index++ > 0) yield record;
      }
    },
  };
}

export function createLog(folder: string): void {
  // Write `protocol.end` first, because a log without that file counts as damaged.
  using end = openFile(join(folder, LOG_END), "w");
  writeLogEnd(end.fd, { seq: 0, bytes: 0, boot: bootId() });
  fsyncSync(end.fd);
  const records = [firstRecord({ seq: 0, bytes: 0 })];
  writeFileSync(segmentPath(folder, 0), encodeGroup(records, randomInt(1, 2 ** 32)), { mode: 0o600, flush: true });
  syncFolder(folder);
}

/** A log as a start finds it. */
export interface FoundLog {
  readonly records: LogRecords;
  readonly tornBytes: number;
  /**
   * True if the computer might have restarted while the log was open, so records that were not synced might be lost.
   */
  readonly powerFailed: boolean;
}

export interface OpenedLog extends FoundLog {
  readonly log: SegmentedLog;
}

/** A log with one file per checkpoint. */
export class SegmentedLog {
  readonly #folder: string;
  readonly #durability: Durability;
  /** File descriptor of `protocol.end`. */
  readonly #end: number;
  #segment: FileLog;
  #seq: number;
  readonly #mark: PowerMark;
  #hasRecords = false;

  private constructor(folder: string, durability: Durability, seq: number, mark: PowerMark) {
    this.#mark = mark;
    this.#folder = folder;
    this.#durability = durability;
    this.#segment = FileLog.open(segmentPath(folder, seq), durability);
    this.#end = openSync(join(folder, LOG_END), "r+");
    this.#seq = seq;
  }

  /** Checks the records since checkpoint `from`, and changes no file. @throws DamageError */
  static examine(folder: string, from: number, durability: Durability) {
    const segments = segmentsIn(folder);
    const last = segments.at(-1);
    if (last === undefined) throw new DamageError("its log is missing");
    if (segments.every((seq) => seq > from)) throw new DamageError("its saved state is missing");
    const read: ExaminedLog[] = [];
    const unread = new Set(segments.filter((seq) => seq >= from));
    const end = readLogEnd(folder, durability);
    // Follow the segments backwards.
    // Start with the last one, even if a crash has left `protocol.end` at an earlier segment.
    let place: LogPlace = end.seq < last ? { seq: last, bytes: 0 } : end;
    for (;;) {
      const path = segmentPath(folder, place.seq);
      if (!unread.delete(place.seq)) throw new DamageError(`${basename(path)} is missing`);
      const segment = examineLog(path, place.bytes);
      read.unshift(segment);
      if (place.seq === from) break;
      const [before] = segment.records;
      place = JSON.parse(`${before}`) as LogPlace;
    }
    const mark = new PowerMark(end.boot, bootId());
    const records = joined(read.map((segment) => segment.records));
    const found = { records, tornBytes: sum(read, ({ tornBytes }) => tornBytes), powerFailed: mark.powerFailed };
    return { found, read, segments, last, end, mark };
  }

  /**
   * Shows the records since checkpoint `from` to `accept`. Only then does it change any file: it removes torn records
   * and older segments.
   * @throws DamageError, or whatever `accept` throws
   */
  static open(folder: string, from: number, durability: Durability, accept?: (found: FoundLog) => void): OpenedLog {
    const { found, read, segments, last, end, mark } = SegmentedLog.examine(folder, from, durability);
    accept?.(found);
    for (const segment of read) segment.repair();
    for (const seq of segments) if (seq < from) rmSync(segmentPath(folder, seq));
    for (const name of readdirSync(folder)) if (/^protocol-\d+\.log\.new$/.test(name)) rmSync(join(folder, name));
    // The previous process might have been killed before the name of its last segment was durable.
    syncFolder(folder);
    const log = new SegmentedLog(folder, durability, last, mark);
    if (mark.whileOpen !== end.boot) log.#moveEnd(true);
    return { ...found, log };
  }

  append(records: readonly Uint8Array[], sync: boolean): Work {
    this.#hasRecords ||= records.length > 0;
    return afterwards(this.#segment.append(records, sync), () => {
      if (sync && this.#hasRecords) this.#mark.noteSynced();
      if (sync) this.#moveEnd();
    });
  }

  /** Sync all earlier records first, or a crash could lose them but keep the new segment. */
  async begin(seq: number, records: readonly Uint8Array[]): Promise<void> {
    if (seq <= this.#seq) throw new RangeError(`checkpoint ${seq} cannot follow checkpoint ${this.#seq}`);
    const first = firstRecord({ seq: this.#seq, bytes: this.#segment.durableBytes });
    const segment = await FileLog.create(segmentPath(this.#folder, seq), [first, ...records], this.#durability);
    this.#segment.close();
    this.#segment = segment;
    this.#seq = seq;
    this.#mark.noteSynced();
    this.#moveEnd();
  }

  async forgetBefore(seq: number): Promise<void> {
    for (const each of segmentsIn(this.#folder)) if (each < seq) await unlink(segmentPath(this.#folder, each));
  }

  close(): void {
    if (this.#segment.sync()) {
      if (this.#hasRecords) this.#mark.noteSynced();
      this.#moveEnd(true, this.#mark.whenClosed);
    }
    this.#segment.close();
    closeSync(this.#end);
  }

  #moveEnd(sync = false, boot = this.#mark.whileOpen): void {
    writeLogEnd(this.#end, { seq: this.#seq, bytes: this.#segment.durableBytes, boot });
    if (sync) fsyncSync(this.#end);
  }
}

export function segmentsIn(folder: string): number[] {
  return numbersIn(readdirSync(folder), /^protocol-(\d+)\.log$/);
}

/** An offset in the segment that follows the checkpoint at `seq`. */
type LogPlace = Readonly<{ seq: number; bytes: number }>;

/**
 * This file says how far the log is synced. Without it, lost records would look like an unfinished write.
 * The file itself is not synced, so after a power failure its position can be too early, but never too late.
 * Layout: CRC-32 of the rest (4 bytes), sequence number (6), offset (6), and the machine's boot id or `CLOSED` (36).
 */
const LOG_END = "protocol.end";
const SEQ_AT = 4;
const BYTES_AT = 10;
const BOOT_AT = 16;
const BYTES = BOOT_AT + 36;

type LogEnd = LogPlace & { readonly boot: string | null };

/** The file is smaller than a disk sector, so a crash can't leave it partly written. */
export function writeLogEnd(file: number, { seq, bytes, boot }: LogEnd): void {
  const end = Buffer.alloc(BYTES);
  end.writeUIntBE(seq, SEQ_AT, 6);
  end.writeUIntBE(bytes, BYTES_AT, 6);
  end.write(boot ?? "", BOOT_AT);
  end.writeUInt32BE(crc32(end.subarray(SEQ_AT)), 0);
  writeSync(file, end, 0, BYTES, 0);
}

/** Makes a log look as after a restart of the computer. No process may have it open. It follows no link. */
export function markAsRebooted(folder: string): void {
  const path = join(folder, LOG_END);
  const end = orNull(() => readLogEnd(folder, "fsync"));
  if (end === null || end.boot === CLOSED || !lstatSync(folder).isDirectory()) return;
  const stats = lstatSync(path);
  if (!stats.isFile() || stats.nlink > 1) return;
  using file = openFile(path, "r+");
  writeLogEnd(file.fd, { ...end, boot: randomUUID() });
}

export function readLogEnd(folder: string, durability: Durability, present = bootId()): LogEnd {
  const file = readIfThere(join(folder, LOG_END));
  if (file?.length !== BYTES || crc32(file.subarray(SEQ_AT)) !== file.readUInt32BE(0))
    throw new DamageError(`${LOG_END} is missing or damaged`);
  const boot = file.toString("latin1", BOOT_AT).replaceAll("\0", "") || null;
  // After a reboot, a buffered log might have lost records, which is not damage.
  if (durability === "buffered" && boot !== present && boot !== CLOSED) return { seq: 0, bytes: 0, boot };
  return { seq: file.readUIntBE(SEQ_AT, 6), bytes: file.readUIntBE(BYTES_AT, 6), boot };
}
