import type { SeqNum } from "../../base/ids.ts";
import type { Snapshot } from "../../state/store/trie.ts";
import type { Effect, SavedCheckpoint } from "../machine.ts";

/** Entries must stay in order, because a checkpoint replaces all earlier entries. */
export type LogEntry = Extract<Effect, { kind: "persist" | "checkpoint-stable" }>;

/**
 * A replica's log consists of the state at a stable checkpoint, and of segments. Each stable checkpoint begins a new
 * segment, which repeats the records that recovery still needs. Older segments are removed only after a newer state has
 * been saved. So a crash at any point leaves a saved state and all records since that state.
 */
export type LogChange = Readonly<
  | { kind: "append"; records: readonly Uint8Array[]; sync: boolean }
  | { kind: "begin-segment"; seq: SeqNum; records: readonly Uint8Array[] }
  /**
   * Replaces the saved state atomically.
   * With `isFetched`, the old state also stays on disk, until `use-fetched` follows.
   */
  | { kind: "save-state"; seq: SeqNum; root: Snapshot; isFetched: boolean }
  | { kind: "use-fetched"; seq: SeqNum }
  | { kind: "remove-segments"; before: SeqNum }
>;

/**
 * The changes that make `entries` durable.
 * Earlier records don't lead to a fetched state, so it is saved before its segment begins.
 */
export function changesFor(entries: readonly LogEntry[]): readonly LogChange[] {
  const at = entries.findLastIndex(({ kind }) => kind === "checkpoint-stable");
  const checkpoint = entries[at];
  if (checkpoint?.kind !== "checkpoint-stable") {
    const sync = entries.some((entry) => entry.kind === "persist" && entry.sync);
    return [{ kind: "append", records: recordsIn(entries), sync }];
  }
  const { seq, state: root, records } = checkpoint;
  // Records after a fetched state don't apply to the old state, so the old segment must not get them.
  // The last checkpoint repeats those that are still needed.
  const fetchedAt = entries.findIndex((entry) => entry.kind === "checkpoint-stable" && entry.isFetched === true);
  const isFetched = fetchedAt >= 0;
  const before = recordsIn(entries.slice(0, isFetched ? fetchedAt : at));
  // Without a sync, a crash could lose these records but keep the new segment.
  const changes: LogChange[] = [{ kind: "append", records: before, sync: true }];
  if (isFetched) changes.push({ kind: "save-state", seq, root, isFetched });
  changes.push({ kind: "begin-segment", seq, records: [...records, ...recordsIn(entries.slice(at + 1))] });
  if (isFetched) changes.push({ kind: "use-fetched", seq }, { kind: "remove-segments", before: seq });
  return changes;
}

/**
 * For a checkpoint without `isFetched`.
 * The records on disk lead to its state, so the driver can save the state in the background.
 */
export function changesToSave({ seq, state: root }: Pick<SavedCheckpoint, "seq" | "state">): readonly LogChange[] {
  return [
    { kind: "save-state", seq, root, isFetched: false },
    { kind: "remove-segments", before: seq },
  ];
}

/** After a crash, a fetched state counts only if its segment has begun. */
export function isInUse(fetched: number, segments: readonly number[]): boolean {
  return segments.includes(fetched);
}

function recordsIn(entries: readonly LogEntry[]): readonly Uint8Array[] {
  return entries.flatMap((entry) => (entry.kind === "persist" ? [entry.record] : []));
}
