import type { Plan } from "@bft/sim";
import { TUNING } from "../tuning/table.ts";
import type { Confirmation, ConfirmationPause, Finding } from "./finding.ts";

/** A confirmation that has begun. */
export interface Case {
  readonly work: Confirmation;
  readonly look: string;
  /** The run that looks wrong. Null for a mere inspection. */
  readonly script: (() => Plan) | null;
  /** Wraps each piece of work that is done after the first pause, so that its time can be counted. */
  resume(piece: () => Finding | null): Finding | null;
  /** Called if it finds nothing. */
  fail(): void;
  /** Called if too many others are paused, so that it gets no verdict. */
  giveUp(): void;
}

/** `suspected` is the run to save if the confirmation never ends. */
type PausedCase = Case & { suspected: Plan | null };

/**
 * The simulator can need minutes for one stall, for example if the replicas decide the same batch again and again.
 * Such a confirmation is paused. Once it is no longer urgent (urgency.ts), it takes turns with new tries, which often
 * lead to a shorter one.
 */
export class Confirmations {
  readonly #paused: PausedCase[] = [];
  #turns = 0;

  /** The oldest paused run that looks wrong. */
  get oldestSuspected(): Readonly<PausedCase> | undefined {
    return this.#paused.find(({ suspected }) => suspected !== null);
  }

  get isEmpty(): boolean {
    return this.#paused.length === 0;
  }

  /** Returns the finding if it comes soon, and while the caller `hasTime`. */
  begin(begun: Case, hasTime: () => boolean): Finding | null {
    const { piecesAtOnce, pausedMax } = TUNING.confirmations;
    let pause: ConfirmationPause;
    for (let piece = 0; piece < piecesAtOnce && hasTime(); piece++) {
      const { done, value } = begun.work.next();
      if (done === true) return concluded(begun, value);
      pause = value;
    }
    if (this.#paused.length >= pausedMax) begun.giveUp();
    else this.#paused.push({ ...begun, suspected: begun.script?.() ?? stallingIn(pause) });
    return null;
  }

  /** Call this before each try. In some turns, it does one piece of a paused confirmation. */
  takeTurn(mayResume: boolean): Finding | null {
    this.#turns += 1;
    const { triesPerPiece } = TUNING.confirmations;
    if (!mayResume || this.#paused.length === 0 || this.#turns % triesPerPiece !== 0) return null;
    return this.#advance((this.#turns / triesPerPiece) % this.#paused.length);
  }

  /** Does one piece of the confirmation that is `oldestSuspected`. */
  resumeSuspected(): Finding | null {
    const index = this.#paused.findIndex(({ suspected }) => suspected !== null);
    return index < 0 ? null : this.#advance(index);
  }

  #advance(index: number): Finding | null {
    // A confirmation that is cut short must not stay in the list.
    const [paused] = this.#paused.splice(index, 1) as [PausedCase];
    return paused.resume(() => {
      const { done, value } = paused.work.next();
      if (done === true) return concluded(paused, value);
      if (paused.script === null) paused.suspected = stallingIn(value);
      this.#paused.splice(index, 0, paused);
      return null;
    });
  }
}

function concluded({ fail }: Case, found: Finding | null): Finding | null {
  if (found === null) fail();
  return found;
}

function stallingIn(pause: ConfirmationPause): Plan | null {
  return pause?.isStalling === true ? pause.plan : null;
}
