import type { Digest, SeqNum } from "../../base/ids.ts";
import { takeCheckpoint } from "../../runtime/recovery/checkpoint.ts";
import { beginWith, endRecovery, replayState } from "../../runtime/recovery/storage.ts";
import { type Batch, readBatch } from "../../runtime/replication/batch.ts";
import { epochOf } from "../../runtime/replication/epochs.ts";
import { INTERVAL_TOO_SMALL, RecoveryError, type SavedState } from "../../runtime/replication/replica-base.ts";
import { trust } from "./certificates.ts";
import { enterEpoch } from "./hardening/catch-up.ts";
import type { Slot } from "./log.ts";
import { claimOf, type PbftRecord, recordCodec } from "./messages.ts";
import { enterPrePrepared, enterPrepared, executeBatch, executedRecord } from "./normal-case.ts";
import type { ReplicaState } from "./state.ts";
import { installNewView, leaveView } from "./view-change.ts";

const AMNESIA = { kind: "amnesia", unused: 0 as SeqNum } as const;

/**
 * The replica signs its votes again and gets the same signatures, because Ed25519 is deterministic.
 * @throws RecoveryError if records are missing, cannot be read or contradict the saved state
 */
export function recover(r: ReplicaState, saved: SavedState): void {
  beginWith(r, saved, recordCodec);
  for (const record of r.savedRecords(saved)) replay(r, record);
  const slots = r.log.slots();
  r.lastAssigned = Math.max(r.lastAssigned, r.lastExecuted, lastProposed(slots)) as SeqNum;
  r.preparedBefore = lastPrepared(slots);
  r.touched.clear();
  for (const slot of slots) r.touched.add(slot);
  r.endReplay(saved, AMNESIA);
  if (saved.powerFailed === true && r.inView) {
    // No forgotten prepare is above H, because the replica syncs each stable checkpoint before H moves.
    r.forgotten = { view: r.view, seq: r.high };
    r.save({ kind: "prepares-forgotten", ...r.forgotten });
  }
  endRecovery(r);
}

/** A restarted primary continues after this number, because it must not assign a number twice in a view (§4.2). */
function lastProposed(slots: readonly Slot[]): SeqNum {
  return slots.findLast(({ prePrepare }) => prePrepare !== null)?.seq ?? (0 as SeqNum);
}

function lastPrepared(slots: readonly Slot[]): SeqNum {
  return slots.findLast(({ certificate }) => certificate !== null)?.seq ?? (0 as SeqNum);
}

function replay(r: ReplicaState, record: PbftRecord): void {
  switch (record.kind) {
    case "accepted":
    case "prepared":
      return voteAgain(r, record);
    case "executed":
      return executeAgain(r, record);
    case "batch": {
      const digest = r.ports.hash(record.batch);
      slotAgain(r, record.seq)?.batches.set(digest, batchIn(r, record, digest));
      return;
    }
    case "stable":
    case "leaves":
    case "installed":
      return replayState(r, record);
    case "view-change":
      leaveView(r, record.viewChange.message.newView);
      r.viewChanges.set(r.self, trust(record.viewChange));
      return;
    case "new-view":
      return installNewView(r, trust(record.newView));
    case "prepares-forgotten":
      r.forgotten = { view: record.view, seq: record.seq };
      return;
    case "decided": {
      const slot = slotAgain(r, record.seq);
      if (slot !== null) slot.committed = { batch: batchIn(r, record), view: record.view, commits: [], prepared: null };
      r.catchUp.writtenEnd = record.seq;
    }
  }
}

/** If `seq` is above the window, somebody has reduced the checkpoint interval, and votes would be lost. */
function slotAgain(r: ReplicaState, seq: SeqNum): Slot | null {
  if (seq > r.high) throw new RangeError(INTERVAL_TOO_SMALL);
  return r.log.slot(seq);
}

