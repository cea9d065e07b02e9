import type { ClientId, Digest, ReplicaId, SeqNum } from "../ids.js";
import type { MachineStatus, MessageBase, Signed, SignedOf } from "../machine.js";
import type { Batch } from "../replication/batch.js";
import { JoinLimits } from "../replication/joining.js";
import type { Request } from "../replication/messages.js";
import { ReplicaBase } from "../replication/replica-base.js";
import { plainStatus } from "../replication/status.js";
import type { StateFetch } from "../store/state-fetch.js";
import type { Snapshot } from "../store/trie.js";
import type { Checkpoint, CheckpointVotes, StateMessage } from "./messages.js";
import type { StableCheckpoint } from "./proofs.js";

/** For each kind of message, the units of its sender's budget that it uses (budget.ts). Kinds that are not listed have no limit. */
export type Costs = Readonly<Record<string, number>>;

/** What a protocol adds to the rules of this folder. */
export interface StateRules {
  /** The names of two timers: `digest` continues the computation of a digest, and `vouch` ends the wait for vouchers. */
  readonly timers: { readonly digest: string; readonly vouch: string };
  readonly costs: Costs;
  /** Returns the message in which this replica reports its progress. */
  status(): Signed;
  /** Called when `checkpoint` is stable and the replica has its state. The protocol can then discard its votes up to that checkpoint. */
  discard(checkpoint: StableCheckpoint): void;
  /** Called when the replica has installed another state, which might belong to a later epoch. */
  enterEpoch(): void;
  /** Asks `source` for the batches that were decided after the last one that this replica has executed. */
  ask(source: ReplicaId): void;
}

export interface Transfer {
  readonly target: StableCheckpoint;
  readonly state: StateFetch;
  /** For each replica that has not answered yet: the paths that it was asked for, and the number of status intervals since then. */
  readonly asked: Map<ReplicaId, { readonly paths: readonly string[]; waited: number }>;
  /** The replicas that have sent nodes. When there are more than f, the set is cleared, and `waited` restarts at 0. */
  readonly sources: Set<ReplicaId>;
  /** The number of status intervals since the transfer began, or since `sources` was last cleared. */
  waited: number;
  /** True once a replica has sent nodes. That replica then keeps the target state for a while (`lent`). */
  isServed: boolean;
}

/** A series of requests to one replica for its decided batches. */
export interface Pull {
  readonly source: ReplicaId;
  /** The last sequence number in the answer; null until the answer has arrived. */
  upTo: SeqNum | null;
  /** The number of whole status intervals without an answer. */
  waited: number;
}

/** A batch, with whatever proves its decision in the protocol. */
export type Decided = Readonly<{ batch: Batch }>;

/** What a replica remembers while it is behind, and what it keeps for other replicas that are behind. */
export class Lag<D extends Decided = Decided> {
  /** Batches up to the stable checkpoint, in order and without gaps, and the proofs of the checkpoints among them. */
  readonly kept = new Map<SeqNum, D>();
  readonly keptProofs = new Map<SeqNum, CheckpointVotes>();
  /** The latest stable checkpoint that this replica has not reached. Never null during a transfer. */
  ahead: StableCheckpoint | null = null;
  /** A stable checkpoint that this replica has reached, but whose digest it is still computing. */
  reached: StableCheckpoint | null = null;
  transfer: Transfer | null = null;
  /** For each replica, the state that it last fetched from this replica, and the number of status intervals since that transfer began. */
  readonly lent = new Map<ReplicaId, { readonly seq: SeqNum; intervals: number }>();
  /** How many transfers were abandoned since the last complete transfer. */
  abandoned = 0;
  pull: Pull | null = null;
  /** True if the source of `pull` has discarded the next batch. */
  isGone = false;
  /** For how many status intervals `isGone` has been true. */
  goneFor = 0;
  executedAtLastStatus = 0 as SeqNum;
  /** In status intervals: how long this replica has executed nothing (`idleFor`), and how long `ahead` has been beyond its window (`beyondFor`). */
  idleFor = 0;
  beyondFor = 0;
  /** For how many status intervals to wait for each replica. It doubles if the replica does not answer, because links can be slow. */
  readonly patience = new Map<ReplicaId, number>();
}

/** What status.ts and delays.ts remember. */
class Reports {
  /** Number of intervals since this replica last sent a status message. */
  silentFor = 0;
  /** Replicas whose status message has been answered in this interval. Each gets one answer. */
  readonly answered = new Set<ReplicaId>();
  /** What was known each time the status timer fired, latest first. */
  marks: readonly Mark[] = [];
  /** For each recent batch, how often the status timer fired between its proposal and its execution. */
  delays: readonly number[] = [];
}

export interface Mark {
  /** The highest sequence number in use. */
  readonly used: SeqNum;
  readonly executed: SeqNum;
  /** The highest number that another replica had executed. */
  readonly reported: SeqNum;
}

export type Reported = Readonly<{ payload: Uint8Array; lastExecuted: SeqNum }>;

type SharedRecord = Readonly<{ kind: "stable"; checkpoints: CheckpointVotes } | { kind: "trusted-again" }>;

