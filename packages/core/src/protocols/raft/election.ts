import type { ReplicaId } from "../../base/ids.ts";
import { noOp } from "../../runtime/replication/batch.ts";
import { startOf } from "../../runtime/replication/config.ts";
import { beginsEpoch, epochOf } from "../../runtime/replication/epochs.ts";
import { viewReasonText } from "../../runtime/trace/view-reasons.ts";
import type { RaftDropReason } from "./drop-reasons.ts";
import type { Index, RequestVote, ServerMessage, Term, Vote } from "./messages.ts";
import { appendOwn, HEARTBEAT_TIMER, tellFollowers } from "./replication.ts";
import { Progress, type RaftState } from "./state.ts";

export const ELECTION_TIMER = "election";

/**
 * §5.2: election timeouts are random. They also double with each election, because links can be slow. But a bad network
 * causes elections too, and the cluster must not wait that long once the network has healed. So the whole timeout is
 * only for waiting on a leader, or on the candidate that has this replica's vote. Otherwise, the timeout doubles only
 * with the elections that this replica has lost since it last knew a leader.
 */
export function setElectionTimer(r: RaftState): void {
  const awaitsAnother = r.leader !== null || (r.votedFor !== null && r.votedFor !== r.self);
  const doublings = awaitsAnother ? r.backoff.doublings : Math.min(r.backoff.doublings, r.lostElections);
  if (!r.timerIsDue && doublings >= r.timedDoublings) return;
  r.timerIsDue = false;
  const isTimed = !r.isLeader && r.standing === "voting";
  r.timedDoublings = isTimed ? doublings : 0;
  if (!isTimed) return r.emit({ kind: "cancel-timer", timer: ELECTION_TIMER });
  const drawnMs = r.backoff.drawMs(r.config.viewChangeTimeoutMs, r.self, r.term, r.ports, doublings);
  // A new cluster has no leader yet, so its replicas start elections soon, one after the other.
  const isNew = r.term === r.firstView && r.log.lastIndex === startOf(r.config);
  const place = (r.self - (r.term % r.config.replicas) + r.config.replicas) % r.config.replicas;
  const delayMs = isNew ? (place + 1) * r.heartbeatMs : drawnMs;
  r.emit({ kind: "start-timer", timer: ELECTION_TIMER, delayMs });
}

/**
 * §5.2: a follower that hears from no leader starts an election in the next term, and so does a candidate that has not
 * won. Unlike in the paper, a candidate keeps its term until a majority has answered, because it could not win a later
 * term either. It only repeats its requests (§5.1). So neither its term nor its timeout grows during an outage.
 */
export function onElectionTimer(r: RaftState): void {
  if (r.isLeader || r.standing !== "voting") return;
  if (r.role.kind === "candidate") {
    if (r.role.answered.size < r.system.quorum) return askAgain(r, r.role.answered);
    r.lostElections += 1;
  }
  const because = viewReasonText(r.leader === null ? { kind: "nobody-elected" } : { kind: "leader-silent", replica: r.leader });
  startElection(r, (r.term + 1) as Term, because);
}

function askAgain(r: RaftState, answered: ReadonlySet<ReplicaId>): void {
  const request = r.sign(requestVote(r));
  for (const id of r.others) if (!answered.has(id)) r.send(id, request);
  r.timerIsDue = true;
}

/**
 * §5.1: a replica that hears of a later term becomes a follower.
 * Unlike in the paper, it runs for election at once in two cases.
 */
export function adoptTerm(r: RaftState, from: ReplicaId, message: ServerMessage): void {
  const { term } = message;
  // The leader has sent an unrequested vote (`handOver`).
  const isSuccessor = message.kind === "vote" && message.granted && r.standing === "voting";
  // Terms jump when a replica that lost its disk joins again (replication/epochs.ts). The leader has not failed then.
  const isForced = r.isLeader && beginsEpoch(r, r.term, term);
  r.stepDown(term);
  if (isSuccessor) startElection(r, term, viewReasonText({ kind: "leader-stops", replica: from }));
  else if (isForced) startElection(r, term, viewReasonText({ kind: "rejoined", replica: from }));
}

