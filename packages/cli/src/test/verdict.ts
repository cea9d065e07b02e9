import path from "node:path";
import { distinct, groupBy, sum, truthy } from "@bft/core";
import { type NeverRan, neverRanIn } from "../explore/never-ran.js";
import { pathsIn } from "./folder.js";
import { ANY_FAULTS, marksOf, whyKnown } from "./known.js";
import type { Entry, Replay, Report } from "./report.js";

/** The reports that belong together, and why each other shard doesn't count. */
export interface Gathered {
  readonly reports: readonly [Report, ...Report[]];
  readonly missing: readonly Readonly<{ shard: number; why: string }>[];
}

/** A finding that no run has shown. It is `gone` only if its transcripts pass. */
export type Absent = Readonly<{ id: string; reason: string; state: "gone" | "not-seen" }>;

/** The result of `bft test`, or of a merge. Its files have whole paths. */
export interface Verdict
  extends Pick<Report, "tried" | "notTried" | "notTested" | "obstacles" | "processorMs" | "isProgram" | "isInterrupted"> {
  readonly outcome: "passed" | "failed" | "incomplete" | "interrupted";
  readonly protocol: string;
  readonly folder: string;
  readonly seeds: readonly number[];
  readonly shards: Readonly<{ of: number; done: readonly number[]; missing: Gathered["missing"] }> | null;
  /** `known` is the user's reason. */
  readonly findings: readonly (Entry & { readonly known: string | null })[];
  readonly absent: readonly Absent[];
  readonly replays: readonly Replay[];
  readonly neverRan: NeverRan | null;
}

export function verdictOf({ reports, missing }: Gathered, known: ReadonlyMap<string, string>, folder: string): Verdict {
  const [{ test, shard, isProgram, notTested }] = reports;
  const located = <T extends { file: string }>(each: T): T => ({ ...each, file: path.join(pathsIn(folder).findings, each.file) });
  const findings = entriesOf(reports).map((entry) => ({ ...located(entry), known: whyKnown(entry, known) }));
  const seen = new Set(findings.flatMap(marksOf));
  const replays = replaysOf(reports).map(located);
  const total = (name: keyof Report["tried"]) => sum(reports, (report) => report.tried[name]);
  const tried = {
    views: total("views"),
    runs: total("runs"),
    unconfirmed: total("unconfirmed"),
    unexamined: total("unexamined"),
  };
  const obstacles = truthy([
    ...distinct(reports.flatMap((report) => report.obstacles)),
    ...[...groupBy(missing, ({ why }) => why)].map(([why, some]) => missingText(some, why)),
    ...replays.map(({ file, outcome, reason }) => outcome === "unreadable" && `${file} cannot be replayed: ${reason}`),
    tried.views + tried.runs === 0 && whyReplaysAreTooFew(replays),
  ]);
  const isInterrupted = reports.some((report) => report.isInterrupted);
  const [unused, ...moreUnused] = reports.flatMap((report) => report.unused);
  return {
    outcome: outcomeFrom({ findings, isInterrupted, obstacles }),
    isInterrupted,
    protocol: test.protocol,
    isProgram,
    folder,
    seeds: distinct(reports.map(({ seed }) => seed)),
    shards: shard && { of: shard.of, done: reports.flatMap((report) => report.shard?.index ?? []), missing },
    findings,
    absent: [...known].flatMap(([id, reason]) => (seen.has(id) ? [] : absentOf(id, reason, replays))),
    replays,
    tried,
    notTried: reports[0].notTried.filter((fault) => reports.every(({ notTried }) => notTried.includes(fault))),
    notTested,
    neverRan: unused === undefined ? null : neverRanIn([unused, ...moreUnused]),
    obstacles,
    processorMs: sum(reports, ({ processorMs }) => processorMs),
  };
}

function outcomeFrom({
  findings,
  isInterrupted,
  obstacles,
}: Pick<Verdict, "findings" | "isInterrupted" | "obstacles">): Verdict["outcome"] {
  if (findings.some(({ known }) => known === null)) return "failed";
  if (isInterrupted) return "interrupted";
  return obstacles.length > 0 ? "incomplete" : "passed";
}

/** One entry for each id, with the shortest transcript that a search has written. */
export function entriesOf(reports: readonly Report[]): readonly Entry[] {
  const all = reports.flatMap(({ findings }) => findings).sort((a, b) => a.id.localeCompare(b.id));
  const lengthOf = ({ transcript }: Entry) => transcript?.length ?? Number.POSITIVE_INFINITY;
  return [...groupBy(all, ({ id }) => id).values()].map((same) => ({
    ...same.reduce((a, b) => (lengthOf(b) < lengthOf(a) ? b : a)),
    runs: sum(same, ({ runs }) => runs),
  }));
}

/** A transcript has passed only if it has done so in each shard. */
function replaysOf(reports: readonly Report[]): readonly Replay[] {
  const all = reports.flatMap(({ replays }) => replays);
  return [...groupBy(all, ({ file }) => file).values()].map(
    (same) => same.find(({ outcome }) => outcome !== "passed") ?? same[0],
  );
}

function whyReplaysAreTooFew(replays: readonly Replay[]): string | null {
  if (replays.length === 0) return "nothing was searched, and there is no finding to replay; give the search some time";
  const isStale = replays.some(({ outcome }) => outcome === "stale");
  return isStale ? "nothing was searched, and a kept finding no longer applies; give the search some time" : null;
}

function absentOf(id: string, reason: string, replays: readonly Replay[]): Absent {
  const own = replays.filter(({ file }) => path.basename(file).startsWith(id.replace(ANY_FAULTS, "")));
  return { id, reason, state: own.length > 0 && own.every(({ outcome }) => outcome === "passed") ? "gone" : "not-seen" };
}

function missingText(some: Gathered["missing"], why: string): string {
  const numbers = some.map(({ shard }) => shard).join(", ");
  return some.length === 1
    ? `shard ${numbers} is missing (${why}); run it again`
    : `shards ${numbers} are missing (${why}); run them again`;
}
