import { Random } from "@bft/basics/random";
import { TUNING, type Tuning } from "../tuning/table.ts";

/**
 * An adversary's choices in one view. Each choice has a seed of its own, and names replicas by their distance from the
 * leader. So a strategy that has worked can be tried again in another view, with a few changes.
 */
export class Strategy {
  /** The probabilities with which the choices are drawn. */
  readonly tuning: Tuning;
  readonly #seeds = new Map<string, number>();
  readonly #random: Random;

  /** @param like a strategy of which this one keeps most choices */
  constructor(random: Random, like?: Strategy, tuning: Tuning = TUNING) {
    this.tuning = tuning;
    this.#random = random;
    if (like === undefined) return;
    for (const [name, seed] of like.#seeds) if (!random.chance(tuning.tries.redraw)) this.#seeds.set(name, seed);
  }

  /** The same name always gives the same sequence. */
  choice(name: string): Random {
    let seed = this.#seeds.get(name);
    if (seed === undefined) {
      seed = this.#random.below(2 ** 32);
      this.#seeds.set(name, seed);
    }
    return new Random(seed);
  }
}
