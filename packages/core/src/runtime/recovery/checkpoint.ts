import { getOrCreate } from "../../base/collections.ts";
import type { ReplicaId } from "../../base/ids.ts";
import { invariant } from "../../base/invariant.ts";
import type { Signed } from "../../base/messages.ts";
import { stakeIn } from "../../base/stakes.ts";
import { digestSome, rootDigest } from "../../state/store/merkle.ts";
import type { Snapshot } from "../../state/store/trie.ts";
import { MEMORY_BOUNDS } from "../replication/memory-bounds.ts";
import { claimOf } from "../replication/messages.ts";
import { giveUpOn, isAwaited } from "./asking.ts";
import { type Checkpoint, checkCheckpoints, type StableCheckpoint, type StableCheckpointMessage } from "./messages.ts";
import type { Checkpointing, StateReason } from "./replica.ts";

/** Other replicas can fetch the states from this sequence number on. */
export function oldestOffered({ config }: Checkpointing, stable: StableCheckpoint): number {
  return stable.seq - MEMORY_BOUNDS.states.also.older * config.checkpointInterval;
}

/**
 * §4.3: takes a checkpoint after every K sequence numbers.
 * Unlike in the paper, the digest is computed in several short steps.
 */
export function takeCheckpoint(r: Checkpointing): void {
  const logged = r.logged.get(r.lastExecuted);
  if (logged !== undefined) {
    // This replica is replaying its log.
    // It hashes only the last checkpoint's state, because any earlier error would show there, too.
    const isLast = logged === [...r.logged.values()].at(-1);
    const digest = isLast ? r.state.digest(r.ports.hash) : logged.stateDigest;
    r.snapshots.set(r.lastExecuted, { digest, root: r.state.snapshot() });
  } else if (r.lastExecuted % r.config.checkpointInterval === 0) {
    r.undigested.push({ seq: r.lastExecuted, root: r.state.snapshot() });
  }
}

/**
 * Hashes a part of the next checkpoint.
 * Once the digest is complete, broadcasts <CHECKPOINT, n, d, i> and returns true (§4.3).
 */
export function digestCheckpoints(r: Checkpointing): boolean {
  const next = r.undigested[0];
  if (next === undefined) return false;
  const { seq, root } = next;
  if (!digestSome(root, r.ports.hash, { left: r.config.digestsPerStep ?? 200 })) {
    // Every step hashes a part. The timer ensures a next step.
    r.emit({ kind: "start-timer", timer: r.rules.timers.digest, delayMs: 1 });
    return false;
  }
  r.undigested.shift();
  const digest = rootDigest(root, r.ports.hash);
  r.snapshots.set(seq, { digest, root });
  const signed = r.sign<Checkpoint>({ kind: "checkpoint", seq, stateDigest: digest });
  r.broadcast(signed);
  onCheckpoint(r, signed, r.self);
  // Adopting a stable checkpoint also cancels any transfer of this state, which could only undo later executions.
  for (const stable of [r.catchUp.transfer?.target, r.reached, r.catchUp.ahead]) if (stable) noteStable(r, stable);
  return true;
}

export function reasonToDropCheckpoint(r: Checkpointing, { seq, stateDigest }: Checkpoint, from: ReplicaId): StateReason | null {
  if (seq <= r.stable.seq) return "below-window";
  if (seq > r.high) return "above-window";
  if (seq % r.config.checkpointInterval !== 0) return "not-a-checkpoint";
  const earlier = r.checkpointVotes.get(seq)?.get(from);
  if (earlier === undefined) return null;
  if (earlier.message.stateDigest === stateDigest) return "duplicate";
  return r.accusedOfCheckpoint.has(from) ? "conflicting-vote" : null;
}

/** Upon receiving <CHECKPOINT, n, d, i>: a checkpoint is stable once a quorum has signed the same digest (§4.3). */
export function onCheckpoint(r: Checkpointing, signed: Signed<Checkpoint>, from: ReplicaId): void {
  const { seq, stateDigest } = signed.message;
  const votes = getOrCreate(r.checkpointVotes, seq, () => new Map<ReplicaId, Signed<Checkpoint>>());
  const earlier = votes.get(from);
  if (earlier !== undefined && earlier.message.stateDigest !== stateDigest) {
    r.accusedOfCheckpoint.add(from);
    return r.accuse(from, earlier, signed);
  }
  votes.set(from, signed);
  const certificate = [...votes.values()].filter(({ message }) => message.stateDigest === stateDigest);
  if (stakeIn(r.system, certificate, ({ signer }) => signer.id) >= r.system.quorum)
    noteStable(r, { seq, stateDigest, certificate: certificate.map(claimOf) });
}

