import type { SeqNum, View } from "@bft/core";
import type { AppendEntries, RaftMessage } from "@bft/core/raft";
import { crashProtocol } from "../crash/index.js";

export const SIM_RAFT = crashProtocol<RaftMessage>("raft", {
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
    const nothing = { prevLogIndex: 0 as SeqNum, prevLogTerm: 0 as View, entries: [], leaderCommit: 0 as SeqNum };
    return { ...message, ...nothing };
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
});

function lastOf({ prevLogIndex, entries }: AppendEntries): SeqNum {
  return Math.min(prevLogIndex + entries.length, Number.MAX_SAFE_INTEGER) as SeqNum;
}
