import type { SeqNum } from "../../base/ids.ts";
import type { Value } from "../../runtime/replication/batch.ts";
import { startOf } from "../../runtime/replication/config.ts";
import { INTERVAL_TOO_SMALL, RecoveryError, type SavedState } from "../../runtime/replication/replica-base.ts";
import { finishSnapshot, installState, takeSnapshot } from "./hardening/catch-up.ts";
import { chosenRecord, executeNext } from "./learner.ts";
import type { Ballot, PaxosRecord } from "./messages.ts";
import { acceptedRecord, lead, type PaxosState } from "./state.ts";

type Numbers = Readonly<{ seq: SeqNum; ballot: Ballot }>;

/** Replays the log (§2.5). A restarted leader no longer leads. @throws RecoveryError if a record cannot be read */
export function recover(r: PaxosState, saved: SavedState): void {
  const state = r.provenState(saved);
  if (state !== null) installState(r, state);
  const first = r.firstView;
  r.promised = first;
  let isNew = r.lastExecuted === startOf(r.config) && !saved.lost;
  for (const record of r.savedRecords(saved)) {
    isNew = false;
    apply(r, record);
  }
  r.endReplay(saved, { kind: "amnesia" });
  // The first ballot needs no phase 1, because no ballot is lower.
  r.entered = isNew ? first : null;
  if (r.leader === r.self) lead(r, first, new Map());
}

function apply(r: PaxosState, record: PaxosRecord): void {
  if (record.kind === "ballot" || record.kind === "accepted") r.promised = Math.max(r.promised, record.ballot) as Ballot;
  switch (record.kind) {
    case "accepted":
      return restoreAccepted(r, record, r.savedValue(record.value, `instance ${record.seq}`));
    case "executed":
      return executeAgain(r, record, null);
    case "learned":
      return executeAgain(r, record, r.savedValue(record.value, `instance ${record.seq}`));
    case "leaves":
      return r.readLeaves(record.seq, record.leaves);
    case "installed":
      if (record.seq > r.lastExecuted) installState(r, r.fetchedState(record.seq, record.stateDigest));
  }
}

function restoreAccepted(r: PaxosState, { seq, ballot }: Numbers, value: Value): void {
  if (seq <= r.low) return;
  // The log is intact, but the checkpoint interval was larger when this record was written.
  if (seq > r.high) throw new RangeError(INTERVAL_TOO_SMALL);
  const instance = r.instances.at(seq);
  if (instance.accepted !== null && instance.accepted.ballot > ballot) return;
  instance.accepted = { ballot, value };
  instance.acceptors.add(r.self);
}

function executeAgain(r: PaxosState, { seq, ballot }: Numbers, learned: Value | null): void {
  if (seq <= r.lastExecuted) return;
  if (seq !== r.nextToExecute) throw new RecoveryError(`the log has a gap: instance ${seq} follows instance ${r.lastExecuted}`);
  const instance = r.instances.at(seq);
  const value = learned ?? instance.accepted?.value;
  if (value === undefined) throw new RecoveryError(`instance ${seq} was executed, but its value is not in the log`);
  instance.chosen = { ballot, value };
  executeNext(r);
  takeSnapshot(r);
  finishSnapshot(r, Number.POSITIVE_INFINITY);
}

export function restate(r: PaxosState): readonly PaxosRecord[] {
  const records: PaxosRecord[] = [];
  if (r.standing === "lost-votes") records.push({ kind: "amnesia" });
  records.push({ kind: "ballot", ballot: r.promised });
  for (const instance of r.instances.from((r.snapshot.seq + 1) as SeqNum)) {
    const { seq, accepted, chosen } = instance;
    if (accepted !== null && r.standing === "voting") records.push(acceptedRecord(seq, accepted));
    if (chosen !== null && seq <= r.lastExecuted) records.push(chosenRecord(r, instance, chosen));
  }
  return records;
}
