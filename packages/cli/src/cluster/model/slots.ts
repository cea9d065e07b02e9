import { ascending, clamp, distinct, range, type SlotStatus } from "@bft/core";
import { leaderOf, trustsLeader, wordsOf } from "@bft/core/protocols";
import { idsOf } from "../../terminal/text.js";
import {
  type ClusterModel,
  convictionsOf,
  credible,
  isHonest,
  lastExecutedBy,
  type Machine,
  machinesOf,
  type Observation,
  type Reporter,
} from "./model.js";

export type SlotView = NonNullable<ReturnType<typeof slotView>>;

export function slotViews(replicas: readonly Observation[], max: number): readonly SlotView[] {
  const seqs = new Set(machinesOf(credible(replicas)).flatMap(({ slots }) => slots.map(({ seq }) => seq)));
  const newest = ascending(seqs).slice(-max);
  return newest.flatMap((seq) => slotView(replicas, seq) ?? []);
}

export function executorsOf(replicas: readonly Observation[], seq: number): readonly number[] {
  return idsOf(replicas.filter((replica) => replica.answers && lastExecutedBy(replica) >= seq));
}

export function slotView(replicas: readonly Observation[], seq: number) {
  const reports = reportsOf(credible(replicas), seq);
  const [furthest] = reports.toSorted((a, b) => progress(b.slot) - progress(a.slot));
  if (furthest === undefined) return null;
  const { slot, status } = furthest;
  const sameView = reports.filter((each) => each.slot.view === slot.view);
  // In Multi-Paxos and Raft, only the leader knows all votes.
  // If the leader does not answer, combine what the followers know.
  const areVotesMissing = slot.committed && slot.commits.length < status.machine.quorum;
  const known = sameView.flatMap((each) => (each.slot.digest === slot.digest ? each.slot.commits : []));
  const commits = areVotesMissing ? ascending(new Set(known)) : slot.commits;
  const held = sameView.filter((each) => each.slot.prePrepared);
  const digests = distinct(held.flatMap((each) => each.slot.digest ?? []));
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
function primaryIn(view: number, { protocol, machine }: Reporter["status"], replicas: number): number | null {
  return leaderOf(protocol, view, replicas) ?? (machine.view === view ? machine.primary : null);
}

/** Ranks the reports about a slot: first by completed phases, then by votes, and then by view. */
function progress({ prePrepared, prepared, committed, executed, view, prepares, commits }: SlotStatus): number {
  const phases = [prePrepared, prepared, committed, executed].filter(Boolean).length;
  return phases * 10_000 + view * 0.001 + prepares.length + commits.length;
}

export function divergence(replicas: readonly Observation[]) {
  const machines = machinesOf(replicas.filter(isHonest));
  return conflictIn(executedBatches(machines)) ?? stateConflict(machines);
}

export function executedBatches(machines: readonly Machine[]) {
  return machines.flatMap(({ id, slots }) =>
    slots.flatMap(({ seq, digest, executed }) => (executed && digest !== null ? { id, seq, digest } : [])),
  );
}

export function stateConflict(machines: readonly Machine[]) {
  return conflictIn(machines.map(({ id, checkpoint }) => ({ id, seq: checkpoint.seq, digest: checkpoint.stateDigest })));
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

export function stepsOf(protocol: string) {
  return [...wordsOf(protocol).phases, { name: "executed", shows: "executed" } as const];
}

/** In the result, `of` is the 3 in `2 of 3`. */
export function tallyOf(
  { slot, executedBy }: SlotView,
  step: "prepares" | "commits" | "executed",
  { facts, replicas }: ClusterModel,
) {
  if (step === "executed")
    return { ids: executedBy, of: replicas.length, areEnough: executedBy.length >= facts.quorum, areKnown: true };
  const ids = slot[step];
  const areEnough = step === "prepares" ? slot.prepared : slot.committed;
  // In Raft and Multi-Paxos, a follower learns that there were enough votes, but not always who voted.
  // `areKnown` is false then.
  return { ids, of: facts.quorum, areEnough, areKnown: step === "prepares" || !areEnough || ids.length >= facts.quorum };
}

/** Returns the progress towards the next checkpoint (§4.3), or null if checkpoints need no votes. */
export function checkpointOf({ status }: Observation) {
  if (status === null || trustsLeader(status.protocol)) return null;
  const { lowWaterMark, highWaterMark, lastExecuted, checkpointVotes } = status.machine;
  // The water marks are two checkpoint intervals apart.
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

/**
 * `lied`: the replica proposed two different batches, or voted for a different batch than most replicas.
 * `deceived`: the replica has a different batch than most replicas, because the primary lied to it.
 */
export type SlotPhase = "nothing" | "pre-prepared" | "prepared" | "committed" | "executed" | "lied" | "deceived";

export type GridRange = Readonly<Record<"first" | "last", number>>;

const BACK_MAX = 255;

export function selectableRange(replicas: readonly Observation[], quorum: number, columns: number): GridRange | null {
  const latestOf = (replica: Observation) => Math.max(lastExecutedBy(replica), replica.slots.at(-1)?.seq ?? 0);
  const latest = replicas.map(latestOf).sort((a, b) => b - a);
  const highest = latest[0] ?? 0;
  if (highest === 0) return null;
  // Replicas report at different times, so one can seem far ahead.
  // Slots that no quorum has reached get at most a quarter of the columns.
  const agreed = latest[quorum - 1] || highest;
  const last = Math.min(highest, agreed + Math.max(1, Math.floor(columns / 4)));
  return { first: Math.max(1, last - BACK_MAX), last };
}

export function rangeOf(reach: GridRange, columns: number, cursor: number | null): GridRange {
  const newest = Math.max(reach.first, reach.last - columns + 1);
  const first = cursor === null ? newest : clamp(cursor, reach.first, newest);
  return { first, last: Math.min(reach.last, first + columns - 1) };
}

export function gridRows(replicas: readonly Observation[], { first, last }: GridRange): readonly (readonly SlotPhase[])[] {
  const seqs = range(last - first + 1, first);
  const splits = seqs.map((seq) => splitAt(replicas, seq));
  return replicas.map((replica) => {
    const ownPhase = (seq: number) => (lastExecutedBy(replica) >= seq ? "executed" : phaseOf(slotIn(replica, seq)));
    return seqs.map((seq, index) => splits[index]?.get(replica.id) ?? ownPhase(seq));
  });
}

function slotIn(replica: Observation | undefined, seq: number): SlotStatus | undefined {
  return replica?.slots.findLast((slot) => slot.seq === seq);
}

function reportsOf(replicas: readonly Reporter[], seq: number) {
  return replicas.flatMap((replica) => {
    const slot = slotIn(replica, seq);
    return slot === undefined ? [] : { id: replica.id, status: replica.status, slot };
  });
}

export function phaseOf(slot: SlotStatus | undefined): SlotPhase {
  if (slot?.executed) return "executed";
  if (slot?.committed) return "committed";
  if (slot?.prepared && slot.prepares.length > 0) return "prepared";
  return slot?.prePrepared ? "pre-prepared" : "nothing";
}

/** Finds the replicas that disagree with the slot's committed or most common batch. */
function splitAt(replicas: readonly Observation[], seq: number): ReadonlyMap<number, "lied" | "deceived"> {
  const held = reportsOf(replicas.filter(isHonest), seq).filter(({ slot }) => slot.digest !== null);
  const weight = ({ slot }: (typeof held)[number]) =>
    (slot.committed ? replicas.length + 1 : 0) + held.filter((other) => other.slot.digest === slot.digest).length;
  const [best] = held.toSorted((a, b) => weight(b) - weight(a));
  if (best === undefined) return new Map();
  const { slot: usual, status } = best;
  const contrary = held.flatMap(({ id, slot }) => {
    if (slot.digest === usual.digest) return slot.contrary;
    return slot.view === usual.view && slot.prePrepared ? [id] : [];
  });
  const primary = primaryIn(usual.view, status, replicas.length);
  const convicted = convictionsOf(replicas);
  const isProven = (id: number | null) => id !== null && convicted.has(id);
  // `isLying` would miss a replica that lied in this slot and has become honest since.
  const liedHere = (id: number) => {
    if (id === primary) return true;
    const own = slotIn(replicas[id], seq);
    // A liar changes only its messages, and never its own log.
    // So if its log has a different batch, it got that batch from the primary.
    const wasDeceived = own?.prePrepared && own.view === usual.view && own.digest !== usual.digest;
    if (wasDeceived || !(replicas[id]?.hasLied || isProven(id))) return false;
    return isProven(id) || !isProven(primary);
  };
  const parts = new Map(contrary.map((id) => [id, liedHere(id) ? "lied" : "deceived"] as const));
  // An honest replica votes for what the primary proposes. So if a replica was deceived, the primary lied.
  return primary !== null && [...parts.values()].includes("deceived") ? parts.set(primary, "lied") : parts;
}
