import { getOrCreate } from "../../base/collections.ts";
import type { Machine } from "../machine.ts";
import { RecoveryError, type SavedState } from "../replication/replica-base.ts";
import { endOf, type InheritedState, inheritedStateOf, isUsable } from "../replication/replicated-state.ts";
import {
  type Change,
  type Decision,
  decide,
  type Found,
  type LogState,
  type NamedLog,
  NEVER_VOTED,
  type Superblock,
  withoutEarlierLogs,
  withoutPlace,
} from "./superblock.ts";

/** `message` is a clause that says what is wrong. */
export class DamageError extends Error {
  override readonly name = "DamageError";
}

/** The files of one replica, in its folder or in the simulator. */
export interface Disk {
  readSuperblock(): Superblock | null;
  logs(): readonly string[];
  keys(): readonly string[];
  carryOut(change: Change): void;
  /**
   * Replays an earlier cluster's log. Without a saved state, starts from `beginning`.
   * @throws DamageError or RecoveryError
   */
  replay(log: NamedLog, beginning: () => SavedState["state"]): Machine;
  initialState(): SavedState["state"];
  /** The recent state that a new replica has copied from another replica, which might have lied. */
  copiedState(): SavedState["state"];
  removeCopy(): void;
}

export type ClusterHere = Found["cluster"];

/** Decides the replica's role (superblock.ts) at each start, and after each change of the members. */
export class Identity {
  readonly #disk: Disk;
  readonly #isSpread: boolean;
  #cluster: ClusterHere = { id: "", earlier: [], key: null };
  #record: Superblock | null = null;
  #hadSuperblock = true;
  /** Caches the slow replay of each log, by the log's name. */
  readonly #read = new Map<string, InheritedState | Error>();

  constructor(disk: Disk, isSpread: boolean) {
    this.#disk = disk;
    this.#isSpread = isSpread;
  }

  get record(): Superblock | null {
    return this.#record;
  }

  /**
   * Call this at each start, and again after `note`. `isNew` is the verdict of the other replicas, if they were asked.
   */
  enter(cluster: ClusterHere, isNew: boolean | null = null): Decision {
    this.#cluster = cluster;
    const disk = this.#disk;
    this.#record = disk.readSuperblock();
    this.#hadSuperblock = this.#record !== null;
    const found: Found = {
      isSpread: this.#isSpread,
      cluster,
      keys: disk.keys(),
      record: this.#record,
      logs: disk.logs(),
      read: (log) => this.#stateOf(log),
    };
    const decision = decide(found, isNew);
    for (const change of decision.changes) disk.carryOut(change);
    if (decision.role === "member") this.#record = decision.record;
    return decision;
  }

  update(change: (record: Superblock) => Superblock | null): void {
    const record = this.#record && change(this.#record);
    if (record === null) return;
    this.#disk.carryOut({ kind: "write-record", record });
    this.#disk.carryOut({ kind: "sync" });
    this.#record = record;
  }

  /** Call this once a state is saved in the newest log. */
  forgetEarlierLogs(): void {
    this.#disk.removeCopy();
    const earlier = (this.#record?.logs ?? []).slice(0, -1);
    if (earlier.length > 0) this.update(withoutEarlierLogs);
    for (const { name } of earlier) this.#disk.carryOut({ kind: "remove-log", name });
  }

  /**
   * Call this once the replica has left and its key is deleted, unless a new member of `cluster` will continue with its
   * logs. `cluster` can be newer than the cluster that was passed to `enter`.
   */
  vacate(cluster: ClusterHere): void {
    this.#cluster = cluster;
    this.#record ??= NEVER_VOTED;
    this.update((record) => withoutPlace(record, cluster.id, (log) => this.#stateOf(log)));
    this.#disk.removeCopy();
    for (const name of this.#disk.logs()) this.#disk.carryOut({ kind: "remove-log", name });
  }

  /** Notes the outcome of replaying a log, if the caller already knows it. */
  note({ name }: NamedLog, what: InheritedState | Error): void {
    this.#read.set(name, what);
  }

  /** Why the replica doesn't know its earlier votes. Null if the loss was already known before this start. */
  get whyLost(): string | null {
    const errors = [...this.#read.values()].filter((each) => each instanceof Error);
    return errors.at(-1)?.message ?? (this.#hadSuperblock ? null : "its record.json is missing or damaged");
  }

  /**
   * The state with which `log` began, or an earlier state.
   * @throws DamageError if the previous log is needed, but can't be read
   */
  beginningOf(log: NamedLog): SavedState["state"] {
    const { id, earlier } = this.#cluster;
    if (log.cluster === [...earlier, id][0]) return this.#disk.initialState();
    const logs = this.#record?.logs ?? [];
    const at = logs.findIndex(({ name }) => name === log.name);
    const before = logs[at - 1];
    if (before !== undefined) {
      const inherited = this.#inheritedStateOf(before);
      if (inherited instanceof Error) throw new DamageError(inherited.message);
      return inherited.state;
    }
    const copy = this.#disk.copiedState();
    // The copy is not trusted. It only shortens the first state transfer (ReplicaBase.provenState).
    return copy !== null && isUsable(copy.root) && endOf(copy.root) === null ? copy : null;
  }

  #stateOf(log: NamedLog): LogState {
    if (!this.#disk.logs().includes(log.name)) this.note(log, new DamageError("its log is missing"));
    // Assume that the current cluster's log is intact. The caller opens it later, and calls `note` if it is damaged.
    if (log.cluster === this.#cluster.id && !this.#read.has(log.name)) return "knows-votes";
    const inherited = this.#inheritedStateOf(log);
    if (inherited instanceof Error) return "damaged";
    return inherited.standing === "lost-votes" ? "lost-votes" : "knows-votes";
  }

  #inheritedStateOf(log: NamedLog): InheritedState | Error {
    return getOrCreate(this.#read, log.name, () => this.#replay(log));
  }

  #replay(log: NamedLog): InheritedState | Error {
    if (!this.#disk.logs().includes(log.name)) return new DamageError("its log is missing");
    try {
      return inheritedStateOf(this.#disk.replay(log, () => this.beginningOf(log)));
    } catch (error) {
      if (error instanceof DamageError || error instanceof RecoveryError) return error;
      // After a loss, the previous cluster's log can be missing.
      // Replaying `log` then starts from a wrong state, and can throw this error.
      if (log.lost && error instanceof RangeError) return error;
      throw error;
    }
  }
}
