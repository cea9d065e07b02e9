import type { AnyCluster } from "@bft/cluster/folder/cluster";
import { BRIEFLY_MS, lookAt } from "@bft/cluster/look/look";
import { faultWarnings } from "@bft/cluster/model/fault-count";
import type { Output } from "../command-line/output.js";

/** Says so if the cluster now has more faults than its protocol tolerates, or if they have broken it. */
export async function warnOfExcess(cluster: AnyCluster, output: Output): Promise<void> {
  output.warn(...faultWarnings(await lookAt(cluster, BRIEFLY_MS)));
}
