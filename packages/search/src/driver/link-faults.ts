import { getOrCreate } from "@bft/core";
import type { Strategy } from "./strategy.ts";

/** A `delayed` message arrives later in its view. A `lost` one can still arrive in a later view. */
export type Delivery = "arrives" | "delayed" | "lost";

/** What happens to one kind of message on the links that the fault `hits`. */
type LinkFault = Readonly<{ hits: (from: number, to: number) => boolean; delivery: Delivery }>;

const NO_FAULT: LinkFault = { hits: () => false, delivery: "arrives" };

/** Which messages the links lose or delay in one view. Each kind of message has its own fault, as in ByzzFuzz. */
export class LinkFaults {
  /** The replica that most faults single out. */
  readonly target: number;
  readonly #strategy: Strategy;
  readonly #correct: readonly number[];
  readonly #rate: number;
  readonly #faults = new Map<string, LinkFault>();

  /** @param rate the probability that a kind of message has a fault */
  constructor(strategy: Strategy, correct: readonly number[], rate: number) {
    this.target = strategy.choice("target").pick(correct);
    this.#strategy = strategy;
    this.#correct = correct;
    this.#rate = rate;
  }

  deliveryOf(kind: string, from: number, to: number): Delivery {
    if (this.#rate === 0) return "arrives";
    const { hits, delivery } = getOrCreate(this.#faults, kind, () => this.#draw(kind));
    return hits(from, to) ? delivery : "arrives";
  }

  #draw(kind: string): LinkFault {
    const { hitsTarget, delay } = this.#strategy.tuning.network;
    const random = this.#strategy.choice(`link fault of ${kind}`);
    if (!random.chance(this.#rate)) return NO_FAULT;
    const one = random.chance(hitsTarget) ? this.target : random.pick(this.#correct);
    const bits = random.below(2 ** 30);
    // "Only one gets it" counts twice, because that is how one replica comes to know more than all others.
    const hits = random.pick<LinkFault["hits"]>([
      (_, to) => to !== one,
      (_, to) => to !== one,
      (_, to) => to === one,
      (from) => from === one,
      () => true,
      (_, to) => ((bits >> to) & 1) === 1,
      (from, to) => ((bits >> ((from * 7 + to) % 30)) & 1) === 1,
    ]);
    return { hits, delivery: random.chance(delay) ? "delayed" : "lost" };
  }
}
