import type { ReplicaId, SeqNum, View } from "../../base/ids.ts";
import { invariant } from "../../base/invariant.ts";
import type { Signed } from "../../base/messages.ts";
import { primaryOf } from "../../base/quorum.ts";
import { noteStable } from "../../runtime/recovery/checkpoint.ts";
import { checkCheckpoints } from "../../runtime/recovery/messages.ts";
import { epochOf } from "../../runtime/replication/epochs.ts";
import { viewReasonText } from "../../runtime/trace/view-reasons.ts";
import type { DropReason } from "./drop-reasons.ts";
import { fetchMissingBatches, fetchNamedBatches, withKnownBatches } from "./hardening/retransmission.ts";
import { sendNewView, wholeNewView } from "./hardening/short-new-view.ts";
import { beginTimeout } from "./hardening/view-change-timer.ts";
import { claimOf, type NewView, type ShortNewView, type ViewChange } from "./messages.ts";
import { acceptProposals, checkNewView, computeO, minSeq, proofOfMin, whyNotValid } from "./new-view.ts";
import { relayWaiting } from "./request.ts";
import type { ReplicaState } from "./state.ts";

/** Broadcasts <VIEW-CHANGE, v+1, n, C, P, i>. From now on this replica accepts nothing in the old view (§4.4). */
function startViewChange(r: ReplicaState, target: View, because: string): void {
  // A view change cannot lead into the next epoch (replication/epochs.ts).
  // An epoch has a million views, so they don't run out in practice.
  if (epochOf(target) > r.state.epoch.number) return;
  if (!hasResigned(r)) r.viewTimer.failedViews += 1;
  leaveView(r, target);
  const signed = r.sign<ViewChange>({
    kind: "view-change",
    newView: target,
    stableSeq: r.stable.seq,
    checkpoints: r.stable.certificate,
    prepared: r.log.slots().flatMap(({ certificate }) => certificate ?? []),
  });
  r.save({ kind: "view-change", viewChange: claimOf(signed) });
  r.viewChanges.set(r.self, signed);
  for (const [replica, each] of r.viewChanges) if (each.message.newView < target) r.viewChanges.delete(replica);
  r.broadcast(signed);
  r.emit({ kind: "view-change-started", view: target, because });
}

/**
 * A primary that is about to stop asks for the next view.
 * Unlike in the paper, its backups then follow at once (`hasResigned`).
 * A lying primary gains nothing from this rule, because it could also end its view by staying silent.
 */
export function handOver(r: ReplicaState): void {
  if (r.inView && r.isPrimary && r.standing === "voting") giveUp(r, viewReasonText({ kind: "stops" }));
}

export function giveUp(r: ReplicaState, because: string | null): void {
  if (because !== null) startViewChange(r, (r.view + 1) as View, because);
}

export function leaveView(r: ReplicaState, target: View): void {
  invariant(target >= r.view, "a replica never returns to an earlier view");
  r.view = target;
  r.inView = false;
  r.newView = null;
  r.askedForView.clear();
  r.log.clearVotes();
}

function whyNotEnter(r: ReplicaState, view: View): DropReason | null {
  if (view < r.view || (view === r.view && r.inView)) return "view-old";
  return epochOf(view) > r.state.epoch.number ? "view-ahead" : null;
}

export function reasonToDropViewChange(r: ReplicaState, { newView }: ViewChange, from: ReplicaId): DropReason | null {
  const earlier = r.viewChanges.get(from)?.message.newView ?? -1;
  if (newView < earlier) return "view-old";
  return whyNotEnter(r, newView) ?? (newView === earlier ? "duplicate" : null);
}

/** Keeps only each replica's latest valid view-change, so that a liar cannot fill the memory. */
export function onViewChange(r: ReplicaState, signed: Signed<ViewChange>, from: ReplicaId): void {
  const reason = whyNotValid(r, signed.message);
  if (reason !== null) return r.drop(signed.signer, "view-change", reason);
  r.viewChanges.set(from, signed);
  joinViewChange(r);
  completeNewView(r);
}

function hasResigned({ inView, view, viewChanges, primary }: ReplicaState): boolean {
  return inView && viewChanges.get(primary)?.message.newView === view + 1;
}

/**
 * If f+1 replicas ask for later views, at least one is correct.
 * So this replica joins the lowest of these views (§4.5.2).
 */
