import { setTimeout } from "node:timers/promises";

const POLL_MS = 100;

/** Returns whether `isDone` became true before the time was up, or `signal` was aborted. */
export async function until(isDone: () => boolean | Promise<boolean>, withinMs: number, signal?: AbortSignal): Promise<boolean> {
  const deadline = performance.now() + withinMs;
  while (!(await isDone())) {
    if (performance.now() >= deadline || signal?.aborted) return false;
    await setTimeout(POLL_MS);
  }
  return true;
}
