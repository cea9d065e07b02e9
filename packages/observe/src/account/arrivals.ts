import type { TraceEvent } from "@bft/core";

/** An event in which a replica takes or drops a message. */
type Arrival = Extract<TraceEvent, { readonly kind: "took" | "dropped" }>;

/**
 * Decides which of the sent copies of a message an arrival is about. A `Copy` is an arrow of a chart, or a delivery in
 * an account.
 */
export class Arrivals<Copy> {
  readonly #underWay: (id: string, arrival: Arrival) => readonly Copy[];
  /** The latest message that each replica has taken. */
  readonly #taken = new Map<number, Readonly<{ id: string; copies: readonly Copy[] }>>();

  /** @param underWay the copies that have been sent to the replica, and can be arriving now */
  constructor(underWay: (id: string, arrival: Arrival) => readonly Copy[]) {
    this.#underWay = underWay;
  }

  /** @param recover makes the copies if none is under way, because a killed sender loses the end of its trace */
  took(event: Arrival & { readonly kind: "took" }, recover: () => readonly Copy[]): readonly Copy[] {
    const sent = this.#underWay(event.id, event);
    const copies = sent.length > 0 ? sent : recover();
    this.#taken.set(event.replica, { id: event.id, copies });
    return copies;
  }

  /** A machine can drop a message after it has taken it. So if no copy is under way, this returns the taken ones. */
  dropped(event: Arrival): Readonly<{ copies: readonly Copy[]; wereTaken: boolean }> {
    const copies = event.id === null ? [] : this.#underWay(event.id, event);
    const taken = this.#taken.get(event.replica);
    return copies.length === 0 && taken?.id === event.id
      ? { copies: taken.copies, wereTaken: true }
      : { copies, wereTaken: false };
  }

  /** The replica has acted on its latest message, so a later drop is about another copy. */
  settle(replica: number): void {
    this.#taken.delete(replica);
  }
}
