import { randomUUID } from "node:crypto";
import { createWriteStream, existsSync, lstatSync, readdirSync, readSync, rmSync, statSync, utimesSync } from "node:fs";
import { open, readdir, rename, rm, stat, utimes } from "node:fs/promises";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { constants, createGzip, gunzipSync } from "node:zlib";
import { ignoring, systemCode } from "@bft/basics/errors";
import { openFile, readIfThere } from "@bft/basics/files";
import { sum } from "@bft/core";
import { isHistory } from "../cluster/own-names.ts";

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
  for (let at = 0; at < lines.length;) {
    const end = lines.indexOf(NEWLINE, at) + 1;
    if (!omitted.test(lines.toString("latin1", at, Math.min(end, at + KIND_LENGTH)))) {
      lines.copyWithin(kept, at, end);
      kept += end - at;
    }
    at = end;
  }
  return lines.subarray(0, kept);
}

const UNFINISHED_NAME = /^(.*\.jsonl)\.[0-9a-f-]{36}\.new$/;

/**
 * Deletes the files that killed processes were still packing.
 * Once the original is packed or deleted, nobody needs such a file, even if its process is still at work.
 */
export async function removeUnfinished(folder: string): Promise<void> {
  for (const name of await readdir(folder)) {
    const original = UNFINISHED_NAME.exec(name)?.[1];
    if (original !== undefined && !existsSync(join(folder, original))) await rm(join(folder, name), { force: true });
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
const PART_NAME = /^client-\d+\.\d+\.jsonl(\.gz)?$/;

function partsIn(folder: string): readonly string[] {
  const names = readdirSync(folder).filter((name) => PART_NAME.test(name));
  return names.map((name) => join(folder, name));
}

/**
 * The oldest parts are deleted first, and the times of their files say which those are. If the wall clock has been set
 * back, a new part would seem older than the others. It then gets a time just after theirs.
 * @param present a file that has just been written
 */
export function dateAsLatest(part: string, present: string): void {
  const timeOf = (path: string) => lstatSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const latestMs = partsIn(dirname(part)).reduce((latest, path) => Math.max(latest, timeOf(path)), 0);
  if (latestMs <= timeOf(present)) return;
  const seconds = (latestMs + 1) / 1000;
  // Another process might have packed the part already.
  ignoring(["ENOENT"], () => utimesSync(part, seconds, seconds));
}

async function packNow(folder: string, bytesMax: number): Promise<void> {
  try {
    const isFree = (path: string) => !existsSync(path) || isHistory(path);
    // On a full disk, packing needs this room.
    await removeUnfinished(folder);
    const listed = partsIn(folder);
    for (const path of listed)
      if (!isPacked(path) && isHistory(path) && isFree(path + PACKED)) await pack(path).catch(unlessPackedByOthers);
    deleteOldest(folder, bytesMax, new Set(listed));
  } catch {
    // The disk might be full.
  }
}

function unlessPackedByOthers(error: unknown): void {
  if (systemCode(error) !== "ENOENT") throw error;
}

/**
 * Parts that clients have begun since the folder was `listed` don't count, because they might shrink to almost nothing.
 * Their own clients pack them, and then come here.
 */
function deleteOldest(folder: string, bytesMax: number, listed: ReadonlySet<string>): void {
  const files = readdirSync(folder).flatMap((name) => {
    const path = join(folder, name);
    const isShrinking = UNFINISHED_NAME.test(name) || (PART_NAME.test(name) && !isPacked(path) && !listed.has(path));
    const stats = isShrinking ? undefined : lstatSync(path, { throwIfNoEntry: false });
    return stats === undefined ? [] : { path, isPart: PART_NAME.test(name), bytes: stats.size, atMs: stats.mtimeMs };
  });
  const parts = files.filter(({ isPart }) => isPart).sort((a, b) => a.atMs - b.atMs);
  let allBytes = sum(files, ({ bytes }) => bytes);
  let partBytes = sum(parts, ({ bytes }) => bytes);
  for (const { path, bytes } of parts) {
    if (allBytes <= bytesMax || partBytes <= PARTS_SHARE_MIN * bytesMax) return;
    partBytes -= bytes;
    // Another process might have deleted this part a moment ago.
    if (isHistory(path)) rmSync(path, { force: true });
    else if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) continue;
    allBytes -= bytes;
  }
}
