import { distinct, objectOf, sum } from "@bft/core";
import { natural } from "@bft/modules";
import * as v from "valibot";

const COUNTS = ["episodes", "withDown", "requests", "failedRequests", "queries"] as const;
const COVERED = v.object({
  ...v.entriesFromList(COUNTS, natural),
  /** By all power failures. Reports of 0.8.0 lack it. */
  discardedBytes: v.optional(natural, 0),
  faults: v.record(v.string(), natural),
});

export const LIVE = v.object({
  ...COVERED.entries,
  /** By fault, why it was not drawn, or was refused. */
  whyNot: v.record(v.string(), v.string()),
  /** What `bft scenario run` needs to play a finding. */
  scenarioFlags: v.string(),
});

/** What has happened to real processes. `episodes` counts those that have a verdict. */
export type LiveCounts = v.InferOutput<typeof COVERED>;
/** The part of a report that only a test on real processes has. */
export type LiveCoverage = v.InferOutput<typeof LIVE>;

export function addedUp(parts: readonly LiveCounts[]): LiveCounts {
  const total = (name: (typeof COUNTS)[number]) => sum(parts, (part) => part[name]);
  const names = distinct(parts.flatMap(({ faults }) => Object.keys(faults)));
  return {
    episodes: total("episodes"),
    withDown: total("withDown"),
    requests: total("requests"),
    failedRequests: total("failedRequests"),
    queries: total("queries"),
    discardedBytes: sum(parts, (part) => part.discardedBytes),
    faults: objectOf(names, (name) => sum(parts, ({ faults }) => faults[name] ?? 0)),
  };
}

export const NOTHING_COVERED = addedUp([]);