function joinViewChange(r: ReplicaState): void {
  if (r.standing !== "voting") return;
  if (hasResigned(r)) return giveUp(r, viewReasonText({ kind: "primary-stops", replica: r.primary }));
  const later = laterViews(r);
  if (later.length < r.system.weakQuorum) return;
  const smallest = Math.min(...later) as View;
  startViewChange(r, smallest, viewReasonText({ kind: "others-ask", count: later.length, view: smallest }));
}

function laterViews(r: ReplicaState): readonly View[] {
  return [...r.viewChanges.values()].map(({ message }) => message.newView).filter((view) => view > r.view);
}

/** Once the primary of the next view has a quorum of view-changes, it broadcasts <NEW-VIEW, v+1, V, O> (§4.4). */
export function announceNewView(r: ReplicaState): void {
  if (r.inView || !r.isPrimary || r.standing !== "voting") return;
  const votes = votesForView(r);
  if (votes.length < r.system.quorum) return;
  const V = withKnownBatches(r, votes);
  if (V.length < r.system.quorum) return;
  const signed = r.sign<NewView>({
    kind: "new-view",
    view: r.view,
    viewChanges: V.map(claimOf),
    prePrepares: computeO(r, r.view, V).map((prePrepare) => claimOf(r.sign(prePrepare))),
  });
  r.save({ kind: "new-view", newView: claimOf(signed) });
  sendNewView(r, signed);
  enterView(r, signed);
}

/**
 * The next primary fetches the batches that view-changes name, because `announceNewView` ignores a view-change with a
 * missing batch.
 */
export function prepareNewView(r: ReplicaState): void {
  const votes = votesForView(r);
  if (!r.inView && r.isPrimary && votes.length >= r.system.quorum) fetchNamedBatches(r, votes);
}

function votesForView(r: ReplicaState): readonly Signed<ViewChange>[] {
  const votes = [...r.viewChanges.values()].filter(({ message }) => message.newView === r.view);
  return votes.sort((a, b) => a.signer.id - b.signer.id);
}

export function reasonToDropNewView(r: ReplicaState, { view }: NewView | ShortNewView, from: ReplicaId): DropReason | null {
  return whyNotEnter(r, view) ?? (from === primaryOf(view, r.system) ? null : "new-view-not-from-primary");
}

/** Upon receiving <NEW-VIEW, v+1, V, O>: check it and enter the view (§4.4), even without having sent a view-change. */
export function onNewView(r: ReplicaState, signed: Signed<NewView>): void {
  const reason = checkNewView(r, signed.message);
  if (reason !== null) return r.drop(signed.signer, "new-view", reason);
  r.save({ kind: "new-view", newView: claimOf(signed) });
  enterView(r, signed);
}

export function onShortNewView(r: ReplicaState, signed: Signed<ShortNewView>): void {
  r.shortNewView = signed;
  completeNewView(r);
}

function completeNewView(r: ReplicaState): void {
  const signed = wholeNewView(r);
  if (signed !== null && whyNotEnter(r, signed.message.view) === null) onNewView(r, signed);
}

/** §4.4: takes the proof of min-s and the pre-prepares in O from the new-view. */
function enterView(r: ReplicaState, signed: Signed<NewView>): void {
  const proof = checkCheckpoints(r, proofOfMin(signed.message.viewChanges).checkpoints);
  if (proof !== null) noteStable(r, proof);
  installNewView(r, signed);
  r.emit({ kind: "view-entered", view: r.view, primary: r.primary });
  relayWaiting(r);
  fetchMissingBatches(r);
}

export function installNewView(r: ReplicaState, signed: Signed<NewView>): void {
  const { view, viewChanges, prePrepares } = signed.message;
  // Keep the votes for this view, which can arrive before its new-view.
  if (r.view !== view) leaveView(r, view);
  r.inView = true;
  r.newView = signed;
  r.shortNewView = null;
  r.askedForView.clear();
  r.minSeq = minSeq(r, viewChanges);
  const hasNoGaps = prePrepares.every(({ message }, i) => message.seq === r.minSeq + 1 + i);
  invariant(hasNoGaps, "O has one pre-prepare for each number from min-s + 1 to max-s");
  for (const [replica, { message }] of r.viewChanges) if (message.newView <= view) r.viewChanges.delete(replica);
  beginTimeout(r);
  acceptProposals(r);
  const maxSeq = prePrepares.at(-1)?.message.seq ?? r.minSeq;
  r.lastAssigned = Math.max(maxSeq, r.lastExecuted) as SeqNum;
}
