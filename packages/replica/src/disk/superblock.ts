import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { readJson } from "@bft/basics/decode";
import { syncFolder, textIfThere } from "@bft/basics/files";
import type { Superblock } from "@bft/core";
import * as v from "valibot";

const schema = v.object({
  crc: v.number(),
  record: v.object({
    key: v.nullable(v.string()),
    logs: v.array(v.object({ cluster: v.string(), name: v.string(), lost: v.boolean() })),
    heard: v.nullable(v.array(v.string())),
  }),
});

/** `record.json` names a replica's key and logs (core/src/runtime/start-up/superblock.ts). */
export function superblockPath(folder: string): string {
  return join(folder, "record.json");
}

export function readSuperblock(folder: string): Superblock | null {
  const file = readJson(schema, textIfThere(superblockPath(folder)) ?? "");
  return file !== null && crc32(JSON.stringify(file.record)) === file.crc ? file.record : null;
}

/** Sync the folder afterwards, or a power failure can bring back the old record. */
export function replaceSuperblock(folder: string, record: Superblock): void {
  const unfinished = `${superblockPath(folder)}.new`;
  writeFileSync(unfinished, JSON.stringify({ crc: crc32(JSON.stringify(record)), record }), { mode: 0o600, flush: true });
  renameSync(unfinished, superblockPath(folder));
}

export function writeSuperblock(folder: string, record: Superblock): void {
  replaceSuperblock(folder, record);
  syncFolder(folder);
}
