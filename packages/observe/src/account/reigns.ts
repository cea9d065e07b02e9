import { epochOf, type Protocol, range } from "@bft/core";
import type { Deposition } from "./account.ts";
import type { Rules } from "./rules.ts";

const DEPOSITIONS_MAX = 64;

/** Follows who leads, and notes each leader that was replaced while it lied. */
export class Reigns {
  readonly #rules: Rules;
  readonly #protocol: Protocol;
  #latest: Readonly<{ view: number; primary: number }> | null = null;
  #depositions: readonly (Deposition & { readonly activeAt: number })[] = [];
  /** The time of each replica's latest event. */
  readonly #activeAt = new Map<number, number>();

  constructor(rules: Rules, protocol: Protocol) {
    this.#rules = rules;
    this.#protocol = protocol;
  }

  acts(replica: number, at: number): void {
    this.#activeAt.set(replica, at);
  }

  /**
   * A correct replica has entered a view.
   * @param lieOf the lie of a replica, unless another fault explains why it has lost its role
   */
  enter(at: number, view: number, primary: number, lieOf: (replica: number) => string | undefined): void {
    if (view <= (this.#latest?.view ?? -1)) return;
    const deposed = this.#leadersBefore(view).flatMap((replica) => {
      const behaviour = lieOf(replica);
      return behaviour === undefined || replica === primary
        ? []
        : { at, replica, behaviour, activeAt: this.#activeAt.get(replica) ?? 0 };
    });
    this.#depositions = [...this.#depositions, ...deposed].slice(-DEPOSITIONS_MAX);
    this.#latest = { view, primary };
  }

  /** Omits a liar that has done nothing since `from`, because it might have been paused. */
  depositionsBetween(from: number, to: number): readonly Deposition[] {
    return this.#depositions.flatMap(({ activeAt, ...each }) => (activeAt >= from && each.at <= to ? each : []));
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
