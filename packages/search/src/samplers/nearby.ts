import { Random } from "@bft/basics/random";
import { distinct } from "@bft/core";
import { type Action, outlastsFaults, type Plan } from "@bft/sim";
import { findingIn } from "../driver/finding.ts";
import { TUNING } from "../tuning/table.ts";
import { type Run, Sampler } from "./sampler.ts";

/** Without one of these lines, a run has only another order of events, and no more faulty replicas. */
const OPTIONAL: readonly Action["kind"][] = ["deliver", "tell", "fire", "miss", "arrive", "cue", "carry", "hold", "lose"];

/** Varies scripts that no longer apply. The network delivers some of the messages that a script doesn't name. */
export class NearbyPlans extends Sampler {
  readonly counts = {};
  readonly #plans: readonly Plan[];
  readonly #random: Random;
  #runs = 0;

  constructor(plans: readonly Plan[], seed: number) {
    super(plans[0]?.protocol);
    this.#plans = plans;
    this.#random = new Random(seed, "nearby");
  }

  get isOver(): boolean {
    return this.#runs >= TUNING.stale.triesNearLead * this.#plans.length;
  }

  protected *run(): Run {
    const random = this.#random;
    const { omitted, lost } = TUNING.stale.nearby;
    const plan = this.#plans[this.#runs % this.#plans.length] as Plan;
    const rate = random.pick(omitted);
    const found = yield* findingIn({
      ...plan,
      seed: random.pick([plan.seed, random.below(2 ** 32)]),
      actions: plan.actions.filter(({ kind }) => !(OPTIONAL.includes(kind) && random.chance(rate))),
      network: { ...plan.network, drop: plan.network.drop * random.pick(lost) },
      // The time limit of a livelock ends with its script, so it proves nothing about another run.
      ...(outlastsFaults(plan) && { without: distinct([...(plan.without ?? []), "liveness"]) }),
    });
    this.#runs += 1;
    return found;
  }
}
