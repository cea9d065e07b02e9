import { distinct, truthy } from "@bft/core";
import type { SearchActivity } from "@bft/search";

/** What each thread is doing. Null if it plays views, or if that is unknown. */
export type ThreadActivities = readonly (SearchActivity | null)[];

const WORDS: Readonly<Record<SearchActivity, string>> = {
  confirming: "confirming a stall",
  simplifying: "simplifying a run",
  identifying: "examining a finding",
  "random-run": "playing random faults",
};

/** The parts of a progress line that say why the count of views stands still. */
export function activityTexts(activities: ThreadActivities): readonly string[] {
  return distinct(truthy(activities)).map((activity) => WORDS[activity]);
}
