import type { ReplicaId, SeqNum } from "../../base/ids.ts";
import { due } from "../../runtime/crash-tolerant/state.ts";
import { beginsEpoch, epochOf } from "../../runtime/replication/epochs.ts";
import { viewReasonText } from "../../runtime/trace/view-reasons.ts";
import { acceptableValue, onPrepare } from "./acceptor.ts";
import type { PaxosDropReason } from "./drop-reasons.ts";
import type { Ballot, Promised, Refused } from "./messages.ts";
import { enter, follow, lead, nextBallot, noteExecuted, ownerOf, type PaxosState, type Proposal } from "./state.ts";

export const SILENCE_TIMER = "silence";

/** §2.4: a replica starts phase 1 if it hears from no leader for a random time. */
export function adjustSilence(r: PaxosState): void {
  const waits = r.leading === null && r.candidacy === null && r.standing === "voting";
  if (waits && (r.heard || !r.silenceTimed)) {
    const delayMs = r.backoff.drawMs(r.config.viewChangeTimeoutMs, r.self, r.promised, r.ports);
    r.emit({ kind: "start-timer", timer: SILENCE_TIMER, delayMs });
  }
  if (!waits && r.silenceTimed) r.emit({ kind: "cancel-timer", timer: SILENCE_TIMER });
  r.silenceTimed = waits;
  r.heard = false;
}

/** Phase 1a (§2.2): sends a prepare request for all instances that this replica has not executed yet (§3). */
export function onSilence(r: PaxosState): void {
  r.silenceTimed = false;
  if (r.leading !== null || r.candidacy !== null || r.standing !== "voting") return;
  const { entered, promised } = r;
  const because = viewReasonText({ kind: entered === null ? "ballot-unled" : "ballot-silent", view: promised });
  startPhase1(r, promised, because);
}

/**
 * §2.2: a proposer abandons its ballot if it hears of a higher one. Ballots also jump when a replica that lost its disk
 * joins again (replication/epochs.ts). In that case, the leader has not failed, so it starts phase 1 again at once.
 */
export function onRefused(r: PaxosState, from: ReplicaId, { promised, executed }: Refused): PaxosDropReason | null {
  if (r.standing !== "voting") return "abstaining";
  const isForced = r.leading !== null && beginsEpoch(r, r.promised, promised);
  follow(r, promised);
  if (isForced) startPhase1(r, promised, viewReasonText({ kind: "rejoined", replica: from }));
  noteExecuted(r, from, executed);
  return null;
}

function startPhase1(r: PaxosState, above: Ballot, because: string): void {
  const ballot = nextBallot(r.self, above, r.system.replicas);
  if (r.isReserved(ballot, above)) return;
  r.backoff.countAttempt();
  follow(r, ballot);
  const from = r.nextToExecute;
  r.candidacy = { ballot, from, startedAt: r.tick, promises: new Map() };
  r.broadcast(r.sign({ kind: "prepare", ballot, from }));
  r.emit({ kind: "view-change-started", view: ballot, because });
}

/**
 * Unlike in the paper, a repeated prepare request keeps its ballot.
 * Otherwise, a replica that was cut off would return with a much higher ballot, and depose the leader.
 */
export function prepareAgain(r: PaxosState): void {
  const { candidacy } = r;
  if (candidacy === null || !due(r.tick - candidacy.startedAt)) return;
  for (const acceptor of r.others) {
    const promise = candidacy.promises.get(acceptor);
    const next = promise === undefined ? candidacy.from : promise.next;
    if (next !== null) r.send(acceptor, r.sign({ kind: "prepare", ballot: candidacy.ballot, from: next }));
  }
}

/**
 * A leader that is about to stop sends an unrequested promise to the acceptor that it heard from last.
 * The promise is for that successor's next ballot. The successor then starts phase 1, as any replica may (§2.4).
 */
