import type { Digest, ReplicaId, SeqNum } from "../../base/ids.ts";
import { invariant } from "../../base/invariant.ts";
import { fitting } from "../../runtime/crash-tolerant/state.ts";
import { operationsIn, readValue, type Value } from "../../runtime/replication/batch.ts";
import { answerBytesMax, proposalBytesMax } from "../../runtime/replication/config.ts";
import { epochOf, isKnownAuthor } from "../../runtime/replication/epochs.ts";
import type { PaxosDropReason } from "./drop-reasons.ts";
import type { Accept, Ballot, Heartbeat, Prepare } from "./messages.ts";
import { acceptedRecord, follow, type Instance, noteLeader, type PaxosState, type Proposal } from "./state.ts";

/** A longer promise continues in another message. */
const PROMISE_PROPOSALS_MAX = 1024;

/**
 * Phase 1b (§2.2): promises the ballot, and reports what this acceptor has accepted in all instances >= `from` (§3).
 */
export function onPrepare(r: PaxosState, sender: ReplicaId, { ballot, from }: Prepare): PaxosDropReason | null {
  // A new member promises even before it has the cluster's state (replication/reconfiguration.ts), because it needs a
  // leader to get that state.
  if (r.standing === "lost-votes") return "abstaining";
  if (ballot < r.promised) return refuse(r, sender, ballot);
  // The owner of this ballot has already finished phase 1.
  if (ballot === r.entered) return "duplicate";
  follow(r, ballot);
  // The promise covers at most `keptMax` instances.
  // This replica might still have older ones, but they are chosen, so it can omit them.
  const low = Math.max(r.low, r.high - r.keptMax) as SeqNum;
  const known = r.instances.from(Math.max(from, low + 1) as SeqNum).flatMap(({ seq, chosen, accepted }) => {
    const proposal = chosen ?? accepted;
    return proposal === null ? [] : { seq, ballot: proposal.ballot, digest: proposal.value.digest, bytes: proposal.value.bytes };
  });
  const accepted = fitting(known, PROMISE_PROPOSALS_MAX, answerBytesMax(r.config), ({ bytes }) => bytes);
  const complete = accepted.length === known.length;
  r.send(sender, r.sign({ kind: "promise", ballot, from, low, executed: r.lastExecuted, accepted, complete }));
  return null;
}

/**
 * §2.2: tells the proposer about the higher ballot.
 * A replica that lost its disk stays silent, unless that ballot is in a later epoch.
 * Ballots jump to a new epoch when a replica joins again (replication/epochs.ts), and this replica might be the only
 * one that knows of it.
 */
function refuse(r: PaxosState, to: ReplicaId, ballot: Ballot, reason: PaxosDropReason = "ballot-old"): PaxosDropReason {
  if (r.standing !== "lost-votes" || epochOf(r.promised) > epochOf(ballot))
    r.send(to, r.sign({ kind: "refused", ballot, promised: r.promised, executed: r.lastExecuted }));
  return reason;
}

/**
 * Phase 2b (§2.2): accepts the proposal unless this replica has promised a higher ballot (P1a).
 * Unlike in the paper, accepting a proposal also promises its ballot.
 * A replica that lost its disk accepts nothing, but keeps the value in order to execute it later.
 */
export function onAccept(r: PaxosState, leader: ReplicaId, message: Accept, bytes: Uint8Array | null): PaxosDropReason | null {
  const { ballot, seq, digest, chosen } = message;
  if (ballot < r.promised) return refuse(r, leader, ballot);
  noteLeader(r, leader, ballot, chosen);
  // This replica has executed and discarded this instance, so the refusal tells the leader to catch up.
  if (seq <= r.low) return refuse(r, leader, ballot, "below-window");
  if (seq > r.high || r.lacksFirstState) return "above-window";
  const known = r.instances.get(seq);
  if (known?.accepted?.ballot === ballot) {
    if (known.accepted.value.digest !== digest) return "second-value";
    if (r.standing === "voting") r.send(leader, r.sign({ kind: "accepted", ballot, seq, digest }));
    return "duplicate";
  }
  const value = acceptableValue(r, digest, bytes);
  if (typeof value === "string") return value;
  if (known?.chosen && known.chosen.value.digest !== digest) return "contradicts-chosen";
  accept(r, leader, r.instances.at(seq), { ballot, value });
  if (r.standing === "voting") r.send(leader, r.sign({ kind: "accepted", ballot, seq, digest }));
  return null;
}

/** The leader calls this too, before it asks the other acceptors. */
export function accept(r: PaxosState, leader: ReplicaId, instance: Instance, proposal: Proposal): void {
  invariant(proposal.ballot === r.promised, "an acceptor accepts only proposals of the ballot that it promised last");
  invariant((instance.accepted?.ballot ?? -1) < proposal.ballot, "an acceptor accepts one proposal for each ballot and instance");
  instance.accepted = proposal;
  instance.acceptors.clear();
  instance.acceptors.add(leader);
  if (r.standing !== "voting") return;
  instance.acceptors.add(r.self);
  r.save(acceptedRecord(instance.seq, proposal));
}

export function onHeartbeat(r: PaxosState, leader: ReplicaId, { ballot, chosen }: Heartbeat): PaxosDropReason | null {
  if (ballot < r.promised) {
    r.backoff.hearOldLeader();
    return refuse(r, leader, ballot);
  }
  noteLeader(r, leader, ballot, chosen);
  r.backoff.heartbeat();
  if (r.standing !== "lost-votes") r.send(leader, r.sign({ kind: "alive", ballot, executed: r.lastExecuted }));
  return null;
}

export function acceptableValue(r: PaxosState, digest: Digest, bytes: Uint8Array | null): Value | PaxosDropReason {
  const { config, ports } = r;
  if (bytes === null) return "value-missing";
  if (bytes.length > proposalBytesMax(config)) return "value-too-large";
  const value = readValue(bytes, ports);
  if (value === null) return "value-malformed";
  if (value.digest !== digest) return "value-digest-mismatch";
  if (operationsIn(value) > 2 * config.batchOperationsMax) return "value-too-large";
  return value.commands.every((command) => isKnownAuthor(config, command)) ? value : "value-malformed";
}
