import { rmSync } from "node:fs";
import path from "node:path";
import { CliError, writingTo } from "@bft/cluster/base/errors";
import { groupBy, listed, truthy, without } from "@bft/core";
import { isPresent, namesIn, orNull, readJson, refuseUnlessOwn } from "@bft/modules";
import type { GenericSchema } from "valibot";
import type { Shard } from "../base/shard.js";
import { codeToCompare } from "../folder/code-hash.js";
import { OTHER_FOLDER, pathsIn, readBounded, saveUnconfirmed, writeWhole } from "../folder/files.js";
import { fileBeside } from "../folder/places.js";
import { fileNameFor, readSaved, savedFilesIn } from "../folder/saved.js";
import { isOfSameProtocol, sortReports } from "./sorting.js";
import { type Entry, REPORT, type Report } from "./stored.js";
import { entriesOf, type GatheredReports, unconfirmedIn } from "./verdict.js";

const REPORT_BYTES_MAX = 256 << 20;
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

/**
 * Reads the reports, and saves their transcripts in the first folder.
 * The newest report on this code says which test is meant.
 * @param typed the protocol, if the user has named it
 * @throws CliError if there is no report, or if the code has changed since
 */
export function gather(folders: readonly [string, ...string[]], warn: (text: string) => void, typed?: string): GatheredReports {
  const [folder] = folders;
  const once = [...groupBy(folders, (each) => path.resolve(each)).values()].map(([first]) => first);
  const all = once.flatMap((each) => reportsIn(each, warn, REPORT)).sort((a, b) => b.endedAt - a.endedAt);
  const [newest] = all;
  if (newest === undefined)
    throw new CliError("no-shards", `no shard has left a report in ${folders.join(", ")}; first run bft test with --shard`, 2);
  const protocol = typed ?? protocolIn(folder, newest.test);
  const code = codeToCompare(protocol, newest.test);
  const model = all.find(({ test }) => code !== null && test.code === code) ?? newest;
  const { belonging, missing, strays, outdated } = sortReports(all, model);

  const files = saveFindings(folder, [...belonging, ...strays]);
  const uncounted = outdated
    .filter(({ test }) => isOfSameProtocol(test, model.test))
    .map((report) => ({ ...report, findings: report.findings.filter(({ id }) => !files.has(id)) }));
  saveFindings(folder, uncounted);
  if (code !== null && code !== model.test.code) {
    const found = idsIn(all).length === 0 ? "" : `. They had found ${listed(idsIn(all))}; see ${pathsIn(folder).findings}`;
    throw new CliError("old-shards", `${protocol} has changed since the shards have tested it; run them again${found}`, 2);
  }
  for (const run of unconfirmedIn(belonging)) saveUnconfirmed(folder, run);

  const asSeenHere = (report: Report): Report => ({
    ...report,
    test: { ...report.test, protocol },
    // The shard is missing, but nobody has interrupted the merge.
    isInterrupted: false,
    findings: report.findings.map((entry) => ({ ...entry, file: files.get(entry.id) ?? entry.file })),
  });
  const [first = model, ...others] = belonging.map(asSeenHere);
  const onlyOfStrays = without(idsIn(strays), ...idsIn(belonging));
  const onlyOfOutdated = without(idsIn(outdated), ...files.keys());
  const notes = truthy([
    code === null &&
      model.test.code !== null &&
      `${protocol} is missing or incomplete here, so the shards' hashes of it were only compared with each other`,
    onlyOfStrays.length > 0 && `reports of another test, which stand for no shard, have found ${listed(onlyOfStrays)}`,
    onlyOfOutdated.length > 0 &&
      `reports on other code have found ${listed(onlyOfOutdated)}; a new bft test shows whether that is repaired`,
  ]);
  return { reports: [first, ...others], missing, strays: strays.map(asSeenHere), notes };
}

function idsIn(reports: readonly Report[]): readonly string[] {
  return entriesOf(reports).map(({ id }) => id);
}

/** The path in a report is that of its shard, which can have begun in another folder. */
function protocolIn(folder: string, { protocol, title, code }: Report["test"]): string {
  const beside = fileBeside(folder);
  return beside !== null && code !== null && path.basename(beside) === title ? beside : protocol;
}

export function reportsIn<T extends Pick<Report, "shard">>(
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

/** Writes the transcripts that are not here yet, and changes no file. Returns the file of each id. */
export function saveFindings(folder: string, reports: readonly Report[]): ReadonlyMap<string, string> {
  const all = groupBy(
    reports.flatMap(({ findings }) => findings),
    ({ id }) => id,
  );
  return new Map(entriesOf(reports).map((entry) => [entry.id, saveFinding(folder, entry, all.get(entry.id) ?? [])]));
}

/** @param same the entries of all shards for this finding */
function saveFinding(folder: string, entry: Entry, same: readonly Entry[]): string {
  const textOf = ({ transcript, keptText }: Entry) => transcript ?? keptText;
  const text = textOf(entry);
  // A report must not name a file elsewhere.
  if (text === undefined || entry.file.split(/[\\/]/).includes("..")) return entry.file;
  const scripts = truthy(same.map(textOf)).map(scriptIn);
  const at = (name: string) => path.join(pathsIn(folder).findings, name);
  const hasIt = (name: string) => scripts.includes(scriptIn(orNull(() => readSaved(folder, name)) ?? ""));
  // The user can have renamed the file since an earlier merge.
  const { transcripts, scenarios } = savedFilesIn(folder);
  const present = [entry.file, ...transcripts, ...scenarios].find(hasIt);
  if (present !== undefined) return present;
  const name = fileNameFor(entry.id, (each) => !isPresent(at(each)), entry.live ? ".yaml" : ".txt");
  writeWhole(at(name), text);
  return name;
}

/** A transcript without what an editor, git or a description changes. */
function scriptIn(transcript: string): string {
  const lines = transcript.split("\n").map((line) => line.trim());
  return lines.filter((line) => !/^(#|purpose:|protocol:|expect:|$)/.test(line)).join("\n");
}
