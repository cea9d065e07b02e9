import type { SeqNum, View } from "@bft/core";
import type { PaxosMessage } from "@bft/core/multipaxos";
import { crashProtocol } from "../crash/index.js";

export const SIM_MULTIPAXOS = crashProtocol<PaxosMessage>("multipaxos", {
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
});
