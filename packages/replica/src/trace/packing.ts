import { randomUUID } from "node:crypto";
import { createWriteStream, existsSync, lstatSync, readdirSync, readSync, rmSync, statSync } from "node:fs";
import { open, readdir, rename, rm, stat, utimes } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { constants, createGzip, gunzipSync } from "node:zlib";
import { openFile, readIfThere } from "@bft/basics/files";
import { sum } from "@bft/core";
import { isHistory } from "../cluster/own-names.js";

const PACKED = ".gz";
const UNFINISHED = ".new";

export function isPacked(path: string): boolean {
  return path.endsWith(PACKED);
}

const PIECE_BYTES = 256 << 10;
/** The time and the kind of an event fit into this many characters. */
const KIND_LENGTH = 64;
const NEWLINE = 10;

/**
 * Replaces a file of JSON lines with a compressed one, without the lines whose beginning matches `omitted`.
 * If the process is killed, at least one of the two files remains.
 */
export async function pack(path: string, omitted: RegExp | null = null): Promise<void> {
  // The name is unique, because another process might be packing the same file.
  const unfinished = `${path}.${randomUUID()}${UNFINISHED}`;
  const gzip = createGzip({ level: constants.Z_BEST_SPEED });
  async function* pieces(): AsyncGenerator<Buffer> {
    for await (const lines of piecesOf(path)) {
      const kept = omitted === null ? lines : without(omitted, lines);
      // After a small piece, the pipeline reads on without waiting for gzip.
      // Copy such a piece, or the next read could overwrite it.
      yield kept.length < gzip.writableHighWaterMark ? Buffer.from(kept) : kept;
    }
  }
  try {
    const { atimeMs, mtimeMs } = await stat(path);
    await pipeline(pieces, gzip, createWriteStream(unfinished, { mode: 0o600 }));
    // The oldest files are deleted first, so the packed file keeps the original's age.
    await utimes(unfinished, atimeMs / 1000, mtimeMs / 1000);
    await rename(unfinished, path + PACKED);
    await rm(path, { force: true });
  } catch (error) {
    await rm(unfinished, { force: true });
    throw error;
  }
}

/** Yields whole lines. All pieces share one buffer, because allocating would take longer than compressing. */
async function* piecesOf(path: string): AsyncGenerator<Buffer> {
  await using file = await open(path);
  let buffer = Buffer.alloc(PIECE_BYTES);
  let filled = 0;
  for (let read = await file.read(buffer); read.bytesRead > 0; read = await file.read(buffer, filled, buffer.length - filled)) {
    filled += read.bytesRead;
    const end = buffer.lastIndexOf(NEWLINE, filled - 1) + 1;
    if (end > 0) yield buffer.subarray(0, end);
    buffer.copyWithin(0, end, filled);
    filled -= end;
    if (filled === buffer.length) buffer = Buffer.concat([buffer], 2 * filled);
  }
}

/** Overwrites `lines`. */
function without(omitted: RegExp, lines: Buffer): Buffer {
  let kept = 0;
  for (let at = 0; at < lines.length; ) {
    const end = lines.indexOf(NEWLINE, at) + 1;
    if (!omitted.test(lines.toString("latin1", at, Math.min(end, at + KIND_LENGTH)))) {
      lines.copyWithin(kept, at, end);
      kept += end - at;
    }
    at = end;
  }
  return lines.subarray(0, kept);
}

const UNFINISHED_MS = 60_000;
const UNFINISHED_NAME = /^(?:state-\d+|.*\.jsonl\.[0-9a-f-]{36})\.new$/;

/** Deletes the files that killed processes were still packing. */
export async function removeUnfinished(folder: string): Promise<void> {
  for (const name of await readdir(folder)) {
    if (!UNFINISHED_NAME.test(name)) continue;
    const path = join(folder, name);
    const { mtimeMs } = await stat(path);
    if (Date.now() - mtimeMs > UNFINISHED_MS) await rm(path, { force: true });
  }
}

/** Without this limit, a few compressed bytes from another host could fill the memory. */
const TEXT_BYTES_MAX = 64 << 20;

/** Returns null if the file has just been deleted. @throws if a packed file is damaged or too long */
export function textOf(path: string): string | null {
  const bytes = readIfThere(path);
  if (bytes !== null) return (isPacked(path) ? gunzipSync(bytes, { maxOutputLength: TEXT_BYTES_MAX }) : bytes).toString();
  // The file might have been packed after it was listed.
  return isPacked(path) ? null : textOf(path + PACKED);
}

/** Returns "" if the file has just been deleted. */
export function beginningOf(path: string, length: number): string {
  if (!existsSync(path)) return isPacked(path) ? "" : beginningOf(path + PACKED, length);
  using file = openFile(path);
  const bytes = Buffer.alloc(length);
  const beginning = bytes.subarray(0, readSync(file.fd, bytes));
  return (isPacked(path) ? gunzipSync(beginning, { finishFlush: constants.Z_SYNC_FLUSH }) : beginning).toString();
}

export function bytesIn(folder: string): number {
  return sum(readdirSync(folder), (name) => statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0);
}

/**
 * Packed parts stay while they have at most this share of the limit. It is then the open files that fill the folder,
 * and their clients will pack them. Deleting would free little, and leave `bft check` without the beginning.
 */
const PARTS_SHARE_MIN = 1 / 32;

let packing: Promise<void> = Promise.resolve();

/**
 * Packs the full files of clients' histories, and deletes the oldest ones. Never fails.
 * Calls run one after another.
 * Otherwise, one call could delete a newer file while another call still packs the oldest file.
 */
export function packParts(folder: string, bytesMax: number): Promise<void> {
  packing = packing.then(() => packNow(folder, bytesMax));
  return packing;
}

/** A user's file can have such a name too, so ask `isHistory` before changing a file. */
function partsIn(folder: string): readonly string[] {
  const names = readdirSync(folder).filter((name) => /^client-\d+\.\d+\.jsonl(\.gz)?$/.test(name));
  return names.map((name) => join(folder, name));
}

async function packNow(folder: string, bytesMax: number): Promise<void> {
  try {
    await removeUnfinished(folder);
    const isFree = (path: string) => !existsSync(path) || isHistory(path);
    for (const path of partsIn(folder)) if (!isPacked(path) && isHistory(path) && isFree(path + PACKED)) await pack(path);
    if (bytesIn(folder) <= bytesMax) return;
    const parts = partsIn(folder)
      .map((path) => ({ path, stats: lstatSync(path) }))
      .sort((a, b) => a.stats.mtimeMs - b.stats.mtimeMs);
    for (const [index, { path }] of parts.entries()) {
      if (sum(parts.slice(index), ({ stats }) => stats.size) <= PARTS_SHARE_MIN * bytesMax) return;
      if (isHistory(path)) rmSync(path, { force: true });
      if (bytesIn(folder) <= bytesMax) return;
    }
  } catch {
    // The disk might be full, or another client has just packed the same file.
  }
}
