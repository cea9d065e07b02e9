import { tellSupervisor } from "@bft/modules/supervised";
import { bundled } from "../base/bundled.ts";
import { isAboutToStop } from "../base/signals.ts";
import type { ThreadActivities } from "./activity-text.ts";
import type { SearchBudget } from "./clock.ts";
import type { SearchFactory } from "./loop.ts";
import { type RunnerOptions, type RunnerOutcome, runThreads } from "./threads.ts";

/** Work that has no end on the clock, such as a replay, gets this long until the supervisor wants to see progress. */
export const GRACE_MS = 300_000;

export const STUCK = "a step of a replica did not end; look for an endless loop in the protocol";

/** From when on the supervisor wants to see progress. Work has no end on the clock, so it gets the benefit of doubt. */
export function deadlineFor({ unit, ms }: SearchBudget): number {
  return unit === "clock" ? ms : ms + GRACE_MS;
}

/** The options of the runner. A command must also say whether a signal has come. */
export type SearchRunOptions<Found, Progress> = RunnerOptions<Found, Progress> & { stopped(): boolean };

/** The runner, as all commands use it. @throws the first error of a thread */
export async function runSearch<Order, Found, Progress>(
  start: SearchFactory<Order, Found, Progress>,
  orders: readonly Order[],
  options: SearchRunOptions<Found, Progress>,
): Promise<RunnerOutcome<Found, Progress>> {
  function onProgress(progress: readonly Progress[], usedMs: number, activities: ThreadActivities): void {
    // The supervisor must not take a wait or a suspension for code that blocks.
    tellSupervisor({ kind: "progress" });
    options.onProgress?.(progress, usedMs, activities);
  }
  const outcome = await runThreads({ start, orders, workerFile: bundled("search-worker.js") }, { ...options, onProgress });
  // A signal also ends the tools that a thread has started.
  if (outcome.failures.length > 0 && !(await isAboutToStop(options.stopped))) throw outcome.failures[0];
  return outcome;
}
