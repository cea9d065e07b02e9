import type { ReplicaId } from "../../base/ids.ts";
import { invariant } from "../../base/invariant.ts";
import { majorityQuorums } from "../../base/quorum.ts";
import { crashReplica } from "../../runtime/crash-tolerant/replica.ts";
import { HAND_OVER_TIMER } from "../../runtime/machine.ts";
import type { Protocol } from "../../runtime/replication/protocol.ts";
import { inspect } from "./describe.ts";
import type { RaftDropReason } from "./drop-reasons.ts";
import * as election from "./election.ts";
import { type RaftMessage, raftCodec, recordCodec, type ServerMessage, type Term } from "./messages.ts";
import { advanceLog, answer, HEARTBEAT_TIMER, onAppendEntries, onAppended, onHeartbeatTimer, refuse } from "./replication.ts";
import { onInstallSnapshot, onSnapshotReceived } from "./snapshot.ts";
import { RaftState } from "./state.ts";
import { recover, restate } from "./storage.ts";

export const raftReplica: Protocol<RaftMessage>["replica"] = (config, ports, service, saved) => {
  const r = new RaftState(config, majorityQuorums(config.replicas, config.faults), ports, service, raftCodec, recordCodec);
  recover(r, saved);
  return crashReplica(r, {
    leadership: () => ({ view: r.term, leader: r.leader }),
    onMessage: (from, { message }) => onMessage(r, from, message),
    onTimer(timer) {
      if (timer === null) r.timerIsDue = true;
      if (timer === election.ELECTION_TIMER) election.onElectionTimer(r);
      if (timer === HEARTBEAT_TIMER) onHeartbeatTimer(r);
      if (timer === HAND_OVER_TIMER && r.role.kind === "leader") r.role.isLeaving = true;
    },
    remind: (leader) => answer(r, leader, true, r.commitIndex),
    advance: () => advance(r),
    join(term) {
      // This replica lost its disk, so the leader ignores its acknowledgements in this term (`Progress.counts`).
      // Force a new term.
      r.stepDown(Math.max(term, r.term + 1) as Term);
      r.timerIsDue = true;
    },
    restate: () => restate(r),
    inspect: () => inspect(r),
  });
};

function onMessage(r: RaftState, from: ReplicaId, message: ServerMessage): RaftDropReason | null {
  if (message.term > r.term) election.adoptTerm(r, from, message);
  switch (message.kind) {
    case "request-vote":
      return election.onRequestVote(r, from, message);
    case "vote":
      return election.onVote(r, from, message);
    case "append-entries":
      return followLeader(r, from, message) ?? onAppendEntries(r, from, message);
    case "appended":
      return onAppended(r, from, message);
    case "install-snapshot":
      return followLeader(r, from, message) ?? onInstallSnapshot(r, from, message);
    case "snapshot-received":
      return onSnapshotReceived(r, from, message);
  }
}

/** §5.2: only the leader of a term sends entries and snapshots. */
function followLeader(r: RaftState, from: ReplicaId, { term }: ServerMessage): RaftDropReason | null {
  if (term < r.term) {
    r.backoff.hearOldLeader();
    return refuse(r, from);
  }
  if (r.leader !== null && r.leader !== from) return "second-leader";
  r.stepDown(term);
  r.timerIsDue = true;
  if (r.leader === null) r.emit({ kind: "view-entered", view: r.term, primary: from });
  r.leader = from;
  r.lostElections = 0;
  r.backoff.heartbeat();
  return null;
}

function advance(r: RaftState): void {
  advanceLog(r);
  election.handOver(r);
  if (r.incoming !== null && r.incoming.index <= r.lastExecuted) r.incoming = null;
  election.setElectionTimer(r);
  invariant(r.snapshot.seq <= r.lastExecuted, "a snapshot contains only executed entries");
  invariant(r.lastExecuted === r.commitIndex, "every committed entry is executed");
  invariant(r.commitIndex <= r.log.lastIndex, "every committed entry is in the log");
  invariant(r.log.lastTerm <= r.term, "no entry is from a later term");
  invariant(!r.isLeader || r.leader === r.self, "a leader knows that it leads");
  invariant(r.role.kind === "follower" || r.votedFor === r.self, "candidates and leaders voted for themselves");
}
