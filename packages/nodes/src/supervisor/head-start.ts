import type { Relays } from "./relays.ts";

/** If the liar doesn't vote, the others must not wait for it. */
const HOLD_MS = 3_000;

/**
 * Lets a liar vote first.
 *
 * The relay makes the liar the slowest validator, so its vote would mostly come after the decision, when nobody
 * verifies it. During a head start, the others hear of each other only through the liar, which then is the first to
 * see enough prevotes. The head start must end once the liar has voted: if the others refuse that vote, they need each
 * other's.
 */
export class HeadStart {
  readonly #cluster: Readonly<{ relays: Relays; isArranging: boolean }>;
  #timer: NodeJS.Timeout | null = null;

  constructor(cluster: Readonly<{ relays: Relays; isArranging: boolean }>) {
    this.#cluster = cluster;
  }

  /** Twins need the links more, so they take precedence. */
  give(liar: number): void {
    this.end();
    if (this.#cluster.isArranging) return;
    this.#cluster.relays.arrange((from, to) => from.id === liar || to.id === liar);
    this.#timer = setTimeout(() => this.end(), HOLD_MS);
  }

  end(): void {
    if (this.#timer === null) return;
    clearTimeout(this.#timer);
    this.#timer = null;
    if (!this.#cluster.isArranging) this.#cluster.relays.arrange(null);
  }
}
