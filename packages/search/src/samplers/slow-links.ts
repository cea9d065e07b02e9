import type { Plan } from "@bft/sim";
import type { Search } from "../driver/contract.js";
import { type Finding, failing } from "../driver/finding.js";
import { TUNING } from "../tuning/table.js";

const TIMEOUT_MS = 200;
/** Only the last runs have links that are slower than a timeout. */
export const SLOW_RUNS = TUNING.portfolio.slowLinks.length;

/** Runs without a fault, in which all messages are so slow that the protocol must let its timeouts grow. */
export class SlowLinks implements Search {
  readonly counts = { slowRuns: 0 };
  readonly #plan: Plan;
  readonly #delays: readonly number[];

  /** @param delays one for each run, in timeouts */
  constructor(plan: Plan, delays: readonly number[]) {
    this.#plan = plan;
    this.#delays = delays;
  }

  get isOver(): boolean {
    return this.counts.slowRuns === this.#delays.length;
  }

  next(): Finding | null {
    const plan = this.#plan;
    const delayMsMax = (this.#delays[this.counts.slowRuns++] as number) * TIMEOUT_MS;
    const network = { ...plan.network, delayMsMin: delayMsMax, delayMsMax, drop: 0 };
    return failing({ ...plan, network, settings: { ...plan.settings, viewChangeTimeoutMs: TIMEOUT_MS } });
  }
}
