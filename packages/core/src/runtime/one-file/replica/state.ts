import type { ReplicaId, SeqNum } from "../../../base/ids.ts";
import type { Signed } from "../../../base/messages.ts";
import { moreThanFaulty, type QuorumSystem } from "../../../base/quorum.ts";
import { stakeOf } from "../../../base/stakes.ts";
import { CheckpointingReplica, Offered, type StateRules } from "../../recovery/replica.ts";
import type { Batch } from "../../replication/batch.ts";
import { type BatchLimits, largestBatch, type ReplicaConfig } from "../../replication/config.ts";
import { MEMORY_BOUNDS, SPARE_BATCHES } from "../../replication/memory-bounds.ts";
import type { Message, Protocol } from "../interface.ts";
import type { Extent } from "../table/sizes.ts";
import { linkedKindsOf, tableOf } from "../table/table.ts";
import { EarlierForms } from "./earlier-forms.ts";
import { Forms } from "./forms.ts";
import { type Tally, talliesOf } from "./heard.ts";
import { codec, type RuntimeMessage, type RuntimeRecord, recordCodec, type Status } from "./messages.ts";
import { firstLeaderOf, Seats } from "./seats.ts";
import type { Places } from "./values.ts";
import { Witnesses } from "./witnesses.ts";

/** The limits that decide how large a protocol's messages can be. */
export type SizeLimits = BatchLimits & Pick<ReplicaConfig, "checkpointInterval">;

export function extentOf(protocol: Protocol, system: QuorumSystem, limits: SizeLimits): Extent {
  const window = 2 * limits.checkpointInterval + SPARE_BATCHES;
  return { replicas: system.replicas, window, batchBytes: largestBatch(limits), tallies: talliesOf(protocol, system) };
}

/**
 * The message `because` proves the decision to other replicas.
 * `epoch` is the epoch of the votes that made the decision.
 * With links, `position` says how far the DAG is executed after the batch (links/position.ts).
 */
export type Decision = Readonly<{
  seq: number;
  epoch: number;
  batch: Batch;
  because: Message | null;
  position?: string | undefined;
}>;
export type Executed = Decision & Readonly<{ view: number }>;
export type Context = Pick<RuntimeState, "config" | "system" | "ports" | "service">;

export class RuntimeState extends CheckpointingReplica<RuntimeMessage, RuntimeRecord> {
  readonly protocol: Protocol;
  readonly toleratesLies: boolean;
  readonly isWindowed: boolean;
  /** True if each replica keeps the requests that it gets, and forwards none to a leader. */
  readonly asksAll: boolean;
  readonly linkedKinds: ReadonlySet<string>;
  readonly tallies: readonly Tally[];
  readonly places: Places;
  readonly forms: Forms;
  readonly earlierForms: EarlierForms = new EarlierForms(this);

  /** The decisions after the stable checkpoint. */
  readonly decisions = new Map<SeqNum, Decision>();
  override readonly offered = new Offered<Decision>();
  /** The digests of the batches that are already on disk (log.ts). */
  written = new Set<string>();
  /** The replicas that have said that they are about to stop, and have sent no status since. */
  readonly leaving = new Set<ReplicaId>();
  /** The stuck replicas to which this replica has already resent its messages in this status interval. */
  readonly helped = new Set<ReplicaId>();
  /** The replicas that have asked to join with the mark of an upgrade (earlier-releases/upgrade.ts). */
  readonly announced = new Set<ReplicaId>();
  readonly witnesses: Witnesses;
  /** True if the log has records that are not synced. */
  isUnsynced = false;
  executedAtTick = -1;
  stuckTicks = 0;

  constructor(protocol: Protocol, { config, system, ports, service }: Context, rules: StateRules) {
    super(rules, config, system, ports, service, codec, recordCodec);
    this.protocol = protocol;
    this.toleratesLies = protocol.tolerates === "lies";
    this.isWindowed = protocol.window === true;
    this.asksAll = protocol.clientsAsk === "all" || protocol.clientsAsk === "one";
    this.tallies = talliesOf(protocol, system);
    this.places = new Set(["batch", ...this.tallies.map(({ name }) => name)]);
    this.forms = new Forms(tableOf(protocol), extentOf(protocol, system, config), config.batchOperationsMax);
    this.linkedKinds = linkedKindsOf(this.forms.table);
    this.witnesses = new Witnesses(MEMORY_BOUNDS.witnessed.bytes(config));
  }

  get seats(): Seats {
    return this.seatsIn(this.state.epoch.number);
  }

  seatsIn(epoch: number): Seats {
    return new Seats(firstLeaderOf(this.state, epoch, this.config.replicas), this.config.replicas);
  }

  /**
   * Whether to stop waiting for `leader` because it is about to stop.
   * Never if more than f are stopping: most views would end at once.
   */
  isLeaving(leader: number | null): boolean {
    return this.leaving.has(leader as ReplicaId) && stakeOf(this.system, this.leaving) < moreThanFaulty(this.config);
  }

  status(isStuck: boolean): Signed<Status> {
    return this.sign<Status>({ kind: "status", executed: this.lastExecuted, stable: this.stable.seq, isStuck });
  }

  override get high(): SeqNum {
    return (super.high + SPARE_BATCHES) as SeqNum;
  }
}
