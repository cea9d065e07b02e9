import { type Found, type Harmful, HarmSearch, type Progress, type SearchOptions, type Survey } from "@bft/search";
import type { Search, Thread } from "@bft/testing/runner/loop";
import { explaining, type PinTexts, pinsOf } from "../sim/subject.js";
import { unusedIn } from "../user-code/custom-code.js";
import type { Unused } from "../user-code/simulated-module.js";

/** What one thread of `bft sim explore` is told. */
export type ExploreOrder = Readonly<{ kind: "explore"; texts: PinTexts; options: SearchOptions }>;

/** What one thread has done so far. */
export interface ExploreNews {
  readonly survey: Survey;
  readonly unused: Unused | null;
  readonly lead: Found | null;
  /** What the complete search is doing. Null once it has tried everything within its bound. */
  readonly latest: Readonly<Progress> | null;
  readonly isOver: boolean;
}

export async function startExploring({ texts, options }: ExploreOrder, thread: Thread<Harmful>): Promise<Search<ExploreNews>> {
  const pins = await pinsOf(texts);
  const { onUnconfirmed, now } = thread;
  const search = explaining("the search", () => new HarmSearch(pins, { ...options, onUnconfirmed }, now));
  return {
    step() {
      const found = explaining("the search", () => search.step());
      if (found !== null) thread.onFound(found);
    },
    news() {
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
