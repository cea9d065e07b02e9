import type { ReplicaId, SeqNum } from "../../ids.js";
import type { Signed } from "../../machine.js";
import { giveUpOn, noteAnswer } from "../../recovery/asking.js";
import { type Batch, readBatch } from "../../replication/batch.js";
import { answerBytesMax, proposalBytesMax } from "../../replication/config.js";
import { endsEpoch } from "../../replication/succession.js";
import type { DropReason } from "../drop-reasons.js";
import type { Committed, Decided } from "../messages.js";
import type { ReplicaState } from "../state.js";

/**
 * Commits with MACs prove nothing to a third replica (docs/adr/0078). So a replica that is behind can't get a proof that a batch committed.
 * Instead, it believes f+1 replicas that say that the batch committed, because at least one of them is correct.
 */

/** A `decided` message lists at most this many batches. That covers several answers to `fetch-committed`, of 32 each (recovery/catch-up.ts). */
const BATCHES_TOLD_MAX = 256;

type Told = Decided["batches"][number];

/** Answers the status message of a replica that has executed only the batches up to `after`. */
export function tellDecided(r: ReplicaState, to: ReplicaId, after: SeqNum): void {
  const message = decidedAfter(r, after);
  if (message.batches.length > 0) r.send(to, r.sign(message));
}

function decidedAfter(r: ReplicaState, after: SeqNum): Decided {
  const batches: Told[] = [];
  while (batches.length < BATCHES_TOLD_MAX) {
    const seq = (after + 1 + batches.length) as SeqNum;
    const committed = r.catchUp.kept.get(seq) ?? r.log.peek(seq)?.committed;
    if (!committed || (seq > r.lastExecuted && seq !== r.catchUp.writtenEnd)) break;
    batches.push({ view: committed.view, digest: committed.batch.digest });
  }
  return { kind: "decided", after, batches };
}

/**
 * With MACs, a replica executes the last batch of an epoch only once a quorum says that the batch has committed. Then f+1 correct replicas can
 * confirm the batch to all other replicas, even after a restart. The replica must wait because, after executing the batch, it no longer votes
 * in this epoch. It could then neither help late replicas to commit the batches that they lack, nor prove that those batches committed.
 */
export function mayEndEpoch(r: ReplicaState, seq: SeqNum, batch: Batch): boolean {
  if (r.config.macs !== true) return true;
  const others = [...r.catchUp.decided.values()].filter((each) => toldAt(each, seq)?.digest === batch.digest);
  return others.length + 1 >= r.system.quorum;
}

/** While this replica waits to execute the last batch of the epoch, it broadcasts in each status interval that the batch has committed. */
export function tellEndOfEpoch(r: ReplicaState): void {
  const seq = r.nextToExecute;
  const end = r.log.peek(seq)?.committed;
  if (!end || !endsEpoch(r, end.batch) || mayEndEpoch(r, seq, end.batch)) return;
  if (r.catchUp.writtenEnd !== seq) r.save({ kind: "decided", seq, view: end.view, batch: end.batch.bytes });
  r.catchUp.writtenEnd = seq;
  r.broadcast(r.sign(decidedAfter(r, r.lastExecuted)));
}

function toldAt({ after, batches }: Decided, seq: SeqNum): Told | undefined {
  return batches[seq - after - 1];
}

export function reasonToDropDecided(r: ReplicaState, { after, batches }: Decided): DropReason | null {
  return r.config.macs === true && after + batches.length > r.lastExecuted ? null : "not-asked-for";
}

export function onDecided(r: ReplicaState, { message }: Signed<Decided>, from: ReplicaId): void {
  r.catchUp.decided.set(from, message);
  acceptConfirmed(r);
}

/** Upon receiving a batch without a proof that it committed: keep the batch until f+1 replicas have confirmed it. */
export function onUnproven(r: ReplicaState, { signer, message, attachment }: Signed<Committed>, from: ReplicaId): void {
  const { pull, unconfirmed } = r.catchUp;
  const { seq, last } = message;
  if (pull?.source !== from) return r.drop(signer, "committed", "not-asked-for");
  const batch = attachment === null ? null : readBatch(attachment, r.ports.hash(attachment));
  const bytes = [...unconfirmed.values(), batch].reduce((sum, each) => sum + (each?.bytes.length ?? 0), 0);
  const isTooLarge = bytes > answerBytesMax(r.config) + proposalBytesMax(r.config);
  if (batch === null || isTooLarge) {
    giveUp(r, from);
    const flaw = isTooLarge ? "batch-too-large" : "batch-malformed";
    return r.drop(signer, "committed", attachment === null ? "batch-missing" : flaw);
  }
  unconfirmed.set(seq, batch);
  noteAnswer(r, from);
  if (last) pull.upTo = Math.min(seq, r.log.high) as SeqNum;
  acceptConfirmed(r);
}

function acceptConfirmed(r: ReplicaState): void {
  const { unconfirmed, pull } = r.catchUp;
  if (pull === null) return;
  for (const [seq, batch] of unconfirmed) {
    const confirmed = confirmedAt(r, seq);
    if (confirmed === null) continue;
    if (confirmed.digest !== batch.digest) return giveUp(r, pull.source);
    unconfirmed.delete(seq);
    const slot = r.log.slot(seq);
    if (slot !== null) slot.committed ??= { batch, view: confirmed.view, commits: [], prepared: null };
    r.catchUp.isGone = false;
  }
}

function giveUp(r: ReplicaState, source: ReplicaId): void {
  giveUpOn(r, source);
  r.catchUp.unconfirmed.clear();
}

/**
 * Returns the batch that has committed according to f+1 replicas, or null. These replicas can name different views. At least one of them is
 * correct, and has seen the batch commit in the returned view or a later one.
 */
function confirmedAt(r: ReplicaState, seq: SeqNum): Told | null {
  const told = [...r.catchUp.decided.values()].flatMap((each) => toldAt(each, seq) ?? []);
  for (const { digest } of told) {
    const views = told.flatMap((each) => (each.digest === digest ? each.view : [])).sort((a, b) => b - a);
    const view = views[r.system.weakQuorum - 1];
    if (view !== undefined) return { view, digest };
  }
  return null;
}
