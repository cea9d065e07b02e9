/**
 * What a search's steps usually take, in microseconds (docs/adr/0170-runner.md). With a budget of work, the searches
 * share these costs instead of the time on the clock. So a wrong cost shifts their shares, but nothing else.
 */
const COSTS = {
  "new world": 2_000,
  "step of a replica": 200,
  "line for a program": 100,
  "new node": 100,
  "step of a node": 30,
  "step of a DAG": 50,
  "pause of the complete search": 1_000,
  /** For each pair of its replicas. */
  "step of a classic": 1,
  "message for a classic": 4,
  /** A power of two, so that sums stay exact. */
  "character of a snapshot": 1 / 8,
  /** Keeps a search from going on for ever without any of the above. */
  "step of a search": 20,
};

let microseconds = 0;

export function countWork(what: keyof typeof COSTS, times = 1): void {
  microseconds += times * COSTS[what];
}

/** All that this thread has counted, in microseconds. No run reads it, so a seed still gives one run. */
export function workSoFar(): number {
  return microseconds;
}