export function handOver(r: PaxosState): void {
  if (r.leading === null) return;
  const latestFirst = [...r.leading.heardAt].sort(([, a], [, b]) => b - a);
  const [successor] = latestFirst.map(([id]) => id);
  if (successor === undefined) return;
  const ballot = nextBallot(successor, r.promised, r.system.replicas);
  if (epochOf(ballot) > r.state.epoch.number) return;
  const waiting = [...r.pool.requests()];
  const from = ((r.executedBy.get(successor) ?? 0) + 1) as SeqNum;
  onPrepare(r, successor, { kind: "prepare", ballot, from });
  for (const request of waiting) r.send(successor, request);
}

export function onPromise(r: PaxosState, from: ReplicaId, message: Promised): PaxosDropReason | null {
  if (message.ballot > r.promised && ownerOf(message.ballot, r.system.replicas) === r.self && r.standing === "voting")
    startPhase1(r, (message.ballot - 1) as Ballot, viewReasonText({ kind: "leader-stops", replica: from }));
  const { candidacy } = r;
  if (candidacy?.ballot !== message.ballot) return "not-a-candidate";
  const before = candidacy.promises.get(from);
  if (message.from !== (before === undefined ? candidacy.from : before.next)) return "promise-out-of-turn";
  const proposals = readProposals(r, message);
  if (proposals === null) return "promise-malformed";
  noteExecuted(r, from, message.executed);
  const last = message.accepted.at(-1);
  const next = message.complete || last === undefined ? null : ((last.seq + 1) as SeqNum);
  // The candidate needs no proposals up to `low`, because it must execute those instances anyway.
  // Dropping them bounds its memory.
  const accepted = new Map([...(before?.accepted ?? []), ...proposals].filter(([seq]) => seq > message.low));
  candidacy.promises.set(from, { low: message.low, next, accepted });
  if (next !== null) r.send(from, r.sign({ kind: "prepare", ballot: message.ballot, from: next }));
  return null;
}

function readProposals(r: PaxosState, { ballot, from, low, accepted, complete }: Promised): Map<SeqNum, Proposal> | null {
  if (!complete && accepted.length === 0) return null;
  const proposals = new Map<SeqNum, Proposal>();
  let next = Math.max(from, low + 1);
  for (const each of accepted) {
    // A promise covers at most `keptMax` instances, and its acceptor has accepted nothing in the ballot that it
    // promises.
    if (each.seq < next || each.seq > low + r.keptMax || each.ballot >= ballot) return null;
    const value = acceptableValue(r, each.digest, each.bytes);
    if (typeof value === "string") return null;
    proposals.set(each.seq, { ballot: each.ballot, value });
    next = each.seq + 1;
  }
  return proposals;
}

/**
 * §2.2: a candidate leads once a majority has promised. A promise omits the instances that its acceptor has discarded.
 * So the promise counts only once the candidate has executed those instances.
 * Otherwise, the candidate could replace a chosen value.
 */
export function leadWhenPromised(r: PaxosState): void {
  const { candidacy } = r;
  if (candidacy === null) return;
  const promises = [...candidacy.promises.values()].filter(({ next, low }) => next === null && low <= r.lastExecuted);
  if (promises.length + 1 < r.system.quorum) return;
  const inherited = new Map<SeqNum, Proposal>();
  for (const { seq, chosen, accepted } of r.instances.from(r.nextToExecute)) keepHighest(inherited, seq, chosen ?? accepted);
  for (const { accepted } of promises)
    for (const [seq, proposal] of accepted) if (seq > r.lastExecuted) keepHighest(inherited, seq, proposal);
  r.candidacy = null;
  const { ballot } = candidacy;
  lead(r, ballot, inherited);
  enter(r, ballot);
  r.broadcast(r.sign({ kind: "heartbeat", ballot, chosen: r.lastExecuted }));
}

/** P2c: in each instance, the leader must propose the value that was accepted in the highest ballot. */
function keepHighest(inherited: Map<SeqNum, Proposal>, seq: SeqNum, proposal: Proposal | null): void {
  const known = inherited.get(seq);
  if (proposal !== null && (known === undefined || proposal.ballot > known.ballot)) inherited.set(seq, proposal);
}
