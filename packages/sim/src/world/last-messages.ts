import type { Signed } from "@bft/core";

type Resend = () => void;

/** The latest message of each kind on each link between correct replicas, for `Heal.resends`. */
export class LastMessages {
  readonly #bySender: Map<string, Resend>[] = [];

  /** @param slot with `window`, the number that a proposal or vote is about */
  note(from: number, to: number, { message }: Signed, slot: unknown, resend: Resend): void {
    if (message.kind !== "own" || !("name" in message)) return;
    this.#bySender[from] ??= new Map();
    const last = this.#bySender[from];
    const key = `${to} ${slot} ${message.name}`;
    last.delete(key);
    last.set(key, resend);
  }

  /** One sender after the other, each in the order in which it has sent them. */
  resend(senders: readonly number[]): void {
    for (const id of senders) for (const resend of [...(this.#bySender[id]?.values() ?? [])]) resend();
  }
}
