import path from "node:path";
import { distinct, groupBy, runsOf, sum, truthy } from "@bft/core";
import { sampleSentences } from "@bft/search/classics";
import { uncheckedIn } from "@bft/sim";
import type { UnconfirmedFile } from "../folder/files.js";
import { pathsIn } from "../folder/files.js";
import { ANY_FAULTS, marksOf, whyKnown } from "../folder/known.js";
import { UNCONFIRMED_MAX } from "../runner/loop.js";
import { type Shortfall, shortfallOf, TOO_SHORT } from "./effort.js";
import { addedUp, type LiveCoverage } from "./live-coverage.js";
import type { MissingShard } from "./matching.js";
import { type NeverRan, neverRanIn } from "./never-ran.js";
import type { Entry, Replay, Report } from "./stored.js";

/** The reports that belong together, and why each other shard doesn't count. */
export interface GatheredReports {
  readonly reports: readonly [Report, ...Report[]];
  readonly missing: readonly MissingShard[];
  /** Reports of which only the findings count. */
  readonly strays?: readonly Report[];
  readonly notes?: readonly string[];
}

/** A finding that no run has shown. It is `gone` only if its transcripts pass. */
export type AbsentFinding = Readonly<{ id: string; reason: string; state: "gone" | "not-seen" }>;

/** The result of `bft test`, or of a merge. Its files have whole paths. */
export interface TestVerdict
  extends Pick<Report, "tried" | "notTried" | "notTested" | "obstacles" | "processorMs" | "isProgram" | "isInterrupted"> {
  readonly outcome: "passed" | "failed" | "incomplete" | "interrupted";
  readonly protocol: string;
  readonly folder: string;
  readonly seeds: readonly number[];
  /** Set if the budget was one of work. */
  readonly unit?: "work";
  readonly shards: Readonly<{ of: number; done: readonly number[]; missing: GatheredReports["missing"] }> | null;
  /** `known` is the user's reason. */
  readonly findings: readonly (Entry & { readonly known: string | null })[];
  readonly absent: readonly AbsentFinding[];
  readonly replays: readonly Replay[];
  readonly classic?: Report["classic"];
  readonly neverRan: NeverRan | null;
  /** Null if the search was long enough, or if none was wanted. */
  readonly tooShort: Shortfall | null;
  readonly unconfirmedRuns: readonly Omit<UnconfirmedFile, "transcript">[];
  /** What the reader should know, although it changes no outcome. */
  readonly notes: readonly string[];
  readonly live?: LiveCoverage;
}

const NOTHING_EXECUTED = "no run has put agreement to the test, because no replica has executed a batch";

