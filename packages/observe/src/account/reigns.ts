import { epochOf, type Protocol, range } from "@bft/core";
import type { Deposition } from "./account.js";
import type { Rules } from "./rules.js";

const DEPOSITIONS_MAX = 64;

/** Follows who leads, and notes each leader that was replaced while it lied. */
export class Reigns {
  readonly #rules: Rules;
  readonly #protocol: Protocol;
  #latest: Readonly<{ view: number; primary: number }> | null = null;
  #depositions: readonly Deposition[] = [];

  constructor(rules: Rules, protocol: Protocol) {
    this.#rules = rules;
    this.#protocol = protocol;
  }

  /**
   * A correct replica has entered a view.
   * @param lieOf the lie of a replica, unless another fault explains why it has lost its role
   */
  enter(at: number, view: number, primary: number, lieOf: (replica: number) => string | undefined): void {
    if (view <= (this.#latest?.view ?? -1)) return;
    const deposed = this.#leadersBefore(view).flatMap((replica) => {
      const behaviour = lieOf(replica);
      return behaviour === undefined || replica === primary ? [] : { at, replica, behaviour };
    });
    this.#depositions = [...this.#depositions, ...deposed].slice(-DEPOSITIONS_MAX);
    this.#latest = { view, primary };
  }

  depositionsBetween(from: number, to: number): readonly Deposition[] {
    return this.#depositions.filter(({ at }) => at >= from && at <= to);
  }

  /** If primaries take turns, each view that nobody has entered had a primary too. */
  #leadersBefore(view: number): readonly number[] {
    const { toleratesLies, replicas } = this.#rules;
    if (!toleratesLies) return this.#latest === null ? [] : [this.#latest.primary];
    const first = Math.max(0, this.#latest?.view ?? view - 1, view - replicas);
    if (epochOf(first) !== epochOf(view)) return [];
    return range(view - first, first).flatMap((each) => this.#protocol.leaderOf(each, replicas) ?? []);
  }
}
