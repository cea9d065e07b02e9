import { type AnyCluster, isNodes } from "../folder/cluster.ts";
import type { OutcomeOf, Programs, RunningCluster } from "./interface.ts";
import { runningNodes } from "./nodes/cluster.ts";
import { runningOwnReplicas } from "./replicas/cluster.ts";

/** The only place that chooses between the implementations. Both read `cluster.config` anew at each call. */
export function runningCluster<Kind extends AnyCluster>(cluster: Kind, programs: Programs): RunningCluster<OutcomeOf<Kind>>;
export function runningCluster(cluster: AnyCluster, programs: Programs): RunningCluster {
  return isNodes(cluster) ? runningNodes(cluster, programs.supervisor) : runningOwnReplicas(cluster, programs.replica);
}
