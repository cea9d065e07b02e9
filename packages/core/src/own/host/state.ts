import type { ReplicaId, SeqNum } from "../../ids.js";
import type { Signed } from "../../machine.js";
import { CheckpointingReplica, Lag, type StateRules } from "../../recovery/replica.js";
import type { Batch } from "../../replication/batch.js";
import type { Message, Protocol } from "../interface.js";
import { type Tally, talliesOf } from "./heard.js";
import { codec, type HostMessage, type HostRecord, recordCodec, type Status } from "./messages.js";
import type { Places } from "./values.js";

const SPARE_BATCHES = 16;

/**
 * The message `because` proves the decision to other replicas.
 * `epoch` is the epoch of the votes that made the decision.
 */
export type Decision = Readonly<{ seq: number; epoch: number; batch: Batch; because: Message | null }>;
export type Executed = Decision & Readonly<{ view: number }>;
export type Context = Pick<HostState, "config" | "system" | "ports" | "service">;

export class HostState extends CheckpointingReplica<HostMessage, HostRecord> {
  readonly protocol: Protocol;
  readonly toleratesLies: boolean;
  readonly isWindowed: boolean;
  readonly asksAll: boolean;
  readonly tallies: readonly Tally[];
  readonly places: Places;

  /** The decisions after the stable checkpoint. */
  readonly decisions = new Map<SeqNum, Decision>();
  override readonly catchUp = new Lag<Decision>();
  /** The digests of the batches that are already on disk (log.ts). */
  written = new Set<string>();
  /** The replicas that have said that they are about to stop, and have sent no status since. */
  readonly leaving = new Set<ReplicaId>();
  /** The stuck replicas to which this replica has already resent its messages in this status interval. */
  readonly helped = new Set<ReplicaId>();
  executedAtTick = -1;
  stuckTicks = 0;

  constructor(protocol: Protocol, { config, system, ports, service }: Context, rules: StateRules) {
    super(rules, config, system, ports, service, codec, recordCodec);
    this.protocol = protocol;
    this.toleratesLies = protocol.tolerates === "lies";
    this.isWindowed = protocol.window === true;
    this.asksAll = protocol.clientsAsk === "all";
    this.tallies = talliesOf(protocol, system);
    this.places = new Set(["batch", ...this.tallies.map(({ name }) => name)]);
  }

  /**
   * Whether to stop waiting for `leader` because it is about to stop.
   * Never if more than f are stopping: most views would end at once.
   */
  isLeaving(leader: number | null): boolean {
    return this.leaving.size <= this.config.faults && this.leaving.has(leader as ReplicaId);
  }

  /** True if f+1 replicas, and so a correct one, have executed more than this replica. */
  get isBehind(): boolean {
    let ahead = 0;
    for (const { lastExecuted } of this.heard.values()) if (lastExecuted > this.lastExecuted) ahead += 1;
    return ahead > this.config.faults;
  }

  status(isStuck: boolean): Signed<Status> {
    return this.sign<Status>({ kind: "status", executed: this.lastExecuted, stable: this.stable.seq, isStuck });
  }

  override get high(): SeqNum {
    return (super.high + SPARE_BATCHES) as SeqNum;
  }
}