export function verdictOf(
  gathered: GatheredReports,
  known: ReadonlyMap<string, string>,
  folder: string,
  failsIfShort = false,
): TestVerdict {
  const { reports, missing, strays = [], notes = [] } = gathered;
  const [{ test, shard, isProgram }] = reports;
  const located = <T extends { file: string }>(each: T): T => ({ ...each, file: path.join(pathsIn(folder).findings, each.file) });
  const findings = entriesOf([...reports, ...strays]).map((entry) => ({ ...located(entry), known: whyKnown(entry, known) }));
  const seen = new Set(findings.flatMap(marksOf));
  const replays = replaysOf(reports).map(located);
  const total = (name: keyof Report["tried"]) => sum(reports, (report) => report.tried[name]);
  const tried = {
    views: total("views"),
    runs: total("runs"),
    unconfirmed: total("unconfirmed"),
    unexamined: total("unexamined"),
  };
  const classic = classicOfAll(reports);
  const tooShort = classic?.isComplete ? null : shortfallOfAll(reports);
  const hasFailedToStart = reports.some((report) => report.live !== undefined && report.obstacles.length > 0);
  const obstacles = truthy([
    ...distinct(reports.flatMap((report) => report.obstacles)),
    ...[...groupBy(missing, ({ why }) => why)].map(([why, some]) => missingText(some, why)),
    ...replays.map(({ file, outcome, reason }) => outcome === "unreadable" && `${file} cannot be replayed: ${reason}`),
    tried.views + tried.runs === 0 && missing.length === 0 && !hasFailedToStart && whyReplaysAreTooFew(replays),
    tooShort === null && findings.every(({ known }) => known !== null) && hasNeverExecuted(reports) && NOTHING_EXECUTED,
    failsIfShort && tooShort !== null && `${TOO_SHORT}, and you have set --fail-if-short`,
  ]);
  const isInterrupted = reports.some((report) => report.isInterrupted);
  const unfinished = new Set(missing.map((each) => each.shard));
  const done = reports.flatMap((report) => report.shard?.index ?? []).filter((index) => !unfinished.has(index));
  return {
    outcome: outcomeFrom({ findings, isInterrupted, obstacles }),
    isInterrupted,
    protocol: test.protocol,
    isProgram,
    folder,
    seeds: distinct(reports.map(({ seed }) => seed)),
    ...(test.workMs !== undefined && { unit: "work" }),
    shards: shard && { of: shard.of, done, missing },
    findings,
    absent: [...known].flatMap(([id, reason]) => (seen.has(id) ? [] : absentOf(id, reason, replays))),
    replays,
    tried,
    notTried: reports[0].notTried.filter((fault) => reports.every(({ notTried }) => notTried.includes(fault))),
    notTested: distinct(reports.flatMap(({ notTested }) => notTested)),
    ...(classic && { classic }),
    neverRan: neverRanOfAll(reports),
    tooShort,
    unconfirmedRuns: unconfirmedIn(reports).map(({ file, suspicion }) => ({
      file: path.join(pathsIn(folder).unconfirmed, file),
      suspicion,
    })),
    notes: [
      ...notes,
      ...distinct(reports.flatMap((report) => report.notes ?? [])),
      ...earlierClassicNotes(reports),
      ...notReplayedNotes(reports),
      ...findings.flatMap((entry) => formerIdNotes(entry, known)),
    ],
    obstacles,
    processorMs: sum(reports, ({ processorMs }) => processorMs),
    ...liveOfAll(reports),
  };
}

/** Without the checker `liveness`, or with a known stall, a protocol that decides nothing has no new finding. */
function hasNeverExecuted(reports: readonly Report[]): boolean {
  const threads = reports.flatMap(({ unused }) => unused);
  return threads.length > 0 && threads.every(({ hasExecuted }) => hasExecuted === false);
}

function liveOfAll(reports: readonly Report[]): Pick<TestVerdict, "live"> {
  const parts = truthy(reports.map(({ live }) => live));
  const whyNot = Object.fromEntries(parts.flatMap((part) => Object.entries(part.whyNot)));
  return parts[0] === undefined ? {} : { live: { ...parts[0], ...addedUp(parts), whyNot } };
}

/** Shards that are each too short can be enough together. */
function shortfallOfAll(reports: readonly Report[]): Shortfall | null {
  const efforts = truthy(reports.map(({ effort }) => effort));
  const [first] = efforts;
  return first === undefined ? null : shortfallOf({ unit: first.unit, count: sum(efforts, ({ count }) => count) });
}

/** All shards make the same exhaustive search, and each has samples of its own. */
function classicOfAll(reports: readonly Report[]): Report["classic"] {
  const all = truthy(
    reports.map(
      ({ classic }) => classic && { ...classic, untested: classic.untested ?? [], holds: classic.untested ? classic.holds : [] },
    ),
  );
  const [furthest] = all.toSorted((a, b) => b.openingsDone - a.openingsDone);
  if (furthest === undefined || furthest.isComplete) return furthest;
  const together = { ...furthest, samples: sum(all, ({ samples }) => samples) };
  return { ...together, covered: sampleSentences(together, together) };
}

function neverRanOfAll(reports: GatheredReports["reports"]): NeverRan | null {
  const [first, ...others] = reports.flatMap(({ unused }) => unused);
  if (first === undefined) return null;
  const { messages, lines } = neverRanIn([first, ...others]);
  const { title, protocol } = reports[0].test;
  // In a report of release 0.7.0, the files are relative to the current folder.
  const base = title === undefined ? "." : path.dirname(protocol);
  return { messages, lines: lines.map((each) => ({ ...each, file: path.join(base, each.file) })) };
}

export function unconfirmedIn(reports: readonly Report[]): readonly UnconfirmedFile[] {
  const all = reports.flatMap(({ unconfirmedRuns = [] }) => unconfirmedRuns);
  return [...groupBy(all, ({ file }) => file).values()].map(([first]) => first).slice(0, UNCONFIRMED_MAX);
}

