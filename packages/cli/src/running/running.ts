import type { AnyCluster } from "@bft/cluster/folder/cluster";
import { runningCluster } from "@bft/cluster/running/running-cluster";
import { PROGRAMS } from "../command-line/bundled.ts";

/** The cluster, with the programs of this installation. */
export function running<Kind extends AnyCluster>(cluster: Kind) {
  return runningCluster(cluster, PROGRAMS);
}
