import type { Plan } from "@bft/sim";
import { TUNING } from "../tuning/table.js";
import type { Confirmation, Finding } from "./finding.js";

/** A confirmation that has begun. */
export interface Case {
  readonly work: Confirmation;
  /** The run that looks wrong. Null for a mere inspection. */
  readonly script: (() => Plan) | null;
  /** Wraps each piece of work that is done after the first pause, so that its time can be counted. */
  resume(piece: () => Finding | null): Finding | null;
  /** Called if it finds nothing, or is given up. */
  fail(): void;
}

/**
 * The simulator can need minutes for one stall, for example if the replicas decide the same batch again and again.
 * Such a confirmation is paused, and takes turns with new tries, which often lead to a shorter one.
 */
export class Confirmations {
  readonly #paused: (Case & { readonly plan: Plan | null })[] = [];
  #turns = 0;

  /** The oldest paused run that looks wrong. */
  get suspected(): Plan | null {
    return this.#paused.find(({ plan }) => plan !== null)?.plan ?? null;
  }

  /** Returns the finding if it comes soon. */
  begin(begun: Case): Finding | null {
    const { piecesAtOnce, pausedMax } = TUNING.confirmations;
    for (let piece = 0; piece < piecesAtOnce; piece++) {
      const { done, value } = begun.work.next();
      if (done !== true) continue;
      if (value === null) begun.fail();
      return value;
    }
    if (this.#paused.length < pausedMax) this.#paused.push({ ...begun, plan: begun.script?.() ?? null });
    else begun.fail();
    return null;
  }

  /** Call this before each try. In some turns, it does one piece of a paused confirmation. */
  takeTurn(): Finding | null {
    this.#turns += 1;
    const { triesPerPiece } = TUNING.confirmations;
    if (this.#paused.length === 0 || this.#turns % triesPerPiece !== 0) return null;
    const index = (this.#turns / triesPerPiece) % this.#paused.length;
    const paused = this.#paused[index] as Case;
    return paused.resume(() => {
      const { done, value } = paused.work.next();
      if (done !== true) return null;
      this.#paused.splice(index, 1);
      if (value === null) paused.fail();
      return value;
    });
  }
}
