import { clamp } from "@bft/core";
import { tellSupervisor } from "@bft/modules/supervised";
import { apartFromLimits, CutShort, limited, unlessCut, type WorkLimit } from "@bft/sim/work";
import { type SearchBudget, stopwatch } from "./clock.ts";
import { memoryLimit } from "./memory.ts";

// The rule of the budget (docs/testing/ci.md). The simulator is synchronous, and nobody knows in advance how
// long a run of a user's protocol takes. So a command does each piece of simulated work through `Timetable.within`,
// and `countWork` cuts that piece short, at the next step of any replica, as soon as one of these holds:
//
//   - the deadline of its stage has come;
//   - it has taken more than its share of the time or of the memory;
//   - the user wants the command to end.
//
// A piece that is cut short has no result, and its caller goes on with what it had before. Nothing here can end a
// single step that never returns. `CallWatch`, the limits of programs and the supervisor do that.

/** A command may take this much longer than its budget. */
const EXTRA = { share: 0.5, msMin: 30_000, msMax: 180_000 };
/** By which share of the extra time each stage ends. The rest is for starting the command, and for printing. */
const DEADLINES = { search: 1 / 3, identifying: 0.6, shrinking: 0.6, reporting: 0.85 };
/** One piece may take this much of the budget. To confirm a stall of a real engine can take nearly the minimum. */
const PIECE = { share: 0.5, msMin: 30_000 };
/** After a signal, what has been found gets this long to be identified, saved and explained. */
const AFTER_SIGNAL_MS = 4_000;
const READ_CLOCK_EVERY_MS = 10;
const PULSE_EVERY_MS = 100;

/**
 * What a piece of work is for. Replays of saved findings have no deadline and no share. In `overtime`, which is for the
 * first report of each kind, only the memory is limited.
 */
export type BudgetStage = keyof typeof DEADLINES | "replaying" | "overtime";

/** Who can end the work, and wants to hear that it goes on. A long piece calls both several times in a second. */
export interface BudgetWatcher {
  stopped(): boolean;
  onPulse?(): void;
}

/** When a stage ends, if the search has a budget of `ms`. */
export function deadlineAfter(ms: number, stage: keyof typeof DEADLINES): number {
  return ms + DEADLINES[stage] * clamp(EXTRA.share * ms, EXTRA.msMin, EXTRA.msMax);
}

/** The limits of one command, or of one of its threads. */
export class Timetable {
  readonly #budget: SearchBudget;
  readonly #watcher: BudgetWatcher;
  #elapsedMs: () => number;
  #endMs: number;
  #read = { atMs: Number.NEGATIVE_INFINITY, elapsedMs: 0 };
  #pulsedAtMs = 0;
  #stoppedAtMs: number | null = null;

  constructor(budget: SearchBudget, watcher: BudgetWatcher) {
    this.#budget = budget;
    this.#watcher = watcher;
    this.#elapsedMs = stopwatch(budget.unit);
    this.#endMs = budget.atMostMs ?? budget.ms;
  }

  /** When the search ends. All deadlines count from there. */
  get endMs(): number {
    return this.#endMs;
  }

  /** The search has done its minimum, so it ends with its budget, or now if that is over. */
  needNoMore(): void {
    this.#endMs = clamp(this.elapsedMs, this.#budget.ms, this.#endMs);
  }

  /** Lets the budget begin anew at this moment, or `lateMs` before it. */
  begin(lateMs = 0): void {
    const sinceMs = stopwatch(this.#budget.unit);
    this.#elapsedMs = () => lateMs + sinceMs();
    this.#read = { atMs: Number.NEGATIVE_INFINITY, elapsedMs: 0 };
  }

  /** In the unit of the budget. */
  get elapsedMs(): number {
    return this.#elapsedMs();
  }

  /** How long a single piece may take. */
  get pieceMs(): number {
    return Math.max(PIECE.msMin, PIECE.share * this.#budget.ms);
  }

  /** A budget of work promises no time, so only its search has a deadline. */
  deadlineOf(stage: BudgetStage): number {
    const { unit } = this.#budget;
    if (stage === "replaying" || stage === "overtime") return Number.POSITIVE_INFINITY;
    if (unit === "work" && stage !== "search") return Number.POSITIVE_INFINITY;
    return deadlineAfter(this.#endMs, stage);
  }

  /** Shares what is left of a stage equally among so many findings, and returns the deadline of the first. */
  endOfTurn(stage: BudgetStage, findings: number): number {
    const { elapsedMs } = this;
    return elapsedMs + (this.deadlineOf(stage) - elapsedMs) / findings;
  }

  readonly stopped = (): boolean => {
    if (this.#watcher.stopped()) this.#stoppedAtMs ??= performance.now();
    return this.#stoppedAtMs !== null;
  };

  /**
   * Does one piece of work, whatever limits its caller has. Null if it was cut short.
   * @param untilMs an earlier deadline than that of the stage
   */
  within<T>(stage: BudgetStage, work: () => T, untilMs = Number.POSITIVE_INFINITY): T | null {
    const limit = this.#limitFor(stage, Math.min(untilMs, this.deadlineOf(stage)));
    return apartFromLimits(() => unlessCut(() => limited(limit, work)));
  }

  #limitFor(stage: BudgetStage, deadlineMs: number): WorkLimit {
    const savesResults = stage === "identifying" || stage === "reporting";
    const afterSignalMs = savesResults ? AFTER_SIGNAL_MS : 0;
    const shareEndsMs = this.#recentMs(performance.now()) + this.pieceMs;
    const limitMemory = memoryLimit();
    return () => {
      const nowMs = performance.now();
      if (nowMs - this.#pulsedAtMs >= PULSE_EVERY_MS) this.pulse();
      if (this.#stoppedAtMs !== null && nowMs >= this.#stoppedAtMs + afterSignalMs) return new CutShort("signal");
      if (stage === "replaying") return null;
      if (stage === "overtime") return limitMemory();
      const elapsedMs = this.#recentMs(nowMs);
      if (elapsedMs > deadlineMs) return new CutShort("deadline");
      if (elapsedMs > shareEndsMs) return new CutShort("share of the time");
      return limitMemory();
    };
  }

  /** To read a clock can take longer than a step. Work is always exact, so that a cut comes at the same step. */
  #recentMs(nowMs: number): number {
    if (this.#budget.unit === "work") return this.elapsedMs;
    if (nowMs - this.#read.atMs >= READ_CLOCK_EVERY_MS) this.#read = { atMs: nowMs, elapsedMs: this.elapsedMs };
    return this.#read.elapsedMs;
  }

  /** Shows that the work goes on, and looks for a signal. */
  pulse(): void {
    this.#pulsedAtMs = performance.now();
    tellSupervisor({ kind: "progress" });
    this.#watcher.onPulse?.();
    this.stopped();
  }
}
