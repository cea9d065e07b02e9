import { rmSync } from "node:fs";
import path from "node:path";
import { writingTo } from "@bft/basics/cli-error";
import { readJson } from "@bft/basics/decode";
import { orNull } from "@bft/basics/errors";
import { namesIn } from "@bft/basics/files";
import { refuseUnlessOwn } from "@bft/basics/own-files";
import { truthy } from "@bft/core";
import type { GenericSchema } from "valibot";
import type { Shard } from "../base/shard.ts";
import { OTHER_FOLDER, pathsIn, readBounded, writeWhole } from "../folder/files.ts";

const REPORT_BYTES_MAX = 256 << 20;
/** How the report of a test begins, and that of its mutants. */
const OWN_REPORT = /^\{"(?:test":\{"|protocol":")|^$/;

const fileOf = (folder: string, { index, of }: Shard) => path.join(pathsIn(folder).shards, `${index}-of-${of}.json`);

/** A shard calls this first. If it is killed, its report of an earlier day must not count. */
export function forgetReport(folder: string, shard: Shard): void {
  refuseUnlessOwn(fileOf(folder, shard), OWN_REPORT, OTHER_FOLDER);
  writingTo(folder, "--folder", () => rmSync(fileOf(folder, shard), { force: true }));
}

export function saveReport(folder: string, shard: Shard, report: object): void {
  writeWhole(fileOf(folder, shard), `${JSON.stringify(report)}\n`);
}

/** Reads the reports that shards have left in a folder, and warns of each file that is none. */
export function reportsIn<T extends { readonly shard: Shard | null }>(
  folder: string,
  warn: (text: string) => void,
  schema: GenericSchema<unknown, T>,
): readonly T[] {
  const { shards } = pathsIn(folder);
  const files = namesIn(shards).flatMap((name) => (name.endsWith(".json") ? path.join(shards, name) : []));
  const read = (file: string) => {
    const report = orNull(() => readJson(schema, readBounded(file, REPORT_BYTES_MAX)));
    if (report?.shard) return report;
    warn(`skipped ${file}, which is damaged, or of another release`);
    return null;
  };
  return truthy(files.map(read));
}
