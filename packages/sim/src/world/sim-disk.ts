import {
  type Change,
  DamageError,
  type Disk,
  isInUse,
  type LogChange,
  type Machine,
  type NamedLog,
  NEVER_VOTED,
  PowerMark,
  type SavedState,
  type Superblock,
} from "@bft/core";
import type { Part } from "../plan/plan.ts";

/** A power cut also destroys data that is not synced. */
export type Loss = "process" | "power";

type State = SavedState["state"];
export type Saved = Omit<SavedState, "session">;
type Replay = (log: NamedLog, saved: Saved) => Machine;

export class SimDisk implements Disk {
  /** If this function throws an error, the change doesn't happen. */
  beforeChange: () => void = () => undefined;
  replayWith: Replay | null = null;
  copy: State = null;
  readonly keyFiles = new Set<string>();
  readonly #logs = new Map<string, SimLog>();
  #record: Superblock | null;
  /** A power cut removes the logs that were created since the last sync, and brings back `#recordBefore`. */
  readonly #unsynced = new Set<string>();
  #recordBefore: Superblock | null | undefined;

  /** The record is the replica's `record.json`. On several machines, a new replica starts without that file. */
  constructor(isSpread: boolean) {
    this.#record = isSpread ? null : NEVER_VOTED;
  }

  readSuperblock(): Superblock | null {
    return this.#record;
  }

  logs(): readonly string[] {
    return [...this.#logs.keys()];
  }

  keys(): readonly string[] {
    return [...this.keyFiles];
  }

  carryOut(change: Change): void {
    this.beforeChange();
    switch (change.kind) {
      case "create-log":
        this.#logs.set(change.name, new SimLog());
        this.#unsynced.add(change.name);
        return;
      case "write-record":
        if (this.#recordBefore === undefined) this.#recordBefore = this.#record;
        this.#record = change.record;
        return;
      case "sync":
        return this.#forgetUnsynced();
      case "remove-log":
      case "set-aside":
        this.#logs.delete(change.name);
    }
  }

  changeLog({ name }: NamedLog, change: LogChange): void {
    this.beforeChange();
    this.#logs.get(name)?.carryOut(change);
  }

  /** @throws DamageError */
  open(log: NamedLog, beginning: () => State): Saved {
    const found = this.#logs.get(log.name);
    if (found === undefined) throw new DamageError("its log is missing");
    const { state, ...rest } = found.content();
    return { ...rest, state: state ?? beginning(), lost: log.lost };
  }

  /** A replica that starts syncs everything that it has read. */
  begin({ name }: NamedLog): void {
    this.#logs.get(name)?.open();
  }

  mightLackRecords({ name }: NamedLog): boolean {
    return this.#logs.get(name)?.mightLackRecords === true;
  }

  openAndClose({ name }: NamedLog): void {
    this.#logs.get(name)?.open();
    this.#logs.get(name)?.close();
  }

  replay(log: NamedLog, beginning: () => State): Machine {
    if (this.replayWith === null) throw new TypeError("nobody uses this disk");
    return this.replayWith(log, this.open(log, beginning));
  }

  initialState(): null {
    return null;
  }

  copiedState(): State {
    return this.copy;
  }

  removeCopy(): void {
    this.copy = null;
  }

  /** Destroys up to `torn` records that were not synced, and returns them. */
  failPower(torn: number): readonly Uint8Array[] {
    for (const name of this.#unsynced) this.#logs.delete(name);
    if (this.#recordBefore !== undefined) this.#record = this.#recordBefore;
    this.#forgetUnsynced();
    return [...this.#logs.values()].flatMap((log) => log.failPower(torn));
  }

  #forgetUnsynced(): void {
    this.#unsynced.clear();
    this.#recordBefore = undefined;
  }

  wipe(): void {
    this.#record = null;
    this.copy = null;
    this.#logs.clear();
    this.#forgetUnsynced();
  }

  lose(part: Part): void {
    const named = this.#record?.logs ?? [];
    if (part === "record") this.#record = null;
    else if (part === "log") this.#logs.delete(named.at(-1)?.name ?? "");
    else for (const [name, log] of this.#logs) log.isDamaged ||= named.some((each) => each.name === name);
  }
}

interface Segment {
  readonly records: Uint8Array[];
  synced: number;
}

export class SimLog {
  #state: State = null;
  #fetched: State = null;
  readonly #segments = new Map<number, Segment>([[0, { records: [], synced: 0 }]]);
  /** How often the power has failed, and what the log says about that. */
  #boot = 0;
  #marked: string | null = "0";
  #mark = this.#markAtStart();
  /** True from a power failure until the next record. The replica must know it, or it could contradict lost records. */
  mightLackRecords = false;
  isDamaged = false;

  carryOut(change: LogChange): void {
    switch (change.kind) {
      case "append": {
        const newest = [...this.#segments.values()].at(-1);
        if (newest === undefined) return;
        for (const record of change.records) newest.records.push(record);
        if (change.sync) newest.synced = newest.records.length;
        if (change.records.length > 0) this.#noteRecords();
        return;
      }
      case "begin-segment":
        this.#segments.set(change.seq, { records: [...change.records], synced: change.records.length });
        return this.#noteRecords();
      case "save-state":
        if (change.isFetched) this.#fetched = change;
        else this.#state = change;
        return;
      case "use-fetched":
        this.#state = this.#fetched;
        this.#fetched = null;
        return;
      case "remove-segments":
        for (const seq of this.#segments.keys()) if (seq < change.before) this.#segments.delete(seq);
    }
  }

  /** @throws DamageError */
  content(): Pick<SavedState, "state" | "records" | "powerFailed"> {
    if (this.isDamaged) throw new DamageError("its log is damaged");
    const fetched = this.#fetched;
    if (fetched !== null && isInUse(fetched.seq, [...this.#segments.keys()])) this.#state = fetched;
    this.#fetched = null;
    const from = this.#state?.seq ?? 0;
    const records = [...this.#segments].flatMap(([seq, each]) => (seq >= from ? each.records : []));
    return { state: this.#state, records, powerFailed: this.#markAtStart().powerFailed };
  }

  failPower(torn: number): readonly Uint8Array[] {
    const lost = [...this.#segments.values()].flatMap(({ records, synced }) =>
      records.splice(Math.max(synced, records.length - torn)),
    );
    this.sync();
    this.#boot += 1;
    this.mightLackRecords = true;
    return lost;
  }

  open(): void {
    this.sync();
    this.#mark = this.#markAtStart();
    this.#marked = this.#mark.whileOpen;
  }

  close(): void {
    this.sync();
    this.#marked = this.#mark.whenClosed;
  }

  #markAtStart(): PowerMark {
    return new PowerMark(this.#marked, `${this.#boot}`);
  }

  /** A replica syncs the first record that it writes after a power failure. */
  #noteRecords(): void {
    this.mightLackRecords = false;
    this.#mark.noteSynced();
    this.#marked = this.#mark.whileOpen;
  }

  sync(): void {
    for (const segment of this.#segments.values()) segment.synced = segment.records.length;
  }
}