/** A replica that compares its state with other replicas, and fetches what it has missed. The other files of this folder have the rules. */
export class CheckpointingReplica<
  M extends MessageBase,
  R extends MessageBase,
  Reason extends string = string,
> extends ReplicaBase<M, R, Reason> {
  readonly rules: StateRules;
  /** The latest stable checkpoint. Its sequence number is h (§4.3). */
  stable: StableCheckpoint;
  /** For each sequence number after `stable`, the first checkpoint message from each replica. */
  readonly checkpointVotes = new Map<SeqNum, Map<ReplicaId, Signed<Checkpoint>>>();
  /** The states at the latest checkpoints, including some before the stable one, which other replicas might still be fetching. */
  readonly snapshots = new Map<SeqNum, { readonly digest: Digest; readonly root: Snapshot }>();
  /** Checkpoints whose digest is not complete yet, oldest first. */
  undigested: readonly { readonly seq: SeqNum; readonly root: Snapshot }[] = [];
  /** Replicas that signed two states for one checkpoint in the current window. Each is reported once. */
  readonly accusedOfCheckpoint = new Set<ReplicaId>();
  /** The latest status message from each of the other replicas, and its encoded bytes. */
  readonly heard = new Map<ReplicaId, Reported>();
  readonly catchUp = new Lag();
  readonly reports = new Reports();
  readonly joins = new JoinLimits();
  /** What the messages of each replica have cost since the status timer last fired (budget.ts). */
  readonly spent = new Map<ReplicaId, number>();
  /** How many characters of repeated answers each client has received since the status timer last fired. */
  readonly answeredAgain = new Map<ClientId, number>();
  /** True if too few other replicas vouched for a batch in time (vouching.ts). The next stable checkpoint resets this to false. */
  waitedInVain = false;
  /** The stable checkpoints in the log, while the replica repeats what it did before a restart. */
  logged: ReadonlyMap<SeqNum, StableCheckpoint> = new Map();
  /** An unproven state. The replica need not fetch the parts of this state that turn out to be right. */
  copy: Snapshot = null;
  stableIsNew = false;
  /** True if this replica has fetched its state in this step. At the end of the step, the state replaces everything saved. */
  stateIsFetched = false;

  constructor(rules: StateRules, ...base: ConstructorParameters<typeof ReplicaBase<M, R>>) {
    super(...base);
    this.rules = rules;
    const initial = { digest: this.state.digest(this.ports.hash), root: this.state.snapshot() };
    this.snapshots.set(0 as SeqNum, initial);
    this.stable = { seq: 0 as SeqNum, stateDigest: initial.digest, certificate: [] };
  }

  /** H: the highest sequence number that this replica can reach before the next checkpoint is stable. */
  get high(): SeqNum {
    return (this.stable.seq + this.window) as SeqNum;
  }

  override save(record: R, options?: { readonly sync: boolean }): void {
    if (!this.stateIsFetched) super.save(record, options);
  }

  /** Saves a new stable checkpoint. Call this at the end of a step, because only then can `restate` cover all the records that it replaces. */
  saveStable(restate: () => readonly R[]): void {
    if (this.stableIsNew) {
      const root = this.snapshots.get(this.stable.seq)?.root ?? null;
      this.replaceSaved({ ...this.stable, root }, restate(), this.stateIsFetched);
    }
    this.stableIsNew = false;
    this.stateIsFetched = false;
  }

  /** Drops a message that contradicts an earlier one. Together, the messages prove that their signer lied, unless they carry MACs. */
  accuse(accused: ReplicaId, first: Signed<M>, second: Signed<M>): void {
    if (this.config.macs !== true || second.kind !== "commit")
      this.emit({ kind: "evidence", accused, first: first as SignedOf<M>, second: second as SignedOf<M> });
    this.drop(second.signer, second.kind, "conflicting-vote" as Reason);
  }

  /** The part of `Machine.inspect` that does not depend on the protocol. */
  inspect(view: number, primary: number | null): MachineStatus {
    const status = plainStatus(this, view, primary, this.stable, this.high);
    const { transfer } = this.catchUp;
    const checkpointVotes = [...this.checkpointVotes.values()].reduce((sum, { size }) => sum + size, 0);
    return {
      ...status,
      transfer: transfer && { seq: transfer.target.seq, fetched: transfer.state.fetched, missing: transfer.state.wanted.size },
      retained: { ...status.retained, checkpointVotes, snapshots: this.snapshots.size },
    };
  }
}

export type StateReason =
  | "below-window"
  | "above-window"
  | "not-a-checkpoint"
  | "duplicate"
  | "conflicting-vote"
  | "stable-checkpoint-bad-certificate"
  | "not-asked-for"
  | "node-malformed"
  | "node-digest-mismatch";

/** The members that depend on a protocol's own types. The pattern covers private members, which planted bugs see under names such as `_codec`. */
type Others = "takeEffects" | "savedRecords" | "saveStable" | `_${string}`;
/** A replica of any protocol, as the rules of this folder see it. */
export type Checkpointing = Omit<CheckpointingReplica<StateMessage | Request, SharedRecord, StateReason>, Others>;
