import type { Input, MessageBase, ReplicaConfig, ReplicaId, Signed, Value } from "@bft/core";
import { readValue } from "@bft/core";
import { type Behaviour, Liar, type Lies } from "../../../byzantine/lie.js";

export type Content<M extends MessageBase = MessageBase> = Pick<Signed<M>, "message" | "attachment">;

/** What liars know about the messages of a protocol that tolerates only crashes. */
export interface CrashMessages<M extends MessageBase = MessageBase> {
  /** True if the leader checks that an acknowledgement matches its proposal. */
  readonly leaderCompares: boolean;
  /** The ballot or term that the sender has reached, or 0 if the message does not say. */
  viewOf(message: M): number;
  /** True if only a leader sends this message. */
  isLeaders(message: M): boolean;
  /** True if the message asks for votes or promises. */
  isCandidacy(message: M): boolean;
  isSnapshot(message: M): boolean;
  /** Replaces each encoded value in the message with the result of `change`, which is null if the value is unreadable. */
  replaceValues(content: Content<M>, change: (bytes: Uint8Array, seq: number) => Value | null): Content<M> | null;
  /** Makes a leader's message say that its values are chosen. Null if it has no values. */
  declaringChosen(message: M): M | null;
  /** Turns a leader's message into a heartbeat, if possible. */
  withoutValues(message: M): M | null;
  acknowledgements(message: M): readonly M[];
  /** If the message asks for a vote, returns a vote that claims that the liar has never accepted anything. */
  voteFor(message: M): M | null;
  /** A request for votes from a candidate with an empty log. Null if no higher view is left. */
  candidacyAbove(view: number, config: ReplicaConfig): M | null;
}

export class CrashLiar extends Liar {
  readonly messages: CrashMessages;

  constructor({ protocol, context }: Liar, messages: CrashMessages) {
    super(protocol, context);
    this.messages = messages;
  }

  /** Returns null if no value changes. */
  replaceValues(content: Content, change: (value: Value, seq: number) => Value): Content | null {
    let differs = false;
    const replaced = this.messages.replaceValues(content, (bytes, seq) => {
      const value = readValue(bytes, this.ports);
      const other = value && change(value, seq);
      differs ||= other !== value;
      return other;
    });
    return differs ? replaced : null;
  }
}

export type CrashLies = Lies<(liar: CrashLiar) => Behaviour>;
export type CrashInput = Input<MessageBase>;

export function replicaMessage(input: CrashInput): { readonly message: MessageBase; readonly from: ReplicaId } | null {
  if (input.kind !== "message") return null;
  const { message, signer } = input.signed;
  return signer.role === "replica" ? { message, from: signer.id } : null;
}
