import type { AnyCluster } from "@bft/cluster/folder/cluster";
import type { RunningCluster } from "@bft/cluster/running/interface";
import { runningCluster } from "@bft/cluster/running/running-cluster";
import { REPLICA_COMMAND, SUPERVISOR_COMMAND } from "../command-line/bundled.js";

/** The cluster, with the programs of this installation. */
export function running(cluster: AnyCluster): RunningCluster {
  return runningCluster(cluster, { replica: REPLICA_COMMAND, supervisor: SUPERVISOR_COMMAND });
}