/**
 * Leadership transfer (§3.10 of Ongaro's thesis, 2014): a leader that is about to stop waits until a follower has the
 * whole log.
 * Unlike in the thesis, it sends that follower an unrequested vote for the next term instead of a TimeoutNow.
 */
export function handOver(r: RaftState): void {
  if (r.role.kind !== "leader" || !r.role.isLeaving || epochOf(r.term + 1) > r.state.epoch.number) return;
  const upToDate = [...r.followers].filter(([, { counts, matchIndex }]) => counts && matchIndex === r.log.lastIndex);
  const [successor] = upToDate.sort(([, a], [, b]) => a.unanswered - b.unanswered);
  if (successor === undefined) return;
  const waiting = [...r.pool.requests()];
  r.stepDown((r.term + 1) as Term);
  onRequestVote(r, successor[0], requestVote(r));
  for (const request of waiting) r.send(successor[0], request);
}

function startElection(r: RaftState, term: Term, because: string): void {
  if (r.isReserved(term, r.term)) return;
  r.setTerm(term, r.self);
  r.role = { kind: "candidate", votes: new Set([r.self]), answered: new Set([r.self]) };
  r.backoff.countAttempt();
  r.timerIsDue = true;
  r.emit({ kind: "view-change-started", view: r.term, because });
  r.broadcast(r.sign(requestVote(r)));
  winWithMajority(r);
}

function requestVote({ term, log }: RaftState): RequestVote {
  return { kind: "request-vote", term, lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm };
}

/**
 * §5.2: a replica votes once per term. §5.4.1: the candidate's log must be at least as up to date as the voter's.
 * A new member votes even before it has the cluster's state (replication/reconfiguration.ts), because only a leader can
 * send that state.
 */
export function onRequestVote(r: RaftState, from: ReplicaId, message: RequestVote): null {
  const free = r.votedFor === null || r.votedFor === from;
  const granted = message.term === r.term && free && r.standing !== "lost-votes" && isUpToDate(r, message);
  // Only the first grant restarts the timer. Otherwise, a candidate that hears nothing would prevent other elections.
  if (granted && r.votedFor === null) {
    r.setTerm(r.term, from);
    r.timerIsDue = true;
  }
  r.send(from, r.sign({ kind: "vote", term: r.term, granted }));
  return null;
}

/** §5.4.1: the later last term wins, and then the longer log. */
function isUpToDate(r: RaftState, { lastLogTerm, lastLogIndex }: RequestVote): boolean {
  if (lastLogTerm !== r.log.lastTerm) return lastLogTerm > r.log.lastTerm;
  return lastLogIndex >= r.log.lastIndex;
}

export function onVote(r: RaftState, from: ReplicaId, message: Vote): RaftDropReason | null {
  if (message.term < r.term) return "old-term";
  if (r.role.kind !== "candidate") return "not-asked-for";
  r.role.answered.add(from);
  if (!message.granted) return null;
  r.role.votes.add(from);
  winWithMajority(r);
  return null;
}

/**
 * §5.2: a candidate with a majority becomes the leader.
 * §8: a new leader starts with a no-op to find out what is committed.
 */
function winWithMajority(r: RaftState): void {
  if (r.role.kind !== "candidate" || r.role.votes.size < r.system.quorum) return;
  // Figure 2: nextIndex starts after the end of the leader's log.
  const followers = new Map(r.others.map((id) => [id, new Progress((r.log.lastIndex + 1) as Index)]));
  r.role = { kind: "leader", followers, patienceMs: r.backoff.longestMs(r.config.viewChangeTimeoutMs), isLeaving: false };
  r.leader = r.self;
  r.lostElections = 0;
  r.pool.clear();
  r.timerIsDue = true;
  r.emit({ kind: "view-entered", view: r.term, primary: r.self });
  r.emit({ kind: "start-timer", timer: HEARTBEAT_TIMER, delayMs: r.heartbeatMs });
  appendOwn(r, noOp(r.ports));
  // Figure 2: a new leader sends heartbeats at once, to prevent other elections.
  tellFollowers(r);
}
