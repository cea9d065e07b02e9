import path from "node:path";
import { counted } from "@bft/basics/format";
import { distinct, groupBy, runsOf, sum, truthy } from "@bft/core";
import { harmOf } from "@bft/observe";
import { uncheckedIn } from "@bft/sim";
import { pathsIn, type UnconfirmedFile } from "../folder/files.js";
import { ANY_FAULTS, lapsedMarks, marksInForce, marksOf, plainMark, whyKnown } from "../folder/known.js";
import { ENDINGS } from "../folder/saved.js";
import { firstDoubts, unjudgedText } from "../runner/unconfirmed.js";
import type { UnusedCode } from "../user-code/simulated-module.js";
import { combinedCoverage, hasTriedAnything, type TestCoverage } from "./coverage.js";
import { type Shortfall, shortfallOf, TOO_SHORT } from "./effort.js";
import { missedFaults } from "./live-coverage.js";
import type { MissingShard } from "./matching.js";
import { type NeverRan, neverRanIn } from "./never-ran.js";
import type { ReplayResult, ReportedFinding, TestIdentity, TestReport } from "./report.js";

/** The reports that belong together, and why each other shard doesn't count. */
export interface GatheredReports {
  readonly reports: readonly [TestReport, ...TestReport[]];
  readonly missing: readonly MissingShard[];
  /** Reports of which only the findings count. */
  readonly strays?: readonly TestReport[];
  readonly notes?: readonly string[];
}

/** A finding that no run has shown. It is `gone` only if its transcripts pass. */
export type AbsentFinding = Readonly<{ id: string; reason: string; state: "gone" | "not-seen" }>;

/** The result of `bft test`, or of a merge. Its files have whole paths. */
export interface TestVerdict
  extends Pick<TestReport, "format" | "cpuMs" | "isInterrupted">,
    Omit<TestCoverage, "effort" | "unusedCode" | "hasFailed"> {
  readonly outcome: "passed" | "failed" | "incomplete" | "interrupted";
  /** True if the test has no other flaw than a run without a verdict, which might hold a violation. */
  readonly isInconclusive: boolean;
  readonly protocol: string;
  readonly folder: string;
  readonly seeds: readonly number[];
  /** Set if the budget was one of work. */
  readonly unit: "work" | undefined;
  readonly shards: Readonly<{ of: number; done: readonly number[]; missing: readonly MissingShard[] }> | null;
  /** `known` is the user's reason. */
  readonly findings: readonly (ReportedFinding & { readonly known: string | null })[];
  readonly absent: readonly AbsentFinding[];
  readonly replays: readonly ReplayResult[];
  readonly neverRan: NeverRan | null;
  /** Null if the search was long enough, or if none was wanted. */
  readonly tooShort: Shortfall | null;
  readonly unconfirmedRuns: readonly Omit<UnconfirmedFile, "transcript">[];
  readonly notes: readonly string[];
}

const NOTHING_EXECUTED = "no run has put agreement to the test, because no replica has executed a batch";

/**
 * Judges one report, or those of all shards. A finding that is not known fails the test, whatever else has gone wrong.
 * Without one, the test passes only if it has no obstacle: no finding is no evidence where nobody has looked.
 * @param failsIfShort false if a search that is too short, and a run without a verdict, are no obstacles
 */
