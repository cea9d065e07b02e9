import { compact, counted } from "@bft/basics/format";
import type { StoredObserved } from "@bft/basics/pass/judge";
import { distinct, sum, truthy } from "@bft/core";
import { type FieldCount, mergedFields } from "@bft/search/field-counts";
import type { UnusedCode } from "../user-code/simulated-module.ts";
import { type ApplicationCoverage, combinedApplication } from "./application-coverage.ts";
import type { SearchEffort } from "./effort.ts";
import { combinedLive, type LiveCoverage } from "./live-coverage.ts";
import { combinedSingleShot, type SingleShotCoverage } from "./single-shot-coverage.ts";

/** A protocol with a log gets views and whole runs, and a single-shot protocol states and samples. */
const UNITS = ["views", "runs", "states", "samples", "clusters", "blocks"] as const;

/** How many of each a search has tried. A missing unit means none. */
export type TriedCounts = Readonly<Partial<Record<(typeof UNITS)[number], number>>>;

/** What a search has tried, and what it has left out. A pass is worth no more than this. */
export interface TestCoverage {
  readonly tried: TriedCounts;
  /** The count that decides whether the search was too short. Missing if it can't have been. */
  readonly effort?: SearchEffort | undefined;
  /** How many runs have looked wrong, but have got no verdict. */
  readonly unconfirmed: number;
  /** How many runs have looked like a finding that was already there, and were therefore not examined. */
  readonly unexamined: number;
  /** The faults that no run has had. More time can change that. */
  readonly notTried: readonly string[];
  /** The lies about each field of each kind of message. Missing if the search doesn't count them. */
  readonly fields?: readonly FieldCount[] | undefined;
  /** What this search can't test, however long it runs. */
  readonly notTested: readonly string[];
  /** Of each thread. The files are relative to the protocol's folder. */
  readonly unusedCode: readonly UnusedCode[];
  /** The counts for all that a pass requires of the subject. */
  readonly observed: readonly StoredObserved[];
  /** The parts of the test that have ended with an error. */
  readonly errors: readonly string[];
  /** What the reader should know, although it changes no outcome. */
  readonly notes?: readonly string[] | undefined;
  readonly singleShot?: SingleShotCoverage | undefined;
  readonly live?: LiveCoverage | undefined;
  readonly application?: ApplicationCoverage | undefined;
}

export const NO_COVERAGE: TestCoverage = {
  tried: {},
  unconfirmed: 0,
  unexamined: 0,
  notTried: [],
  notTested: [],
  unusedCode: [],
  observed: [],
  errors: [],
};

export function hasTriedAnything(tried: TriedCounts): boolean {
  return Object.values(tried).some((count) => count > 0);
}

export function triedText({ views = 0, runs = 0 }: TriedCounts): string {
  const parts = truthy([views > 0 && `${compact(views)} views or rounds`, runs > 0 && counted(runs, "other run")]);
  return parts.join(", ") || "nothing";
}

/** What several shards have covered together. */
export function combinedCoverage(parts: readonly TestCoverage[]): TestCoverage {
  const singleShot = combinedSingleShot(truthy(parts.map((part) => part.singleShot)));
  const untried = parts[0]?.notTried ?? [];
  return {
    tried: Object.fromEntries(UNITS.map((unit) => [unit, sum(parts, ({ tried }) => tried[unit] ?? 0)])),
    // Once one shard has tried everything, the samples of the others don't matter.
    effort: singleShot?.isComplete ? undefined : combinedEffort(truthy(parts.map(({ effort }) => effort))),
    unconfirmed: sum(parts, ({ unconfirmed }) => unconfirmed),
    unexamined: sum(parts, ({ unexamined }) => unexamined),
    notTried: untried.filter((fault) => parts.every(({ notTried }) => notTried.includes(fault))),
    fields: mergedFields(parts.flatMap(({ fields = [] }) => fields)),
    notTested: distinct(parts.flatMap(({ notTested }) => notTested)),
    unusedCode: parts.flatMap(({ unusedCode }) => unusedCode),
    observed: parts.flatMap(({ observed }) => observed),
    errors: distinct(parts.flatMap(({ errors }) => errors)),
    notes: distinct(parts.flatMap(({ notes = [] }) => notes)),
    singleShot,
    live: combinedLive(truthy(parts.map(({ live }) => live))),
    application: combinedApplication(truthy(parts.map(({ application }) => application))),
  };
}

/** Shards that are each too short can be enough together. */
function combinedEffort(efforts: readonly SearchEffort[]): SearchEffort | undefined {
  const [first] = efforts;
  return first && { unit: first.unit, count: sum(efforts, ({ count }) => count) };
}
