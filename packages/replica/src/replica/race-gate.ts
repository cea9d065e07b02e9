import type { Input, Signed } from "@bft/core";
import type { Request } from "@bft/core/pbft";
import { type Clock, systemClock } from "@bft/net";

/** The gate opens after this time even if a rival is missing, because its client might have ended. */
const WAIT_MS_MAX = 1_000;
/** Clients repeat their requests, and replicas relay them. */
const HELD_MAX = 256;

/**
 * Lets a liar know all rivals of `bft submit --race` before it proposes any of them.
 *
 * The rivals leave together, but a replica would usually propose the first before it has read the second. So the
 * command names its clients to each liar beforehand. The gate holds their requests back until each client's own has
 * arrived, and then passes all on in one turn. This gives the liar no new power, because it can delay any message.
 */
export class RaceGate {
  readonly #clock: Clock;
  readonly #rivals = new Map<number, Signed<Request>>();
  #clients: readonly number[] = [];
  #held: (() => void)[] = [];
  #cancelTimer = () => {};

  constructor(clock = systemClock) {
    this.#clock = clock;
  }

  /** The requests of the latest race. */
  readonly rivals = (): readonly Signed<Request>[] => [...this.#rivals.values()];

  expect(clients: readonly number[]): void {
    this.open();
    this.#rivals.clear();
    this.#clients = clients;
  }

  /** Returns false if the input is no rival. Otherwise, the gate calls `pass`, at once or later. */
  readonly takes = (input: Input, pass: (input: Input) => void): boolean => {
    if (input.kind !== "message" || input.signed.kind !== "request") return false;
    const request = input.signed as Signed<Request>;
    const { client } = request.message;
    if (!this.#clients.includes(client)) return false;
    if (this.#held.length === 0) this.#cancelTimer = this.#clock.setTimer(() => this.open(), WAIT_MS_MAX);
    this.#held.push(() => pass(input));
    if (input.via.role === "client") this.#rivals.set(client, request);
    if (this.#rivals.size === this.#clients.length || this.#held.length === HELD_MAX) this.open();
    return true;
  };

  open(): void {
    this.#cancelTimer();
    this.#clients = [];
    for (const pass of this.#held.splice(0)) pass();
  }
}
