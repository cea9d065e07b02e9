import type { SearchOptions } from "@bft/search";
import { type Exploration, exploreProtocol, leadIn } from "@bft/testing/explore/protocol";
import { activityTexts, type ThreadActivities } from "@bft/testing/runner/activity-text";
import type { SearchBudget } from "@bft/testing/runner/clock";
import { type ExplorationProgress, statisticsOf } from "@bft/testing/simulated/searches";
import { type PinTexts, pinsOf } from "../sim/subject.ts";
import type { Line } from "../terminal/line.ts";
import { closingLines, progressText } from "./lines.ts";

export interface SearchOrder extends Pick<SearchOptions, "mayGrow" | "withoutIdeas"> {
  /** `liars` and `crashes` are the most of each. The other options fix the cluster. */
  readonly pins: PinTexts;
  readonly budget: SearchBudget;
  readonly seed?: number;
  readonly jobs?: number;
  readonly bound?: SearchOptions["bound"];
  /** The names of checkers to leave out. */
  readonly without?: readonly string[];
  readonly stopped?: () => boolean;
  readonly onProgress?: (text: () => string) => void;
}

export interface SearchResult extends Exploration {
  /** How much was tried, how deep, and what to try next. Empty if something was found. */
  readonly closing: readonly Line[];
}

/** The search of `bft sim explore`, with its last lines. @throws CliError if the options are invalid */
export async function searchProtocol(order: SearchOrder): Promise<SearchResult> {
  const { budget, seed = 1, jobs = 1, bound = null, without = [], stopped = () => false } = order;
  const { liars, crashes, ...cluster } = order.pins;
  const fixed = await pinsOf({ f: "1", ...cluster, ...(without.length > 0 && { without: without.join() }) });
  const most = (text?: string) => (text === undefined ? undefined : Number(text));
  const faults = { liars: most(liars), crashes: most(crashes), mayGrow: order.mayGrow, withoutIdeas: order.withoutIdeas };
  const onProgress = (threads: readonly ExplorationProgress[], _usedMs: number, activities: ThreadActivities) =>
    order.onProgress?.(() => {
      const tried = progressText(statisticsOf(threads), threads[0]?.exhaustive ?? null, leadIn(threads));
      return [...activityTexts(activities), tried].join(" · ");
    });
  const result = await exploreProtocol({ fixed, faults, budget, seed, jobs, bound, stopped, onProgress });
  return { ...result, closing: result.found === null ? closingLines(result) : [] };
}
