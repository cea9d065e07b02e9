import { sum } from "@bft/core";
import type { Idea } from "@bft/search";
import { estimateOf } from "@bft/sim/perf";
import type { Case } from "./cases.ts";

/** One of the searches that are compared: that of a built checkout, without some of its ideas. */
export type Contender = Readonly<{ title: string; checkout: string; without: readonly Idea[] }>;

export type Trial = Readonly<{
  subject: Case;
  contender: Contender;
  seed: number;
  limitMs: number;
  untilHarm: boolean;
  explores?: boolean;
}>;

/**
 * `found` names the broken rule and the search. A miss has null there, and the whole limit as its processor time.
 * `leadMs` is when a search for harm found an inner rule broken, in a run without harm.
 * `overrunMs` is how long the search went on after its limit. A miss `isUnconfirmed` if a run has got no verdict.
 */
export type Result = Readonly<{
  ms: number;
  found: string | null;
  leadMs?: number | undefined;
  overrunMs?: number;
  isUnconfirmed?: boolean;
}>;

/** What the results of one contender say about the budget. */
export function budgetLinesOf(cases: readonly Readonly<{ name: string; results: readonly Result[] }>[]): readonly string[] {
  const overruns = cases.flatMap(({ name, results }) => results.map(({ overrunMs = 0 }) => ({ name, overrunMs })));
  const { name, overrunMs } = overruns.reduce((a, b) => (b.overrunMs > a.overrunMs ? b : a), { name: "", overrunMs: 0 });
  const unconfirmed = cases.filter(({ results }) => results.some(({ isUnconfirmed }) => isUnconfirmed === true));
  return [
    `longest overrun of the limit: ${overrunMs === 0 ? "none" : `${(overrunMs / 1_000).toFixed(1)} s, in ${name}`}`,
    `ended unconfirmed: ${unconfirmed.map((each) => each.name).join(", ") || "none"}`,
  ];
}

/** `2/3 4.1 s`: how often something was found, and the geometric mean of the times. */
export function cellOf(results: readonly Result[]): string {
  const found = results.filter((result) => result.found !== null);
  return `${found.length}/${results.length} ${(meanMsOf(results) / 1_000).toFixed(1).padStart(5)} s`;
}

/** The share of the runs that have found something, and how they are spread over the cases. A case has one run for each seed. */
export function rateOf(cases: readonly (readonly Result[])[]): string {
  const hasFound = ({ found }: Result) => found !== null;
  const runs = cases.flat();
  if (runs.length === 0) return "no runs";
  const hits = runs.filter(hasFound).length;
  const always = cases.filter((results) => results.every(hasFound)).length;
  const never = cases.filter((results) => !results.some(hasFound)).length;
  const rate = `found in ${hits} of ${runs.length} runs (${Math.round((100 * hits) / runs.length)}%)`;
  return `${rate}; cases found with every seed: ${always}, with some: ${cases.length - always - never}, with none: ${never}`;
}

function meanMsOf(results: readonly Result[]): number {
  return Math.exp(sum(results, ({ ms }) => Math.log(ms)) / results.length);
}

/** A case is a stall if most of its findings are. */
export function harmOf(results: readonly Result[]): "stalls" | "forks and others" | "never found" {
  const found = results.flatMap((result) => result.found ?? []);
  if (found.length === 0) return "never found";
  return 2 * found.filter((each) => each.startsWith("liveness")).length > found.length ? "stalls" : "forks and others";
}

/** A case is named if it takes this many times as long, and a second more. That can be chance, so try more seeds. */
const SLOWER = { factor: 1.5, ms: 1_000 };

/** Whether a case is found less often, or clearly later. */
export function isSlower(ours: readonly Result[], theirs: readonly Result[]): boolean {
  const misses = (results: readonly Result[]) => sum(results, ({ found }) => Number(found === null));
  const [now, before] = [meanMsOf(ours), meanMsOf(theirs)];
  return misses(ours) > misses(theirs) || now >= Math.max(SLOWER.factor * before, before + SLOWER.ms);
}

const TITLE_WIDTH = 54;
const CELL_WIDTH = 20;

export function rowOf(title: string, cells: readonly string[]): string {
  return `${title.padEnd(TITLE_WIDTH)}${cells.map((cell) => ` ${cell.padStart(CELL_WIDTH)}`).join("")}`;
}

/** A difference of less than this factor is too small to keep or drop an idea for it. */
const SAME_WITHIN = 1.15;

/**
 * `1.40 times as long (1.18 to 1.66): slower`: the geometric mean of the ratios, and its 95% confidence interval.
 * Results with the same index have the same case and seed.
 */
export function comparisonOf(ours: readonly Result[], theirs: readonly Result[]): string {
  const { mean, margin } = estimateOf(theirs.map(({ ms }, i) => Math.log(ms / (ours[i] as Result).ms)));
  const ratio = `${Math.exp(mean).toFixed(2)} times as long`;
  if (margin === null) return `${ratio}: unclear`;
  const [low, high] = [Math.exp(mean - margin), Math.exp(mean + margin)];
  return `${ratio} (${low.toFixed(2)} to ${high.toFixed(2)}): ${judgementOf(low, high)}`;
}

function judgementOf(low: number, high: number): string {
  if (low > 1) return "slower";
  if (high < 1) return "faster";
  return low > 1 / SAME_WITHIN && high < SAME_WITHIN ? "the same" : "unclear";
}
