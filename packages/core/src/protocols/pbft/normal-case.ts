import type { ReplicaId, SeqNum } from "../../base/ids.ts";
import { invariant } from "../../base/invariant.ts";
import type { Signed } from "../../base/messages.ts";
import { requestsAreProven, waitForVouchers } from "../../runtime/recovery/vouching.ts";
import { type Batch, makeBatch } from "../../runtime/replication/batch.ts";
import { endsEpoch } from "../../runtime/replication/reconfiguration.ts";
import { executeRequests, repliedTo, reply } from "../../runtime/replication/requests.ts";
import { readableBatch, trust } from "./certificates.ts";
import type { DropReason } from "./drop-reasons.ts";
import { hasRoom } from "./hardening/budget.ts";
import { enterEpoch, mayEndEpoch } from "./hardening/catch-up.ts";
import { refuseUnsigned, showPrePrepare, takeVouched } from "./hardening/pre-prepares.ts";
import { fetchCommittedElsewhere } from "./hardening/retransmission.ts";
import { lateRequests, noteLeftOut, noteWork } from "./hardening/view-change-timer.ts";
import { type CommittedBatch, committedBy, prepared, type Slot } from "./log.ts";
import {
  type ClaimedCertificate,
  type Commit,
  claimOf,
  type PbftRecord,
  type PrePrepare,
  type Prepare,
  type Request,
  type Vote,
} from "./messages.ts";
import type { ReplicaState } from "./state.ts";

/**
 * Votes count only in the current view and between the water marks.
 * The primary pre-prepares, and backups prepare (§4.2).
 */
export function reasonToDropVote(r: ReplicaState, vote: Vote, from: ReplicaId): DropReason | null {
  if (vote.view < r.view) return "view-old";
  if (vote.view > r.view) return "view-ahead";
  // Unlike in the paper (§4.4), h moves to min-s only once this replica has the state at min-s.
  // So h can be lower than min-s.
  if (vote.seq <= Math.max(r.stable.seq, r.minSeq)) return "below-window";
  if (vote.seq > r.high) return "above-window";
  if (vote.kind === "pre-prepare") {
    if (from !== r.primary) return "pre-prepare-not-from-primary";
    if (!r.inView) return "view-change-in-progress";
  }
  if (vote.kind === "prepare" && from === r.primary) return "prepare-from-primary";
  const slot = r.log.peek(vote.seq);
  return slot === null ? null : reasonToDropLateVote(slot, from, vote);
}

/** A replica's first contradictory vote passes, because it proves a lie. */
function reasonToDropLateVote(slot: Slot, from: ReplicaId, vote: Vote): DropReason | null {
  const { phase, digest, committed } = slot;
  const earlier = earlierVote(slot, from, vote);
  if (earlier !== null) {
    if (earlier.message.digest !== vote.digest) return slot.accused.has(from) ? "conflicting-vote" : null;
    // If the first pre-prepare came without its batch, this copy might bring the batch.
    return vote.kind === "pre-prepare" && phase.name === "proposed" && phase.unproven === null ? null : "duplicate";
  }
  if (phase.name !== "prepared" || vote.digest !== digest) return null;
  if (committed !== null) return "already-committed";
  return vote.kind === "prepare" ? "already-prepared" : null;
}

function earlierVote(slot: Slot, from: ReplicaId, { kind }: Vote): Signed<Vote> | null {
  if (kind === "pre-prepare") return slot.prePrepare;
  return (kind === "prepare" ? slot.prepares : slot.commits).get(from) ?? null;
}

/**
 * Upon receiving <PRE-PREPARE, v, n, d> with a batch: record it, unless v and n already have a different digest (§4.2).
 */
export function onPrePrepare(r: ReplicaState, signed: Signed<PrePrepare>, from: ReplicaId): void {
  const { message, attachment } = signed;
  const slot = r.log.slot(message.seq);
  if (slot === null || provesLie(r, slot, from, signed)) return;
  // A resent pre-prepare omits a large batch, which this replica then fetches (hardening/retransmission.ts).
  if (attachment === null || slot.batchWith(message.digest)) return acceptPrePrepare(r, slot, signed, null);
  if (!hasRoom(r, message.seq, attachment)) return r.drop(signed.signer, "pre-prepare", "no-room");
  const batch = readableBatch(r, message.digest, attachment);
  if (typeof batch === "string") return r.drop(signed.signer, "pre-prepare", batch);
  if (waitForVouchers(r, r.primary, batch)) return acceptPrePrepare(r, slot, signed, batch);
  if (!requestsAreProven(r, batch)) return refuseUnsigned(r);
  slot.batches.set(batch.digest, batch);
  acceptPrePrepare(r, slot, signed, null);
}

