import { areAlike, type Tally } from "@bft/core";
import { areEqual, type Envelope, type Fields, type Message } from "./envelopes.ts";

/** Something that `advance` has asked about messages: a call of `heard`, a certificate that it lacks, or a batch. */
export type Question = Readonly<
  | { is: "heard"; fields: Fields; names: readonly string[]; answer: ReadonlyMap<number, Message> }
  | { is: "certificate"; fields: Fields; tally: Tally }
  | { is: "batch" }
>;

/** Whether the answer might be another one, now that this message has arrived. */
export function isAffected(
  question: Question,
  { from, message }: Envelope,
  hasEnough: (tally: Tally, vote: Message) => boolean,
): boolean {
  switch (question.is) {
    case "heard":
      return areAlike(question.names, message, question.fields) && !areEqual(question.answer.get(from), message);
    case "certificate": {
      const { tally, fields } = question;
      return tally.of === message.kind && areAlike(tally.same, message, fields) && hasEnough(tally, message);
    }
    case "batch":
      return true;
  }
}

/** For each kind of message, the first chances to skip are audited, and then one in so many. */
const AUDITS = { first: 50, oneIn: 16 };

/**
 * Most messages change neither a replica's memory nor an answer that `advance` has got. It would then only repeat its
 * last run, so a node skips it. That is wrong if `onMessage` leaves something for `advance` in a plain variable.
 * So nodes sometimes run it anyway, and stop skipping for a kind of message once that has made a difference.
 */
export class Skips {
  readonly #chances = new Map<string, number>();
  readonly #unsafe = new Set<string>();

  allows(kind: string): boolean {
    const count = (this.#chances.get(kind) ?? 0) + 1;
    this.#chances.set(kind, count);
    return count > AUDITS.first && count % AUDITS.oneIn !== 0 && !this.#unsafe.has(kind);
  }

  forbid(kind: string): void {
    this.#unsafe.add(kind);
  }
}
