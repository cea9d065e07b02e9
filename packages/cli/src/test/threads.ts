import { setImmediate, setTimeout } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { merged } from "@bft/search";
import { bundled } from "../command-line/bundled.js";
import { pinsOf } from "../sim/subject.js";
import { tellSupervisor } from "../user-code/supervised.js";
import { Hunt, type HuntNews, type HuntOrder, type Sighting } from "./hunt.js";

/** Signals and the news of other threads wait at most this long. */
const SLICE_MS = 20;
const NEWS_EVERY_MS = 500;
/** The time for the other threads' last runs. On a busy machine, one stall takes minutes. */
const FINISH_MS = 240_000;

/** Who follows a search. */
export interface Listener {
  stopped(): boolean;
  onSighting(sighting: Sighting): void;
  onNews(news: readonly HuntNews[]): void;
}

/**
 * Searches until the budget is used up: in this thread, and in a further one for each of the `others`.
 * @param finishMs how long after the budget another thread counts as stuck
 */
export async function huntInThreads(
  order: HuntOrder,
  others: readonly HuntOrder[],
  listener: Listener,
  finishMs = FINISH_MS,
): Promise<readonly HuntNews[]> {
  const hunt = new Hunt(await pinsOf(order.texts), order);
  const news = others.map((): HuntNews => ({ survey: merged([]), unused: null, skipped: 0 }));
  const sightings: Sighting[] = [];
  const failures: unknown[] = [];
  const working = new Set(others.keys());
  const workers = others.map((workerData, index) =>
    new Worker(bundled("test-worker.js"), { workerData })
      .on("error", (error) => failures.push(error))
      .on("message", (message: HuntNews | Sighting | "finished") => {
        if (message === "finished") working.delete(index);
        else if ("id" in message) sightings.push(message);
        else news[index] = message;
      }),
  );
  const endMs = performance.now() + order.budgetMs;
  let toldMs = performance.now();
  function tell(): void {
    sightings.splice(0).forEach(listener.onSighting);
    if (performance.now() - toldMs < NEWS_EVERY_MS) return;
    listener.onNews([hunt.news, ...news]);
    toldMs = performance.now();
  }
  try {
    do {
      hunt.work(SLICE_MS, listener.onSighting);
      await setImmediate();
      tell();
    } while (performance.now() < endMs && !listener.stopped() && failures.length === 0);
    // A thread might be confirming a finding.
    for (const worker of workers) worker.postMessage("finish");
    const lastMs = performance.now() + finishMs;
    while (working.size > 0 && performance.now() < lastMs && !listener.stopped() && failures.length === 0) {
      await setTimeout(SLICE_MS);
      tell();
      // The supervisor must not take this wait for code that blocks.
      tellSupervisor({ kind: "progress" });
    }
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()));
  }
  sightings.forEach(listener.onSighting);
  if (failures.length > 0) throw failures[0];
  return [hunt.news, ...news.map((each, index) => ({ ...each, isStuck: working.has(index) && !listener.stopped() }))];
}
