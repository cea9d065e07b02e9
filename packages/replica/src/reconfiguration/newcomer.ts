import { existsSync, rmSync } from "node:fs";
import { ClusterError } from "@bft/basics/errors";
import { listed, NO_OPERATION } from "@bft/core";
import { ClusterClient } from "../client/cluster-client.ts";
import { NoQuorumError } from "../client/request-failures.ts";
import type { ClusterConfig } from "../cluster/config.ts";
import { writeConfig } from "../cluster/directory.ts";
import { renameKeys, replicaKeyIn } from "../cluster/keys.ts";
import type { ClusterPaths } from "../cluster/paths.ts";
import { addressText } from "../ports.ts";

const WAIT_MS = 24 * 3_600_000;
const CALL_EVERY_MS = 5_000;

/** A new replica that waits to become a member. */
export interface Newcomer {
  /** Resolves with the cluster that has this replica as a member, or with null after `close`. */
  readonly joined: Promise<ClusterConfig | null>;
  close(): Promise<void>;
}

/**
 * A new replica starts with a copy of the state, and acts only as a client.
 * It submits no-ops to tell the operator that it is ready.
 * Only then does the operator make it a member, so the cluster never depends on a replica that is not ready.
 * `onAnswer` gets the cluster that has answered the first no-op.
 */
export async function openNewcomer(
  paths: ClusterPaths,
  id: number,
  rules: ClusterConfig["rules"],
  onAnswer: (cluster: ClusterConfig) => void,
): Promise<Newcomer> {
  const file = paths.newcomersClient(id);
  const client = existsSync(file) ? await ClusterClient.openFile(file) : await ClusterClient.open(paths.dir);
  await client.submit([NO_OPERATION]).then(
    () => onAnswer(client.config),
    // If the replica has just become a member, its client is revoked and the no-op fails.
    (error) => {
      if (replicaKeyIn(paths, client.config, id) === undefined) throw whyNotReady(error, id, client);
    },
  );
  // Repeat the no-op, because the operator might start to listen later.
  const calling = setInterval(() => client.submit([NO_OPERATION]).catch(() => undefined), CALL_EVERY_MS);
  let isClosed = false;
  return { joined: join(), close };

  async function join(): Promise<ClusterConfig | null> {
    let cluster = client.config;
    // A cluster can grow in several steps, so the next change might not include this replica yet.
    while (replicaKeyIn(paths, cluster, id) === undefined) {
      cluster = await client.nextCluster(cluster.clusterId, WAIT_MS);
      if (isClosed) return null;
    }
    await close();
    // A client file of release 0.14.0 or earlier doesn't say which rules the replicas follow.
    cluster = { ...cluster, rules };
    writeConfig(paths, cluster);
    renameKeys(paths, cluster);
    // The change has revoked the replica's client.
    rmSync(file, { force: true });
    return cluster;
  }

  function close(): Promise<void> {
    isClosed = true;
    clearInterval(calling);
    return client.close();
  }
}

function whyNotReady(error: unknown, id: number, { reachable, config: { replicas } }: ClusterClient): unknown {
  if (!(error instanceof NoQuorumError) || reachable > 0) return error;
  const places = listed(replicas.map(addressText));
  return new ClusterError(
    "start-failed",
    `replica ${id} is new, and reaches none of the replicas that could let it in; check that they run, and that this host can reach ${places}; then start it again`,
  );
}
