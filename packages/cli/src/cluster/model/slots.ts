import type { SlotStatus } from "@bft/core";
import { leaderOf, trustsLeader } from "@bft/core/protocols";
import { ascending, clamp } from "../../command-line/median.js";
import { idsOf } from "../../terminal/text.js";
import { credible, isHonest, lastExecutedBy, type Observation, type Reporter } from "./model.js";

export type SlotView = NonNullable<ReturnType<typeof slotView>>;

export function slotViews(replicas: readonly Observation[], max: number): readonly SlotView[] {
  const seqs = new Set(credible(replicas).flatMap(({ status }) => status.machine.slots.map(({ seq }) => seq)));
  return ascending(seqs)
    .slice(-max)
    .flatMap((seq) => slotView(replicas, seq) ?? []);
}

export function executorsOf(replicas: readonly Observation[], seq: number): readonly number[] {
  return idsOf(replicas.filter((replica) => replica.answers && lastExecutedBy(replica) >= seq));
}

/** Combines what the replicas have reported about a slot. */
export function slotView(replicas: readonly Observation[], seq: number) {
  const reports = credible(replicas).flatMap(({ id, status, slots }) => {
    const slot = slots.find((each) => each.seq === seq);
    return slot === undefined ? [] : { id, status, slot };
  });
  const [furthest] = reports.toSorted((a, b) => progress(b.slot) - progress(a.slot));
  if (furthest === undefined) return null;
  const { slot, status } = furthest;
  const sameView = reports.filter((each) => each.slot.view === slot.view);
  // In Multi-Paxos and Raft, only the leader knows all votes. If it does not answer, combine what the followers know.
  const areVotesMissing = slot.committed && slot.commits.length < status.machine.quorum;
  const known = sameView.flatMap((each) => (each.slot.digest === slot.digest ? each.slot.commits : []));
  const commits = areVotesMissing ? ascending(new Set(known)) : slot.commits;
  const held = sameView.filter((each) => each.slot.prePrepared);
  const digests = [...new Set(held.flatMap((each) => each.slot.digest ?? []))];
  const holders = (digest: string) => idsOf(held.filter((each) => each.slot.digest === digest));
  return {
    seq,
    slot: { ...slot, commits },
    primary: primaryIn(slot.view, status, replicas.length),
    executedBy: executorsOf(replicas, seq),
    /** Empty unless a lie has left replicas with different batches. */
    split: digests.length < 2 ? [] : digests.map((digest) => ({ digest, replicas: holders(digest) })),
  };
}

/** In Raft, a term does not determine its leader, so only the current leader is known. */
export function primaryIn(view: number, { protocol, machine }: Reporter["status"], replicas: number): number | null {
  return leaderOf(protocol, view, replicas) ?? (machine.view === view ? machine.primary : null);
}

/** A completed phase counts more than any number of votes. */
function progress({ prePrepared, prepared, committed, executed, view, prepares, commits }: SlotStatus): number {
  const phases = [prePrepared, prepared, committed, executed].filter(Boolean).length;
  return phases * 10_000 + view * 0.001 + prepares.length + commits.length;
}

/** Finds two honest replicas that executed different batches with the same sequence number. */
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

/** Returns the progress towards the next checkpoint (§4.3), or null if checkpoints need no votes. */
export function checkpointOf({ status }: Observation) {
  if (status === null || trustsLeader(status.protocol)) return null;
  const { lowWaterMark, highWaterMark, lastExecuted, checkpointVotes } = status.machine;
  // H = h + L, and L is two checkpoint intervals.
  const interval = Math.floor((highWaterMark - lowWaterMark) / 2);
  if (interval <= 0) return null;
  const seq = lowWaterMark + interval;
  const executed = clamp(lastExecuted, lowWaterMark, seq);
  return { seq, from: lowWaterMark, executed, votes: checkpointVotes.find((each) => each.seq === seq)?.replicas ?? [] };
}

export function clusterCheckpoint(replicas: readonly Observation[]) {
  const progress = replicas.filter(isHonest).flatMap((replica) => checkpointOf(replica) ?? []);
  const [furthest] = progress.toSorted((a, b) => b.seq - a.seq || b.executed - a.executed);
  if (furthest === undefined) return null;
  const votes = progress.flatMap((each) => (each.seq === furthest.seq ? each.votes : []));
  return { ...furthest, votes: ascending(new Set(votes)) };
}
