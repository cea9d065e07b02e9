import type { Machine } from "@bft/core";

/** `inspect` is too slow for each timer. */
const LOOK_EVERY_MS = 100;

/** The wait of the oldest request. */
interface Wait {
  readonly name: string;
  readonly sinceMs: number;
  view: number;
  leader: number | null;
  /** When the replica last gave up on each leader. */
  readonly leftAtMs: Map<number, number>;
}

/** Measures how long a replica's oldest request has waited while no other request was executed, and for whom. */
export class Waiting {
  readonly #machine: Pick<Machine, "inspect">;
  readonly #now: () => number;
  #oldest: Wait | null = null;
  #lookedAtMs = Number.NEGATIVE_INFINITY;
  /** False if the last look found no request, and none has arrived since. */
  #mightWait = true;

  constructor(machine: Pick<Machine, "inspect">, now = () => performance.now()) {
    this.#machine = machine;
    this.#now = now;
  }

  /** A replica at which requests wait has timers that fire. */
  onTimer(): void {
    if (this.#mightWait && this.#now() >= this.#lookedAtMs + LOOK_EVERY_MS) this.#look();
  }

  onRequest(): void {
    this.#mightWait = true;
  }

  onExecuted(): void {
    this.#oldest = null;
  }

  get ms(): number {
    this.#look();
    return this.#oldest === null ? 0 : Math.round(this.#lookedAtMs - this.#oldest.sinceMs);
  }

  /** The leaders that the replica has given up on during this wait, as of the latest `ms`. */
  get formerLeaders(): readonly Readonly<{ leader: number; agoMs: number }>[] {
    return Array.from(this.#oldest?.leftAtMs ?? [], ([leader, atMs]) => ({ leader, agoMs: Math.round(this.#lookedAtMs - atMs) }));
  }

  #look(): void {
    const nowMs = this.#now();
    this.#lookedAtMs = nowMs;
    const { waiting, view, primary: leader } = this.#machine.inspect();
    const [request] = waiting;
    const name = request === undefined ? null : `${request.client}/${request.timestamp}`;
    this.#mightWait = name !== null;
    const wait = this.#oldest;
    if (wait === null || name !== wait.name) {
      this.#oldest = name === null ? null : { name, sinceMs: nowMs, view, leader, leftAtMs: new Map() };
    } else if (view !== wait.view || leader !== wait.leader) {
      if (wait.leader !== null) wait.leftAtMs.set(wait.leader, nowMs);
      Object.assign(wait, { view, leader });
    }
  }
}
