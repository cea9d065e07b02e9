import type { Plan } from "@bft/sim";
import { findingIn } from "../driver/finding.ts";
import { TUNING } from "../tuning/table.ts";
import { type Run, Sampler } from "./sampler.ts";

const TIMEOUT_MS = 200;
/** Only the last runs have links that are slower than a timeout. */
export const SLOW_RUNS = TUNING.portfolio.slowLinks.length;

/** Runs without a fault, in which all messages are so slow that the protocol must let its timeouts grow. */
export class SlowLinks extends Sampler {
  readonly counts = { slowRuns: 0 };
  readonly #plan: Plan;
  readonly #delays: readonly number[];

  /** @param delays one for each run, in timeouts */
  constructor(plan: Plan, delays: readonly number[]) {
    super(plan.protocol);
    this.#plan = plan;
    this.#delays = delays;
  }

  get isOver(): boolean {
    return this.counts.slowRuns === this.#delays.length;
  }

  protected *run(): Run {
    const plan = this.#plan;
    const delayMsMax = (this.#delays[this.counts.slowRuns] as number) * TIMEOUT_MS;
    const network = { ...plan.network, delayMsMin: delayMsMax, delayMsMax, drop: 0 };
    const found = yield* findingIn({ ...plan, network, settings: { ...plan.settings, viewChangeTimeoutMs: TIMEOUT_MS } });
    this.counts.slowRuns += 1;
    return found;
  }
}
