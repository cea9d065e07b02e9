import { sum } from "../../base/collections.ts";
import type { Digest, ReplicaId, SeqNum } from "../../base/ids.ts";
import type { MessageBase, Ports, Signed, SignedOf } from "../../base/messages.ts";
import { moreThanFaulty } from "../../base/quorum.ts";
import { mostVoters, stakeOfOne } from "../../base/stakes.ts";
import type { Snapshot } from "../../state/store/trie.ts";
import type { MachineStatus } from "../machine.ts";
import type { Batch } from "../replication/batch.ts";
import { JoinLimits } from "../replication/joining.ts";
import type { Request } from "../replication/messages.ts";
import { ReplicaBase } from "../replication/replica-base.ts";
import { plainStatus } from "../replication/status.ts";
import { Allowances } from "./allowances.ts";
import { Lag } from "./lag.ts";
import type { Checkpoint, CheckpointVotes, StableCheckpoint, StateMessage } from "./messages.ts";
import { Resting } from "./resting.ts";

/** What a protocol adds to the rules of this folder. */
export interface StateRules {
  /**
   * Timer names: `digest` continues hashing a checkpoint (checkpoint.ts), and `vouch` ends the wait for votes
   * (vouching.ts).
   */
  readonly timers: { readonly digest: string; readonly vouch: string };
  /**
   * What each kind of message costs its sender (budget.ts).
   * A sender over its budget is refused all listed kinds, even at cost 0.
   */
  readonly costs: Readonly<Record<string, number>>;
  status(): Signed;
  /** The checkpoint is stable, and this replica has its state. The protocol can discard its votes up to there. */
  discard(checkpoint: StableCheckpoint): void;
  /** This replica has installed another state, which might belong to a later epoch (replication/epochs.ts). */
  enterEpoch(): void;
  /** Asks `source` for the decided batches after `lastExecuted`. */
  ask(source: ReplicaId): void;
}

/** Each protocol adds its proof that the batch was decided. */
export type Decided = Readonly<{ batch: Batch }>;

/** What a replica keeps for other replicas that are behind. */
export class Offered<D extends Decided = Decided> {
  /** The latest batches up to the stable checkpoint, without gaps, and the proofs of the checkpoints among them. */
  readonly batches = new Map<SeqNum, D>();
  readonly proofs = new Map<SeqNum, CheckpointVotes>();
  /**
   * For each replica that is fetching a state from here: the state's sequence number, and the status intervals since
   * the replica first asked.
   */
  readonly lent = new Map<ReplicaId, { readonly seq: SeqNum; intervals: number }>();
}

class Reports {
  /** Each replica gets one answer to its status per interval. */
  readonly answered = new Set<ReplicaId>();
  /** This replica's progress at each of the last status intervals, latest first. */
  marks: readonly Mark[] = [];
  /** How many status intervals the recent batches took from proposal to execution. */
  delays: readonly number[] = [];
}

export interface Mark {
  /** The highest sequence number in use. */
  readonly used: number;
  readonly executed: number;
  /** The highest number that another replica had executed. */
  readonly reported: number;
}

export type Reported = Readonly<{ payload: Uint8Array; lastExecuted: SeqNum }>;

type SharedRecord = Readonly<{ kind: "stable"; checkpoints: CheckpointVotes } | { kind: "trusted-again" }>;

export class CheckpointingReplica<
  M extends MessageBase,
  R extends MessageBase,
  Reason extends string = string,
