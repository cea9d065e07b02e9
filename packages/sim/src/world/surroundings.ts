import type { Happening, Ports, Principal, Signed } from "@bft/core";
import type { Plan } from "../plan/plan.js";
import type { SimProtocol } from "../protocols/sim-protocol.js";
import type { Cluster, Clusters, Following, Member, Succeeded } from "./clusters.js";
import type { Scheduler } from "./scheduler.js";

export interface Surroundings {
  readonly plan: Plan;
  readonly protocol: SimProtocol;
  readonly scheduler: Scheduler;
  /** If true, the world also reports faults, timers, and what happens to each message. */
  readonly detail: boolean;
  /** True if the plan changes the members of the cluster. */
  readonly hasChanges: boolean;
  readonly clusters: Clusters;
  /** True if each replica runs on a machine of its own. */
  readonly isSpread: boolean;
  portsOf(self: Principal, cluster: Cluster): Ports;
  tell(happening: Happening | null): void;
  /** If the receiver is a twin, both of its copies get the message. */
  send(from: Sender, to: Principal, signed: Signed): void;
  /** Tells the clients that this replica can be reached. */
  connect(replica: Member): void;
  /** Reports that the replica has reached `moment`, in case an ambush waits for that. */
  reached(replica: Member, moment: string): void;
  /** The replica `from` asks the replica `to` whether `from` is new. */
  ask(from: Member, to: Member, onAnswer: (answer: number) => void): void;
  successorOf(ended: Cluster, succeeded: Succeeded): Following;
}

export type Sender = Readonly<{ process: number; principal: Principal; isLying: boolean; cluster: Cluster }>;