function acceptPrePrepare(r: ReplicaState, slot: Slot, signed: Signed<PrePrepare>, unproven: Batch | null): void {
  slot.phase = { name: "proposed", prePrepare: { ...signed, attachment: null }, unproven };
  slot.proposedIn = { view: signed.message.view, interval: r.pool.intervals };
  for (const vote of [...slot.prepares.values(), ...slot.commits.values()]) showPrePrepare(r, slot, vote);
  r.touched.add(slot);
}

/**
 * Upon receiving <PREPARE, v, n, d, i> or <COMMIT, v, n, d, i>: add it to the log.
 * It can arrive before its pre-prepare (§4.2).
 */
export function onVote(r: ReplicaState, signed: Signed<Prepare> | Signed<Commit>, from: ReplicaId): void {
  const slot = r.log.slot(signed.message.seq);
  if (slot === null || provesLie(r, slot, from, signed)) return;
  if (signed.kind === "prepare") slot.prepares.set(from, signed);
  else slot.commits.set(from, signed);
  showPrePrepare(r, slot, signed);
  if (signed.kind === "commit") fetchCommittedElsewhere(r, slot, signed.message, from);
  r.touched.add(slot);
}

function provesLie(r: ReplicaState, slot: Slot, from: ReplicaId, signed: Signed<Vote>): boolean {
  const earlier = earlierVote(slot, from, signed.message);
  if (earlier === null || earlier.message.digest === signed.message.digest) return false;
  slot.accused.add(from);
  r.accuse(from, earlier, signed);
  return true;
}

/**
 * The primary assigns the next sequence number to waiting requests, if the pipeline and the window have room (§4.2).
 */
export function propose(r: ReplicaState): void {
  if (!r.isPrimary || !r.inView || r.standing !== "voting") return;
  while (r.lastAssigned - r.lastExecuted < r.config.pipelineDepth && r.lastAssigned < r.high) {
    const requests = r.pool.take(r.lastAssigned > r.lastExecuted);
    if (requests.length === 0) return;
    const batch = makeBatch(requests.map(claimOf), r.ports);
    r.lastAssigned = (r.lastAssigned + 1) as SeqNum;
    const slot = r.log.slot(r.lastAssigned);
    invariant(slot !== null, "the primary assigns only numbers inside the window");
    invariant(slot.phase.name === "empty", "the primary assigns each number only once in a view");
    const prePrepare = r.sign<PrePrepare>({ kind: "pre-prepare", view: r.view, seq: slot.seq, digest: batch.digest });
    r.touched.add(slot);
    enterPrePrepared(r, slot, prePrepare, batch);
    r.broadcast({ ...prePrepare, attachment: batch.bytes });
  }
}

/** Enters each phase whose condition now holds, in order (§4.2). */
export function advanceSlot(r: ReplicaState, slot: Slot): void {
  if (!r.inView) return;
  takeVouched(r, slot);
  const { batch } = slot;
  if (batch === undefined) return;
  if (slot.phase.name === "proposed") enterPrePrepared(r, slot, slot.phase.prePrepare, batch);
  const certificate = slot.phase.name === "pre-prepared" ? prepared(slot, r.system.quorum) : null;
  if (certificate !== null) enterPrepared(r, slot, certificate);
  if (slot.phase.name === "prepared" && slot.committed === null) enterCommitted(r, slot, batch);
}

/**
 * The primary syncs a pre-prepare to disk before sending it. A backup sends its prepare without waiting for the sync.
 * So a power failure can make a backup forget prepares. `mightHavePrepared` keeps the backup from contradicting them.
 */
export function enterPrePrepared(r: ReplicaState, slot: Slot, prePrepare: Signed<PrePrepare>, batch: Batch): void {
  const { view, seq, digest } = prePrepare.message;
  invariant(r.inView && view === r.view, "a replica accepts pre-prepares only in their own view");
  invariant(r.stable.seq < seq && seq <= r.high, "a replica accepts pre-prepares only between the water marks");
  slot.phase = { name: "pre-prepared", prePrepare };
  // Store the batch in `batches` even if `slot.committed` has it, because a later view can propose it again.
  slot.batches.set(digest, batch);
  r.save({ kind: "accepted", prePrepare: claimOf(prePrepare), batch: batch.bytes }, { sync: r.isPrimary });
  if (!r.isPrimary && !mightHavePrepared(r, seq)) castVote(r, slot.prepares, { ...prePrepare.message, kind: "prepare" });
}

