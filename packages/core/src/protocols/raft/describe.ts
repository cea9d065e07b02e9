import { ascending } from "../../base/collections.ts";
import type { ProtocolStatus } from "../../runtime/crash-tolerant/replica.ts";
import { SLOTS_SHOWN } from "../../runtime/machine.ts";
import { slotOf } from "../../runtime/replication/batch.ts";
import { tellingOf } from "../../runtime/trace/telling.ts";
import type { RaftMessage } from "./messages.ts";
import type { RaftState } from "./state.ts";

export function inspect(r: RaftState): ProtocolStatus {
  const { snapshot, role, incoming } = r;
  const keptForFetching = Math.max(0, Math.min(r.keptForFetching, snapshot.seq - r.config.checkpointInterval) - r.log.base.index);
  const receiving = [...r.followers.values()].filter((each) => each.snapshot !== null).length;
  return {
    viewChange: role.kind === "candidate" ? { view: r.term, votes: [...role.votes] } : null,
    transfer: incoming && { seq: incoming.index, fetched: incoming.state.next, missing: null },
    slots: r.log.from(Math.max(snapshot.seq, r.log.lastIndex - SLOTS_SHOWN) + 1).map(({ index, term, value }) =>
      slotOf(index, term, value, {
        commits: storedAt(r, index),
        committed: index <= r.commitIndex,
        executed: index <= r.lastExecuted,
      }),
    ),
    retained: {
      slots: r.log.length - keptForFetching,
      votes: role.kind === "candidate" ? role.votes.size : 0,
      requests: r.pool.size,
      batches: r.log.length,
      viewChanges: 0,
      checkpointVotes: 0,
      snapshots: 1 + (incoming === null ? 0 : 1) + receiving,
    },
  };
}

/** A follower knows only that it and its leader have the entry. */
function storedAt({ followers, self, leader }: RaftState, index: number): readonly number[] {
  const others = [...followers].filter(([, { matchIndex }]) => matchIndex >= index).map(([id]) => id);
  return ascending(new Set([self, leader ?? self, ...others]));
}

export const telling = tellingOf<RaftMessage>((message, { to }) => {
  switch (message.kind) {
    case "append-entries": {
      const { term, prevLogIndex, entries, leaderCommit } = message;
      if (entries.length === 0) return { kind: "chosen", view: term, upTo: leaderCommit };
      const values = entries.map(({ digest }, offset) => ({ seq: prevLogIndex + 1 + offset, digest }));
      return { kind: "accept", view: term, values };
    }
    case "appended":
      if (!message.success || !message.counts || message.digest === null) break;
      return { kind: "accepted", view: message.term, seq: message.index, digest: message.digest };
    case "request-vote":
      return { kind: "candidate", view: message.term };
    case "vote":
      if (message.granted) return { kind: "promise", view: message.term, candidate: to, accepted: [] };
  }
  return { kind: "other", message: message.kind };
});
