import { sum } from "@bft/core";
import { type Coverage, sampleSentences } from "@bft/search/classics";

/** The part of a report that only a single-shot protocol has. JSON calls it `classic`. */
export interface SingleShotCoverage extends Coverage {
  readonly replicas: number;
  readonly faults: number;
  readonly liars: number;
  /** The properties that no attack breaks. Empty unless the search is exhaustive. */
  readonly holds: readonly string[];
  /** The same as the counts, in sentences. */
  readonly covered: readonly string[];
}

/** All shards make the same exhaustive search, so only the furthest one counts. Their samples differ, and add up. */
export function combinedSingleShot(parts: readonly SingleShotCoverage[]): SingleShotCoverage | undefined {
  const [furthest] = parts.toSorted((a, b) => b.openingsDone - a.openingsDone);
  if (furthest === undefined || furthest.isComplete) return furthest;
  const together = { ...furthest, samples: sum(parts, ({ samples }) => samples) };
  return { ...together, covered: sampleSentences(together, together) };
}
