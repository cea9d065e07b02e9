import type { Machine } from "@bft/core";

/** `inspect` is too slow for each timer. */
const LOOK_EVERY_MS = 100;

/** Measures how long a replica's oldest request has waited while no other request was executed. */
export class Waiting {
  readonly #machine: Pick<Machine, "inspect">;
  readonly #now: () => number;
  #oldest: Readonly<{ name: string; sinceMs: number }> | null = null;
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

  #look(): void {
    this.#lookedAtMs = this.#now();
    const [request] = this.#machine.inspect().waiting;
    const name = request === undefined ? null : `${request.client}/${request.timestamp}`;
    this.#mightWait = name !== null;
    if (name !== this.#oldest?.name) this.#oldest = name === null ? null : { name, sinceMs: this.#lookedAtMs };
  }
}
