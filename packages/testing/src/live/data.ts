import { lstatSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import path from "node:path";
import { orNull } from "@bft/basics/errors";
import { ensureFolder, linkAt } from "@bft/basics/files";
import { filesBelow } from "@bft/nodes/faults";

/** For all replicas of a finding together. Databases reserve space with zeros, which don't count. */
export const DATA_BYTES_MAX = 64 << 20;
const FILE_BYTES_MAX = 64 << 20;
const READ_BYTES_MAX = 4 * FILE_BYTES_MAX;
const ZEROS = Buffer.alloc(4096);

/** The files of one replica. `bytes` lacks the zeros at a file's end. */
export interface ReplicaData {
  readonly files: readonly Readonly<{ name: string; bytes: Buffer; size: number }>[];
  readonly leftOut: readonly string[];
}

/** Takes the smallest files first, and follows no link. */
export function readData(home: string, bytesMax: number): ReplicaData {
  const found = linkAt(home) === null ? orNull(() => filesBelow(home).map((file) => ({ file, stats: lstatSync(file) }))) : null;
  if (found === null) return { files: [], leftOut: ["."] };
  const files: ReplicaData["files"][number][] = [];
  const leftOut: string[] = [];
  let keptBytes = 0;
  let readBytes = 0;
  for (const { file, stats } of found.sort((a, b) => a.stats.size - b.stats.size)) {
    const name = path.relative(home, file);
    readBytes += stats.size;
    const isWorthReading = stats.isFile() && stats.size <= FILE_BYTES_MAX && readBytes <= READ_BYTES_MAX;
    const bytes = isWorthReading ? orNull(() => withoutLastZeros(readFileSync(file))) : null;
    const cost = Math.max(bytes?.length ?? 0, ZEROS.length);
    if (bytes === null || keptBytes + cost > bytesMax) {
      leftOut.push(name);
      continue;
    }
    keptBytes += cost;
    files.push({ name, bytes, size: stats.size });
  }
  return { files, leftOut };
}

function withoutLastZeros(bytes: Buffer): Buffer {
  let end = bytes.length;
  while (end >= ZEROS.length && ZEROS.equals(bytes.subarray(end - ZEROS.length, end))) end -= ZEROS.length;
  return Buffer.from(bytes.subarray(0, end));
}

export function writeData(folder: string, { files, leftOut }: ReplicaData): void {
  for (const { name, bytes, size } of files) {
    const file = path.join(folder, name);
    ensureFolder(path.dirname(file));
    writeFileSync(file, bytes);
    truncateSync(file, size);
  }
  if (leftOut.length > 0) writeFileSync(`${folder}-left-out.txt`, `${leftOut.join("\n")}\n`);
}
