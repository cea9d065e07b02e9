import { TUNING } from "../tuning/table.ts";
import type { Finding } from "./finding.ts";

/**
 * Confirming a stall takes as long as playing hundreds of views. So a search that goes on would do little else than
 * confirm its most common finding. Suspicions that look like confirmed ones get only a share of the time.
 */
export class Repeats {
  /** The suspicions that the simulator has not seen. */
  skipped = 0;
  readonly #confirmed = new Set<string>();
  #creditMs = 0;
  #hasRepeated = false;

  /** @param hasTime false if there is no time for a repetition anyway */
  examine(look: string, confirm: () => Finding | null, hasTime = true): Finding | null {
    if (this.#confirmed.has(look) && (this.#creditMs < 0 || !hasTime)) {
      this.skipped += 1;
      return null;
    }
    return this.count(look, confirm);
  }

  /** Like `examine`, but never skips. */
  count(look: string, confirm: () => Finding | null): Finding | null {
    this.#hasRepeated ||= this.#confirmed.has(look);
    const found = confirm();
    if (found !== null) this.#confirmed.add(look);
    return found;
  }

  /** Call this after each step of the search, with its time. */
  charge(ms: number, hasFound: boolean): void {
    if (this.#hasRepeated) this.#creditMs -= ms;
    else if (!hasFound) this.#creditMs += TUNING.campaign.repeats * ms;
    this.#hasRepeated = false;
  }
}
