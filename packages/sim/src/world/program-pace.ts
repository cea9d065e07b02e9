import { type Outcome, Pace, type SentRequest } from "@bft/core";
import type { Work } from "../plan/workload.ts";

/**
 * The pace of a simulated program. It also notes since when the pace alone has held each call back, so that checkers
 * count that time as a delay.
 */
export class ProgramPace {
  readonly #pace: Pace;
  readonly #sent = new Map<Work, SentRequest>();
  readonly #heldSince = new Map<Work, number>();

  constructor(viewTimeoutMs: number) {
    this.#pace = new Pace(viewTimeoutMs);
  }

  get hasRoom(): boolean {
    return this.#pace.hasRoom;
  }

  hold(calls: readonly Work[], nowMs: number): void {
    for (const call of calls) if (!this.#heldSince.has(call)) this.#heldSince.set(call, Math.ceil(nowMs));
  }

  /** Returns the field for the event `invoked`. */
  sent(call: Work, nowMs: number): { readonly heldSince?: number } {
    this.#sent.set(call, this.#pace.sent(call.operations, nowMs));
    const heldSince = this.#heldSince.get(call) ?? nowMs;
    this.#heldSince.delete(call);
    return heldSince < nowMs ? { heldSince } : {};
  }

  answered(call: Work, outcome: Outcome, nowMs: number): void {
    const sent = this.#sent.get(call);
    if (sent !== undefined) this.#pace.answered(sent, outcome, nowMs);
    this.#sent.delete(call);
  }
}
