import { bytesEqual, type Effect, type Input, type Signed } from "@bft/core";

/** Statuses and heartbeats are shorter. */
const PAYLOAD_BYTES_MAX = 64;

/** Recognises all that happens in an idle replica: timers, and short messages that repeat the previous one. */
export class Routine {
  /** The previous message from each replica, and the previous one from this replica. Null if it was long. */
  readonly #previous = new Map<number | "local", Uint8Array | null>();

  /** Call this once with each input. */
  hasInput(input: Input): boolean {
    if (input.kind !== "message") return input.kind === "timer-fired";
    return input.via.role === "replica" && this.#repeats(input.via.id, input.signed);
  }

  /** Call this once with each effect. */
  hasEffect(effect: Effect): boolean {
    if (effect.kind === "send" || effect.kind === "broadcast") return this.#repeats("local", effect.signed);
    return effect.kind === "start-timer";
  }

  #repeats(sender: number | "local", { kind, payload }: Signed): boolean {
    const previous = this.#previous.get(sender) ?? null;
    this.#previous.set(sender, payload.length <= PAYLOAD_BYTES_MAX ? payload : null);
    return kind !== "request" && previous !== null && bytesEqual(previous, payload);
  }
}
