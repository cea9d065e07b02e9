import type { ReplicatedState } from "../../replication/replicated-state.ts";

/** The replica in seat 0. Under the rules of earlier releases, each replica keeps its seat. */
export function firstLeaderOf({ hasLaterRules }: ReplicatedState, epoch: number, replicas: number): number {
  return hasLaterRules ? epoch % replicas : 0;
}

/**
 * A protocol starts anew in each epoch, so its first leader would always be the same replica. A liar in that place
 * could propose only its own request to join, and lead forever. So the replicas move up one seat in each epoch, and
 * the protocol's code knows them only by their seats: in epoch e, replica e mod n has seat 0.
 */
export class Seats {
  readonly #first: number;
  readonly #replicas: number;

  /** @param first the replica in seat 0 */
  constructor(first: number, replicas: number) {
    this.#first = first;
    this.#replicas = replicas;
  }

  get areIds(): boolean {
    return this.#first === 0;
  }

  seatOf(id: number): number {
    return (id - this.#first + this.#replicas) % this.#replicas;
  }

  idAt(seat: number): number {
    return (seat + this.#first) % this.#replicas;
  }

  bySeat<T>(byId: Map<number, T>): Map<number, T> {
    return this.areIds ? byId : new Map([...byId].map(([id, value]) => [this.seatOf(id), value]));
  }
}
