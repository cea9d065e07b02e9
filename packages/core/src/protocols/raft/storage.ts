import { RecoveryError, type SavedState } from "../../runtime/replication/replica-base.ts";
import type { RaftRecord, Term } from "./messages.ts";
import { execute } from "./replication.ts";
import { install } from "./snapshot.ts";
import { entryRecord, type RaftState } from "./state.ts";

/** A record can occur twice, because each snapshot rewrites the log. @throws RecoveryError if the log is damaged */
export function recover(r: RaftState, saved: SavedState): void {
  const state = r.provenState(saved);
  if (state !== null) install(r, state, 0 as Term, 0 as Term);
  r.term = r.firstView;
  for (const record of r.savedRecords(saved)) apply(r, record);
  r.endReplay(saved, { kind: "amnesia" });
}

function apply(r: RaftState, record: RaftRecord): void {
  switch (record.kind) {
    case "term":
      // A second copy of an older record must not undo a vote.
      if (record.term < r.term || (record.term === r.term && record.votedFor === null)) return;
      r.term = record.term;
      r.votedFor = record.votedFor;
      return;
    case "snapshot":
      // The saved state does not contain the term of its last entry, so this record adds it.
      if (record.index === r.snapshot.seq && r.snapshotTerm === 0) install(r, r.snapshot, record.term, record.writtenIn);
      return;
    case "entry": {
      const { index, term, writtenIn } = record;
      if (index <= r.lastExecuted || r.log.termAt(index) === term) return;
      // A record from an earlier term than the end of the log is an outdated copy: its entry has been replaced since.
      if (writtenIn < r.log.writtenInAt(r.log.lastIndex)) return;
      const value = r.savedValue(record.value, `entry ${index}`);
      if (index > r.log.lastIndex + 1)
        throw new RecoveryError(`the log has a gap: entry ${index} follows entry ${r.log.lastIndex}`);
      r.log.put({ index, term, value, writtenIn });
      return;
    }
    case "committed":
      if (record.index > r.log.lastIndex)
        throw new RecoveryError(`entry ${r.log.lastIndex + 1} was committed, but is not in the log`);
      if (record.index > r.commitIndex) r.commitIndex = record.index;
      execute(r);
      return;
    case "leaves":
      return r.readLeaves(record.index, record.leaves);
    case "installed":
      if (record.index > r.lastExecuted) install(r, r.fetchedState(record.index, record.stateDigest), record.term, r.term);
  }
}

export function restate(r: RaftState): readonly RaftRecord[] {
  const index = r.snapshot.seq;
  return [
    ...(r.standing === "lost-votes" ? [{ kind: "amnesia" } as const] : []),
    { kind: "snapshot", index, term: r.snapshotTerm, writtenIn: r.log.writtenInAt(index) },
    { kind: "term", term: r.term, votedFor: r.votedFor },
    ...r.log.from(index + 1).map(entryRecord),
    { kind: "committed", index: r.commitIndex },
  ];
}
