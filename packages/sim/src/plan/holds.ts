import { getOrCreate } from "@bft/core";
import type { UntimedAction } from "./plan.ts";

/** What a message is about, in the words of its protocol. */
export interface Place {
  readonly height: number;
  readonly round: number;
  readonly type: string;
}

export type Hold = Extract<UntimedAction, { readonly kind: "hold" }>;

/** A `hold` can name this instead of a type of message. */
export const EVERY_TYPE = "everything";

/**
 * On one link, only so many messages of one type and round are held back, unless the hold goes `onward`.
 * Otherwise, a protocol that repeats them until it gets an answer would never leave that round.
 */
const HELD_MAX = 2;

/**
 * Faults of links that belong to a round and not to a time, as in Twins (Bano et al., OPODIS '21).
 * They hit the same messages, however long a protocol's timeouts are.
 */
export class Holds {
  readonly #byHeight = new Map<number, Hold[]>();
  /** Some protocols count their rounds from 0, some from 1, and some go on counting at the next height. */
  readonly #firstRounds = new Map<number, number>();
  readonly #held = new Map<string, number>();

  add(hold: Hold): void {
    getOrCreate(this.#byHeight, hold.height, () => []).push(hold);
  }

  clear(): void {
    this.#byHeight.clear();
  }

  /** For how long a message is held back: 0 if it isn't, and infinity if it is lost. */
  msFor(from: number, to: number, { height, round, type }: Place): number {
    const holds = this.#byHeight.get(height);
    if (holds === undefined) return 0;
    const first = Math.min(round, this.#firstRounds.get(height) ?? round);
    this.#firstRounds.set(height, first);
    const now = round - first + 1;
    const isAbout = ({ attempt, onward, message }: Hold) =>
      (onward ? now >= attempt : now === attempt) && (message === type || message === EVERY_TYPE);
    const hits = holds.filter((hold) => isAbout(hold) && hold.from.includes(from) && hold.to.includes(to));
    if (hits.length === 0) return 0;
    const name = `${from} ${to} ${height} ${round} ${type}`;
    const count = (this.#held.get(name) ?? 0) + 1;
    this.#held.set(name, count);
    return Math.max(...hits.map(({ ms = Number.POSITIVE_INFINITY, onward }) => (onward || count <= HELD_MAX ? ms : 0)));
  }
}
