import { asMisuse } from "@bft/cluster/base/errors";
import { type Found, type Harmful, HarmSearch, type Progress, type SearchOptions, type Survey } from "@bft/search";
import type { Pins } from "@bft/sim";
import type { SearchThread, SteppedSearch } from "../runner/loop.js";
import { loadUserCode, unusedIn } from "../user-code/custom-code.js";
import type { UnusedCode } from "../user-code/simulated-module.js";

/** What one thread of `bft sim explore` is told. */
export type ExploreOrder = Readonly<{ kind: "explore"; pins: Pins; options: SearchOptions }>;

/** What one thread has done so far. */
export interface ExploreNews {
  readonly survey: Survey;
  readonly unused: UnusedCode | null;
  readonly lead: Found | null;
  /** What the exhaustive search is doing. Null once it has tried everything within its bound. */
  readonly latest: Readonly<Progress> | null;
  readonly isOver: boolean;
}

export async function startExploring(
  { pins, options }: ExploreOrder,
  thread: SearchThread<Harmful>,
): Promise<SteppedSearch<ExploreNews>> {
  await loadUserCode(pins);
  const { onUnconfirmed, now } = thread;
  const search = asMisuse(() => new HarmSearch(pins, { ...options, onUnconfirmed }, now), "the search: ");
  return {
    step() {
      const found = asMisuse(() => search.step(), "the search: ");
      if (found !== null) thread.onFound(found);
    },
    progress() {
      const { first, lead, isOver } = search;
      return {
        survey: first.survey,
        unused: unusedIn(pins.protocol),
        lead,
        latest: first.isComplete ? null : first.latest,
        isOver,
      };
    },
    isOver: () => search.isOver,
    stalling: () => search.stalling,
  };
}
