import { type Effect, type Machine, NO_OPERATION } from "@bft/core";
import type { Breach } from "./limits.ts";

/** A backup takes the state after its no-op. So a replica must hold that state, whatever other clients send. */
export class Backups {
  /** For each client: the batch of its latest no-op that this process has executed. */
  readonly #wanted = new Map<number, number>();

  /** Call this after each step of the machine. */
  afterStep({ held }: Machine, effects: readonly Effect[]): Breach | null {
    for (const effect of effects) {
      if (effect.kind !== "executed" || held === undefined) continue;
      for (const { client, operations } of effect.requests)
        if (operations[0] === NO_OPERATION) this.#wanted.set(client, effect.seq);
    }
    for (const [client, seq] of this.#wanted)
      if (held?.after(seq) === null)
        return { checker: "backup", what: `no longer holds the state after ${seq}, which client ${client} wants to back up` };
    return null;
  }
}
