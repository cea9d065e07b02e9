import { killNodes, stopNodes } from "@bft/nodes";
import { killReplica, replicasIn, stopReplica } from "@bft/replica";
import type { Cluster } from "../folder/cluster.js";

/**
 * Stops all replicas, even new ones that have not joined the cluster yet. Returns the ids of those that were running.
 */
export async function stopAll({ dir }: Pick<Cluster, "dir">): Promise<number[]> {
  const ids = replicasIn(dir);
  const ran = await Promise.all(ids.map((id) => stopReplica(dir, id, "stop-too")));
  return [...ids.filter((_, index) => ran[index]), ...(await stopNodes(dir))];
}

export async function killAll({ dir }: Pick<Cluster, "dir">): Promise<void> {
  await Promise.all(replicasIn(dir).map((id) => killReplica(dir, id)));
  await killNodes(dir);
}
