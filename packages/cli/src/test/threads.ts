import { setImmediate, setTimeout } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { merged } from "@bft/search";
import { bundled } from "../command-line/bundled.js";
import { tellSupervisor } from "../command-line/supervised.js";
import type { UnconfirmedRun } from "../explore/unconfirmed.js";
import { isAboutToStop } from "../sim/signalled.js";
import { pinsOf } from "../sim/subject.js";
import { Hunt, type HuntNews, type HuntOrder, type Sighting } from "./hunt.js";

/** Signals and the news of other threads wait at most this long. */
const SLICE_MS = 20;
const NEWS_EVERY_MS = 500;
/** The time for the other threads' last runs. On a busy machine, one stall takes minutes. */
const FINISH_MS = 240_000;

/** Who follows a search. */
export interface Listener {
  stopped(): boolean;
  onSighting(sighting: Sighting): unknown;
  onUnconfirmed?(run: UnconfirmedRun): unknown;
  onNews(news: readonly HuntNews[], elapsedMs: number): void;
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
  const unconfirmed: UnconfirmedRun[] = [];
  const failures: unknown[] = [];
  const working = new Set(others.keys());
  const workers = others.map((workerData, index) =>
    new Worker(bundled("test-worker.js"), { workerData })
      .on("error", (error) => failures.push(error))
      .on("message", (message: HuntNews | Sighting | UnconfirmedRun | "finished") => {
        if (message === "finished") working.delete(index);
        else if ("id" in message) sightings.push(message);
        else if ("suspicion" in message) unconfirmed.push(message);
        else news[index] = message;
      }),
  );
  using clock = new WakingClock();
  let toldMs = performance.now();
  async function tell(): Promise<void> {
    for (const sighting of sightings.splice(0)) await listener.onSighting(sighting);
    for (const run of [...unconfirmed.splice(0), ...hunt.takeUnconfirmed()]) await listener.onUnconfirmed?.(run);
    if (performance.now() - toldMs < NEWS_EVERY_MS) return;
    listener.onNews([hunt.news, ...news], await clock.elapsedMs());
    toldMs = performance.now();
    // The supervisor must not take a wait or a suspension for code that blocks.
    tellSupervisor({ kind: "progress" });
  }
  async function work(): Promise<void> {
    hunt.work(SLICE_MS, (sighting) => sightings.push(sighting));
    await setImmediate();
    await tell();
  }
  const mayGoOn = () => !listener.stopped() && failures.length === 0;
  try {
    do await work();
    while ((await clock.elapsedMs()) < order.budgetMs && mayGoOn());
    // A thread might be confirming a finding.
    for (const worker of workers) worker.postMessage("finish");
    for (const _ of hunt.overtime()) {
      if (!mayGoOn()) break;
      await work();
    }
    const lastMs = (await clock.elapsedMs()) + finishMs;
    while (working.size > 0 && (await clock.elapsedMs()) < lastMs && mayGoOn()) {
      await setTimeout(SLICE_MS);
      await tell();
    }
  } catch (error) {
    failures.push(error);
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()));
  }
  await tell();
  // A signal also ends the tools that a thread has started.
  if (failures.length > 0 && !(await isAboutToStop(listener.stopped))) throw failures[0];
  return [hunt.news, ...news.map((each, index) => ({ ...each, isStuck: working.has(index) && !listener.stopped() }))];
}

/** Leaves out the time in which the process was suspended, by Ctrl+Z or by a scheduler. */
class WakingClock implements Disposable {
  #elapsedMs = 0;
  #readAtMs = performance.now();
  #continuedAtMs = Number.NEGATIVE_INFINITY;
  readonly #onContinue = () => {
    this.#continuedAtMs = performance.now();
  };

  constructor() {
    process.on("SIGCONT", this.#onContinue);
  }

  async elapsedMs(): Promise<number> {
    const nowMs = performance.now();
    // The signal that has ended a suspension arrives only between two tasks.
    await setImmediate();
    const gapMs = nowMs - this.#readAtMs;
    this.#elapsedMs += this.#continuedAtMs > this.#readAtMs ? Math.min(gapMs, NEWS_EVERY_MS) : gapMs;
    this.#readAtMs = nowMs;
    return this.#elapsedMs;
  }

  [Symbol.dispose](): void {
    process.off("SIGCONT", this.#onContinue);
  }
}
