import type { Random } from "@bft/basics/random";
import type { Machine, MessageBase, Protocol, UntimedEvent } from "@bft/core";
import type { Lie } from "@bft/lies";
import type { ProtocolChecks } from "@bft/observe";
import type { Pins } from "../plan/option-list.ts";
import type { Action, Plan } from "../plan/plan.ts";
import type { ProgramExchange } from "../program/exchanges.ts";
import type { ProgramRun } from "../program/run.ts";

/** A protocol with its lies, its checkers, and the facts that only the simulator needs. */
export interface SimProtocol<M extends MessageBase = MessageBase> extends ProtocolChecks {
  readonly core: Protocol<M>;
  /** The first lie is the default. */
  readonly lies: readonly Lie<M>[];
  /** True if replicas limit the signature checks and the writes that another replica can cause (world/limits.ts). */
  readonly hasBudgets?: true;
  /** How many bytes of this machine's records count for the checker `log-bytes`. By default, all of them do. */
  readonly logMeterOf?: (machine: Machine) => (record: Uint8Array) => number;
  /** Set if the replicas are processes of a program in another language. */
  readonly program?: SimProgram;
}

/** What holds for all runs of a program. Whatever concerns one run is in the `ProgramRun` that `begin` returns. */
export interface SimProgram {
  /** `now` tells the run's virtual time, and `canAsk` whether a replica would get an answer from another one. */
  begin(plan: Plan, now: () => number, canAsk: (replica: number, other: number) => boolean): ProgramRun;
  /** True if a correct replica would forget its votes in a restart, as the program declares. */
  readonly forbidsRestarts: boolean;

  /** Options of all random plans, unless the user has chosen other values. */
  pins(random: Random, pinned: Pins): Pins;
  /** Random plans leave out faults that can't affect a program. */
  canHappen(action: Action): boolean;
  /**
   * The plans of the modes `twins` and `views`. Null if the program tolerates no lies. `given` are the user's options.
   */
  readonly planByRounds: ((seed: number, hasTwins: boolean, given: Pins) => Plan) | null;

  /** Traces show each write to a disk, and the records that a crash destroys. */
  describeRecord(record: Uint8Array): Readonly<Record<"action" | "value", string>>;
  /** Replaces the usual text of an event in traces. Null leaves the event out. */
  textOf(event: UntimedEvent): string | null;

  // These two can run the program. Runs share its processes, so call them only between runs.
  /** The program's phases, from the proposal on. */
  phases(): readonly string[];
  /** Adds the logs to the first exchanges of one start. */
  withLogs<Exchange extends ProgramExchange>(exchanges: readonly Exchange[]): readonly Exchange[];
}
