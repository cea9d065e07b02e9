import type { AnyCluster } from "../cluster/cluster.js";
import { faultWarnings } from "../cluster/model/fault-count.js";
import type { Output } from "../command-line/output.js";
import { BRIEFLY_MS, lookAt } from "../status/status.js";

/** Says so if the cluster now has more faults than its protocol tolerates, or if they have broken it. */
export async function warnOfExcess(cluster: AnyCluster, output: Output): Promise<void> {
  output.warn(...faultWarnings(await lookAt(cluster, BRIEFLY_MS)));
}
