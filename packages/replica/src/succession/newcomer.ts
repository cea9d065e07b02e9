import { existsSync, rmSync } from "node:fs";
import { listed, NO_OPERATION, toHex } from "@bft/core";
import { ClusterClient } from "../client/cluster-client.js";
import { NoQuorumError } from "../client/request-failures.js";
import type { ClusterConfig } from "../cluster/config.js";
import { writeConfig } from "../cluster/files.js";
import type { ClusterPaths } from "../cluster/paths.js";
import { keysIn, renameKeys } from "../cluster/replica-keys.js";
import { ClusterError } from "../errors.js";
import { addressText } from "../ports.js";

const WAIT_MS = 24 * 3_600_000;
const CALL_EVERY_MS = 5_000;

/**
 * A new replica starts, with a copy of the state, before the members change. Until the change, it is only a client. So the cluster depends
 * on the new replica only once it is ready, and the replica fetches only what has changed since the copy.
 */
export class Newcomer {
  /** Resolves with the cluster of which this replica is a member, or with null after `close`. Rejects if that takes longer than a day. */
  readonly joined: Promise<ClusterConfig | null>;
  readonly #client: ClusterClient;
  #isClosed = false;
  /** Repeats the no-op that says that this replica is ready, because the operator might start to listen later. */
  readonly #calling = setInterval(() => {
    this.#client.submit([NO_OPERATION]).catch(() => undefined);
  }, CALL_EVERY_MS);

  /**
   * Resolves when the replica is ready. Its client submits a no-op to tell the operator. Can throw ClusterError.
   * @param onAnswer called with the cluster that has answered the no-op
   */
  static async open(paths: ClusterPaths, id: number, onAnswer: (cluster: ClusterConfig) => void): Promise<Newcomer> {
    const file = paths.newcomersClient(id);
    const client = existsSync(file) ? await ClusterClient.openFile(file) : await ClusterClient.open(paths.dir);
    await client.submit([NO_OPERATION]).then(
      () => onAnswer(client.config),
      // Ignore the error if this replica is already a member, because the change has revoked its client.
      (error) => isMember(paths, id, client.config) || Promise.reject(whyNotReady(error, id, client)),
    );
    return new Newcomer(paths, id, client);
  }

  private constructor(paths: ClusterPaths, id: number, client: ClusterClient) {
    this.#client = client;
    this.joined = this.#join(paths, id);
  }

  async #join(paths: ClusterPaths, id: number): Promise<ClusterConfig | null> {
    let cluster = this.#client.config;
    // A cluster can grow in several steps.
    while (!isMember(paths, id, cluster)) {
      cluster = await this.#client.nextCluster(cluster.clusterId, WAIT_MS);
      if (this.#isClosed) return null;
    }
    await this.close();
    // On one machine, other processes of the cluster write the same files, which is harmless.
    writeConfig(paths, cluster);
    renameKeys(paths, cluster);
    // The change has revoked the replica's client, so its file is useless.
    rmSync(paths.newcomersClient(id), { force: true });
    return cluster;
  }

  close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#calling);
    return this.#client.close();
  }
}

/** If no replica can be reached, replaces the client's general error with one that says what a new replica needs. */
function whyNotReady(error: unknown, id: number, { reachable, config: { replicas } }: ClusterClient): unknown {
  if (!(error instanceof NoQuorumError) || reachable > 0) return error;
  const places = listed(replicas.map(addressText));
  return new ClusterError(
    "start-failed",
    `replica ${id} is new, and reaches none of the replicas that could let it in; check that they run, and that this machine can reach ${places}; then start it again`,
  );
}

/** True if this folder has the key that the cluster lists for replica `id`. */
function isMember(paths: ClusterPaths, id: number, { replicas }: ClusterConfig): boolean {
  return keysIn(paths, id).some(({ publicKey }) => toHex(publicKey) === replicas[id]?.publicKey);
}
