import {
  type Input,
  type MessageBase,
  type ReplicaConfig,
  type ReplicaId,
  readValue,
  type SeqNum,
  type Signed,
  type Value,
  type View,
} from "@bft/core";
import type { PaxosMessage } from "@bft/core/multipaxos";
import type { AppendEntries, RaftMessage } from "@bft/core/raft";
import { type Behaviour, Liar, type Lies } from "../lie.ts";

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
  /**
   * Replaces each encoded value in the message with the result of `change`, which is null if the value is unreadable.
   */
  replaceValues(content: Content<M>, change: (bytes: Uint8Array, seq: number) => Value | null): Content<M> | null;
  /** Makes a leader's message say that its values are chosen. Null if it has no values. */
  declaringChosen(message: M): M | null;
  /** Turns a leader's message into a heartbeat, if possible. */
  withoutValues(message: M): M | null;
  acknowledgements(message: M): readonly M[];
  /** The vote claims that the liar has never accepted anything. */
  voteFor(message: M): M | null;
  /** A request for votes from a candidate with an empty log. Null if no higher view is left. */
  candidacyAbove(view: number, config: ReplicaConfig): M | null;
}

export const MULTIPAXOS: CrashMessages<PaxosMessage> = {
  leaderCompares: true,
  viewOf(message) {
    if (message.kind === "refused") return message.promised;
    // A `chosen` message can name an old ballot: the one in which the sender learned the value.
    return "ballot" in message && message.kind !== "chosen" ? message.ballot : 0;
  },
  isLeaders: ({ kind }) => kind === "accept" || kind === "heartbeat",
  isCandidacy: ({ kind }) => kind === "prepare",
  isSnapshot: ({ kind }) => kind === "snapshot",
  replaceValues({ message, attachment }, change) {
    if (message.kind === "accept" || message.kind === "chosen") {
      const other = attachment && change(attachment, message.seq);
      return other && { message: { ...message, digest: other.digest }, attachment: other.bytes };
    }
    if (message.kind !== "promise") return null;
    const accepted = message.accepted.map((each) => {
      const other = change(each.bytes, each.seq);
      return other === null ? each : { ...each, digest: other.digest, bytes: other.bytes };
    });
    return { message: { ...message, accepted }, attachment };
  },
  declaringChosen: (message) => (message.kind === "accept" ? { ...message, chosen: message.seq } : null),
  withoutValues(message) {
    if (message.kind !== "accept" && message.kind !== "heartbeat") return null;
    return { kind: "heartbeat", ballot: message.ballot, chosen: 0 as SeqNum };
  },
  acknowledgements(message) {
    if (message.kind !== "accept") return [];
    const { ballot, seq, digest } = message;
    return [{ kind: "accepted", ballot, seq, digest }];
  },
  voteFor(message) {
    if (message.kind !== "prepare") return null;
    const nothing = { low: 0 as SeqNum, executed: 0 as SeqNum, accepted: [], complete: true };
    return { kind: "promise", ballot: message.ballot, from: message.from, ...nothing };
  },
  candidacyAbove(view, { self, replicas }) {
    // Ballot b belongs to replica b mod n.
    const ballot = view + 1 + ((self - ((view + 1) % replicas) + replicas) % replicas);
    if (ballot > Number.MAX_SAFE_INTEGER) return null;
    return { kind: "prepare", ballot: ballot as View, from: 1 as SeqNum };
  },
};

export const RAFT: CrashMessages<RaftMessage> = {
  leaderCompares: false,
  viewOf: (message) => ("term" in message ? message.term : 0),
  isLeaders: ({ kind }) => kind === "append-entries" || kind === "install-snapshot",
  isCandidacy: ({ kind }) => kind === "request-vote",
  isSnapshot: ({ kind }) => kind === "install-snapshot",
  replaceValues({ message }, change) {
    if (message.kind !== "append-entries") return null;
    const entries = message.entries.map((entry, offset) => {
      const other = change(entry.value, message.prevLogIndex + 1 + offset);
      return other === null ? entry : { ...entry, digest: other.digest, value: other.bytes };
    });
    return { message: { ...message, entries }, attachment: null };
  },
  declaringChosen(message) {
    if (message.kind !== "append-entries" || message.entries.length === 0) return null;
    return { ...message, leaderCommit: lastOf(message) };
  },
  withoutValues(message) {
    if (message.kind !== "append-entries") return null;
    return { ...message, prevLogIndex: 0 as SeqNum, prevLogTerm: 0 as View, entries: [], leaderCommit: 0 as SeqNum };
  },
  acknowledgements(message) {
    if (message.kind === "install-snapshot") {
      const { term, lastIncludedIndex, pieces } = message;
      return [{ kind: "snapshot-received", term, lastIncludedIndex, next: pieces }];
    }
    if (message.kind !== "append-entries") return [];
    const digest = message.entries.at(-1)?.digest ?? null;
    return [{ kind: "appended", term: message.term, success: true, index: lastOf(message), digest, counts: true }];
  },
  voteFor: (message) => (message.kind === "request-vote" ? { kind: "vote", term: message.term, granted: true } : null),
  candidacyAbove(view) {
    if (view >= Number.MAX_SAFE_INTEGER) return null;
    return { kind: "request-vote", term: (view + 1) as View, lastLogIndex: 0 as SeqNum, lastLogTerm: 0 as View };
  },
};

function lastOf({ prevLogIndex, entries }: AppendEntries): SeqNum {
  return Math.min(prevLogIndex + entries.length, Number.MAX_SAFE_INTEGER) as SeqNum;
}

export class CrashLiar extends Liar {
  readonly messages: CrashMessages;

  constructor({ protocol, context }: Liar, messages: CrashMessages) {
    super(protocol, context);
    this.messages = messages;
  }

  /** Returns null if no value changes. */
  replaceValues(content: Content, change: (value: Value, place: string) => Value): Content | null {
    let differs = false;
    const replaced = this.messages.replaceValues(content, (bytes, seq) => {
      const value = readValue(bytes, this.ports);
      const other = value && change(value, placeOf(seq, value.digest));
      differs ||= other !== value;
      return other;
    });
    return differs ? replaced : null;
  }
}

export function placeOf(seq: number, digest: string): string {
  return `${seq}/${digest}`;
}

export type CrashLies = Lies<(liar: CrashLiar) => Behaviour>;
export type CrashInput = Input;

export function replicaMessage(input: CrashInput): { readonly message: MessageBase; readonly from: ReplicaId } | null {
  if (input.kind !== "message") return null;
  const { message, signer } = input.signed;
  return signer.role === "replica" ? { message, from: signer.id } : null;
}
