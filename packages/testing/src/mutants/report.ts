import { natural } from "@bft/basics/decode";
import { distinct, objectOf, sum } from "@bft/core";
import * as v from "valibot";
import { SHARDS_MAX } from "../base/shard.ts";
import { shortfallOf } from "../report/effort.ts";
import { MUTANT } from "./mutant.ts";

/** Only the first three count for the score. `faultless` is a mutant that fails without any fault. */
export const STATES = ["caught", "survived", "never-ran", "faultless", "throws", "hangs", "skipped", "untested"] as const;

/** `excused` counts the findings that might be known ones, and `unfinished` the runs that took too long. */
const SEARCHED = v.object({
  views: natural,
  runs: natural,
  processorMs: natural,
  /** Only with a budget of work. */
  workMs: v.optional(natural),
  unconfirmed: natural,
  excused: natural,
  unfinished: natural,
});

const RESULT = v.object({
  ...MUTANT.entries,
  state: v.picklist(STATES),
  /** For a finding: the violation that users see, or else its checker. */
  by: v.nullable(v.string()),
  reason: v.nullable(v.string()),
  /** Whether a short comparison with the unchanged file has seen a difference. Missing without a comparison. */
  actsDifferently: v.optional(v.boolean()),
  searched: SEARCHED,
});

const shardNumber = v.pipe(natural, v.minValue(1), v.maxValue(SHARDS_MAX));

export const MUTATION_REPORT = v.object({
  protocol: v.string(),
  source: v.string(),
  /** Shards belong together only if all of this is the same. `seed` is null if each has drawn its own. */
  test: v.object({
    code: v.string(),
    release: v.string(),
    options: v.string(),
    known: v.optional(v.string()),
    seed: v.nullable(natural),
    budgetMs: v.optional(v.number()),
    workMs: v.optional(v.number()),
  }),
  /** The flags that a further search of the same cluster needs. */
  flags: v.string(),
  isSelection: v.boolean(),
  shard: v.nullable(v.object({ index: shardNumber, of: shardNumber })),
  seed: natural,
  endedAt: natural,
  isInterrupted: v.boolean(),
  /** The search of the unchanged file, and its findings that are not known. */
  baseline: v.object({ searched: SEARCHED, findings: v.array(v.object({ id: v.string(), what: v.string(), file: v.string() })) }),
  /** All chosen mutants. Those of other shards are untested. */
  mutants: v.array(RESULT),
  notChanged: v.array(v.string()),
});

/** What has become of a mutant. */
export type MutantState = (typeof STATES)[number];
/** The work that one mutant has had. */
export type MutantEffort = v.InferOutput<typeof SEARCHED>;
/** A mutant, and what has become of it. */
export type MutantResult = v.InferOutput<typeof RESULT>;
/** What one or several searches have shown about a mutant. */
export type MutantFate = Pick<MutantResult, "state" | "by" | "reason" | "actsDifferently" | "searched">;
/** What one command has seen. A merge needs nothing else. */
export type MutationReport = v.InferOutput<typeof MUTATION_REPORT>;

const NOTHING: MutantEffort = { views: 0, runs: 0, processorMs: 0, unconfirmed: 0, excused: 0, unfinished: 0 };
export const UNTESTED: MutantFate = { state: "untested", by: null, reason: null, searched: NOTHING };

/** The states that a further search can change. Each one overrules those before it. */
const OPEN: readonly MutantState[] = ["untested", "never-ran", "survived"];

export function isOpen({ state }: MutantFate): boolean {
  return OPEN.includes(state);
}

export function isSurvivor({ state }: MutantFate): boolean {
  return state === "survived" || state === "never-ran";
}

/** The first ending of a mutant stays. */
export function combined(earlier: MutantFate, later: MutantFate): MutantFate {
  const rankOf = (fate: MutantFate) => (isOpen(fate) ? OPEN.indexOf(fate.state) : OPEN.length);
  const { state, by, reason } = rankOf(later) > rankOf(earlier) ? later : earlier;
  const actsDifferently = earlier.actsDifferently ?? later.actsDifferently;
  return { state, by, reason, ...(actsDifferently !== undefined && { actsDifferently }), searched: totalOf([earlier, later]) };
}

export function totalOf(all: readonly Pick<MutantFate, "searched">[]): MutantEffort {
  const names = distinct([NOTHING, ...all.map(({ searched }) => searched)].flatMap(Object.keys));
  return objectOf(names, (name) => sum(all, ({ searched }) => searched[name as keyof MutantEffort] ?? 0)) as MutantEffort;
}

/** A shorter search has hardly begun its whole runs, with disks and many requests. */
const BRIEF_MS = 15_000;

/** Whether the search of a mutant was too short for its survival to mean anything. */
export function isBrief({ searched: { views, processorMs, workMs = processorMs } }: MutantFate): boolean {
  return workMs < BRIEF_MS || shortfallOf({ unit: "views", count: views }) !== null;
}
