import { ClusterClient } from "@bft/replica";
import type { Cluster } from "../../folder/cluster.ts";

/** Opens a client when it is needed, and a new one if another cluster has replaced this one in its folder. */
export function clientOnDemand(cluster: Cluster) {
  let opened: Promise<ClusterClient> | null = null;
  let openedFor = "";
  async function close(): Promise<void> {
    const closing = opened;
    opened = null;
    await (await closing?.catch(() => null))?.close();
  }
  return {
    open(): Promise<ClusterClient> {
      const { clusterId, earlier } = cluster.config;
      if (clusterId !== openedFor && !earlier.includes(openedFor)) void close().catch(() => {});
      openedFor = clusterId;
      opened ??= ClusterClient.open(cluster.dir);
      return opened.catch((error: unknown) => {
        opened = null;
        throw error;
      });
    },
    close,
  };
}