> extends ReplicaBase<M, R, Reason> {
  readonly rules: StateRules;
  /** Its sequence number is the low water mark h (§4.3). */
  stable: StableCheckpoint;
  /** Each replica's first checkpoint message for each number after `stable`. */
  readonly checkpointVotes = new Map<SeqNum, Map<ReplicaId, Signed<Checkpoint>>>();
  /** Includes some states before the stable checkpoint, because other replicas might still be fetching them. */
  readonly snapshots = new Map<SeqNum, { readonly digest: Digest; readonly root: Snapshot }>();
  /** Checkpoints whose digest is not complete yet, oldest first. */
  undigested: { readonly seq: SeqNum; readonly root: Snapshot }[] = [];
  /** A stable checkpoint that this replica has reached, but whose digest it is still computing. */
  reached: StableCheckpoint | null = null;
  /** Replicas that signed two states for one checkpoint. Each is reported once per window. */
  readonly accusedOfCheckpoint = new Set<ReplicaId>();
  /** The latest status of each other replica. */
  readonly heard = new Map<ReplicaId, Reported>();
  readonly catchUp = new Lag();
  readonly offered = new Offered();
  readonly reports = new Reports();
  readonly resting = new Resting(this.self, this.config.replicas);
  readonly joins = new JoinLimits();
  /** What each replica's messages have cost in this status interval (budget.ts). */
  readonly spent = new Map<ReplicaId, number>();
  readonly allowances: Allowances;
  /** Counts the signatures that this replica checks. */
  readonly meter: { readonly checks: number };
  /** The total length of the answers resent in this status interval, by who has asked for them (budget.ts). */
  readonly answeredAgain = new Map<string, number>();
  /** After a late vote, this replica checks `span` batches itself, up to the number `until` (vouching.ts). */
  checksAlone = { until: 0, span: 0 };
  /**
   * Only during a restart: the stable checkpoints in the log, oldest first.
   * They can be from a time with another checkpoint interval.
   */
  readonly logged = new Map<SeqNum, StableCheckpoint>();
  /**
   * The state that a new member has copied from another replica, if no quorum has signed it.
   * A transfer reuses its correct parts.
   */
  copy: Snapshot = null;
  stableIsNew = false;
  /** True if this step has fetched a state. That state then replaces everything on disk (`saveStable`). */
  stateIsFetched = false;

  constructor(rules: StateRules, ...[config, system, ports, ...base]: ConstructorParameters<typeof ReplicaBase<M, R>>) {
    const meter = { checks: 0 };
    const verify: Ports["verify"] = (signer, payload, signature) => {
      meter.checks += 1;
      return ports.verify(signer, payload, signature);
    };
    super(config, system, { ...ports, verify }, ...base);
    this.rules = rules;
    this.meter = meter;
    this.allowances = new Allowances(config, mostVoters(system, system.quorum));
    const initial = { digest: this.state.digest(this.ports.hash), root: this.state.snapshot() };
    this.snapshots.set(0 as SeqNum, initial);
    this.stable = { seq: 0 as SeqNum, stateDigest: initial.digest, certificate: [] };
  }

  /** The high water mark H (§4.3). */
  get high(): SeqNum {
    return (this.stable.seq + this.window) as SeqNum;
  }

  /** True if f+1 replicas, and so a correct one, have executed more than this replica. */
  get isBehind(): boolean {
    let ahead = 0;
    for (const [id, { lastExecuted }] of this.heard) if (lastExecuted > this.lastExecuted) ahead += stakeOfOne(this.system, id);
    return ahead >= moreThanFaulty(this.config);
  }

  override save(record: R, options?: { readonly sync: boolean }): void {
    if (!this.stateIsFetched) super.save(record, options);
  }

  /**
   * Replaces the log on disk after a new stable checkpoint.
   * Call this last in a step, so that `restate` sees all changes.
   */
  saveStable(restate: () => readonly R[]): void {
    if (this.stableIsNew) {
      const root = this.snapshots.get(this.stable.seq)?.root ?? null;
      this.replaceSaved({ ...this.stable, root }, restate(), this.stateIsFetched);
    }
    this.stableIsNew = false;
    this.stateIsFetched = false;
  }

  /** Two contradictory messages prove a lie, unless they carry MACs. */
  accuse(accused: ReplicaId, first: Signed<M>, second: Signed<M>): void {
    if (this.config.macs !== true || second.kind !== "commit")
      this.emit({ kind: "evidence", accused, first: first as SignedOf<M>, second: second as SignedOf<M> });
    this.drop(second.signer, second.kind, "conflicting-vote" as Reason);
  }

  inspect(view: number, primary: number | null): MachineStatus {
    const status = plainStatus(this, view, primary, this.stable, this.high);
    const { transfer } = this.catchUp;
    const checkpointVotes = sum(this.checkpointVotes.values(), ({ size }) => size);
    // A replica whose state differs never makes that checkpoint stable, so only its own snapshot shows the difference.
    const seq = Math.max(...this.snapshots.keys()) as SeqNum;
    const own = this.snapshots.get(seq);
    return {
      ...status,
      checkpoint: own === undefined ? status.checkpoint : { seq, stateDigest: own.digest },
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

/** The types of these members depend on the protocol. `_${string}` covers private members in planted bugs. */
type Others = "takeEffects" | "savedRecords" | "saveStable" | `_${string}`;
/** A replica of any protocol, as the rules of this folder see it. */
export type Checkpointing = Omit<CheckpointingReplica<StateMessage | Request, SharedRecord, StateReason>, Others>;
