import type { Effect, Input, Machine, Ports, Principal, Signed, UntimedEvent } from "@bft/core";
import type { Plan } from "../plan/plan.ts";
import type { ProgramRun } from "../program/run.ts";
import type { SimProtocol } from "../protocols/sim-protocol.ts";
import type { Cluster, Clusters, Following, Member, Succeeded } from "./clusters.ts";
import type { Breach } from "./limits.ts";
import type { Scheduler } from "./scheduler.ts";

/** What replicas and clients know of the `World` in which they run. */
export interface Environment {
  readonly plan: Plan;
  readonly protocol: SimProtocol;
  /** Set if the protocol is a program. */
  readonly programRun: ProgramRun | undefined;
  readonly scheduler: Scheduler;
  /** If true, the trace also has faults, timers, and the fate of each message. */
  readonly detail: boolean;
  readonly isWatched: boolean;
  readonly hasChanges: boolean;
  readonly clusters: Clusters;
  /** True if each replica runs on a machine of its own. */
  readonly isSpread: boolean;
  /** The highest sequence number that a correct replica has executed. */
  readonly executed: number;
  /** True once the faults have ended. */
  readonly hasHealed: boolean;
  readonly onStep: ((step: Step) => void) | undefined;
  /** A story uses this to see how the run ends if a replica never gets an input. */
  readonly withholds: ((replica: number, input: Input) => boolean) | undefined;
  /** Whether this replica is correct, and in a later view than `view`. */
  isAhead(replica: number, view: number): boolean;
  /** A timer of this process is due. */
  onDue(process: number, timer: string, fire: () => void): void;
  /** Ends the run with a violation. */
  violated(replica: number, breach: Breach): void;
  portsOf(self: Principal, cluster: Cluster): Ports;
  tell(event: UntimedEvent | null): void;
  send(from: Sender, to: Principal, signed: Signed): void;
  /** Tells the clients that a link to the replica came up or went down, as their sockets would. */
  link(replica: number, up: boolean): void;
  /** Crashes the replica if an `ambush` action of the plan waits for this `moment`. */
  reached(replica: Pick<Member, "id" | "isLying">, moment: string): void;
  /** `from` asks `to` whether `from` is new. */
  ask(from: Member, to: Member, onAnswer: (answer: number) => void): void;
  successorOf(ended: Cluster, succeeded: Succeeded): Following;
}

/** A replica has handled an input, and is about to carry out the effects. */
export interface Step {
  readonly process: number;
  readonly replica: number;
  readonly machine: Machine;
  readonly input: Input;
  /** The effects of the machine. A liar carries out other ones. */
  readonly honest: readonly Effect[];
}

export type Sender = Readonly<{ process: number; principal: Principal; isLying: boolean; cluster: Cluster }>;
