import type { ReplicaId, SeqNum } from "../../ids.js";
import type { Signed } from "../../machine.js";
import { giveUpOn, isAwaited, noteAnswer } from "../../recovery/asking.js";
import { answerPull, keepLatest, pullFrom } from "../../recovery/catch-up.js";
import type { StableCheckpoint } from "../../recovery/proofs.js";
import { readBatch } from "../../replication/batch.js";
import { proposalBytesMax } from "../../replication/config.js";
import { epochOf } from "../../replication/epochs.js";
import { committedIn } from "../certificates.js";
import type { DropReason } from "../drop-reasons.js";
import type { Committed, FetchCommitted } from "../messages.js";
import type { ReplicaState } from "../state.js";

// PBFT's messages for recovery/catch-up.ts. A quorum of commits proves each batch.

export function askForCommitted(r: ReplicaState, source: ReplicaId): void {
  r.catchUp.unconfirmed.clear();
  r.send(source, r.sign({ kind: "fetch-committed", from: r.nextToExecute }));
}

export function continueCatchUp(r: ReplicaState): void {
  const { pull } = r.catchUp;
  if (pull !== null && pull.upTo !== null && pull.upTo <= r.lastExecuted) pullFrom(r, pull.source);
}

export function keepBatches(r: ReplicaState, checkpoint: StableCheckpoint): void {
  for (const { seq, committed } of r.log.slots())
    if (committed !== null && seq <= checkpoint.seq) r.catchUp.kept.set(seq, { ...committed, prepared: null });
  keepLatest(r, checkpoint);
}

export function onFetchCommitted(r: ReplicaState, { message: { from } }: Signed<FetchCommitted>, asker: ReplicaId): void {
  const committedAt = (seq: SeqNum) => r.catchUp.kept.get(seq) ?? r.log.peek(seq)?.committed;
  answerPull(r, asker, from, committedAt, ({ batch, commits }, seq, last) => {
    const proven = r.config.macs === true ? [] : commits;
    r.send(asker, r.sign({ kind: "committed", seq, commits: proven, last }, batch.bytes));
  });
}

export function reasonToDropCommitted(r: ReplicaState, { seq }: Committed, from: ReplicaId): DropReason | null {
  if (seq <= r.lastExecuted || r.log.peek(seq)?.committed) return "already-committed";
  return seq > r.log.high && !isAwaited(r, from) ? "above-window" : null;
}

/** Accepts a batch whose commits are from any view of this epoch (replication/epochs.ts). */
export function onCommitted(r: ReplicaState, { signer, message, attachment }: Signed<Committed>, from: ReplicaId): void {
  const { seq, commits, last } = message;
  const pull = r.catchUp.pull?.source === from ? r.catchUp.pull : null;
  const slot = r.log.slot(seq);
  if (slot === null) {
    // The rest of the answer is above H, too. So stop waiting for it.
    if (pull !== null) pull.upTo = r.log.high;
    return r.drop(signer, "committed", "above-window");
  }
  const refuse = (reason: DropReason) => {
    if (pull !== null) giveUpOn(r, from);
    r.drop(signer, "committed", reason);
  };
  if (attachment === null) return refuse("batch-missing");
  if (attachment.length > proposalBytesMax(r.config)) return refuse("batch-too-large");
  const digest = r.ports.hash(attachment);
  const view = committedIn(r, commits, seq, digest);
  if (view === null) return refuse("committed-bad-certificate");
  // Another replica might have joined again, and begun an epoch that this replica does not know yet.
  if (epochOf(view) !== r.state.epoch.number) return r.drop(signer, "committed", view < r.view ? "view-old" : "view-ahead");
  const batch = readBatch(attachment, digest);
  if (batch === null) return refuse("batch-malformed");
  slot.committed = { batch, view, commits, prepared: null };
  noteAnswer(r, from);
  if (pull === null) return;
  r.catchUp.isGone = false;
  if (last) pull.upTo = seq;
}
