import { rmSync } from "node:fs";
import path from "node:path";
import { groupBy, range, truthy } from "@bft/core";
import { namesIn, orNull, readJson } from "@bft/replica";
import { CliError } from "../command-line/errors.js";
import { writingTo } from "../command-line/output.js";
import type { Shard } from "../experiment/shard.js";
import { codeOf, pathsIn, readBounded, writeWhole } from "./folder.js";
import { REPORT, type Report } from "./report.js";
import { entriesOf, type Gathered } from "./verdict.js";

const REPORT_BYTES_MAX = 256 << 20;

const DIFFERENCES: Readonly<Record<keyof Report["test"], string>> = {
  protocol: "another protocol",
  code: "other code",
  release: "another release of bft",
  options: "other flags",
  seed: "another --seed",
};

const fileOf = (folder: string, { index, of }: Shard) => path.join(pathsIn(folder).shards, `${index}-of-${of}.json`);

/** A shard calls this first. If it is killed, its report of an earlier day must not count. */
export function forgetReport(folder: string, shard: Shard): void {
  writingTo(folder, "--folder", () => rmSync(fileOf(folder, shard), { force: true }));
}

export function saveReport(folder: string, shard: Shard, report: Report): void {
  writeWhole(fileOf(folder, shard), `${JSON.stringify(report)}\n`);
}

/** The newest report says which test is meant. @throws CliError if there is none, or if the code has changed since */
export function gather(folders: readonly string[], warn: (text: string) => void): Gathered {
  const all = folders.flatMap((folder) => reportsIn(folder, warn)).sort((a, b) => b.endedAt - a.endedAt);
  const [newest] = all;
  if (!newest?.shard)
    throw new CliError("no-shards", `no shard has left a report in ${folders.join(", ")}; first run bft test with --shard`, 2);
  const { test, shard } = newest;
  if ((codeOf(test.protocol) ?? test.code) !== test.code)
    throw new CliError("old-shards", `${test.protocol} has changed since the shards have tested it; run them again`, 2);

  const names = Object.keys(DIFFERENCES) as (keyof Report["test"])[];
  const differenceOf = (report: Report) => names.find((name) => report.test[name] !== test[name]);
  const ofShards = all.filter((report) => report.shard?.of === shard.of);
  const byIndex = groupBy(ofShards, (report) => report.shard?.index);
  const reports: Report[] = [];
  const missing = range(shard.of).flatMap((before) => {
    const [latest] = byIndex.get(before + 1) ?? [];
    const difference = latest && differenceOf(latest);
    if (latest === undefined) return { shard: before + 1, why: "no report" };
    if (difference !== undefined) return { shard: before + 1, why: `tested with ${DIFFERENCES[difference]}` };
    reports.push(latest);
    return [];
  });
  const [first = newest, ...others] = reports;
  return { reports: [first, ...others], missing };
}

function reportsIn(folder: string, warn: (text: string) => void): readonly Report[] {
  const { shards } = pathsIn(folder);
  const files = namesIn(shards).flatMap((name) => (name.endsWith(".json") ? path.join(shards, name) : []));
  const read = (file: string) => {
    const report = orNull(() => readJson(REPORT, readBounded(file, REPORT_BYTES_MAX)));
    if (report === null) warn(`skipped ${file}, which is damaged, or of another release`);
    return report;
  };
  return truthy(files.map(read));
}

/** Writes the transcripts that the shards have found. A report must not name a file elsewhere. */
export function saveFindings(folder: string, reports: readonly Report[]): void {
  for (const { file, transcript } of entriesOf(reports))
    if (transcript !== null && /^[\w-]+\.txt$/.test(file)) writeWhole(path.join(pathsIn(folder).findings, file), transcript);
}