function castVote<V extends Prepare | Commit>(r: ReplicaState, votes: Map<ReplicaId, Signed<V>>, vote: V): void {
  if (r.standing !== "voting") return;
  const earlier = votes.get(r.self)?.message ?? vote;
  invariant(earlier.digest === vote.digest, "a replica votes for one batch per view and number");
  const signed = r.sign(vote);
  votes.set(r.self, signed);
  r.broadcast(signed);
}

function mightHavePrepared({ forgotten, view }: ReplicaState, seq: SeqNum): boolean {
  return forgotten !== null && forgotten.view === view && seq <= forgotten.seq;
}

/** A later view-change must contain the certificate, so the certificate goes to disk before the commit is sent. */
export function enterPrepared(r: ReplicaState, slot: Slot, certificate: ClaimedCertificate): void {
  const prePrepare = trust(certificate.prePrepare);
  invariant(slot.phase.name === "pre-prepared", "a batch prepares only after its pre-prepare was accepted");
  invariant(1 + certificate.prepares.length >= r.system.quorum, "a prepared certificate contains votes from a quorum");
  slot.phase = { name: "prepared", prePrepare };
  slot.certificate = certificate;
  r.save({ kind: "prepared", ...certificate });
  castVote(r, slot.commits, { ...prePrepare.message, kind: "commit" });
}

/** `committed-local` holds once a prepared slot has a quorum of commits (§4.2). */
function enterCommitted(r: ReplicaState, slot: Slot, batch: Batch): void {
  const commits = committedBy(slot, batch.digest, r.system.quorum);
  if (commits !== null) slot.committed = { batch, view: r.view, commits, prepared: slot.certificate };
}

/** §4.2: executes the next batch. Returns false if it has not committed. */
export function executeNext(r: ReplicaState): boolean {
  const seq = r.nextToExecute;
  const slot = r.log.peek(seq);
  if (slot === null || slot.committed === null || r.state.end !== null) return false;
  const { batch, view, commits } = slot.committed;
  const isLast = endsEpoch(r, batch);
  if (isLast && !mayEndEpoch(r, seq, batch)) return false;
  const isConfirmed = r.config.macs === true && commits.length === 0;
  invariant(isConfirmed || commits.length >= r.system.quorum, "only batches that a quorum committed are executed");
  // If the batch prepared here, an earlier record on this disk contains it, so this record can omit it.
  // The record then needs no sync either: a quorum has the committed batch on disk, so it would commit again after a
  // power failure.
  // But replicas discard their votes at a checkpoint and at the end of an epoch (`isLast`).
  // So the records of those batches are synced.
  const hasPrepared = slot.certificate?.prePrepare.message.digest === batch.digest && !isConfirmed;
  const sync = !hasPrepared || seq % r.config.checkpointInterval === 0 || isLast;
  r.save(executedRecord(seq, slot.committed, hasPrepared), { sync });
  // Count the late requests first, because the execution removes them from the pool.
  const late = lateRequests(r, batch);
  r.allowances.onBatch(batch);
  const outcome = executeBatch(r, seq, batch, repliedTo(r, batch));
  const { requests } = outcome;
  // Judge the primary's pace only by batches that it proposed in this view.
  if (hasPrepared && view === r.view) {
    r.viewTimer.executed += requests.length;
    // If the batch has run out of steps, some of its late requests were not executed, and will count again.
    r.viewTimer.late += Math.min(late, requests.length);
    noteLeftOut(r, slot, batch, outcome);
  }
  r.emit({ kind: "executed", seq, view, digest: batch.digest, ...outcome });
  enterEpoch(r);
  return true;
}

/** Replies only to the requests in `answered`, which is empty during a restart. */
export function executeBatch(r: ReplicaState, seq: SeqNum, batch: Batch, answered: ReadonlySet<Request> = new Set()) {
  invariant(seq === r.nextToExecute, "batches are executed in the order of their sequence numbers");
  const outcome = executeRequests(r, seq, batch.commands, (request, result) => {
    if (answered.has(request)) reply(r, r.view, request, result);
  });
  r.lastExecuted = seq;
  batch.pack();
  if (outcome.requests.length > 0) noteWork(r);
  return outcome;
}

export function executedRecord(seq: SeqNum, { view, batch, commits }: CommittedBatch, isWritten = false): PbftRecord {
  // If the record omits the batch, a restart looks it up by the digest in `commits`.
  // With MACs, `commits` can be empty, so keep the batch.
  return { kind: "executed", seq, view, batch: isWritten && commits.length > 0 ? new Uint8Array(0) : batch.bytes, commits };
}
