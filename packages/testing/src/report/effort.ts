import { exact } from "@bft/basics/format";
import { type Count, TOO_SHORT } from "@bft/basics/pass/requirements";
import { flagOf } from "../runner/budget-text.ts";
import type { SearchBudget } from "../runner/clock.ts";

/**
 * A search below these counts is too short to mean anything. More is no proof, so they only mark what is surely thin.
 * Each is about a quarter of what a slow subject of its kind gets in a minute on two cores.
 */
const EFFORT_MIN = {
  /** `pbft` plays about 4,000. Plain forks in protocols of one file have outlasted several hundred views. */
  views: 1_000,
  /** For programs, and for protocols that don't tell their views. go-ibft gets about 200, and has many lies to try. */
  runs: 50,
  /** For a single-shot protocol whose search is not exhaustive. A subtle mistake needs several lies that fit. */
  attacks: 1_000,
  /** On real processes, this takes a few minutes. With fewer, several kinds of faults are usually not even drawn. */
  episodes: 10,
  /** In the simulation of CometBFT. With fewer, not even each variant of the lies is told. */
  blocks: 200,
};

/** How much a search has tried. Unlike its time, that means the same on each machine. */
export type SearchEffort = Readonly<{ unit: keyof typeof EFFORT_MIN; count: number }>;

/** A search that was too short. */
export type Shortfall = SearchEffort & { readonly needed: number };

export function shortfallOf(effort: SearchEffort): Shortfall | null {
  const needed = EFFORT_MIN[effort.unit];
  return effort.count < needed ? { ...effort, needed } : null;
}

/** For the requirement `effort`. */
export function effortCounts(shortfall: Shortfall | null): readonly Count[] {
  return [{ seen: Number(shortfall === null), why: TOO_SHORT, lacksTime: true }];
}

export function shortfallText({ unit, count, needed }: Shortfall, budgetUnit?: SearchBudget["unit"]): string {
  return `it has tried ${count} of at least ${exact(needed)} ${unit}; raise ${flagOf(budgetUnit)}`;
}
