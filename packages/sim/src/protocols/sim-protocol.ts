import type { Random } from "@bft/basics/random";
import type { Machine, MessageBase, Protocol, Signed, UntimedEvent } from "@bft/core";
import type { Lie } from "@bft/lies";
import type { ProtocolChecks } from "@bft/observe";
import type { Place } from "../plan/holds.js";
import type { Pins } from "../plan/option-list.js";
import type { Action, Plan } from "../plan/plan.js";
import type { ExchangeListener, ProgramExchange } from "../program/exchanges.js";
import type { InventedMessage } from "../program/invention.js";

/** What a run has really tested. */
export interface Tested {
  /** How often each lie took effect. A lie that was tried in vain has 0. */
  readonly lies: Readonly<Record<string, number>>;
  /** The number of heights whose decisions were compared. */
  readonly heights: number;
}

/** A protocol with its lies, its checkers, and the facts that only the simulator needs. */
export interface SimProtocol<M extends MessageBase = MessageBase> extends ProtocolChecks {
  readonly core: Protocol<M>;
  /** Replaces `core.replica` for a program, which must tell a twin's copies apart, and those that lies start. */
  readonly replicaIn?: (process: number, ...settings: Parameters<Protocol["replica"]>) => ReturnType<Protocol<M>["replica"]>;
  /** Call this before the programs of a run start. It lasts for that run. */
  readonly overhear?: (listener: ExchangeListener, withLogs: boolean) => void;
  /** Adds the logs to the first exchanges of one start. This can run the program, so don't call it during a run. */
  readonly withLogs?: <Exchange extends ProgramExchange>(exchanges: readonly Exchange[]) => readonly Exchange[];
  /** The first lie is the default. */
  readonly lies: readonly Lie<M>[];
  /** True if replicas limit the signature checks and the writes that another replica can cause (world/limits.ts). */
  readonly hasBudgets?: true;
  /** Options of all random plans, unless the user has chosen other values. */
  readonly pins?: (random: Random, pinned: Pins) => Pins;
  /** True if a random run passes once all clients have their answers, even if some replicas never catch up. */
  readonly canStayBehind?: true;
  /** True if a correct replica would forget its votes in a restart, as its program declares. */
  readonly forbidsRestarts?: boolean;
  /** True if the checkers need the detailed events, which are otherwise created only for people. */
  readonly needsDetail?: true;
  /** If a protocol has this function, traces show each write to a disk, and the records that a crash destroys. */
  readonly describeRecord?: (record: Uint8Array) => Readonly<Record<"action" | "value", string>>;
  /** Replaces the usual text of an event in traces. Null leaves the event out. */
  readonly textOf?: (event: UntimedEvent) => string | null;
  /** Random plans leave out faults that can't affect this protocol. */
  readonly canHappen?: (action: Action) => boolean;
  /** The plans of the modes `twins` and `views`, if the protocol has its own. `given` are the user's options. */
  readonly planByRounds?: (seed: number, hasTwins: boolean, given: Pins) => Plan;
  /** What a message is about, for `hold` actions. */
  readonly placeOf?: (signed: Signed) => Place | undefined;
  /** The same for `arrive` and `miss` actions, which understand the fields of more programs. */
  readonly topicOf?: (signed: Signed) => Place;
  /** The name that these actions use. It is the topic, except for an invented lie. */
  readonly gateOf?: (signed: Signed) => Place;
  /** The messages to itself that a replica has read within its latest step, after exactly so many effects. */
  readonly ownMessagesAfter?: (effects: number) => readonly Signed[];
  /** How many bytes of this machine's records count for the checker `log-bytes`. By default, all of them do. */
  readonly logMeterOf?: (machine: Machine) => (record: Uint8Array) => number;
  /** The value that a program's message proposes or votes for, as its decisions or executions name it. */
  readonly valueIn?: (signed: Signed) => string | undefined;
  /** A program's phases, from the proposal on. This can run the program, so don't call it during a run. */
  readonly phases?: () => readonly string[];
  /** The name of the lie that the message with this id tells, in the latest run. */
  readonly lieIn?: (id: string) => string | undefined;
  /** For an invented message of the latest run: its lie, and the topic of the true message. */
  readonly inventionIn?: (signed: Signed) => InventedMessage<Place> | undefined;
  /** About the latest run. Without this, every change that a liar makes counts as a lie. */
  readonly tested?: () => Tested;
  /** `now` tells the run's virtual time, and `canAsk` whether a replica would get an answer from another one. */
  readonly begin?: (plan: Plan, now: () => number, canAsk: (replica: number, other: number) => boolean) => void;
  /**
   * Calls `repeat` to run the latest plan again, and says what the replicas did differently.
   * Deterministic replicas don't need this.
   */
  readonly whyDifferent?: (repeat: () => void) => string | null;
  /** Why the latest run has no verdict, if a shortcut has failed in it. The next run takes none. */
  readonly whySpoiled?: () => string | null;
  /** Ends the programs that the replicas of a run have started. */
  readonly end?: () => void;
}
