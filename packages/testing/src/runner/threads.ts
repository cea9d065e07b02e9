import { setImmediate, setTimeout } from "node:timers/promises";
import { parentPort, Worker, workerData } from "node:worker_threads";
import { type Budget, wakingMs } from "./clock.js";
import { Loop, type Slice, type Start, type UnconfirmedRun } from "./loop.js";

/** What to search. This thread gets the first order, and a worker each further one. */
export interface Subject<Order, Found, News> {
  readonly start: Start<Order, Found, News>;
  readonly orders: readonly Order[];
  /** A program that calls `serve`. */
  readonly workerFile?: string | URL;
}

/** How long to search, and who follows. */
export interface RunOptions<Found, News> {
  readonly budget: Budget;
  readonly until: "first-finding" | "budget";
  stopped?(): boolean;
  onFound?(found: Found): unknown;
  onUnconfirmed?(run: UnconfirmedRun): unknown;
  /** Called a few times in a second. `usedMs` has the unit of the budget. */
  onNews?(news: readonly News[], usedMs: number): void;
  /** Once this thread has finished, a worker that says nothing for so long counts as stuck. */
  readonly silenceMs?: number;
}

/** How a search has ended. What was found before a failure still counts, so a failure is no exception. */
export interface Outcome<Found, News> {
  /** This thread's come first. A worker that has not begun has none. */
  readonly news: readonly [News, ...News[]];
  readonly first: Found | null;
  readonly isStuck: boolean;
  /** What searches and listeners have thrown. The first one has ended all threads. */
  readonly failures: readonly unknown[];
}

type Assignment<Order> = Readonly<{ order: Order; budget: Budget; beganMs: number }>;

const NEWS_EVERY_MS = 250;
const POLL_MS = 20;
/** On a busy machine, one stall takes minutes. */
const SILENCE_MS = 240_000;

/** Searches in all threads, and prints nothing. @throws whatever `start` throws in this thread */
export async function run<Order, Found, News>(
  { start, orders, workerFile = "" }: Subject<Order, Found, News>,
  options: RunOptions<Found, News>,
): Promise<Outcome<Found, News>> {
  const { budget, until, silenceMs = SILENCE_MS } = options;
  const loop = new Loop<Found>(budget);
  const search = await start(orders[0] as Order, loop);
  const latest = new Map([[0, search.news()]]);
  const working = new Set(orders.keys());
  const unread: Slice<Found, News>[] = [];
  const failures: unknown[] = [];
  let first = null as Found | null;
  let heardMs = wakingMs();
  let toldMs = heardMs;
  const mayGoOn = () => failures.length === 0 && options.stopped?.() !== true && (until === "budget" || first === null);

  function receive(thread: number, slice: Slice<Found, News>): void {
    latest.set(thread, slice.news);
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
    if (wakingMs() - toldMs < NEWS_EVERY_MS) return;
    toldMs = wakingMs();
    options.onNews?.([...latest.values()], loop.now());
  }

  const workers = orders.slice(1).map((order, index) =>
    new Worker(workerFile, { workerData: { order, budget, beganMs: wakingMs() } satisfies Assignment<Order> })
      .on("message", (slice: Slice<Found, News>) => receive(index + 1, slice))
      .on("error", (error) => failures.push(error))
      .on(
        "exit",
        () => working.has(index + 1) && mayGoOn() && failures.push(new Error("a thread of the search has ended early")),
      ),
  );
  try {
    for (const slice of mayGoOn() ? loop.slices(search) : []) {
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
  return { news: [...latest.values()] as [News, ...News[]], first, isStuck, failures };
}

/** The whole program of a worker. */
export async function serve<Order>(start: Start<Order, unknown, unknown>): Promise<void> {
  const { order, budget, beganMs } = workerData as Assignment<Order>;
  const loop = new Loop(budget);
  const search = await start(order, loop);
  for (const slice of loop.slices(search, budget.unit === "clock" ? wakingMs() - beganMs : 0)) {
    parentPort?.postMessage(slice);
    await setImmediate();
  }
}
