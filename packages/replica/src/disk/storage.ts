import { randomInt } from "node:crypto";
import { existsSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { numbersIn, syncFolder } from "@bft/basics/files";
import {
  changesFor,
  changesToSave,
  isInUse,
  type LogChange,
  type LogEntry,
  type SavedCheckpoint,
  type SavedState,
  type SeqNum,
  type SessionId,
} from "@bft/core";
import { afterwards, type DurableLog, type Work } from "@bft/net";
import type { Durability } from "./durable-log.ts";
import { makesRoom } from "./ring.ts";
import { type FoundLog, SegmentedLog, segmentPath, segmentsIn } from "./segmented-log.ts";
import { readOwnState, writeState } from "./state-file.ts";

const STATE = "state";
const FETCHED_STATE = /^fetched-(\d+)$/;

/** A checkpoint saves the state once the new records reach this fraction of its size. */
const SAVE_AT_PART = 1 / 8;
const SAVE_AT_CHECKPOINTS = 64;
/** A restart has to repeat all execution since the last save. */
const SAVE_AT_EXECUTED_MS = 2_000;

export interface StorageOptions {
  readonly folder: string;
  readonly durability: Durability;
  readonly executedMs: () => number;
  readonly onError: (error: unknown) => void;
  /** Returns the state to start from if none was saved. */
  readonly initial: () => SavedState["state"];
  /**
   * The sequence number at which this cluster began. Earlier releases gave the first segment this number instead of 0.
   */
  readonly start: number;
  /**
   * The size of the state that the replica saved before the members changed.
   * It serves as `stateBytes` until the first save.
   */
  readonly earlierBytes?: number;
  /** True if the replica has forgotten its votes, and the log doesn't say so yet. */
  readonly lost: boolean;
  readonly onLossWritten?: () => void;
  readonly onSaved?: () => void;
}

/** The saved state, and the checkpoint `from` which the records follow it. */
function stateIn({ folder, initial, start, lost }: StorageOptions) {
  const fetched = fetchedInUse(folder);
  const state = readOwnState(join(folder, fetched === null ? STATE : `fetched-${fetched}`));
  const first = existsSync(segmentPath(folder, 0)) ? 0 : start;
  function savedWith({ records, powerFailed }: FoundLog): SavedState {
    const begins = state === null ? initial() : { seq: state.seq as SeqNum, root: state.root };
    return { state: begins, records, lost, powerFailed, session: randomInt(1, 2 ** 48 - 1) as SessionId };
  }
  return { fetched, state, from: state?.seq ?? first, savedWith };
}

/** The folder of a replica's log. Carries out the changes that core/src/runtime/start-up/log.ts describes. */
export class Storage implements DurableLog {
  readonly #options: StorageOptions;
  readonly #log: SegmentedLog;
  #mustWriteLoss: boolean;
  stateBytes: number;
  /** These three values say what has happened since the last save. */
  #recordBytes = 0;
  #checkpoints = 0;
  #executedMs = 0;
  #saving: Promise<void> | null = null;
  readonly #closing = new AbortController();
  waitedMs = 0;

  /**
   * Changes no file until `recover` has returned, so a start that it refuses leaves the folder as it was.
   * @throws DamageError, a system error, or the errors of `recover`
   */
  static open<Recovered>(options: StorageOptions, recover: (saved: SavedState, records: number) => Recovered) {
    const { folder, durability } = options;
    const { fetched, state, from, savedWith } = stateIn(options);
    let started!: Readonly<{ saved: SavedState; recovered: Recovered }>;
    const { log, records, tornBytes } = SegmentedLog.open(folder, from, durability, (found) => {
      const saved = savedWith(found);
      started = { saved, recovered: recover(saved, found.records.count) };
      // The segments before a fetched state go next, so that state must be in its place now.
      finishSaving(folder, fetched);
    });
    const storage = new Storage(options, state?.bytes ?? options.earlierBytes ?? 0, log);
    // Count the old records too, or the log of a replica that often restarts could grow forever.
    storage.#recordBytes = records.bytes;
    return { storage, ...started, tornBytes };
  }

  /** What a start would find. It changes no file. @throws DamageError or a system error */
  static read(options: StorageOptions): SavedState {
    const { from, savedWith } = stateIn(options);
    return savedWith(SegmentedLog.examine(options.folder, from, options.durability).found);
  }

  private constructor(options: StorageOptions, stateBytes: number, log: SegmentedLog) {
    this.#options = options;
    this.stateBytes = stateBytes;
    this.#log = log;
    this.#mustWriteLoss = options.lost;
  }

  append(entries: readonly LogEntry[]): Work {
    const began = performance.now();
    for (const entry of entries) if (entry.kind === "persist") this.#recordBytes += entry.record.length;
    const changes = changesFor(entries);
    const [first] = changes;
    const work = changes.length === 1 && first !== undefined ? this.#carryOut(first) : this.#carryOutAll(changes, entries);
    return afterwards(work, () => {
      this.waitedMs += performance.now() - began;
      if (!this.#mustWriteLoss) return;
      this.#mustWriteLoss = false;
      this.#options.onLossWritten?.();
    });
  }

  async #carryOutAll(changes: readonly LogChange[], entries: readonly LogEntry[]): Promise<void> {
    for (const change of changes) await this.#carryOut(change);
    const checkpoint = entries.findLast((entry) => entry.kind === "checkpoint-stable");
    if (checkpoint?.kind !== "checkpoint-stable") return;
    if (changes.some(({ kind }) => kind === "use-fetched")) this.#options.onSaved?.();
    this.#checkpoints += 1;
    if (this.#saving === null && this.#isWorthSaving()) this.#saving = this.#save(checkpoint);
  }

  #carryOut(change: LogChange): Work {
    const { folder } = this.#options;
    switch (change.kind) {
      case "append":
        return this.#log.append(change.records, change.sync);
      case "begin-segment":
        return this.#log.begin(change.seq, change.records);
      case "save-state":
        return this.#saveState(change);
      case "use-fetched":
        return useFetched(folder, change.seq);
      case "remove-segments":
        return this.#log.forgetBefore(change.before);
    }
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#saving;
    this.#log.close();
  }

  #isWorthSaving(): boolean {
    return (
      this.#recordBytes >= SAVE_AT_PART * this.stateBytes ||
      this.#checkpoints >= SAVE_AT_CHECKPOINTS ||
      this.#options.executedMs() - this.#executedMs >= SAVE_AT_EXECUTED_MS
    );
  }

  async #save(checkpoint: SavedCheckpoint): Promise<void> {
    const { onError, onSaved } = this.#options;
    try {
      for (const change of changesToSave(checkpoint)) await this.#carryOut(change);
      onSaved?.();
    } catch (error) {
      if (!this.#closing.signal.aborted) onError(error);
    }
    this.#saving = null;
  }

  async #saveState({ seq, root, isFetched }: Extract<LogChange, { kind: "save-state" }>): Promise<void> {
    // Let the running save finish first.
    // Otherwise, its older state could replace the state fetched from other replicas.
    if (isFetched) await this.#saving;
    const { folder, executedMs } = this.#options;
    this.#recordBytes = 0;
    this.#checkpoints = 0;
    this.#executedMs = executedMs();
    // The log can't rebuild a fetched state, so `close` must not abort that save.
    const state = isFetched ? { seq, root } : { seq, root, signal: this.#closing.signal };
    for (;;)
      try {
        this.stateBytes = await writeState(join(folder, isFetched ? `fetched-${seq}` : STATE), state);
        return;
      } catch (error) {
        if (!makesRoom(folder, error)) throw error;
      }
  }
}

function useFetched(folder: string, seq: number): undefined {
  renameSync(join(folder, `fetched-${seq}`), join(folder, STATE));
  syncFolder(folder);
}

/** After a crash, a fetched state counts only if the log has a segment for it. Returns its sequence number. */
function fetchedInUse(folder: string): number | null {
  const segments = segmentsIn(folder);
  return numbersIn(readdirSync(folder), FETCHED_STATE).findLast((seq) => isInUse(seq, segments)) ?? null;
}

function finishSaving(folder: string, fetched: number | null): void {
  if (fetched !== null) useFetched(folder, fetched);
  for (const name of readdirSync(folder))
    if (FETCHED_STATE.test(name) || /^(state|fetched-\d+)\.new$/.test(name)) rmSync(join(folder, name));
}

/**
 * Lists only the log's files, because earlier releases put the first log into the replica's folder, among other files.
 */
export function logFilesIn(folder: string): readonly string[] {
  return readdirSync(folder).filter((name) =>
    /^(state|protocol\.end|known-to-be-new|fetched-\d+|protocol-\d+\.log)(\.new)?$/.test(name),
  );
}
