import type { SeqNum } from "../ids.js";
import { readValue, type Value } from "../replication/batch.js";
import { startOf } from "../replication/config.js";
import { firstViewOf } from "../replication/epochs.js";
import { INTERVAL_TOO_SMALL, RecoveryError, type SavedState } from "../replication/replica-base.js";
import { finishSnapshot, installState, takeSnapshot } from "./hardening/catch-up.js";
import { chosenRecord, executeNext } from "./learner.js";
import type { Ballot } from "./messages.js";
import type { PaxosRecord } from "./records.js";
import { acceptedRecord, lead, type PaxosState } from "./state.js";

/** §2.5. A restarted leader no longer leads. @throws RecoveryError if a record cannot be read */
export function recover(r: PaxosState, saved: SavedState): void {
  const state = r.provenState(saved);
  if (state !== null) installState(r, state);
  const first = firstViewOf(r.state.epoch.number, r.system.replicas);
  r.promised = first;
  let isNew = r.lastExecuted === startOf(r.config) && !saved.lost;
  for (const record of r.savedRecords(saved)) {
    isNew = false;
    apply(r, record);
  }
  r.noteLoss(saved, { kind: "amnesia" });
  // The first ballot needs no phase 1, because no ballot is lower.
  r.entered = isNew ? first : null;
  if (r.leader === r.self) lead(r, first, new Map());
}

function apply(r: PaxosState, record: PaxosRecord): void {
  switch (record.kind) {
    case "ballot":
      r.promised = Math.max(r.promised, record.ballot) as Ballot;
      return;
    case "accepted": {
      const { seq, ballot } = record;
      const value = writtenValue(r, record);
      r.promised = Math.max(r.promised, ballot) as Ballot;
      if (seq <= r.low) return;
      // The log is intact, but the checkpoint interval was larger when this record was written.
      if (seq > r.high) throw new RangeError(INTERVAL_TOO_SMALL);
      const instance = r.instances.at(seq);
      if (instance.accepted !== null && instance.accepted.ballot > ballot) return;
      instance.accepted = { ballot, value };
      instance.acceptors.add(r.self);
      return;
    }
    case "executed":
    case "learned": {
      const { seq, ballot } = record;
      const learned = record.kind === "learned" ? writtenValue(r, record) : null;
      if (seq <= r.lastExecuted) return;
      if (seq !== r.nextToExecute)
        throw new RecoveryError(`the log has a gap: instance ${seq} follows instance ${r.lastExecuted}`);
      const instance = r.instances.at(seq);
      const value = learned ?? instance.accepted?.value ?? null;
      if (value === null) throw new RecoveryError(`instance ${seq} was executed, but its value is not in the log`);
      instance.chosen = { ballot, value };
      executeNext(r);
      takeSnapshot(r);
      finishSnapshot(r, Number.POSITIVE_INFINITY);
      return;
    }
    case "leaves":
      return r.readLeaves(record.seq, record.leaves);
    case "installed": {
      const { seq, stateDigest } = record;
      if (seq <= r.lastExecuted) return;
      const snapshot = r.readState(seq, stateDigest);
      if (snapshot === null)
        throw new RecoveryError(`the fetched snapshot at instance ${seq} in the log does not match the installed one`);
      return installState(r, snapshot);
    }
  }
}

function writtenValue(r: PaxosState, { seq, value }: Extract<PaxosRecord, { kind: "accepted" | "learned" }>): Value {
  const read = readValue(value, r.ports);
  if (read === null) throw new RecoveryError(`the value of instance ${seq} in the log cannot be read`);
  return read;
}

export function restate(r: PaxosState): readonly PaxosRecord[] {
  const records: PaxosRecord[] = [];
  if (r.lostDisk) records.push({ kind: "amnesia" });
  records.push({ kind: "ballot", ballot: r.promised });
  for (const instance of r.instances.from((r.snapshot.seq + 1) as SeqNum)) {
    const { seq, accepted, chosen } = instance;
    if (accepted !== null && !r.abstaining) records.push(acceptedRecord(seq, accepted));
    if (chosen !== null && seq <= r.lastExecuted) records.push(chosenRecord(r, instance, chosen));
  }
  return records;
}
