import { existsSync } from "node:fs";
import {
  AdminClient,
  ClusterClient,
  type ClusterConfig,
  ClusterPaths,
  configVersion,
  isSpread,
  loadCluster,
  UnreachableError,
} from "@bft/replica";
import type { Cluster } from "./cluster.js";

/** Returns a cluster whose `refresh` follows changes of the members (docs/adr/0077). Programs that run for a long time need this. */
export function followedCluster({ dir, config, replicaCommand }: Cluster) {
  // The empty version makes the first `refresh` read the file again, because the file might have changed since `config` was loaded.
  let [present, version] = [config, ""];
  return {
    dir,
    replicaCommand,
    get config(): ClusterConfig {
      return present;
    },
    /** Returns the previous configuration if the members have changed. Returns null if they have not, or if the folder now has an unrelated cluster. */
    async refresh(): Promise<ClusterConfig | null> {
      const now = configVersion(dir);
      if (now === null || now === version) return null;
      const before = present;
      // Ignore an unreadable file. The next command that needs the file reports the error.
      const next = await loadCluster(dir).catch(() => null);
      version = now;
      if (next === null || !next.earlier.includes(before.clusterId) || present !== before) return null;
      present = next;
      return before;
    },
  };
}

export type FollowedCluster = ReturnType<typeof followedCluster>;

/** This timeout is short, because a command waits that long if all hosts are down. */
const ANSWER_TIMEOUT_MS = 800;
const CHANGE_TIMEOUT_MS = 5_000;

/**
 * Returns the configuration of the cluster that runs now, and stores it in this folder. On several machines, somebody might have changed the members
 * from another copy of the operator's folder.
 */
export async function followed(dir: string, config: ClusterConfig): Promise<ClusterConfig> {
  if (!isSpread(config) || !existsSync(new ClusterPaths(dir).operatorKey) || !(await hasEndedElsewhere(dir, config)))
    return config;
  const client = await ClusterClient.open(dir);
  try {
    return await followed(dir, await client.nextCluster(config.clusterId, CHANGE_TIMEOUT_MS));
  } catch {
    // Too few replicas confirm the change, so the command continues with the members that the folder knows.
    return config;
  } finally {
    await client.close();
  }
}

/** True if no replica answers as a member of this cluster, and at least one says that it belongs to another one. */
async function hasEndedElsewhere(dir: string, { replicas }: ClusterConfig): Promise<boolean> {
  const asked = replicas.map(async ({ id }) => {
    try {
      await AdminClient.use(dir, id, async () => undefined, ANSWER_TIMEOUT_MS);
    } catch (error) {
      return error instanceof UnreachableError && error.reason === "told-handshake-cluster";
    }
    throw new Error("it is a member");
  });
  const all = await Promise.all(asked).catch((): readonly boolean[] => []);
  return all.includes(true);
}
