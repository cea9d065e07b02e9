import { clamp } from "@bft/core";
import type { Plan } from "@bft/sim";
import { countWork } from "@bft/sim/work";
import { type SearchBudget, stopwatch } from "./clock.js";

/** The search of one thread. */
export interface SteppedSearch<Progress> {
  /** Works for a moment. */
  step(): void;
  /** What it has done so far, as plain data. */
  progress(): Progress;
  /** True if more time would change nothing. */
  isOver?(): boolean;
  /** The paused runs that look like a stall, and whose verdict is worth waiting for. */
  stalling?(): readonly Plan[];
}

/** What the runner offers to a search. */
export interface SearchThread<Found> {
  /** The only clock that the search may read. It has the unit of the budget. */
  now(): number;
  onFound(found: Found): void;
  onUnconfirmed(plan: Plan, suspicion: string): void;
}

/** Makes the search of one thread from plain data. */
export type SearchFactory<Order, Found, Progress> = (
  order: Order,
  thread: SearchThread<Found>,
) => SteppedSearch<Progress> | Promise<SteppedSearch<Progress>>;

/** A run that looked wrong to a search, but in which the simulator has seen no violation. */
export type UnconfirmedRun = Readonly<{ plan: Plan; suspicion: string }>;

/** What a thread has done in a moment. Workers send nothing else. */
export interface SearchSlice<Found, Progress> {
  readonly found: readonly Found[];
  readonly unconfirmed: readonly UnconfirmedRun[];
  readonly progress: Progress;
  readonly isLast: boolean;
}

/** One cause usually gives many unconfirmed runs, so only the first ones are reported. */
export const UNCONFIRMED_MAX = 10;
export const UNFINISHED_STALL = "a stall, but the time was up before its run had ended; bft sim replay finishes it";

/** Signals and the findings of other threads wait about this long. */
const SLICE_MS = 50;
/** A stall needs a long run. A correct protocol seldom has a run that looks like one, so it seldom pays for this. */
const OVERTIME = { share: 0.25, msMin: 10_000, msMax: 60_000 };

/**
 * The one loop that steps every search, in each thread.
 *
 * A search is synchronous, so the loop cuts it into slices. Between two slices, the thread passes on its findings and
 * sees signals. The time on the clock only decides where a slice without findings ends, and that changes no step. So a
 * budget of work gives the same steps on every machine.
 *
 * When the budget is used up, some runs can be paused that look like a stall. To drop them would lose findings, so the
 * loop gives them some overtime. Only those runs count, or a protocol that often looks stuck would never end.
 */
export class SearchLoop<Found> implements SearchThread<Found> {
  readonly #budget: SearchBudget;
  readonly #found: Found[] = [];
  readonly #unconfirmed: UnconfirmedRun[] = [];
  #unconfirmedCount = 0;
  #elapsedMs = () => 0;

  constructor(budget: SearchBudget) {
    this.#budget = budget;
  }

  readonly now = () => this.#elapsedMs();
  readonly onFound = (found: Found) => void this.#found.push(found);
  readonly onUnconfirmed = (plan: Plan, suspicion: string) => {
    if (this.#unconfirmedCount++ < UNCONFIRMED_MAX) this.#unconfirmed.push({ plan, suspicion });
  };

  /** @param lateMs how much of the budget is already over */
  *slices<Progress>(search: SteppedSearch<Progress>, lateMs = 0): Generator<SearchSlice<Found, Progress>> {
    this.#elapsedMs = stopwatch(this.#budget.unit);
    const steps = this.#steps(search, this.#budget.ms - lateMs);
    for (let isLast = false; !isLast; ) {
      const pauseMs = performance.now() + SLICE_MS;
      // The caller's work on a finding counts, too. So it must come after the same step on every machine.
      do isLast = steps.next().done === true;
      while (!isLast && this.#found.length + this.#unconfirmed.length === 0 && performance.now() < pauseMs);
      yield { found: this.#found.splice(0), unconfirmed: this.#unconfirmed.splice(0), progress: search.progress(), isLast };
    }
  }

  *#steps(search: SteppedSearch<unknown>, endMs: number): Generator<void> {
    const hasTime = (untilMs: number) => this.now() < untilMs && search.isOver?.() !== true;
    const step = () => {
      countWork("step of a search");
      search.step();
    };
    do yield step();
    while (hasTime(endMs));

    const awaited = search.stalling?.() ?? [];
    const unfinished = () => search.stalling?.().filter((plan) => awaited.includes(plan)) ?? [];
    const lastMs = this.now() + clamp(OVERTIME.share * this.#budget.ms, OVERTIME.msMin, OVERTIME.msMax);
    while (unfinished().length > 0 && hasTime(lastMs)) yield step();
    for (const plan of unfinished()) this.onUnconfirmed(plan, UNFINISHED_STALL);
  }
}
