import { tellSupervisor } from "@bft/modules/supervised";
import { bundled } from "../base/bundled.js";
import { compileLess } from "../base/compiler.js";
import { isAboutToStop } from "../base/signals.js";
import type { Budget } from "./clock.js";
import type { Start } from "./loop.js";
import { type Outcome, type RunOptions, run } from "./threads.js";

/** The supervisor, which ends code that blocks, waits this much longer. On a busy machine, one stall takes minutes. */
export const GRACE_MS = 300_000;

export const STUCK = "a run did not end, minutes after the budget; look for an endless loop in the protocol";

/** From when on the supervisor wants to see progress. Work has no end on the clock, so it gets the benefit of doubt. */
export function deadlineFor({ unit, ms }: Budget): number {
  return unit === "clock" ? ms : ms + GRACE_MS;
}

/** The runner, as all commands use it. @throws the first error of a thread */
export async function runSearch<Order, Found, News>(
  start: Start<Order, Found, News>,
  orders: readonly Order[],
  options: RunOptions<Found, News> & { stopped(): boolean },
): Promise<Outcome<Found, News>> {
  compileLess();
  function onNews(news: readonly News[], usedMs: number): void {
    // The supervisor must not take a wait or a suspension for code that blocks.
    tellSupervisor({ kind: "progress" });
    options.onNews?.(news, usedMs);
  }
  const outcome = await run({ start, orders, workerFile: bundled("search-worker.js") }, { ...options, onNews });
  // A signal also ends the tools that a thread has started.
  if (outcome.failures.length > 0 && !(await isAboutToStop(options.stopped))) throw outcome.failures[0];
  return outcome;
}
