import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { readAs, readJson } from "@bft/basics/decode";
import { syncFolder, textIfThere } from "@bft/basics/files";
import { NewerError, type Superblock } from "@bft/core";
import * as v from "valibot";

const logsSchema = v.array(v.object({ cluster: v.string(), name: v.string(), lost: v.boolean() }));
const recordSchema = v.object({ key: v.nullable(v.string()), logs: logsSchema, heard: v.nullable(v.array(v.string())) });

/**
 * `needs` is stored as a last entry of `logs`, whose cluster begins with these words. Releases up to 0.14.0 ignore an
 * unknown field, and take a file of another form for a lost disk. But if the last log belongs to a cluster that they
 * don't know, they change nothing, and don't start. A mark in `cluster.json` would also stop their clients, gateways
 * and other replicas, which can share the folder during a rolling upgrade.
 */
const NEEDS = "needs bft ";

/** `record.json` names a replica's key and logs (core/src/runtime/start-up/superblock.ts). */
export function superblockPath(folder: string): string {
  return join(folder, "record.json");
}

/** Null if the file is missing or damaged. @throws NewerError if it is intact, but has an unknown form */
export function readSuperblock(folder: string): Superblock | null {
  const file = readJson(v.object({ crc: v.number(), record: v.unknown() }), textIfThere(superblockPath(folder)) ?? "");
  if (file === null || crc32(JSON.stringify(file.record) ?? "") !== file.crc) return null;
  const record = readAs(recordSchema, file.record);
  if (record === null) throw new NewerError(null);
  const mark = record.logs.at(-1)?.cluster;
  return mark?.startsWith(NEEDS) ? { ...record, logs: record.logs.slice(0, -1), needs: mark.slice(NEEDS.length) } : record;
}

/** Earlier releases compute the checksum over exactly these fields, in this order. */
function stored({ key, logs, heard, needs }: Superblock): Omit<Superblock, "needs"> {
  // From the last name, an earlier release learns whether the replica has left.
  const mark = needs === undefined ? [] : [{ cluster: NEEDS + needs, name: logs.at(-1)?.name ?? "none", lost: false }];
  return { key, logs: [...logs, ...mark], heard };
}

/** Sync the folder afterwards, or a power failure can bring back the old record. */
export function replaceSuperblock(folder: string, superblock: Superblock): void {
  const record = stored(superblock);
  const unfinished = `${superblockPath(folder)}.new`;
  writeFileSync(unfinished, JSON.stringify({ crc: crc32(JSON.stringify(record)), record }), { mode: 0o600, flush: true });
  renameSync(unfinished, superblockPath(folder));
}

export function writeSuperblock(folder: string, record: Superblock): void {
  replaceSuperblock(folder, record);
  syncFolder(folder);
}
