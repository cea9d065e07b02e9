import { TUNING } from "../tuning/table.ts";

/**
 * Keeps the suspected stalls of a one-file protocol from taking its whole search, so that a fork beside them is found.
 * The simulator can need minutes to confirm or refute one of them.
 *
 * Work on stalls spends a credit, and all other work earns it. The first credit is enough for the usual verdict, which
 * therefore comes at once. Without credit, each search keeps one run that looks like a stall paused, and only counts
 * further ones. The runner continues the paused runs after the budget, and reports those that still have no verdict.
 *
 * The runs of a program can't be paused, so stall-share.ts decides before a run whether it may wait for a recovery.
 */
export class JudgingShare {
  spentMs = 0;
  /** The suspicions that were neither judged nor paused. */
  skipped = 0;
  readonly #now: () => number;
  #creditMs = TUNING.campaign.stallsAtOnceMs;
  #share = TUNING.campaign.suspectedStalls;
  #settledMs: number;
  #isJudging = false;

  constructor(now: () => number) {
    this.#now = now;
    this.#settledMs = now();
  }

  /** Whether the work on a stall may begin or go on at this moment. */
  get hasCredit(): boolean {
    this.#settle();
    return this.#creditMs > 0;
  }

  /** Does some work on a stall. */
  spend<T>(work: () => T): T {
    const wasJudging = this.#isJudging;
    this.#settle();
    this.#isJudging = true;
    try {
      return work();
    } finally {
      this.#settle();
      this.#isJudging = wasJudging;
    }
  }

  /** Gives up on one suspicion. */
  skip(): null {
    this.skipped += 1;
    return null;
  }

  /** Further stalls are probably more of the same, so they get less. */
  noteConfirmed(): void {
    this.#settle();
    this.#share = TUNING.campaign.furtherStalls;
    this.#creditMs = Math.min(this.#creditMs, TUNING.campaign.stallsAtOnceMs);
  }

  #settle(): void {
    const nowMs = this.#now();
    const ms = nowMs - this.#settledMs;
    this.#settledMs = nowMs;
    if (this.#isJudging) this.spentMs += ms;
    this.#creditMs += this.#isJudging ? -ms : (ms * this.#share) / (1 - this.#share);
  }
}
