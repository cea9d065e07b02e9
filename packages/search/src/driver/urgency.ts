import { harmOf } from "@bft/observe";
import { TUNING } from "../tuning/table.ts";
import type { Finding } from "./finding.ts";

/**
 * Decides whether a suspected stall is judged before the search goes on.
 *
 * A stall shows only at the end of a long run. If that run shares its time with all other searches, the budget can end
 * first, and the best lead gets no verdict. So it goes first, unless its verdict is foreseeable: a stall has already
 * been found, or a suspicion with the same look has been refuted. A run that seems endless loses its precedence too,
 * because new tries often lead to a shorter one.
 */
export class Urgency {
  /** For each look: the time that it has had, or infinity once it has been judged. */
  readonly #usedMs = new Map<string, number>();
  #hasFoundStall = false;

  isUrgent(look: string): boolean {
    return !this.#hasFoundStall && (this.#usedMs.get(look) ?? 0) < TUNING.confirmations.urgentMs;
  }

  noteWork(look: string, ms: number, isJudged: boolean): void {
    this.#usedMs.set(look, isJudged ? Number.POSITIVE_INFINITY : (this.#usedMs.get(look) ?? 0) + ms);
  }

  noteFinding({ violation }: Finding): void {
    this.#hasFoundStall ||= harmOf(violation.checker) === "stall";
  }
}
