import { setImmediate, setTimeout } from "node:timers/promises";
import { parentPort, Worker, workerData } from "node:worker_threads";
import { currentActivity, type SearchActivity } from "@bft/search";
import type { ThreadActivities } from "./activity-text.ts";
import { type SearchBudget, wakingMs } from "./clock.ts";
import { type SearchFactory, SearchLoop, type SearchSlice } from "./loop.ts";
import type { UnconfirmedRun } from "./unconfirmed.ts";

/** What to search. This thread gets the first order, and a worker each further one. */
export interface ThreadedSearch<Order, Found, Progress> {
  readonly start: SearchFactory<Order, Found, Progress>;
  readonly orders: readonly Order[];
  /** A program that calls `serveThread`. */
  readonly workerFile?: string | URL;
}

/** How long to search, and who follows. */
export interface RunnerOptions<Found, Progress> {
  readonly budget: SearchBudget;
  readonly until: "first-finding" | "budget";
  stopped?(): boolean;
  /** For a budget with `atMostMs`: whether all threads together have done too little. The first "no" is final. */
  needsMore?(progress: readonly Progress[]): boolean;
  /** Called a few times in a second, also in the middle of a step of this thread. */
  onPulse?(): void;
  onFound?(found: Found): unknown;
  onUnconfirmed?(run: UnconfirmedRun): unknown;
  /** If set, the error of a search ends only its thread, unless this throws it again. */
  onWorkerError?(error: unknown): void;
  /** Called a few times in a second. `usedMs` has the unit of the budget. */
  onProgress?(progress: readonly Progress[], usedMs: number, activities: ThreadActivities): void;
  /** Once this thread has finished, a worker that says nothing for so long counts as stuck. */
  readonly silenceMs?: number;
}

/** How a search has ended. What was found before a failure still counts, so a failure is no exception. */
export interface RunnerOutcome<Found, Progress> {
  /** This thread's come first. A worker that has not begun has none. */
  readonly progress: readonly [Progress, ...Progress[]];
  readonly first: Found | null;
  readonly isStuck: boolean;
  /** What searches and listeners have thrown. The first one has ended all threads. */
  readonly failures: readonly unknown[];
}

/** `hasEnough` is shared, because a worker that searches reads no messages. Its one number becomes 1. */
type Assignment<Order> = Readonly<{ order: Order; budget: SearchBudget; beganMs: number; hasEnough: Int32Array }>;

const PROGRESS_EVERY_MS = 250;
const POLL_MS = 20;
/** A worker also speaks in the middle of a long run, so only a single step of a replica can be silent. */
const SILENCE_MS = 20_000;
/** What a worker says then. */
type Pulse = Readonly<{ activity: SearchActivity | null }>;

/**
 * Searches in all threads. This thread searches too, and reads the slices of the workers between its own. So all
 * listeners run here, one after the other, and only this thread writes files. It then waits for the workers, unless
 * they have been silent for so long that they must be stuck in a user's code.
 * @throws whatever `start` throws in this thread
 */
