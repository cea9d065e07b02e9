import type { ReplicaId, SeqNum } from "../../base/ids.ts";
import type { Signed } from "../../base/messages.ts";
import { due } from "../../runtime/crash-tolerant/state.ts";
import { noOp, type Value } from "../../runtime/replication/batch.ts";
import { accept } from "./acceptor.ts";
import type { PaxosDropReason } from "./drop-reasons.ts";
import type { Accept, Accepted, Alive } from "./messages.ts";
import { type Instance, type Leading, noteExecuted, type PaxosState, type Proposal } from "./state.ts";

/** Phase 2a (§2.2, §3): first proposes what phase 1 has found, and then the clients' requests. */
export function propose(r: PaxosState): void {
  const { leading } = r;
  if (leading === null) return;
  leading.next = Math.max(leading.next, r.nextToExecute) as SeqNum;
  while (leading.next <= r.high) {
    const value = nextValue(r, leading);
    if (value === null) return;
    proposeIn(r, leading, leading.next, value);
    leading.next = (leading.next + 1) as SeqNum;
  }
}

function nextValue(r: PaxosState, { next, inherited, inheritedUpTo }: Leading): Value | null {
  const learned = r.instances.get(next)?.chosen;
  if (learned) return learned.value;
  // §3: a new leader fills gaps with 'a special "no-op" command that leaves the state unchanged'.
  if (next <= inheritedUpTo) return inherited.get(next)?.value ?? noOp(r.ports);
  if (next - r.nextToExecute >= r.config.pipelineDepth) return null;
  return r.takeRequests(next > r.nextToExecute);
}

function proposeIn(r: PaxosState, { ballot }: Leading, seq: SeqNum, value: Value): void {
  const instance = r.instances.at(seq);
  accept(r, r.self, instance, { ballot, value });
  instance.proposedAt = r.tick;
  r.broadcast(acceptRequest(r, seq, { ballot, value }));
  chooseAtMajority(r, instance);
}

function acceptRequest(r: PaxosState, seq: SeqNum, { ballot, value }: Proposal): Signed<Accept> {
  return r.sign<Accept>({ kind: "accept", ballot, seq, digest: value.digest, chosen: r.lastExecuted }, value.bytes);
}

export function isUnanswered({ leading, system, tick, heartbeatMs }: PaxosState): boolean {
  if (leading === null) return false;
  const { since, heardAt, patienceMs } = leading;
  const isRecent = (heard: number) => (tick - heard) * heartbeatMs <= patienceMs;
  return !isRecent(since) && 1 + [...heardAt.values()].filter(isRecent).length < system.quorum;
}

/** Unlike in the paper, acceptors answer heartbeats. Otherwise, a leader that hears nobody would never be replaced. */
export function onAlive(r: PaxosState, from: ReplicaId, message: Alive): PaxosDropReason | null {
  if (r.leading?.ballot !== message.ballot) return "not-leading";
  r.leading.heardAt.set(from, r.tick);
  noteExecuted(r, from, message.executed);
  return null;
}

export function acceptAgain(r: PaxosState): void {
  const { leading } = r;
  if (leading === null) return;
  for (const { seq, accepted, chosen, acceptors, proposedAt } of r.instances.from(r.nextToExecute)) {
    if (accepted?.ballot !== leading.ballot || chosen !== null || !due(r.tick - proposedAt)) continue;
    const signed = acceptRequest(r, seq, accepted);
    for (const id of r.others) if (!acceptors.has(id)) r.send(id, signed);
  }
}

export function heartbeat(r: PaxosState): void {
  if (r.leading === null) return;
  r.backoff.heartbeat();
  const { ballot, next, heardAt } = r.leading;
  const signed = r.sign({ kind: "heartbeat", ballot, chosen: r.lastExecuted });
  if (!r.restsAsLeader(ballot, next - 1)) return r.broadcast(signed);
  const isContent = (id: ReplicaId) => heardAt.get(id) === r.tick - 1 && (r.executedBy.get(id) ?? 0) === r.lastExecuted;
  for (const id of r.others) if (!isContent(id)) r.send(id, signed);
}

/** Phase 2b: acceptors answer the leader, which is the distinguished learner (§2.3). */
export function onAccepted(r: PaxosState, from: ReplicaId, { ballot, seq, digest }: Accepted): PaxosDropReason | null {
  if (r.leading?.ballot !== ballot) return "not-leading";
  r.leading.heardAt.set(from, r.tick);
  if (seq <= r.low) return "below-window";
  const instance = r.instances.get(seq);
  const accepted = instance?.accepted;
  if (instance === undefined || accepted?.ballot !== ballot || accepted.value.digest !== digest) return "accepted-another-value";
  if (instance.acceptors.has(from)) return "duplicate";
  instance.acceptors.add(from);
  chooseAtMajority(r, instance);
  return null;
}

/** §2.2: "The value is chosen when a large enough set of acceptors have accepted it." Any majority is large enough. */
function chooseAtMajority(r: PaxosState, instance: Instance): void {
  if (instance.acceptors.size >= r.system.quorum) instance.chosen ??= instance.accepted;
}
