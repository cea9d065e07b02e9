import { replicaIn, type TraceEvent } from "@bft/core";
import { isTooLate } from "@bft/observe/account";
import type { EventOf } from "./selection.js";

type Sending = EventOf<"sent" | "relayed">;

/** A replica that takes a message and then finds it needless does both within this time. */
const ONE_STEP_MS = 5;

/**
 * A chart shows only the first copy of a message from each sender to each receiver.
 * If a link fault or a crash has blocked that copy, it also shows the first one that can arrive.
 */
export class RepeatFilter {
  readonly #isBlocked: (event: Sending, to: number) => boolean;
  /** By message and receiver: how many of the shown copies are still under way. */
  readonly #underWay = new Map<string, number>();
  readonly #seen = new Set<string>();
  /** What each replica has taken last. */
  readonly #taken = new Map<number, { readonly id: string; readonly at: number; readonly isShown: boolean }>();
  repeats = 0;

  constructor(isBlocked: (event: Sending, to: number) => boolean) {
    this.#isBlocked = isBlocked;
  }

  newPartOf(event: TraceEvent): TraceEvent | null {
    if (event.kind === "sent" || event.kind === "relayed") {
      const to = event.to.filter((receiver) => this.#isNewCopy(event, receiver));
      this.repeats += event.to.length - to.length;
      return to.length === 0 && event.to.length > 0 ? null : { ...event, to };
    }
    if (event.kind === "replied" && !isNew(this.#seen, `replied ${event.id}`)) {
      this.repeats += 1;
      return null;
    }
    if (event.kind === "took") return this.#isNewArrival(event) ? event : null;
    return event.kind !== "dropped" || this.#isOfShownCopy(event) ? event : null;
  }

  #isNewCopy(event: Sending, to: number): boolean {
    const { id, replica: from } = event;
    const name = `${id} ${from} ${to}`;
    if (this.#isBlocked(event, to)) return !this.#seen.has(`sent ${name}`) && isNew(this.#seen, `blocked ${name}`);
    if (!isNew(this.#seen, `sent ${name}`)) return false;
    this.#underWay.set(`${id} ${to}`, (this.#underWay.get(`${id} ${to}`) ?? 0) + 1);
    return true;
  }

  #isNewArrival({ id, at, replica, via }: EventOf<"took">): boolean {
    const isShown = isNew(this.#seen, `took ${id} ${replica} ${via}`);
    this.#taken.set(replica, { id, at, isShown });
    if (isShown && replicaIn(via) !== null) this.#arrives(`${id} ${replica}`);
    this.#seen.add(`arrived ${id} ${replica}`);
    return isShown;
  }

  /** A drop doesn't name its copy. That of a repetition must not become the fate of the first copy. */
  #isOfShownCopy({ id, at, replica, reason }: EventOf<"dropped">): boolean {
    const taken = this.#taken.get(replica);
    if (taken?.id === id && (at - taken.at < ONE_STEP_MS || !isTooLate(reason))) {
      this.#taken.delete(replica);
      return taken.isShown;
    }
    const isFirst = isNew(this.#seen, `arrived ${id} ${replica}`);
    return this.#arrives(`${id} ${replica}`) || isFirst;
  }

  /** Returns false if no shown copy was under way. */
  #arrives(key: string): boolean {
    const count = this.#underWay.get(key) ?? 0;
    if (count > 0) this.#underWay.set(key, count - 1);
    return count > 0;
  }
}

export function isNew(seen: Set<string>, name: string): boolean {
  const { size } = seen;
  return seen.add(name).size > size;
}
