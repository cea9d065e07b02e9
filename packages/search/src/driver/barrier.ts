import type { Strategy } from "./strategy.ts";

/**
 * Stops a view at one phase: all replicas get the messages before it, and only a few get the rest. That is how some
 * replicas come to lock or decide a batch, while the others don't.
 */
export class Barrier {
  readonly #blocked: readonly string[] = [];
  readonly #passing: readonly number[] = [];

  /**
   * @param phases the kinds of messages that a decision needs, in their order
   * @param present the correct replicas that take part in the view
   */
  constructor(strategy: Strategy, phases: readonly string[], present: readonly number[], name = "barrier") {
    const { barrier, barrierAtProposal, barrierPassedBy } = strategy.tuning.network;
    const random = strategy.choice(name);
    if (!random.chance(barrier)) return;
    const stopsProposal = phases.length < 2 || random.chance(barrierAtProposal);
    this.#blocked = phases.slice(stopsProposal ? 0 : 1 + random.below(phases.length - 1));
    const counts = { none: 0, one: 1, some: 1 + random.below(present.length - 1) };
    this.#passing = strategy.choice(`passing the ${name}`).sample(present, counts[random.pick(barrierPassedBy)]);
  }

  blocks(kind: string, to: number): boolean {
    return this.#blocked.includes(kind) && !this.#passing.includes(to);
  }
}
