import path from "node:path";
import { counted } from "@bft/basics/format";
import { missesFor, outcomeFrom, type Unmet, unexcused, unmetIn } from "@bft/basics/pass/judge";
import type { Count, Observed } from "@bft/basics/pass/requirements";
import { distinct, groupBy, runsOf, sum } from "@bft/core";
import { harmOf } from "@bft/observe";
import { uncheckedIn } from "@bft/sim";
import { pathsIn, type UnconfirmedFile } from "../folder/files.ts";
import { ANY_FAULTS, lapsedMarks, marksInForce, marksOf, plainMark, whyKnown } from "../folder/known.ts";
import { ENDINGS } from "../folder/saved.ts";
import { firstDoubts, unjudgedText } from "../runner/unconfirmed.ts";
import type { UnusedCode } from "../user-code/simulated-module.ts";
import { combinedCoverage, hasTriedAnything, type TestCoverage } from "./coverage.ts";
import { effortCounts, type Shortfall, shortfallOf } from "./effort.ts";
import type { MissingShard } from "./matching.ts";
import { type NeverRan, neverRanIn } from "./never-ran.ts";
import type { ReplayResult, ReportedFinding, TestIdentity, TestReport } from "./report.ts";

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
    Omit<TestCoverage, "effort" | "unusedCode" | "observed" | "errors"> {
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
  /** What a pass needs, and the test has not seen. */
  readonly unmet: readonly Unmet[];
  /** The same as sentences. */
  readonly obstacles: readonly string[];
  /** True for a shard, which leaves most requirements to the merge. */
  readonly awaitsMerge: boolean;
  readonly neverRan: NeverRan | null;
  /** Null if the search was long enough, or if none was wanted. */
  readonly tooShort: Shortfall | null;
  readonly unconfirmedRuns: readonly Omit<UnconfirmedFile, "transcript">[];
  readonly notes: readonly string[];
}

const NOTHING_TRIED = "nothing was searched, and there is no finding to replay; give the search some time";

/**
 * Judges one report, or those of all shards. A finding that is not known fails the test, whatever else has gone wrong.
 * Without one, the test passes only if it has seen all that the table of requirements asks of it and of its subject.
 * @param failsIfShort false if the user excuses what has only lacked time
 */
export function verdictOf(
  gathered: GatheredReports,
  known: ReadonlyMap<string, string>,
  folder: string,
  failsIfShort = true,
  awaitsMerge = false,
): TestVerdict {
  const { reports, missing, strays = [] } = gathered;
  const [{ test, format }] = reports;
  const paths = pathsIn(folder);
  const located = <T extends { file: string }>(each: T): T => ({ ...each, file: path.join(paths.findings, each.file) });
  const replays = replaysOf(reports).map(located);
  const lapsed = lapsedMarks(known, replays);
  const marks = marksInForce(known, lapsed);
  const findings = findingsOf([...reports, ...strays]).map((each) => ({ ...located(each), known: whyKnown(each, marks) }));
  const { effort, unusedCode, observed, errors, ...coverage } = combinedCoverage(reports.map((report) => report.coverage));

  const hasNewFinding = findings.some((finding) => finding.known === null);
  const isInterrupted = reports.some((report) => report.isInterrupted);
  const tooShort = effort === undefined ? null : shortfallOf(effort);
  const unconfirmedRuns = unconfirmedIn(reports).map(({ transcript: _, ...run }) => ({
    ...run,
    file: path.join(paths.unconfirmed, run.file),
  }));
  const unjudged = unjudgedIn({ ...coverage, unconfirmedRuns, replays });
  const hasSearched = hasTriedAnything(coverage.tried);
  const ofEachTest: Observed<"test"> = {
    subject: "test",
    counts: {
      parts: missesFor(errors),
      shards: missesFor([...groupBy(missing, ({ why }) => why)].map(([why, some]) => missingText(some, why))),
      replays: replayCounts(replays, hasSearched),
      runs: [{ seen: Number(hasSearched) + replays.length, why: NOTHING_TRIED }],
      effort: effortCounts(tooShort),
      verdicts: missesFor([unjudged], true),
    },
  };
  const ending = { hasFailed: hasNewFinding, isInterrupted };
  const isAborted = hasNewFinding || isInterrupted;
  const extent = isAborted ? "aborted" : awaitsMerge || test.budgetMs === 0 ? "part" : "whole";
  const unmet = unexcused(unmetIn([ofEachTest, ...observed], extent), failsIfShort && !isAborted && !awaitsMerge);

  const seen = new Set(findings.flatMap(marksOf));
  return {
    ...coverage,
    outcome: outcomeFrom(ending, unmet),
    isInconclusive:
      outcomeFrom(
        ending,
        unmet.filter(({ text }) => text !== unjudged),
      ) === "passed" && unjudged !== null,
    awaitsMerge,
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
    unmet,
    obstacles: unmet.map(({ text }) => text),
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

function shardsOf({ reports, missing }: GatheredReports): TestVerdict["shards"] {
  const [{ shard }] = reports;
  const unfinished = new Set(missing.map((each) => each.shard));
  const done = reports.flatMap((report) => report.shard?.index ?? []).filter((index) => !unfinished.has(index));
  return shard && { of: shard.of, done, missing };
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
      same.find(({ outcome }) => outcome === "not-shown") ??
      same[0],
  );
}

/** A search makes up for a stale finding, because it looks for that bug anew. */
function replayCounts(replays: readonly ReplayResult[], hasSearched: boolean): readonly Count[] {
  return replays.flatMap(({ file, outcome, reason, wasStall }) => {
    if (outcome === "unreadable") return missesFor([`${file} cannot be replayed: ${reason}`]);
    if (outcome === "not-shown") return missesFor([`${file} has no verdict: it ${reason}`], true);
    if (wasStall === true) return missesFor([`the stall in ${file} might still be there, because its replay is unconfirmed`]);
    if (outcome !== "stale" || hasSearched) return [];
    const what = uncheckedIn(reason) === null ? "no longer applies" : "was not judged";
    return missesFor([`nothing was searched, and a saved finding ${what}; give the search some time`]);
  });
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