function earlierClassicNotes([{ classic, test }]: GatheredReports["reports"]): readonly string[] {
  if (classic === undefined || classic.untested !== undefined) return [];
  return [`bft ${test.release} has not checked whether any run tests the promises; to see which hold, run the shards again`];
}

function notReplayedNotes(reports: readonly Report[]): readonly string[] {
  const files = distinct(reports.flatMap(({ notReplayed = [] }) => notReplayed));
  const rule = reports.some(({ live }) => live) ? "a scenario ends in .yaml" : "a transcript ends in .txt";
  return files.length === 0 ? [] : [`not replayed, because the name of ${rule}: ${firstFew(files)}`];
}

function formerIdNotes({ id, formerIds = [] }: Entry, known: ReadonlyMap<string, string>): readonly string[] {
  const marks = known.has(id) ? [] : formerIds.filter((former) => known.has(former));
  return marks.map(
    (former) => `${former} is an id of an earlier release; in known.txt, replace it with ${id}, which is more exact`,
  );
}

function outcomeFrom({
  findings,
  isInterrupted,
  obstacles,
}: Pick<TestVerdict, "findings" | "isInterrupted" | "obstacles">): TestVerdict["outcome"] {
  if (findings.some(({ known }) => known === null)) return "failed";
  if (isInterrupted) return "interrupted";
  return obstacles.length > 0 ? "incomplete" : "passed";
}

/** One entry for each id, with the shortest transcript that a search has written. */
export function entriesOf(reports: readonly Report[]): readonly Entry[] {
  const all = reports.flatMap(({ findings }) => findings).sort((a, b) => a.id.localeCompare(b.id, "en"));
  return [...groupBy(all, ({ id }) => id).values()].map((same) => ({
    ...same.reduce(betterEntry),
    formerIds: distinct(same.flatMap(({ formerIds = [] }) => formerIds)),
    runs: sum(same, ({ runs }) => runs),
  }));
}

/** A shard that was killed has told no story. */
function betterEntry(a: Entry, b: Entry): Entry {
  const hasStory = ({ story }: Entry) => story.length > 0;
  if (hasStory(a) !== hasStory(b)) return hasStory(a) ? a : b;
  const lengthOf = ({ transcript }: Entry) => transcript?.length ?? Number.POSITIVE_INFINITY;
  return lengthOf(b) < lengthOf(a) ? b : a;
}

/** A transcript has passed only if it has done so in each shard. */
function replaysOf(reports: readonly Report[]): readonly Replay[] {
  const all = reports.flatMap(({ replays }) => replays);
  return [...groupBy(all, ({ file }) => file).values()].map(
    (same) => same.find(({ outcome }) => outcome !== "passed" && outcome !== "not-shown") ?? same[0],
  );
}

function whyReplaysAreTooFew(replays: readonly Replay[]): string | null {
  if (replays.length === 0) return "nothing was searched, and there is no finding to replay; give the search some time";
  const stale = replays.filter(({ outcome }) => outcome === "stale");
  if (stale.length === 0) return null;
  const what = stale.every(({ reason }) => uncheckedIn(reason) !== null) ? "was not judged" : "no longer applies";
  return `nothing was searched, and a kept finding ${what}; give the search some time`;
}

function absentOf(id: string, reason: string, replays: readonly Replay[]): AbsentFinding {
  const own = replays.filter(({ file }) => path.basename(file).startsWith(id.replace(ANY_FAULTS, "")));
  return { id, reason, state: own.length > 0 && own.every(({ outcome }) => outcome === "passed") ? "gone" : "not-seen" };
}

const LISTED_MAX = 20;

function firstFew(items: readonly string[]): string {
  return items.slice(0, LISTED_MAX).join(", ") + (items.length > LISTED_MAX ? " and more" : "");
}

function missingText(some: GatheredReports["missing"], why: string): string {
  const shards = some.map(({ shard }) => shard);
  const runs = runsOf(shards, (run, shard) => shard === run[0] + run.length);
  const numbers = firstFew(runs.map((run) => (run.length > 3 ? `${run[0]} to ${run.at(-1)}` : run.join(", "))));
  return some.length === 1
    ? `shard ${numbers} is missing (${why}); run it again`
    : `shards ${numbers} are missing (${why}); run them again`;
}
