import { ascending, distinct, groupBy, objectOf, sum } from "@bft/core";
import type { FieldGap } from "@bft/sim/program";
import { type FieldCount, mergedFields } from "./field-counts.ts";
import type { Freedom, Freedoms } from "./freedoms.ts";

/** The search starts again for each number of views, and so do the counts of states. */
export interface Progress {
  /** Everything within this many views has been tried. */
  views: number;
  /** A variable outside of `remember()`. The search goes on, because its findings are real, but it proves nothing. */
  hiddenState?: string;
  /** A step that the search doesn't try, as a probe has found. Then it proves nothing either. */
  brokenAssumption?: string;
  replicaStates: number;
  liars: readonly (readonly number[])[];
  states: number;
  /** The states in which a correct replica has executed a batch. */
  decided: number;
  depth: number;
  /** Runs that looked wrong, but that the ordinary simulator could not repeat. */
  unconfirmed: number;
  /** States in which nothing is executed, and no correct replica can do anything more without the help of a liar. */
  deadEnds: number;
  /** From how many dead ends, and from how many other states, the simulator has continued to check liveness. */
  continued: Readonly<{ deadEnds: number; others: number }>;
}

export const NO_PROGRESS: Readonly<Progress> = {
  views: 0,
  replicaStates: 0,
  liars: [],
  states: 0,
  decided: 0,
  depth: 0,
  unconfirmed: 0,
  deadEnds: 0,
  continued: { deadEnds: 0, others: 0 },
};

export type TypeGap = FieldGap & Readonly<{ type: string }>;

/** What the search has really tested in a program. */
export interface ProgramSurvey {
  readonly runs: number;
  /** The heights that correct replicas have decided, in all runs. */
  readonly heights: number;
  /** For each lie, the number of runs in which it has taken effect. */
  readonly lies: Readonly<Record<string, number>>;
  /** What the program did differently when a run was repeated. */
  readonly different: string | null;
  /** Whether any run had the action `vote`, without which no double vote is noticed. */
  readonly reportsVotes?: boolean;
  /** The types of messages about which the adapter can't tell every lie. */
  readonly fieldGaps?: readonly TypeGap[];
}

/** What has been searched so far. */
export interface Survey {
  /** The complete search, at the moment when it last completed a view. */
  complete: Readonly<Progress>;
  /** Why the protocol allows no complete search. */
  whyNotComplete: string | null;
  /** Null if the protocol does not say in which view a replica is. `word` is set if it has no views. */
  viewByView: Readonly<{ views: number; deepest: number; sizes: readonly number[]; unconfirmed: number; word?: "round" }> | null;
  /** Only for a program that tolerates lies. */
  program?: ProgramSurvey;
  randomRuns: number;
  slowRuns: number;
  /** Runs as in `bft sim run`. */
  randomPlans: number;
  /** Those of them in which `bounded-wait` could not judge a late answer. */
  excusedWaits: number;
  /** Runs with a crash at a chosen moment. */
  crashRuns: number;
  /** What the adversary has done in some run. */
  used: readonly Freedom[];
  /** The lies about each field. Empty without liars, or if the search knows no fields. */
  fields: readonly FieldCount[];
  /** What the search view by view can draw at all. */
  freedoms: Freedoms | null;
}

/** Adds up the counts of several searches or threads. Only one has a complete search, and among threads the first. */
export function merged(all: readonly Partial<Survey>[]): Survey {
  const each = <Name extends keyof Survey>(name: Name) =>
    all.map((survey) => survey[name]).filter((value) => value !== undefined && value !== null) as NonNullable<Survey[Name]>[];
  const total = (name: "randomRuns" | "slowRuns" | "randomPlans" | "excusedWaits" | "crashRuns") => sum(each(name), Number);
  const programs = each("program");
  return {
    complete: each("complete")[0] ?? NO_PROGRESS,
    whyNotComplete: each("whyNotComplete")[0] ?? null,
    viewByView: mergedViews(each("viewByView")),
    ...(programs.length > 0 && { program: mergedPrograms(programs) }),
    randomRuns: total("randomRuns"),
    slowRuns: total("slowRuns"),
    randomPlans: total("randomPlans"),
    excusedWaits: total("excusedWaits"),
    crashRuns: total("crashRuns"),
    used: distinct(each("used").flat()),
    fields: mergedFields(each("fields").flat()),
    freedoms: each("freedoms")[0] ?? null,
  };
}

function mergedViews(all: readonly NonNullable<Survey["viewByView"]>[]): Survey["viewByView"] {
  if (all.length === 0) return null;
  return {
    ...all[0],
    views: sum(all, ({ views }) => views),
    deepest: Math.max(...all.map(({ deepest }) => deepest)),
    sizes: ascending(new Set(all.flatMap(({ sizes }) => sizes))),
    unconfirmed: sum(all, ({ unconfirmed }) => unconfirmed),
  };
}

function mergedPrograms(all: readonly ProgramSurvey[]): ProgramSurvey {
  const names = distinct(all.flatMap(({ lies }) => Object.keys(lies)));
  return {
    runs: sum(all, ({ runs }) => runs),
    heights: sum(all, ({ heights }) => heights),
    lies: objectOf(names, (name) => sum(all, ({ lies }) => lies[name] ?? 0)),
    different: all.find(({ different }) => different !== null)?.different ?? null,
    reportsVotes: all.some(({ reportsVotes }) => reportsVotes),
    fieldGaps: mergedGaps(all.flatMap(({ fieldGaps = [] }) => fieldGaps)),
  };
}

function mergedGaps(all: readonly TypeGap[]): readonly TypeGap[] {
  const groups = [...groupBy(all, ({ kind, type }) => `${kind} ${type}`).values()];
  return groups.map((alike) => ({ ...alike[0], fields: distinct(alike.flatMap(({ fields }) => fields)) }));
}
