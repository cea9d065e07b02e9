import type { SlotStatus } from "@bft/core";
import { leaderOf, trustsLeader } from "@bft/core/protocols";
import { credible, isHonest, type Observation, type Reporter } from "./model.js";

export type SlotView = NonNullable<ReturnType<typeof slotView>>;

export function slotViews(replicas: readonly Observation[], max: number): readonly SlotView[] {
  const seqs = new Set(credible(replicas).flatMap(({ status }) => status.machine.slots.map(({ seq }) => seq)));
  const newest = [...seqs].sort((a, b) => a - b).slice(-max);
  return newest.flatMap((seq) => slotView(replicas, seq) ?? []);
}

export function executorsOf(replicas: readonly Observation[], seq: number): readonly number[] {
  const executed = replicas.filter(({ answers, status }) => answers && (status?.machine.lastExecuted ?? 0) >= seq);
  return executed.map(({ id }) => id);
}

/** Returns a slot, even if replicas no longer report it. Returns null if nothing is known about it. */
export function slotView(replicas: readonly Observation[], seq: number) {
  const [first, ...others] = credible(replicas).flatMap(({ id, status, slots }) => {
    const slot = slots.find((each) => each.seq === seq);
    return slot === undefined ? [] : { id, status, slot };
  });
  if (first === undefined) return null;
  const { slot, status } = others.reduce((a, b) => (progress(b.slot) > progress(a.slot) ? b : a), first);
  const { machine } = status;
  const sameView = [first, ...others].filter((each) => each.slot.view === slot.view);
  // In Multi-Paxos and Raft, only the leader knows all votes. The other replicas know only their own vote and the leader's. If
  // the leader does not answer, combine what the others know.
  const areVotesMissing = slot.committed && slot.commits.length < machine.quorum;
  const known = sameView.flatMap((each) => (each.slot.digest === slot.digest ? each.slot.commits : []));
  const commits = areVotesMissing ? [...new Set(known)].sort((a, b) => a - b) : slot.commits;
  const held = sameView.filter((each) => each.slot.prePrepared);
  const digests = [...new Set(held.flatMap((each) => each.slot.digest ?? []))];
  const holders = (digest: string) => held.filter((each) => each.slot.digest === digest).map(({ id }) => id);
  return {
    seq,
    /** As reported by the replica that has made the most progress with the slot. */
    slot: { ...slot, commits },
    primary: primaryIn(slot.view, status, replicas.length),
    executedBy: executorsOf(replicas, seq),
    /** The batches that replicas hold for this slot. Empty unless there are several, which only a lie can cause. */
    split: digests.length < 2 ? [] : digests.map((digest) => ({ digest, replicas: holders(digest) })),
  };
}

/** In PBFT and Multi-Paxos, the view's number determines its primary. In Raft, only the current leader is known. */
export function primaryIn(view: number, { protocol, machine }: Reporter["status"], replicas: number): number | null {
  return leaderOf(protocol, view, replicas) ?? (machine.view === view ? machine.primary : null);
}

/** Ranks how far a slot has come. A completed phase counts more than any number of votes. */
function progress({ prePrepared, prepared, committed, executed, view, prepares, commits }: SlotStatus): number {
  const phases = [prePrepared, prepared, committed, executed].filter(Boolean).length;
  return phases * 10_000 + view * 0.001 + prepares.length + commits.length;
}

/** Finds two honest replicas that executed different batches with the same sequence number. This must never happen. */
export function divergence(replicas: readonly Observation[]) {
  const honest = replicas.filter(isHonest);
  const executed = honest.flatMap(({ id, status }) =>
    status.machine.slots.flatMap(({ seq, digest, executed }) => (executed && digest !== null ? [{ id, seq, digest }] : [])),
  );
  return conflictIn(executed) ?? stateConflict(honest);
}

export function stateConflict(replicas: readonly Reporter[]) {
  const checkpoints = replicas.map(({ id, status }) => ({ id, ...status.machine.checkpoint }));
  return conflictIn(checkpoints.map(({ id, seq, stateDigest }) => ({ id, seq, digest: stateDigest })));
}

function conflictIn(entries: readonly { id: number; seq: number; digest: string }[]) {
  const firsts = new Map<number, { id: number; digest: string }>();
  for (const { id, seq, digest } of entries) {
    const first = firsts.get(seq);
    if (first === undefined) firsts.set(seq, { id, digest });
    else if (first.digest !== digest) return { seq, replicas: [first.id, id] };
  }
  return null;
}

export function votesFor(slot: SlotStatus, phase: "prepares" | "commits", quorum: number) {
  const ids = slot[phase];
  const areEnough = phase === "prepares" ? slot.prepared : slot.committed;
  // Replicas that trust a leader learn that there were enough votes, but not always which replicas voted.
  return { ids, areEnough, areKnown: phase === "prepares" || !areEnough || ids.length >= quorum };
}

/** Returns the progress towards the next checkpoint (§4.3), whose sequence number is `seq`. Returns null if checkpoints need no votes. */
export function checkpointOf({ status }: Observation) {
  if (status === null || trustsLeader(status.protocol)) return null;
  const { lowWaterMark, highWaterMark, lastExecuted, checkpointVotes } = status.machine;
  // H = h + L, and L is two checkpoint intervals.
  const interval = Math.floor((highWaterMark - lowWaterMark) / 2);
  if (interval <= 0) return null;
  const seq = lowWaterMark + interval;
  const executed = Math.max(lowWaterMark, Math.min(seq, lastExecuted));
  return { seq, from: lowWaterMark, executed, votes: checkpointVotes.find((each) => each.seq === seq)?.replicas ?? [] };
}

export function clusterCheckpoint(replicas: readonly Observation[]) {
  const progress = replicas.filter(isHonest).flatMap((replica) => checkpointOf(replica) ?? []);
  const [furthest] = progress.toSorted((a, b) => b.seq - a.seq || b.executed - a.executed);
  if (furthest === undefined) return null;
  const votes = progress.flatMap((each) => (each.seq === furthest.seq ? each.votes : []));
  return { ...furthest, votes: [...new Set(votes)].sort((a, b) => a - b) };
}
