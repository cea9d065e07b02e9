import { setTimeout } from "node:timers/promises";

/** With `countsPolls`, only the pauses count as time, so a process that was suspended doesn't give up at once. */
type Polling = Readonly<{ pollMs?: number; signal?: AbortSignal | undefined; countsPolls?: boolean }>;

/** Returns whether `isDone` became true before the time was up, or `signal` was aborted. */
export async function until(isDone: () => boolean | Promise<boolean>, withinMs: number, polling: Polling = {}): Promise<boolean> {
  const { pollMs = 100, signal, countsPolls = false } = polling;
  const beganMs = performance.now();
  for (let polls = 0; !(await isDone()); polls++) {
    const waitedMs = countsPolls ? polls * pollMs : performance.now() - beganMs;
    if (waitedMs >= withinMs || signal?.aborted) return false;
    await setTimeout(pollMs);
  }
  return true;
}