export function verdictOf(
  gathered: GatheredReports,
  known: ReadonlyMap<string, string>,
  folder: string,
  failsIfShort = true,
): TestVerdict {
  const { reports, missing, strays = [] } = gathered;
  const [{ test, format }] = reports;
  const paths = pathsIn(folder);
  const located = <T extends { file: string }>(each: T): T => ({ ...each, file: path.join(paths.findings, each.file) });
  const replays = replaysOf(reports).map(located);
  const lapsed = lapsedMarks(known, replays);
  const marks = marksInForce(known, lapsed);
  const findings = findingsOf([...reports, ...strays]).map((each) => ({ ...located(each), known: whyKnown(each, marks) }));
  const { effort, unusedCode, hasFailed, ...coverage } = combinedCoverage(reports.map((report) => report.coverage));

  const hasNewFinding = findings.some((finding) => finding.known === null);
  const isInterrupted = reports.some((report) => report.isInterrupted);
  const tooShort = effort === undefined ? null : shortfallOf(effort);
  const unconfirmedRuns = unconfirmedIn(reports).map(({ transcript: _, ...run }) => ({
    ...run,
    file: path.join(paths.unconfirmed, run.file),
  }));
  const unjudged = unjudgedIn({ ...coverage, unconfirmedRuns, replays });
  const hasOnlyReplayed = !hasTriedAnything(coverage.tried) && missing.length === 0 && !hasFailed;
  // A test that has failed, or was interrupted, is no pass anyway.
  const isStrict = failsIfShort && !hasNewFinding && !isInterrupted;
  const { live, application } = coverage;
  const gaps = truthy([
    ...coverage.obstacles,
    ...(live === undefined || live.episodes === 0 || hasNewFinding ? [] : missedFaults(live, failsIfShort)),
    ...(application === undefined || application.blocks === 0 || hasNewFinding ? [] : missedFaults(application, failsIfShort)),
    ...[...groupBy(missing, ({ why }) => why)].map(([why, some]) => missingText(some, why)),
    ...replays.map(({ file, outcome, reason }) => outcome === "unreadable" && `${file} cannot be replayed: ${reason}`),
    ...replays.map(
      ({ file, wasStall }) => wasStall === true && `the stall in ${file} might still be there, because its replay is unconfirmed`,
    ),
    hasOnlyReplayed && !(isInterrupted && replays.length === 0) && whyReplaysAreTooFew(replays),
    tooShort === null && !hasNewFinding && hasNeverExecuted(unusedCode) && NOTHING_EXECUTED,
    isStrict && tooShort !== null && TOO_SHORT,
  ]);
  const obstacles = truthy([...gaps, isStrict && unjudged]);

  const seen = new Set(findings.flatMap(marksOf));
  const outcome = outcomeFrom(hasNewFinding, isInterrupted, obstacles);
  return {
    ...coverage,
    outcome,
    isInconclusive: outcomeFrom(hasNewFinding, isInterrupted, gaps) === "passed" && unjudged !== null,
    isInterrupted,
    protocol: test.protocol,
    format,
    folder,
    seeds: distinct(reports.map(({ seed }) => seed)),
    unit: test.workMs === undefined ? undefined : "work",
    shards: shardsOf(gathered),
    findings,
    absent: [...known].flatMap(([id, reason]) => (seen.has(plainMark(id)) ? [] : absentOf(id, reason, replays))),
    replays,
    neverRan: neverRanOfAll(unusedCode, test),
    tooShort,
    unconfirmedRuns,
    notes: [
      ...(gathered.notes ?? []),
      ...(coverage.notes ?? []),
      ...notReplayedNotes(reports),
      ...findings.flatMap((finding) => formerIdNotes(finding, marks)),
      ...findings.flatMap((finding) => (finding.known === null ? lapsedNotes(finding, lapsed) : [])),
    ],
    obstacles,
    cpuMs: sum(reports, ({ cpuMs }) => cpuMs),
  };
}

/** Says which runs and replays have no verdict. Null if there are none. */
export function unjudgedIn(verdict: Pick<TestVerdict, "unconfirmedRuns" | "replays" | "live" | "unconfirmed">): string | null {
  const { unconfirmedRuns, replays, live, unconfirmed } = verdict;
  // Real processes refute no suspicion, so each of their unconfirmed episodes lacks a verdict.
  if (live !== undefined) return unconfirmed === 0 ? null : `${counted(unconfirmed, "episode")} got no verdict`;
  const ofReplays = replays.filter(({ outcome }) => outcome === "unconfirmed").map(() => ({ unjudged: "stall" }) as const);
  return unjudgedText([...unconfirmedRuns, ...ofReplays]);
}

function outcomeFrom(hasNewFinding: boolean, isInterrupted: boolean, obstacles: readonly string[]): TestVerdict["outcome"] {
  if (hasNewFinding) return "failed";
  if (isInterrupted) return "interrupted";
  return obstacles.length > 0 ? "incomplete" : "passed";
}

function shardsOf({ reports, missing }: GatheredReports): TestVerdict["shards"] {
  const [{ shard }] = reports;
  const unfinished = new Set(missing.map((each) => each.shard));
  const done = reports.flatMap((report) => report.shard?.index ?? []).filter((index) => !unfinished.has(index));
  return shard && { of: shard.of, done, missing };
}

/** Without the checker `liveness`, or with a known stall, a protocol that decides nothing has no new finding. */
function hasNeverExecuted(threads: readonly UnusedCode[]): boolean {
  return threads.length > 0 && threads.every(({ hasExecuted }) => hasExecuted === false);
}

function neverRanOfAll([first, ...others]: readonly UnusedCode[], { protocol }: TestIdentity): NeverRan | null {
  if (first === undefined) return null;
  const { messages, lines } = neverRanIn([first, ...others]);
  const base = path.dirname(protocol);
  return { messages, lines: lines.map((each) => ({ ...each, file: path.join(base, each.file) })) };
}

export function unconfirmedIn(reports: readonly TestReport[]): readonly UnconfirmedFile[] {
  const all = reports.flatMap(({ unconfirmedRuns }) => unconfirmedRuns);
  return firstDoubts([...groupBy(all, ({ file }) => file).values()].map(([first]) => first));
}

