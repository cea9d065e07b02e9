import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { crc32 } from "node:zlib";
import { clamp } from "@bft/core";

const MAGIC = 0x6266_7432;
/**
 * A group is a header and a list of records. The header has `MAGIC` or the mark (4 bytes), the length of the records
 * (4), the CRC-32 of all that follows (4), and the number of bytes in the file that were already durable (6).
 */
const HEADER_BYTES = 18;
const CHECKED_FROM = 12;
/**
 * The first header has a random mark at this offset, instead of the number of durable bytes. All later groups start
 * with the mark, so a reader can find the next group after a damaged one. Clients don't know the mark, so they can't
 * hide a fake group in an operation. If the mark is 0, later groups start with `MAGIC`.
 */
const MARK_AT = 14;
/** Node.js cannot write more at a time. */
const GROUP_BYTES_MAX = 2 ** 31 - 1;
const PIECE_BYTES = 1 << 20;

/** For the first group, pass the file's mark as `durableBytes`. */
export function encodeGroup(records: readonly Uint8Array[], durableBytes: number, mark = MAGIC): Uint8Array {
  let length = HEADER_BYTES;
  for (const record of records) length += 4 + record.length;
  const group = Buffer.allocUnsafe(length);
  let at = HEADER_BYTES;
  for (const record of records) {
    at = group.writeUInt32BE(record.length, at);
    group.set(record, at);
    at += record.length;
  }
  group.writeUInt32BE(mark, 0);
  group.writeUInt32BE(length - HEADER_BYTES, 4);
  group.writeUIntBE(durableBytes, CHECKED_FROM, 6);
  group.writeUInt32BE(crc32(group.subarray(CHECKED_FROM)), 8);
  return group;
}

type Group = Readonly<{ body: Buffer; durableBytes: number; end: number }>;

/** Reads piece by piece, because the file can be larger than the memory. */
export class GroupFile {
  readonly bytes: number;
  readonly mark: number;
  readonly #file: number;
  #piece = Buffer.alloc(0);
  #pieceAt = 0;

  constructor(path: string) {
    this.#file = openSync(path, "r");
    this.bytes = fstatSync(this.#file).size;
    const header = this.from(0, HEADER_BYTES);
    const mark = header.length < HEADER_BYTES ? 0 : header.readUInt32BE(MARK_AT);
    this.mark = mark === 0 ? MAGIC : mark;
  }

  [Symbol.dispose](): void {
    closeSync(this.#file);
  }

  /** Stops at the first damaged group. */
  *groups(): Generator<{ readonly records: readonly Buffer[]; readonly end: number }> {
    for (let group = this.#groupAt(0); group !== null; group = this.#groupAt(group.end)) {
      const { body, end } = group;
      const records: Buffer[] = [];
      for (let at = 0; at < body.length;) {
        const length = body.readUInt32BE(at);
        records.push(body.subarray(at + 4, at + 4 + length));
        at += 4 + length;
      }
      yield { records, end };
    }
  }

  /** True if a later group says that the bytes at `bad` were already durable. */
  wasDurable(bad: number): boolean {
    const mark = Buffer.alloc(4);
    mark.writeUInt32BE(this.mark);
    for (let at = bad + 1; at + HEADER_BYTES <= this.bytes;) {
      const piece = this.from(at, mark.length);
      const found = piece.indexOf(mark);
      if (found < 0) at += piece.length - mark.length + 1;
      else {
        if ((this.#groupAt(at + found)?.durableBytes ?? 0) > bad) return true;
        at += found + 1;
      }
    }
    return false;
  }

  /** Returns the position after the last byte that is not zero, or `position` if there are only zeros. */
  dataEnd(position: number): number {
    let end = position;
    for (let at = position; at < this.bytes;) {
      const piece = this.from(at);
      const last = piece.findLastIndex((byte) => byte !== 0);
      if (last >= 0) end = at + last + 1;
      at += piece.length;
    }
    return end;
  }

  /** Returns at least `least` bytes from `position` on, unless the file ends earlier. */
  from(position: number, least = 1): Buffer {
    const at = position - this.#pieceAt;
    if (at >= 0 && at + least <= this.#piece.length) return this.#piece.subarray(at);
    const piece = Buffer.allocUnsafe(clamp(Math.max(least, PIECE_BYTES), 0, this.bytes - position));
    let length = 0;
    while (length < piece.length) {
      const read = readSync(this.#file, piece, length, piece.length - length, position + length);
      if (read === 0) break;
      length += read;
    }
    this.#piece = piece.subarray(0, length);
    this.#pieceAt = position;
    return this.#piece;
  }

  #groupAt(at: number): Group | null {
    const header = this.from(at, HEADER_BYTES);
    if (header.length < HEADER_BYTES || header.readUInt32BE(0) !== (at === 0 ? MAGIC : this.mark)) return null;
    const length = HEADER_BYTES + header.readUInt32BE(4);
    if (length > GROUP_BYTES_MAX || at + length > this.bytes) return null;
    const group = this.from(at, length).subarray(0, length);
    if (crc32(group.subarray(CHECKED_FROM)) !== group.readUInt32BE(8)) return null;
    return { body: group.subarray(HEADER_BYTES), durableBytes: group.readUIntBE(CHECKED_FROM, 6), end: at + length };
  }
}
