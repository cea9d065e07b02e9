/** Work within one step of a search that can take many seconds, and in which no view is played. */
export type SearchActivity = "confirming" | "simplifying" | "identifying" | "random-run";

let current: SearchActivity | null = null;

/** What this thread is doing. A step is synchronous, so only the runner's pulse can ask in the middle of one. */
export function currentActivity(): SearchActivity | null {
  return current;
}

export function doing<T>(activity: SearchActivity, work: () => T): T {
  const outer = current;
  current = activity;
  try {
    return work();
  } finally {
    current = outer;
  }
}