/** If the vote's view has ended, restores only the batch and the certificate, which a new-view can still need. */
function voteAgain(r: ReplicaState, record: PbftRecord & { kind: "accepted" | "prepared" }): void {
  const { view, seq, digest } = record.prePrepare.message;
  const slot = slotAgain(r, seq);
  if (slot === null || epochOf(view) < r.state.epoch.number) return;
  const isCurrent = view === r.view && r.inView;
  if (record.kind === "accepted") {
    const batch = slot.batches.get(digest) ?? batchIn(r, { ...record, seq }, digest);
    if (isCurrent) enterPrePrepared(r, slot, trust(record.prePrepare), batch);
    slot.batches.set(batch.digest, batch);
  } else {
    slot.certificate = { prePrepare: record.prePrepare, prepares: record.prepares };
    if (isCurrent) enterPrepared(r, slot, slot.certificate);
  }
}

function executeAgain(r: ReplicaState, record: PbftRecord & { kind: "executed" }): void {
  const { seq, view, commits } = record;
  if (seq <= r.lastExecuted) return;
  if (seq !== r.nextToExecute) throw new RecoveryError(`the log has a gap: sequence number ${seq} follows ${r.lastExecuted}`);
  const slot = slotAgain(r, seq);
  const accepted = record.batch.length === 0 ? slot?.batches.get(commits[0]?.message.digest as Digest) : undefined;
  const batch = accepted ?? batchIn(r, record);
  if (slot !== null) {
    const prepared = slot.certificate?.prePrepare.message.view === view ? slot.certificate : null;
    slot.committed = { batch, view, commits, prepared };
  }
  const outcome = executeBatch(r, seq, batch);
  r.emit({ kind: "executed", seq, view, digest: batch.digest, ...outcome });
  enterEpoch(r);
  takeCheckpoint(r);
}

function batchIn(r: ReplicaState, record: { seq: SeqNum; batch: Uint8Array }, digest = r.ports.hash(record.batch)): Batch {
  const batch = readBatch(record.batch, digest);
  if (batch === null) throw new RecoveryError(`the batch of sequence number ${record.seq} in the log cannot be read`);
  return batch;
}

/** These records and the state at the stable checkpoint replace the log on disk (§4.3). */
export function restate(r: ReplicaState): readonly PbftRecord[] {
  const records: PbftRecord[] = [];
  if (r.standing === "lost-votes") records.push(AMNESIA);
  records.push({ kind: "stable", checkpoints: r.stable.certificate });
  if (r.forgotten !== null && r.forgotten.seq > r.stable.seq) records.push({ kind: "prepares-forgotten", ...r.forgotten });
  const slots = r.log.slots();
  const { start } = r.state.epoch;
  // The epoch began after batch `start`.
  // Replaying these records enters the epoch, so they must come before the epoch's votes.
  for (const { seq, committed } of slots) if (committed !== null && seq <= start) records.push(executedRecord(seq, committed));
  const localViewChange = r.viewChanges.get(r.self);
  if (r.inView && r.newView !== null) records.push({ kind: "new-view", newView: claimOf(r.newView) });
  if (!r.inView && localViewChange !== undefined) records.push({ kind: "view-change", viewChange: claimOf(localViewChange) });
  return [...records, ...slots.filter(({ seq }) => seq > start).flatMap((slot) => slotRecords(r, slot))];
}

function slotRecords(r: ReplicaState, slot: Slot): PbftRecord[] {
  const { seq, prePrepare, batch, certificate, committed } = slot;
  const written = [...slot.batches.values()].filter((each) => each !== batch);
  const records = written.map(({ bytes }): PbftRecord => ({ kind: "batch", seq, batch: bytes }));
  if (prePrepare !== null && batch !== undefined && slot.phase.name !== "proposed") {
    records.push({ kind: "accepted", prePrepare: claimOf(prePrepare), batch: batch.bytes });
    written.push(batch);
  }
  if (certificate !== null) records.push({ kind: "prepared", ...certificate });
  if (committed === null) return records;
  if (seq <= r.lastExecuted) records.push(executedRecord(seq, committed, written.includes(committed.batch)));
  else if (seq === r.catchUp.writtenEnd)
    records.push({ kind: "decided", seq, view: committed.view, batch: committed.batch.bytes });
  return records;
}
