import { BRIEFLY_MS } from "@bft/cluster/look/look";
import { faultWarnings } from "@bft/cluster/model/fault-count";
import type { RunningCluster } from "@bft/cluster/running/interface";
import type { Output } from "../command-line/output.js";

/** Says so if the cluster now has more faults than its protocol tolerates, or if they have broken it. */
export async function warnOfExcess(cluster: RunningCluster, output: Output): Promise<void> {
  output.warn(...faultWarnings(await cluster.look(BRIEFLY_MS)));
}
