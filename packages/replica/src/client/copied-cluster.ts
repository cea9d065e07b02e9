import type { ClusterConfig } from "../cluster/config.js";
import { ClusterError } from "../errors.js";
import { connected } from "../ports.js";
import { replicaProcess } from "../processes/process-file.js";
import { ClusterClient } from "./cluster-client.js";

/** People copy folders, with all keys. If replicas from two copies ran at the same time, they could vote twice. */
export async function refuseIfRunningElsewhere(dir: string, config: ClusterConfig): Promise<void> {
  const answers = await Promise.all(config.replicas.map(async ({ host, port }) => (await connected({ host, port }))?.destroy()));
  if (!answers.some(Boolean)) return;
  // Only a handshake shows whether the ports belong to this cluster.
  const client = await ClusterClient.open(dir).catch(() => null);
  const reachable = client?.reachable ?? 0;
  await client?.close();
  // A replica writes its process file before it listens. So read these files last, to find replicas that have just started.
  if (reachable === 0 || config.replicas.some(({ id }) => replicaProcess(dir, id) !== null)) return;
  throw new ClusterError(
    "refused",
    `${dir} is a copy of a cluster that is running from another folder; stop that one first, because replicas with the same keys could contradict each other`,
  );
}
