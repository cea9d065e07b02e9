import type { ReplicaId, SeqNum, View } from "../../base/ids.ts";
import { primaryOf } from "../../base/quorum.ts";
import { checkCheckpoints, isProven } from "../../runtime/recovery/messages.ts";
import { startOf } from "../../runtime/replication/config.ts";
import { epochOf } from "../../runtime/replication/epochs.ts";
import { isCopy } from "../../runtime/replication/messages.ts";
import { requestKey } from "../../runtime/replication/request-pool.ts";
import { isPrepared, isVoteFor, trust } from "./certificates.ts";
import type { DropReason } from "./drop-reasons.ts";
import type { Claimed, NewView, PrePrepare, ViewChange } from "./messages.ts";
import type { ReplicaState } from "./state.ts";

/** The set V of §4.4. It must not be empty. */
type ViewChanges = readonly { readonly message: ViewChange }[];

/** The view-change whose C proves min-s, the latest stable checkpoint in V (§4.4). */
export function proofOfMin(V: ViewChanges): ViewChange {
  return V.map(({ message }) => message).reduce((best, each) => (each.stableSeq > best.stableSeq ? each : best));
}

/**
 * min-s of §4.4.
 * Unlike in the paper, it is at least the start of the epoch (replication/epochs.ts): earlier numbers are decided.
 */
export function minSeq(r: ReplicaState, V: ViewChanges): SeqNum {
  return Math.max(proofOfMin(V).stableSeq, r.state.epoch.start) as SeqNum;
}

/**
 * §4.4: computes O from valid view-changes.
 * If you change this rule, also change its copies: `beginningOf` in pbft.ts, and `orderFrom` in
 * observe/src/checkers/pbft/new-view.ts. The checker has a copy, because it must not trust this code.
 */
export function computeO(r: ReplicaState, view: View, V: ViewChanges): readonly PrePrepare[] {
  const min = minSeq(r, V);
  /** §4.4, case 1 for O: the certificate from the highest view wins. */
  const chosen = new Map<SeqNum, PrePrepare>();
  for (const { prePrepare } of V.flatMap(({ message }) => message.prepared)) {
    const { seq, view } = prePrepare.message;
    const best = chosen.get(seq);
    if (seq > min && (best === undefined || view > best.view)) chosen.set(seq, prePrepare.message);
  }
  const maxSeq = Math.max(min, ...chosen.keys());
  const O: PrePrepare[] = [];
  // A gap gets the null request (§4.4, case 2 for O).
  for (let seq = (min + 1) as SeqNum; seq <= maxSeq; seq++)
    O.push({ kind: "pre-prepare", view, seq, digest: chosen.get(seq)?.digest ?? r.nullBatch.digest });
  return O;
}

/**
 * §4.4: C must prove the stable checkpoint.
 * P must have certificates from earlier views of this epoch, in order and in the window.
 */
export function whyNotValid(r: ReplicaState, message: ViewChange): DropReason | null {
  const { newView, stableSeq, checkpoints, prepared } = message;
  const isFirst = stableSeq === startOf(r.config);
  const isStable = isFirst ? checkpoints.length === 0 : checkCheckpoints(r, checkpoints)?.seq === stableSeq;
  if (!isStable) return "view-change-bad-checkpoints";
  let last = Math.max(stableSeq, r.state.epoch.start);
  for (const { prePrepare } of prepared) {
    const { seq, view } = prePrepare.message;
    if (seq <= last || seq > stableSeq + r.window) return "view-change-out-of-order";
    if (view >= newView || epochOf(view) !== epochOf(newView)) return "view-change-bad-certificate";
    last = seq;
  }
  return prepared.every((certificate) => isPrepared(r.voteVerifier, certificate)) ? null : "view-change-bad-certificate";
}

/** V must be a quorum of valid view-changes. The primary must have signed O, and O must follow from V (§4.4). */
export function checkNewView(r: ReplicaState, { view, viewChanges, prePrepares }: NewView): DropReason | null {
  const signers = new Set(viewChanges.map(({ signerId }) => signerId));
  if (signers.size !== viewChanges.length || signers.size < r.system.quorum) return "new-view-not-a-quorum";
  const unknown = viewChanges.filter((claim) => !isCopy(claim, r.viewChanges.get(claim.signerId as ReplicaId)));
  // Check the signatures of the view-changes before their content, which can contain hundreds of signatures.
  const areValid =
    viewChanges.every(({ message }) => message.newView === view) &&
    unknown.every((claim) => isProven(r, claim)) &&
    unknown.every(({ message }) => whyNotValid(r, message) === null);
  if (!areValid) return "new-view-bad-view-change";
  const O = computeO(r, view, viewChanges);
  const primary = primaryOf(view, r.system);
  const isRight = (claim: Claimed<PrePrepare>, i: number) =>
    claim.signerId === primary && isVoteFor(claim, O[i] as PrePrepare) && isProven(r, claim);
  return prePrepares.length === O.length && prePrepares.every(isRight) ? null : "new-view-wrong-pre-prepares";
}

/** Accepts the pre-prepares in O that are inside the window (§4.4). Higher ones must wait until the window moves. */
export function acceptProposals(r: ReplicaState): void {
  for (const claim of r.newView?.message.prePrepares ?? []) {
    const { seq, digest } = claim.message;
    const slot = r.log.slot(seq);
    if (slot === null || slot.phase.name !== "empty") continue;
    slot.phase = { name: "proposed", prePrepare: trust(claim), unproven: null };
    r.touched.add(slot);
    if (digest === r.nullBatch.digest) slot.batches.set(digest, r.nullBatch);
    // This replica will not execute this number again.
    // So if requests of this batch still wait, they must stay free for another batch.
    if (seq <= r.lastExecuted) continue;
    for (const request of slot.batch?.commands ?? []) r.pool.markProposed(requestKey(request));
  }
}
