import { range, stakeOf, without } from "@bft/core";
import type { Plan } from "@bft/sim";
import type { Freedom } from "../driver/freedoms.ts";
import { judging } from "../driver/referee.ts";
import type { Survey } from "../driver/survey.ts";
import { TUNING } from "../tuning/table.ts";
import { type Run, Sampler } from "./sampler.ts";

/** After so many timeouts without a fault, the `victim` becomes deaf or mute for good. */
type OneWayFault = Readonly<{ victim: number; becomes: "deaf" | "mute"; timeouts: number }>;

function withFault(plan: Plan, { victim, becomes, timeouts }: OneWayFault): Plan {
  // Without this field, the clients submit further requests.
  const { clients: _, ...heal } = plan.heal;
  const at = heal.at + timeouts * plan.settings.viewChangeTimeoutMs;
  const core = without(range(plan.replicas), victim);
  return { ...plan, network: { ...plan.network, drop: 0 }, heal: { ...heal, at, core, [becomes]: [victim] } };
}

/**
 * Calm runs in which the links of one replica break for good in one direction. A replica that stops falls silent, so
 * that the others replace it. A deaf one goes on sending heartbeats or ballots, and can keep them from deciding
 * (Howard and Abraham, "Raft does not guarantee liveness in the face of network faults", 2020). Only the protocol knows
 * who leads, so each replica gets its turn.
 */
export class OneWayLinks extends Sampler {
  readonly #waiting: Plan[];
  #runs = 0;

  constructor(plan: Plan) {
    super(plan.protocol);
    const victims = range(plan.replicas).filter((id) => stakeOf(plan, [id]) <= plan.faults);
    this.#waiting = TUNING.oneWayLinks.flatMap((fault) => victims.map((victim) => withFault(plan, { ...fault, victim })));
  }

  get counts(): Partial<Survey> {
    const used: Freedom[] = this.#runs > 0 ? ["one-way-links"] : [];
    return { randomPlans: this.#runs, used };
  }

  get isOver(): boolean {
    return this.#waiting.length === 0;
  }

  protected *run(): Run {
    const plan = this.#waiting[0] as Plan;
    try {
      const { violation } = yield* judging(plan);
      this.#runs += 1;
      // The other runs would mostly repeat this finding.
      if (violation !== null) this.#waiting.length = 0;
      return violation && { plan, violation };
    } finally {
      this.#waiting.shift();
    }
  }
}