export function reasonToDropStable(r: Checkpointing, message: StableCheckpointMessage, from: ReplicaId): StateReason | null {
  const seq = message.checkpoints[0]?.message.seq;
  if (seq === undefined) return "stable-checkpoint-bad-certificate";
  const { ahead, stall } = r.catchUp;
  if (!stall.isGone && seq > r.lastExecuted && isAwaited(r, from)) return null;
  // If this replica has executed up to `seq`, the proof can move its window.
  // So the proof is useful even if `ahead` is later.
  const known = seq <= r.lastExecuted && seq !== ahead?.seq ? r.reached : ahead;
  return seq <= Math.max(r.stable.seq, known?.seq ?? 0) ? "duplicate" : null;
}

export function onStable(r: Checkpointing, { signer, message }: Signed<StableCheckpointMessage>, from: ReplicaId): void {
  const proof = checkCheckpoints(r, message.checkpoints);
  if (proof === null) {
    if (isAwaited(r, from)) giveUpOn(r, from);
    return r.drop(signer, "stable-checkpoint", "stable-checkpoint-bad-certificate");
  }
  noteStable(r, proof);
  if (proof.seq > r.lastExecuted && isAwaited(r, from)) r.catchUp.stall.isGone = true;
}

/** The state with which the cluster began has no proof, and needs none. */
export function prove(r: Checkpointing, to: ReplicaId, checkpoints = r.stable.certificate): void {
  if (checkpoints.length > 0) r.send(to, r.sign({ kind: "stable-checkpoint", checkpoints }));
}

/** §4.3: moves the window to `checkpoint` as soon as this replica has its state. */
export function noteStable(r: Checkpointing, checkpoint: StableCheckpoint): void {
  const { seq, stateDigest, certificate } = checkpoint;
  if (seq <= r.stable.seq) return;
  if (r.snapshots.get(seq)?.digest === stateDigest) {
    r.save({ kind: "stable", checkpoints: certificate });
    return adoptStable(r, checkpoint);
  }
  if (r.undigested.some((each) => each.seq === seq)) r.reached = checkpoint;
  r.catchUp.noteAhead(checkpoint);
}

/** §4.3: moves the water marks, and discards the log up to the checkpoint. */
export function adoptStable(r: Checkpointing, checkpoint: StableCheckpoint): void {
  const { seq, stateDigest } = checkpoint;
  invariant(r.snapshots.get(seq)?.digest === stateDigest, "the window moves only to a state that this replica has");
  r.stable = checkpoint;
  r.stableIsNew = true;
  r.catchUp.noteAdopted(seq);
  if (r.reached !== null && r.reached.seq <= seq) r.reached = null;
  r.rules.discard(checkpoint);
  for (const each of r.checkpointVotes.keys()) if (each <= seq) r.checkpointVotes.delete(each);
  const lent = new Set([...r.offered.lent.values()].map((each) => each.seq));
  for (const each of r.snapshots.keys()) if (each < oldestOffered(r, checkpoint) && !lent.has(each)) r.snapshots.delete(each);
  r.undigested = r.undigested.filter((each) => each.seq > seq);
  r.accusedOfCheckpoint.clear();
  r.forgetExecuted();
}

export function installState(r: Checkpointing, root: Snapshot, target: StableCheckpoint): void {
  const digest = rootDigest(root, r.ports.hash);
  invariant(digest === target.stateDigest, "a state counts only with the digest that a quorum has signed");
  r.state.restore(root);
  r.lastExecuted = target.seq;
  for (const seq of r.snapshots.keys()) if (seq > target.seq) r.snapshots.delete(seq);
  r.undigested = [];
  r.copy = null;
  r.snapshots.set(target.seq, { digest, root });
  r.rules.enterEpoch();
  adoptStable(r, target);
}
