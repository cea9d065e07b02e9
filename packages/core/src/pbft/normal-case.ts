import type { ReplicaId, SeqNum } from "../ids.js";
import { invariant } from "../invariant.js";
import type { Signed } from "../machine.js";
import { requestsAreProven, waitForVouchers } from "../recovery/vouching.js";
import { type Batch, makeBatch } from "../replication/batch.js";
import { readableBatch, trust } from "./certificates.js";
import type { DropReason } from "./drop-reasons.js";
import { hasRoom } from "./hardening/budget.js";
import { showPrePrepare } from "./hardening/cross-check.js";
import { fetchCommittedElsewhere } from "./hardening/retransmission.js";
import { refuseUnsigned, takeVouched } from "./hardening/vouching.js";
import { batchOf, committedBy, prepared, type Slot } from "./log.js";
import { type ClaimedCertificate, type Commit, claimOf, type PrePrepare, type Prepare, type Vote } from "./messages.js";
import type { ReplicaState } from "./state.js";

/** Votes count only in the current view and between the water marks. The primary pre-prepares, and backups prepare (§4.2). */
export function reasonToDropVote(r: ReplicaState, vote: Vote, from: ReplicaId): DropReason | null {
  if (vote.view < r.view) return "view-old";
  if (vote.view > r.view) return "view-ahead";
  // Unlike in the paper (§4.4), h moves to min-s only once this replica has the state at min-s. So h can be lower than min-s.
  if (vote.seq <= Math.max(r.log.low, r.minSeq)) return "below-window";
  if (vote.seq > r.log.high) return "above-window";
  if (vote.kind === "pre-prepare") {
    if (from !== r.primary) return "pre-prepare-not-from-primary";
    if (!r.inView) return "view-change-in-progress";
  }
  if (vote.kind === "prepare" && from === r.primary) return "prepare-from-primary";
  const slot = r.log.peek(vote.seq);
  return slot === null ? null : reasonToDropLateVote(slot, from, vote);
}

/** Drops repeated and needless votes. A replica's first contradictory vote passes, because it proves a lie. */
function reasonToDropLateVote(slot: Slot, from: ReplicaId, vote: Vote): DropReason | null {
  const { phase, prePrepare, committed } = slot;
  const earlier = earlierVote(slot, from, vote);
  if (earlier !== null) {
    if (earlier.message.digest !== vote.digest) return slot.accused.has(from) ? "conflicting-vote" : null;
    // If the first pre-prepare came without its batch, this copy might bring the batch.
    return vote.kind === "pre-prepare" && phase.name === "proposed" && phase.unproven === null ? null : "duplicate";
  }
  if (phase.name !== "prepared" || vote.digest !== prePrepare?.message.digest) return null;
  if (committed !== null) return "already-committed";
  return vote.kind === "prepare" ? "already-prepared" : null;
}

function earlierVote(slot: Slot, from: ReplicaId, { kind }: Vote): Signed<Vote> | null {
  if (kind === "pre-prepare") return slot.prePrepare;
  return (kind === "prepare" ? slot.prepares : slot.commits).get(from) ?? null;
}

/** Upon receiving <PRE-PREPARE, v, n, d> with a batch: record it, unless v and n already have a different digest (§4.2). */
export function onPrePrepare(r: ReplicaState, signed: Signed<PrePrepare>, from: ReplicaId): void {
  const { message, attachment } = signed;
  const slot = r.log.slot(message.seq);
  if (slot === null || provesLie(r, slot, from, signed)) return;
  const known = batchOf(slot, message.digest);
  if (known !== undefined) slot.batches.set(known.digest, known);
  // A resent pre-prepare omits a large batch, which this replica then fetches (hardening/retransmission.ts).
  if (known !== undefined || attachment === null) return acceptPrePrepare(r, slot, signed, null);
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
  for (const vote of [...slot.prepares.values(), ...slot.commits.values()]) showPrePrepare(r, slot, vote);
  r.touched.add(slot);
}

/** Upon receiving <PREPARE, v, n, d, i> or <COMMIT, v, n, d, i>: add it to the log. It can arrive before its pre-prepare (§4.2). */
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

/** The primary assigns the next sequence number to waiting requests, if the pipeline and the window have room (§4.2). */
export function propose(r: ReplicaState): void {
  if (!r.isPrimary || !r.inView || r.abstaining) return;
  while (r.lastAssigned - r.lastExecuted < r.config.pipelineDepth && r.lastAssigned < r.log.high) {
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
  if (!r.inView || slot.prePrepare === null) return;
  takeVouched(r, slot);
  const batch = batchOf(slot, slot.prePrepare.message.digest);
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
  invariant(r.log.low < seq && seq <= r.log.high, "a replica accepts pre-prepares only between the water marks");
  slot.phase = { name: "pre-prepared", prePrepare };
  // Store the batch in `batches` even if `slot.committed` has it, because a later view can propose it again.
  slot.batches.set(digest, batch);
  r.save({ kind: "accepted", prePrepare: claimOf(prePrepare), batch: batch.bytes }, { sync: r.isPrimary });
  if (r.abstaining || r.isPrimary || mightHavePrepared(r, seq)) return;
  invariant((slot.prepares.get(r.self)?.message.digest ?? digest) === digest, "a backup prepares one batch per view and number");
  const prepare = r.sign<Prepare>({ ...prePrepare.message, kind: "prepare" });
  slot.prepares.set(r.self, prepare);
  r.broadcast(prepare);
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
  if (r.abstaining) return;
  const { digest } = prePrepare.message;
  invariant((slot.commits.get(r.self)?.message.digest ?? digest) === digest, "a replica commits one batch per view and number");
  const commit = r.sign<Commit>({ ...prePrepare.message, kind: "commit" });
  slot.commits.set(r.self, commit);
  r.broadcast(commit);
}

/** `committed-local` holds once a prepared slot has a quorum of commits (§4.2). */
function enterCommitted(r: ReplicaState, slot: Slot, batch: Batch): void {
  const commits = committedBy(slot, batch.digest, r.system.quorum);
  if (commits !== null) slot.committed = { batch, view: r.view, commits, prepared: slot.certificate };
}
