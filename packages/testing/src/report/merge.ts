import path from "node:path";
import { CliError } from "@bft/basics/cli-error";
import { orNull } from "@bft/basics/errors";
import { isPresent } from "@bft/basics/own-files";
import { groupBy, listed, truthy, without } from "@bft/core";
import { codeToCompare } from "../folder/code-hash.ts";
import { pathsIn, saveUnconfirmed, writeWhole } from "../folder/files.ts";
import { fileBeside } from "../folder/places.ts";
import { fileNameFor, formatOf, readSaved, savedFilesIn } from "../folder/saved.ts";
import type { ReportedFinding, TestReport } from "./report.ts";
import { reportsIn } from "./shard-files.ts";
import { isOfSameProtocol, sortReports } from "./sorting.ts";
import { fromStored, STORED_REPORT } from "./stored.ts";
import { findingsOf, type GatheredReports, unconfirmedIn } from "./verdict.ts";

/**
 * Reads the reports of shards, and saves their findings in the first folder.
 *
 * The folders can hold reports of earlier days and of other flags. So the newest report on the present code says which
 * test is meant, and only the reports of that test count towards a pass. A finding is never dropped, though: it is
 * saved and named even if its report stands for no shard.
 * @param typed the protocol, if the user has named it
 * @throws CliError if there is no report, or if the code has changed since
 */
export function gather(folders: readonly [string, ...string[]], warn: (text: string) => void, typed?: string): GatheredReports {
  const [folder] = folders;
  const once = [...groupBy(folders, (each) => path.resolve(each)).values()].map(([first]) => first);
  const stored = once.flatMap((each) => reportsIn(each, warn, STORED_REPORT));
  const all = stored.map(fromStored).sort((a, b) => b.endedAt - a.endedAt);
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

  const asSeenHere = (report: TestReport): TestReport => ({
    ...report,
    test: { ...report.test, protocol },
    // The shard is missing, but nobody has interrupted the merge.
    isInterrupted: false,
    findings: report.findings.map((finding) => ({ ...finding, file: files.get(finding.id) ?? finding.file })),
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
      `reports on other code have found ${listed(onlyOfOutdated)}; a new bft test shows whether that is fixed`,
  ]);
  return { reports: [first, ...others], missing, strays: strays.map(asSeenHere), notes };
}

function idsIn(reports: readonly TestReport[]): readonly string[] {
  return findingsOf(reports).map(({ id }) => id);
}

/** The path in a report is that of its shard, which can have begun in another folder. */
function protocolIn(folder: string, { protocol, title, code }: TestReport["test"]): string {
  const beside = fileBeside(folder);
  return beside !== null && code !== null && path.basename(beside) === title ? beside : protocol;
}

/** Writes the transcripts that are not here yet, and changes no file. Returns the file of each id. */
export function saveFindings(folder: string, reports: readonly TestReport[]): ReadonlyMap<string, string> {
  const all = groupBy(
    reports.flatMap(({ findings }) => findings),
    ({ id }) => id,
  );
  return new Map(findingsOf(reports).map((finding) => [finding.id, saveFinding(folder, finding, all.get(finding.id) ?? [])]));
}

/** @param same what each shard has reported under this id */
function saveFinding(folder: string, finding: ReportedFinding, same: readonly ReportedFinding[]): string {
  const { text } = finding;
  // A report must not name a file elsewhere.
  if (text === undefined || finding.file.split(/[\\/]/).includes("..")) return finding.file;
  const scripts = truthy(same.map((each) => each.text)).map(scriptIn);
  const at = (name: string) => path.join(pathsIn(folder).findings, name);
  const hasIt = (name: string) => scripts.includes(scriptIn(orNull(() => readSaved(folder, name)) ?? ""));
  const format = formatOf(folder, finding.file) ?? "transcript";
  // The user can have renamed the file since an earlier merge.
  const present = [finding.file, ...savedFilesIn(folder, format).own].find(hasIt);
  if (present !== undefined) return present;
  const name = fileNameFor(finding.id, format, (each) => !isPresent(at(each)));
  writeWhole(at(name), text);
  return name;
}

/** A transcript without what an editor, git or a description changes. */
function scriptIn(transcript: string): string {
  const lines = transcript.split("\n").map((line) => line.trim());
  return lines.filter((line) => !/^(#|purpose:|protocol:|expect:|$)/.test(line)).join("\n");
}
