import {
  changesFor,
  changesToSave,
  type Identity,
  type LogEntry,
  type NamedLog,
  type SavedCheckpoint,
  type UntimedEvent,
  withLossInLog,
} from "@bft/core";
import type { SimDisk } from "./sim-disk.ts";

/** Buffers a replica's writes until they are on its disk. The trace events that follow those writes wait too. */
export class Journal {
  /** Null if the replica is down, or doesn't know yet whether it is new. */
  log: NamedLog | null = null;
  readonly #disk: SimDisk;
  readonly #tell: (event: UntimedEvent | null) => void;
  #identity: Identity | null = null;
  /** Entries that become durable before the next message leaves. */
  #entries: LogEntry[] = [];
  /** The records that a user's program has asked to write, until they are on its disk. */
  readonly unwritten = new Set<Uint8Array>();
  #untold: (UntimedEvent | null)[] = [];
  /** The latest checkpoint, until its state is saved. */
  #unsaved: SavedCheckpoint | null = null;

  constructor(disk: SimDisk, tell: (event: UntimedEvent | null) => void) {
    this.#disk = disk;
    this.#tell = tell;
  }

  get isWaiting(): boolean {
    return this.#entries.length > 0;
  }

  open(log: NamedLog, identity: Identity): void {
    this.log = log;
    this.#identity = identity;
  }

  close(): void {
    this.log = null;
    this.#entries = [];
    this.#untold = [];
    this.#unsaved = null;
  }

  add(entry: LogEntry): void {
    this.#entries.push(entry);
  }

  /** Reports an event once the records before it are on the disk. Until then, a crash could undo the event. */
  tell(event: UntimedEvent | null, isCheckpoint: boolean): void {
    if (this.isWaiting || isCheckpoint) this.#untold.push(event);
    else this.#tell(event);
  }

  flush(): void {
    const { log } = this;
    if (log === null || !this.isWaiting) return;
    const entries = this.#entries;
    this.#entries = [];
    const changes = changesFor(entries);
    for (const change of changes) this.#disk.changeLog(log, change);
    for (const entry of entries) if (entry.kind === "persist") this.unwritten.delete(entry.record);
    if (log.lost) this.#identity?.update(withLossInLog);
    this.log = { ...log, lost: false };
    for (const event of this.#untold.splice(0)) this.#tell(event);
    this.#unsaved = entries.findLast((entry) => entry.kind === "checkpoint-stable") ?? this.#unsaved;
    if (!changes.some(({ kind }) => kind === "use-fetched")) return;
    this.#unsaved = null;
    this.#identity?.forgetEarlierLogs();
  }

  saveState(): void {
    this.flush();
    if (this.log === null || this.#unsaved === null) return;
    for (const change of changesToSave(this.#unsaved)) this.#disk.changeLog(this.log, change);
    this.#unsaved = null;
    this.#identity?.forgetEarlierLogs();
  }

  crash(torn: number): void {
    // Drop the waiting events, because their records might be lost.
    if (torn > 0) this.#untold = [];
    this.#entries.length = Math.max(0, this.#entries.length - torn);
    this.flush();
  }
}