function notReplayedNotes(reports: GatheredReports["reports"]): readonly string[] {
  const [{ format }] = reports;
  const files = distinct(reports.flatMap(({ notReplayed }) => notReplayed));
  return files.length === 0
    ? []
    : [`not replayed, because the name of a ${format} ends in ${ENDINGS[format]}: ${firstFew(files)}`];
}

function formerIdNotes({ id, formerIds }: ReportedFinding, known: ReadonlyMap<string, string>): readonly string[] {
  const marks = known.has(id) ? [] : formerIds.filter((former) => known.has(former));
  return marks.map(
    (former) => `${former} is an id of an earlier release; in known.txt, replace it with ${id}, which is more exact`,
  );
}

function lapsedNotes(finding: ReportedFinding, lapsed: readonly string[]): readonly string[] {
  const { name } = path.parse(finding.file);
  const remedy = name.startsWith(finding.id) ? `change the mark to ${name}` : "delete the mark's transcript";
  return lapsed
    .filter((mark) => marksOf(finding).includes(plainMark(mark)))
    .map(
      (mark) =>
        `the mark ${mark} covers nothing, because its own transcript no longer fails; if ${finding.file} shows the same bug, ${remedy}`,
    );
}

export function inListedOrder(a: Pick<ReportedFinding, "id">, b: Pick<ReportedFinding, "id">): number {
  return a.id.localeCompare(b.id, "en");
}

/** The first fork, the first stall, and so on. These always get their counterexamples. */
export function firstOfEachKind<F extends Pick<ReportedFinding, "checker">>(findings: readonly F[]): readonly F[] {
  return [...groupBy(findings, ({ checker }) => harmOf(checker)).values()].map(([first]) => first);
}

/** One finding for each id, with the runs of all shards. */
export function findingsOf(reports: readonly TestReport[]): readonly ReportedFinding[] {
  const all = reports.flatMap(({ findings }) => findings).sort(inListedOrder);
  return [...groupBy(all, ({ id }) => id).values()].map((same) => ({
    ...same.reduce(betterFinding),
    formerIds: distinct(same.flatMap(({ formerIds }) => formerIds)),
    runs: sum(same, ({ runs }) => runs),
  }));
}

/** A shard that was killed has no counterexample. Apart from that, the shortest new file is the best one. */
function betterFinding(a: ReportedFinding, b: ReportedFinding): ReportedFinding {
  const isDescribed = ({ counterexample }: ReportedFinding) => counterexample.length > 0;
  if (isDescribed(a) !== isDescribed(b)) return isDescribed(a) ? a : b;
  const lengthOf = ({ isReplayed, text = "" }: ReportedFinding) => (isReplayed ? Number.POSITIVE_INFINITY : text.length);
  return lengthOf(b) < lengthOf(a) ? b : a;
}

/** A transcript has passed only if it has done so in each shard. */
function replaysOf(reports: readonly TestReport[]): readonly ReplayResult[] {
  const all = reports.flatMap(({ replays }) => replays);
  return [...groupBy(all, ({ file }) => file).values()].map(
    (same) =>
      same.find(({ outcome }) => outcome === "unconfirmed") ??
      same.find(({ outcome }) => outcome !== "passed" && outcome !== "not-shown") ??
      same[0],
  );
}

function whyReplaysAreTooFew(replays: readonly ReplayResult[]): string | null {
  if (replays.length === 0) return "nothing was searched, and there is no finding to replay; give the search some time";
  const stale = replays.filter(({ outcome }) => outcome === "stale");
  if (stale.length === 0) return null;
  const what = stale.every(({ reason }) => uncheckedIn(reason) !== null) ? "was not judged" : "no longer applies";
  return `nothing was searched, and a saved finding ${what}; give the search some time`;
}

function absentOf(id: string, reason: string, replays: readonly ReplayResult[]): AbsentFinding {
  const own = replays.filter(({ file }) => path.basename(file).startsWith(id.replace(ANY_FAULTS, "")));
  return { id, reason, state: own.length > 0 && own.every(({ outcome }) => outcome === "passed") ? "gone" : "not-seen" };
}

const LISTED_MAX = 20;

function firstFew(items: readonly string[]): string {
  return items.slice(0, LISTED_MAX).join(", ") + (items.length > LISTED_MAX ? " and more" : "");
}

function missingText(some: readonly MissingShard[], why: string): string {
  const shards = some.map(({ shard }) => shard);
  const runs = runsOf(shards, (run, shard) => shard === run[0] + run.length);
  const numbers = firstFew(runs.map((run) => (run.length > 3 ? `${run[0]} to ${run.at(-1)}` : run.join(", "))));
  return some.length === 1
    ? `shard ${numbers} is missing (${why}); run it again`
    : `shards ${numbers} are missing (${why}); run them again`;
}
