import { refereed, type UnjudgedRun } from "@bft/search";
import type { Plan } from "@bft/sim";
import { countWork } from "@bft/sim/work";
import type { SearchBudget } from "./clock.ts";
import { memoryLimit } from "./memory.ts";
import { type BudgetWatcher, Timetable } from "./timetable.ts";
import { doubtAbout, hasRoomFor, UNFINISHED_STALL, type UnconfirmedRun } from "./unconfirmed.ts";

/** The search of one thread. */
export interface SteppedSearch<Progress> {
  /** Works for a moment; with `onlyStalling`, only on a run that is `stalling`. The budget can cut any step short. */
  step(onlyStalling?: boolean): void;
  /** What it has done so far, as plain data. */
  progress(): Progress;
  /** True if more time would change nothing. */
  isOver?(): boolean;
  /** The paused runs that look like a stall. */
  stalling?(): readonly Plan[];
  /** After one stall, further suspected ones are probably more of the same, and not worth any time or mention. */
  hasFoundStall?(): boolean;
}

/** What the runner offers to a search. */
export interface SearchThread<Found> {
  /** For work that must not end with the step, such as giving a finding its id. */
  readonly timetable: Timetable;
  /** The only clock that the search may read. It has the unit of the budget. */
  now(): number;
  onFound(found: Found): void;
  /** For a suspicion that the simulator has refuted. */
  onUnconfirmed(plan: Plan, suspicion: string): void;
}

/** Makes the search of one thread from plain data. */
export type SearchFactory<Order, Found, Progress> = (
  order: Order,
  thread: SearchThread<Found>,
) => SteppedSearch<Progress> | Promise<SteppedSearch<Progress>>;

/** What a thread has done in a moment. */
export interface SearchSlice<Found, Progress> {
  readonly found: readonly Found[];
  readonly unconfirmed: readonly UnconfirmedRun[];
  readonly progress: Progress;
  readonly isLast: boolean;
}

/** The findings of other threads wait about this long. */
const SLICE_MS = 50;
/**
 * The deadline nearly always interrupts some run, and correct protocols can look stuck for a moment. So that run is
 * only reported if it has had this long without a verdict.
 */
const NOTABLE_AFTER_MS = { stall: 1_000, other: 5_000 };

/**
 * The one loop that steps every search, in each thread. Each step is a piece of work in the sense of timetable.ts.
 *
 * A search is synchronous, so the loop cuts it into slices. Between two slices, the thread passes on its findings. The
 * time on the clock only decides where a slice without findings ends, and that changes no step. So a budget of work
 * gives the same steps on every machine.
 *
 * When the budget is used up, some runs can be paused that look like a stall. To drop them would lose findings, so the
 * loop continues them, and nothing else, until the deadline of the search. It reports those that are left.
 */
export class SearchLoop<Found> implements SearchThread<Found> {
  readonly timetable: Timetable;
  readonly #found: Found[] = [];
  /** Of the whole search. A slice passes on those after `#passedOn`. */
  readonly #unconfirmed: UnconfirmedRun[] = [];
  #passedOn = 0;
  /** Of the current step. */
  readonly #refuted: UnconfirmedRun[] = [];
  #hasBegun = false;
  #lateMs = 0;

  constructor(budget: SearchBudget, watcher: BudgetWatcher = { stopped: () => false }) {
    this.timetable = new Timetable(budget, watcher);
  }

  readonly now = () => (this.#hasBegun ? this.timetable.elapsedMs - this.#lateMs : 0);
  readonly onFound = (found: Found) => void this.#found.push(found);
  readonly onUnconfirmed = (plan: Plan, suspicion: string) => void this.#refuted.push({ plan, suspicion });

  #report(run: UnconfirmedRun): void {
    if (hasRoomFor(run, this.#unconfirmed)) this.#unconfirmed.push(run);
  }

  /** @param lateMs how much of the budget is already over */
  *slices<Progress>(search: SteppedSearch<Progress>, lateMs = 0): Generator<SearchSlice<Found, Progress>> {
    this.timetable.begin(lateMs);
    this.#lateMs = lateMs;
    this.#hasBegun = true;
    const steps = this.#steps(search);
    const hasResults = () => this.#found.length > 0 || this.#unconfirmed.length > this.#passedOn;
    for (let isLast = false; !isLast;) {
      const pauseMs = performance.now() + SLICE_MS;
      try {
        // The caller's work on a finding counts, too. So it must come after the same step on every machine.
        do isLast = steps.next().done === true;
        while (!isLast && !hasResults() && performance.now() < pauseMs);
      } catch (error) {
        // The step that has failed might have made a finding first.
        if (hasResults()) yield this.#slice(search, false);
        throw error;
      }
      yield this.#slice(search, isLast);
    }
  }

  #slice<Progress>(search: SteppedSearch<Progress>, isLast: boolean): SearchSlice<Found, Progress> {
    const unconfirmed = this.#unconfirmed.slice(this.#passedOn);
    this.#passedOn = this.#unconfirmed.length;
    return { found: this.#found.splice(0), unconfirmed, progress: search.progress(), isLast };
  }

  *#steps(search: SteppedSearch<unknown>): Generator<void> {
    const { timetable } = this;
    const hasTime = (untilMs: number) => timetable.elapsedMs < untilMs && search.isOver?.() !== true;
    const stalling = () => (search.hasFoundStall?.() === true ? [] : (search.stalling?.() ?? []));
    do yield this.#step(search, false, timetable.elapsedMs);
    while (hasTime(timetable.endMs));

    const suspectedSinceMs = timetable.elapsedMs;
    while (stalling().length > 0 && hasTime(timetable.deadlineOf("search"))) yield this.#step(search, true, suspectedSinceMs);
    for (const plan of stalling()) this.#report({ plan, suspicion: UNFINISHED_STALL, unjudged: "stall" });
  }

  /** @param sinceMs when the work on the run of this step has begun, as far as the loop knows */
  #step(search: SteppedSearch<unknown>, onlyStalling: boolean, sinceMs: number): void {
    const { timetable } = this;
    const foundBefore = this.#found.length;
    const unjudged: UnjudgedRun[] = [];
    const referee = { limitOfRun: memoryLimit, onUnjudged: (run: UnjudgedRun) => unjudged.push(run) };
    timetable.within("search", () => {
      countWork("step of a search");
      refereed(referee, () => search.step(onlyStalling));
    });
    const [run] = unjudged;
    // A search also gives a suspicion up if its run has got no verdict, but then nothing is refuted.
    for (const refuted of this.#refuted.splice(0)) if (run === undefined) this.#report(refuted);
    // Beside a finding, the runs without a verdict were only attempts to make it simpler.
    if (run === undefined || this.#found.length > foundBefore) return;

    const isStall = onlyStalling || unjudged.some((each) => each.isStall);
    if (isStall && search.hasFoundStall?.() === true) return;
    if (!isNotable(run, isStall, timetable.elapsedMs - sinceMs)) return;
    const plan = timetable.within("identifying", run.script);
    if (plan !== null) this.#report({ plan, ...doubtAbout({ why: run.why, isStall }) });
  }
}

function isNotable({ why }: UnjudgedRun, isStall: boolean, tookMs: number): boolean {
  if (typeof why === "string") return true;
  const isMerelyInterrupted = why.by === "deadline" || why.by === "signal";
  return !isMerelyInterrupted || tookMs > NOTABLE_AFTER_MS[isStall ? "stall" : "other"];
}
