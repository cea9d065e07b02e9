import { randomInt } from "node:crypto";
import { existsSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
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
import { type Durability, syncFolder } from "./durable-log.js";
import { makesRoom } from "./ring.js";
import { SegmentedLog, segmentPath, segmentsIn } from "./segmented-log.js";
import { readOwnState, type WrittenState, writeState } from "./state-file.js";

const STATE = "state";
const FETCHED_STATE = /^fetched-(\d+)$/;

export interface OpenedStorage<Recovered> {
  readonly storage: Storage;
  readonly saved: SavedState;
  readonly recovered: Recovered;
  /** Size of the unfinished last write, which was removed. 0 if the last write was complete. */
  readonly tornBytes: number;
}

/**
 * The state is saved when the size of the new records reaches this fraction of the state's size. Large states are therefore saved
 * less often.
 */
const SAVE_AT_PART = 1 / 8;
const SAVE_AT_CHECKPOINTS = 64;
/** After a restart, the replica must repeat everything that it executed since the last save. */
const SAVE_AT_EXECUTED_MS = 2_000;

export interface StorageOptions {
  readonly folder: string;
  readonly durability: Durability;
  readonly executedMs: () => number;
  readonly onError: (error: unknown) => void;
  /** Returns the state to start from if none was saved: this cluster's first state, or one from an earlier cluster. By default, the state is empty. */
  readonly initial?: () => SavedState["state"];
  /** The sequence number after which the cluster began. The logs of earlier releases can begin there. */
  readonly start?: number;
  /** The size of the last state that the replica saved in an earlier cluster. */
  readonly earlierBytes?: number;
  /** True if the replica has forgotten its own votes, and the log doesn't record that yet. `onLossWritten` is called once the log records the loss. */
  readonly lost?: boolean;
  readonly onLossWritten?: () => void;
  /** Called whenever a state has been saved. */
  readonly onSaved?: () => void;
}

/** The folder of a replica's log. The core describes each change to the folder as a `LogChange`, and this class carries the change out. */
export class Storage implements DurableLog {
  readonly #options: StorageOptions;
  readonly #log: SegmentedLog;
  #mustWriteLoss: boolean;
  stateBytes: number;
  /** Each save resets these three values. After a restart, `#recordBytes` includes the records that are already in the log. */
  #recordBytes = 0;
  #checkpoints = 0;
  #executedMs = 0;
  #saving: Promise<void> | null = null;
  readonly #closing = new AbortController();
  waitedMs = 0;

  /**
   * Calls `recover` with the saved data and the number of records.
   * @throws DamageError if a file is damaged, the errors of `recover`, or a system error. The log is then closed, but not deleted.
   */
  static open<Recovered>(
    options: StorageOptions,
    recover: (saved: SavedState, records: number) => Recovered,
  ): OpenedStorage<Recovered> {
    const { folder, durability, initial = () => null, start = 0, lost = false } = options;
    finishSaving(folder);
    const state = readOwnState(join(folder, STATE));
    const first = existsSync(segmentPath(folder, 0)) ? 0 : start;
    const { log, records, tornBytes, powerFailed } = SegmentedLog.open(folder, state?.seq ?? first, durability);
    try {
      const begins = state === null ? initial() : { seq: state.seq as SeqNum, root: state.root };
      const saved = { state: begins, records, lost, powerFailed, session: newSession() };
      const storage = new Storage(options, state?.bytes ?? options.earlierBytes ?? 0, log);
      // Count the records from before the restart, or the log of a replica that often restarts could grow forever.
      storage.#recordBytes = records.bytes;
      return { storage, saved, recovered: recover(saved, records.count), tornBytes };
    } catch (error) {
      log.close();
      throw error;
    }
  }

  private constructor(options: StorageOptions, stateBytes: number, log: SegmentedLog) {
    this.#options = options;
    this.stateBytes = stateBytes;
    this.#log = log;
    this.#mustWriteLoss = options.lost ?? false;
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
    // The log can't rebuild a fetched state. So always write such a state: after the running save, and even if the replica stops.
    if (isFetched) await this.#saving;
    this.#recordBytes = 0;
    this.#checkpoints = 0;
    this.#executedMs = this.#options.executedMs();
    const state: WrittenState = isFetched ? { seq, root } : { seq, root, signal: this.#closing.signal };
    this.stateBytes = await this.#writeState(isFetched ? `fetched-${seq}` : STATE, state);
  }

  async #writeState(name: string, state: WrittenState): Promise<number> {
    const { folder } = this.#options;
    for (;;)
      try {
        return await writeState(join(folder, name), state);
      } catch (error) {
        if (!makesRoom(folder, error)) throw error;
      }
  }
}

function useFetched(folder: string, seq: number): undefined {
  renameSync(join(folder, `fetched-${seq}`), join(folder, STATE));
  syncFolder(folder);
}

/** Cleans up after a crash: installs a fetched state that the log already needs, and deletes other fetched or unfinished states. */
function finishSaving(folder: string): void {
  const segments = segmentsIn(folder);
  for (const name of readdirSync(folder)) {
    const seq = FETCHED_STATE.exec(name)?.[1];
    if (seq !== undefined && isInUse(Number(seq), segments)) useFetched(folder, Number(seq));
    else if (seq !== undefined || /^(state|fetched-\d+)\.new$/.test(name)) rmSync(join(folder, name));
  }
}

function newSession(): SessionId {
  return randomInt(1, 2 ** 48 - 1) as SessionId;
}

/** Returns only the files of a log, because earlier releases kept the first log in the replica's folder, among other files. */
export function logFilesIn(folder: string): readonly string[] {
  return readdirSync(folder).filter((name) =>
    /^(state|protocol\.end|known-to-be-new|fetched-\d+|protocol-\d+\.log)(\.new)?$/.test(name),
  );
}
