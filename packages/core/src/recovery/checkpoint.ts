import type { ReplicaId } from "../ids.js";
import { invariant } from "../invariant.js";
import type { Signed } from "../machine.js";
import { claimOf } from "../replication/messages.js";
import { digestSome, rootDigest } from "../store/merkle.js";
import type { Snapshot } from "../store/trie.js";
import { giveUpOn, isAwaited } from "./asking.js";
import type { Checkpoint, StableCheckpointMessage } from "./messages.js";
import { checkCheckpoints, type StableCheckpoint } from "./proofs.js";
import type { Checkpointing, StateReason } from "./replica.js";

/** Other replicas can fetch this many earlier states. Each state takes up memory only for the entries that have changed since. */
export const SNAPSHOTS_KEPT = 4;

/** Takes a checkpoint after every K sequence numbers (§4.3). Unlike the paper, the digest is computed in several short steps. */
export function takeCheckpoint(r: Checkpointing): void {
  const logged = r.logged.get(r.lastExecuted);
  if (logged !== undefined) {
    // During recovery, compute only the last checkpoint's digest again. An error in any earlier change would show there, too.
    const isLast = logged === [...r.logged.values()].at(-1);
    const digest = isLast ? r.state.digest(r.ports.hash) : logged.stateDigest;
    r.snapshots.set(r.lastExecuted, { digest, root: r.state.snapshot() });
    return;
  }
  if (r.lastExecuted % r.config.checkpointInterval !== 0) return;
  r.undigested = [...r.undigested, { seq: r.lastExecuted, root: r.state.snapshot() }];
}

/** Computes the next part of a digest. Once the digest is complete, broadcasts <CHECKPOINT, n, d, i> and returns true (§4.3). */
export function digestCheckpoints(r: Checkpointing, most = r.config.digestsPerStep ?? 200): boolean {
  const next = r.undigested[0];
  if (next === undefined) return false;
  const { seq, root } = next;
  if (!digestSome(root, r.ports.hash, { left: most })) {
    // Every step continues the computation. The timer causes a step even if nothing else does.
    r.emit({ kind: "start-timer", timer: r.rules.timers.digest, delayMs: 1 });
    return false;
  }
  r.undigested = r.undigested.slice(1);
  const digest = rootDigest(root, r.ports.hash);
  r.snapshots.set(seq, { digest, root });
  const signed = r.sign<Checkpoint>({ kind: "checkpoint", seq, stateDigest: digest });
  r.broadcast(signed);
  onCheckpoint(r, signed, r.self);
  // This checkpoint might already be stable. `noteStable` then adopts it, and cancels any transfer of its state. Otherwise, installing that state would undo later executions.
  for (const stable of [r.catchUp.transfer?.target, r.catchUp.reached, r.catchUp.ahead]) if (stable) noteStable(r, stable);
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
  const votes = r.checkpointVotes.get(seq) ?? new Map<ReplicaId, Signed<Checkpoint>>();
  r.checkpointVotes.set(seq, votes);
  const earlier = votes.get(from);
  if (earlier !== undefined && earlier.message.stateDigest !== stateDigest) {
    r.accusedOfCheckpoint.add(from);
    return r.accuse(from, earlier, signed);
  }
  votes.set(from, signed);
  const certificate = [...votes.values()].filter(({ message }) => message.stateDigest === stateDigest);
  if (certificate.length >= r.system.quorum) noteStable(r, { seq, stateDigest, certificate: certificate.map(claimOf) });
}

export function reasonToDropStable(r: Checkpointing, message: StableCheckpointMessage, from: ReplicaId): StateReason | null {
  const seq = message.checkpoints[0]?.message.seq;
  if (seq === undefined) return "stable-checkpoint-bad-certificate";
  const { ahead, reached, isGone } = r.catchUp;
  if (!isGone && seq > r.lastExecuted && isAwaited(r, from)) return null;
  // The proof of an executed checkpoint can still move the window. So compare it with `reached`, and not with a later `ahead`.
  const known = seq <= r.lastExecuted && seq !== ahead?.seq ? reached : ahead;
  return seq <= Math.max(r.stable.seq, known?.seq ?? 0) ? "duplicate" : null;
}

export function onStable(r: Checkpointing, { signer, message }: Signed<StableCheckpointMessage>, from: ReplicaId): void {
  const proof = checkCheckpoints(r, message.checkpoints);
  if (proof === null) {
    if (isAwaited(r, from)) giveUpOn(r, from);
    return r.drop(signer, "stable-checkpoint", "stable-checkpoint-bad-certificate");
  }
  noteStable(r, proof);
  if (proof.seq > r.lastExecuted && isAwaited(r, from)) r.catchUp.isGone = true;
}

/** Proves a checkpoint to another replica. The state with which the cluster began needs no proof. */
export function prove(r: Checkpointing, to: ReplicaId, checkpoints = r.stable.certificate): void {
  if (checkpoints.length > 0) r.send(to, r.sign({ kind: "stable-checkpoint", checkpoints }));
}

/** Moves the window to `checkpoint` if the replica has its state (§4.3). Otherwise, remembers the checkpoint until the replica reaches it. */
export function noteStable(r: Checkpointing, checkpoint: StableCheckpoint): void {
  const { seq, stateDigest, certificate } = checkpoint;
  if (seq <= r.stable.seq) return;
  if (r.snapshots.get(seq)?.digest === stateDigest) {
    r.save({ kind: "stable", checkpoints: certificate });
    return adoptStable(r, checkpoint);
  }
  if (r.undigested.some((each) => each.seq === seq)) r.catchUp.reached = checkpoint;
  if (seq > (r.catchUp.ahead?.seq ?? 0)) r.catchUp.ahead = checkpoint;
}

/** Moves the water marks to a checkpoint whose state this replica has. Discards the log up to that checkpoint (§4.3). */
export function adoptStable(r: Checkpointing, checkpoint: StableCheckpoint): void {
  const { seq, stateDigest } = checkpoint;
  invariant(r.snapshots.get(seq)?.digest === stateDigest, "the window moves only to a state that this replica has");
  r.stable = checkpoint;
  r.stableIsNew = true;
  const { ahead, reached, transfer } = r.catchUp;
  if (ahead !== null && ahead.seq <= seq) r.catchUp.ahead = null;
  if (reached !== null && reached.seq <= seq) r.catchUp.reached = null;
  if (transfer !== null && transfer.target.seq <= seq) r.catchUp.transfer = null;
  r.waitedInVain = false;
  r.rules.discard(checkpoint);
  for (const each of r.checkpointVotes.keys()) if (each <= seq) r.checkpointVotes.delete(each);
  const lent = new Set([...r.catchUp.lent.values()].map((each) => each.seq));
  for (const each of r.snapshots.keys())
    if (each < seq - SNAPSHOTS_KEPT * r.config.checkpointInterval && !lent.has(each)) r.snapshots.delete(each);
  r.undigested = r.undigested.filter((each) => each.seq > seq);
  r.accusedOfCheckpoint.clear();
  r.forgetExecuted();
}

/** Replaces this replica's state with a state whose digest is proven. */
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
