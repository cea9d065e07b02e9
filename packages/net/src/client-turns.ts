import { getOrCreate } from "@bft/core";
import { systemClock } from "./clock.ts";
import { setRealImmediate } from "./real-time.ts";

/** `shareMs` is this connection's share of the turn. */
type Work = (shareMs: number) => void;

/** Handles the frames of all connections of clients together, once the event loop has read its sockets. */
export class ClientTurns {
  /** How long the last turn took, or 0 if it has left no work behind. */
  latestMs = 0;
  readonly #now: () => number;
  readonly #turnMs: number;
  readonly #due: Work[] = [];
  #isScheduled = false;

  constructor(now: () => number, turnMs: number) {
    this.#turnMs = turnMs;
    this.#now = now;
  }

  /**
   * Unlike with `setImmediate`, no promise and no tick runs between two pieces of work. So a hundred replies are first
   * all checked, then all delivered, and the next requests all signed, and then all written. Each of these steps stays
   * in the processor's caches, and the receiver wakes up once.
   */
  add(work: Work): void {
    this.#due.push(work);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setRealImmediate(this.#turn);
  }

  /** The work that doesn't fit comes first in the next turn. Meanwhile, a replica handles its votes and timers. */
  readonly #turn = (): void => {
    this.#isScheduled = false;
    const count = this.#due.length;
    const began = this.#now();
    let spentMs = 0;
    for (let done = 0; done < count && spentMs < this.#turnMs; done++) {
      this.#due.shift()?.(this.#turnMs / count);
      spentMs = this.#now() - began;
    }
    const isBehind = this.#due.length > 0;
    this.latestMs = isBehind ? Math.min(spentMs, this.#turnMs) : 0;
    if (isBehind) this.#schedule();
  };
}

const turnsByLength = new Map<number, ClientTurns>();

/** The turns in which a replica reads requests. All drivers of a process share them, unless their lengths differ. */
export function requestTurnsOf(turnMs: number): ClientTurns {
  return getOrCreate(turnsByLength, turnMs, () => new ClientTurns(systemClock.now, turnMs));
}

/** The turns in which all clients of a process read replies. Nothing in that process is more urgent. */
export const replyTurns = new ClientTurns(systemClock.now, Number.POSITIVE_INFINITY);