export async function runThreads<Order, Found, Progress>(
  { start, orders, workerFile = "" }: ThreadedSearch<Order, Found, Progress>,
  options: RunnerOptions<Found, Progress>,
): Promise<RunnerOutcome<Found, Progress>> {
  const { budget, until, silenceMs = SILENCE_MS } = options;
  const beganMs = wakingMs();
  const loop = new SearchLoop<Found>(budget, { stopped: () => options.stopped?.() === true, onPulse });
  const hasEnough = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const latest = new Map<number, Progress>();
  const ofWorkers = orders.slice(1).map((): SearchActivity | null => null);
  const search = await start(orders[0] as Order, loop);
  latest.set(0, search.progress());
  const working = new Set(orders.keys());
  const unread: SearchSlice<Found, Progress>[] = [];
  const failures: unknown[] = [];
  let first = null as Found | null;
  let heardMs = wakingMs();
  let toldMs = heardMs;
  const mayGoOn = () => failures.length === 0 && options.stopped?.() !== true && (until === "budget" || first === null);

  function receive(thread: number, slice: SearchSlice<Found, Progress>): void {
    latest.set(thread, slice.progress);
    first ??= slice.found[0] ?? null;
    unread.push(slice);
    heardMs = wakingMs();
    if (slice.isLast) working.delete(thread);
  }

  async function tell(): Promise<void> {
    for (const { found, unconfirmed } of unread.splice(0)) {
      for (const each of found) await options.onFound?.(each);
      for (const each of unconfirmed) await options.onUnconfirmed?.(each);
    }
    if (hasEnough[0] === 0 && options.needsMore?.([...latest.values()]) !== true) {
      Atomics.store(hasEnough, 0, 1);
      loop.timetable.needNoMore();
    }
    tellProgress();
  }

  function onPulse(): void {
    options.onPulse?.();
    // In the middle of a step, this thread reads no messages, so it doesn't know what the workers are doing.
    ofWorkers.fill(null);
    if (latest.size > 0) tellProgress();
  }

  function tellProgress(): void {
    if (wakingMs() - toldMs < PROGRESS_EVERY_MS) return;
    toldMs = wakingMs();
    options.onProgress?.([...latest.values()], loop.now(), [currentActivity(), ...ofWorkers]);
  }

  function onWorkerError(thread: number, error: unknown): void {
    try {
      if (options.onWorkerError === undefined) throw error;
      options.onWorkerError(error);
      working.delete(thread);
    } catch (fatal) {
      failures.push(fatal);
    }
  }

  function* ownSlices() {
    try {
      yield* loop.slices(search, budget.unit === "clock" ? wakingMs() - beganMs : 0);
    } catch (error) {
      onWorkerError(0, error);
    }
  }

  const workers = orders.slice(1).map((order, index) =>
    new Worker(workerFile, { workerData: { order, budget, beganMs, hasEnough } satisfies Assignment<Order> })
      .on("message", (slice: SearchSlice<Found, Progress> | Pulse) => {
        heardMs = wakingMs();
        const isPulse = "activity" in slice;
        ofWorkers[index] = isPulse ? slice.activity : null;
        if (!isPulse) receive(index + 1, slice);
      })
      .on("error", (error) => onWorkerError(index + 1, error))
      .on("exit", () => {
        if (working.has(index + 1) && mayGoOn()) onWorkerError(index + 1, new Error("a thread of the search has ended early"));
      }),
  );
  try {
    for (const slice of mayGoOn() ? ownSlices() : []) {
      receive(0, slice);
      // Node.js handles signals, and cleans up the programs that have ended, only between two tasks.
      await setImmediate();
      await tell();
      if (!mayGoOn()) break;
    }
    while (working.size > 0 && mayGoOn() && wakingMs() - heardMs < silenceMs) {
      await setTimeout(POLL_MS);
      await tell();
    }
  } catch (error) {
    failures.push(error);
  }
  const isStuck = working.size > 0 && mayGoOn();
  working.clear();
  await Promise.all(workers.map((worker) => worker.terminate()));
  await tell();
  return { progress: [...latest.values()] as [Progress, ...Progress[]], first, isStuck, failures };
}

/** The whole program of a worker. */
export async function serveThread<Order>(start: SearchFactory<Order, unknown, unknown>): Promise<void> {
  const { order, budget, beganMs, hasEnough } = workerData as Assignment<Order>;
  const onPulse = () => parentPort?.postMessage({ activity: currentActivity() } satisfies Pulse);
  const loop = new SearchLoop(budget, { stopped: () => false, onPulse });
  const search = await start(order, loop);
  for (const slice of loop.slices(search, budget.unit === "clock" ? wakingMs() - beganMs : 0)) {
    parentPort?.postMessage(slice);
    if (Atomics.load(hasEnough, 0) === 1) loop.timetable.needNoMore();
    await setImmediate();
  }
}
