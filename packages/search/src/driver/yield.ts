import type { Tuning } from "../tuning/table.ts";

/**
 * How well a part of the search has paid lately, as a factor for its share of the time. Each discovery raises the
 * factor, and work without a discovery lowers it. The factor has a lower bound, because a part that has long discovered
 * nothing can still be the only one that can find the bug.
 */
export class Yield {
  factor = 1;
  readonly #tuning: Tuning["yields"];

  constructor(tuning: Tuning["yields"]) {
    this.#tuning = tuning;
  }

  /** Call this after each piece of work. */
  note(workMs: number, hasNewKind: boolean): void {
    const { least, halfLifeMs, afterNewKind } = this.#tuning;
    const faded = least + (this.factor - least) / 2 ** (workMs / halfLifeMs);
    this.factor = hasNewKind ? Math.max(faded, afterNewKind) : faded;
  }

  /** A record counts for more than any number of new kinds of states. @param times raises the factor further */
  noteRecord(times = 1): void {
    this.factor = times * this.#tuning.afterRecord;
  }
}
