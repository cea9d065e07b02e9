import { existsSync, writeFileSync } from "node:fs";
import { clientId, clientPrincipal, range } from "@bft/core";
import type { Keyring } from "@bft/net";
import { CLIENTS_MAX, type ClusterConfig, isSpread, openKeyring } from "../cluster/config.js";
import { isOfOneMachine, loadCluster } from "../cluster/directory.js";
import { ClusterPaths } from "../cluster/paths.js";
import { ClusterError, dirFlag } from "../errors.js";
import { type Lock, takeLock } from "../processes/lock.js";

/** Where a client gets its identity from. */
export interface ClientHome {
  readonly config: ClusterConfig;
  readonly id: number;
  /** The client keeps its key when the members change. */
  keyringIn(config: ClusterConfig): Keyring;
  /** Null if the identity comes from a client file. */
  readonly dir: string | null;
  /** The error message if another program uses the same identity. */
  readonly inUse: string;
  release(): void;
}

/** Borrows a free identity. Programs on other machines use those in `except`. */
export async function homeInFolder(dir: string, lies: boolean, except: ReadonlySet<number>): Promise<ClientHome> {
  const config = await loadCluster(dir);
  const paths = new ClusterPaths(dir);
  if (isSpread(config) && !existsSync(paths.operatorKey))
    throw new ClusterError(
      "no-free-client",
      `${dir} is the folder of a replica's host, and has no client identity; use the operator's folder, or a file made there with: bft client add <name>`,
    );
  const { id, release } = (lies ? leaseLyingClient : leaseClient)(paths, config.clients.length, except);
  const keyringIn = (cluster: ClusterConfig) => openKeyring(cluster, clientPrincipal(clientId(id)), paths.clientKey(id));
  const inUse = `programs on other machines use the client identities of this folder; give each its own file: bft client add <name>${dirFlag(dir)}`;
  return { config, id, keyringIn, dir, inUse, release };
}

const NONE: ReadonlySet<number> = new Set();

type ClientLease = Lock & { readonly id: number };

/** Reserves an identity, because two processes with the same identity would get each other's replies. */
export function leaseClient(paths: ClusterPaths, clients: number, except: ReadonlySet<number> = NONE): ClientLease {
  const ids = range(clients).filter((id) => !except.has(id));
  return leaseFirst(paths, ids, whyNoClient(paths, clients));
}

export function whyNoClient({ dir }: ClusterPaths, clients: number): string {
  const more = `, or stop the cluster and restart it with: bft up --clients ${Math.min(2 * clients, CLIENTS_MAX)}${dirFlag(dir)}`;
  const fewer = `, or end the rights of one that has a file: bft client revoke <name>${dirFlag(dir)}`;
  const other = isOfOneMachine(dir) ? fewer : clients < CLIENTS_MAX ? more : "";
  return `all ${clients} client identities of this cluster are in use; stop a program that uses one${other}`;
}

/** Liars use only the upper half of the identities, because honest clients start with the lowest one. */
export function leaseLyingClient(paths: ClusterPaths, clients: number, except: ReadonlySet<number> = NONE): ClientLease {
  const upper = Array.from({ length: Math.ceil(clients / 2) }, (_, index) => clients - 1 - index).filter((id) => !except.has(id));
  // An identity might no longer work after a liar has used it.
  const fresh = upper.filter((id) => !existsSync(paths.clientLied(id)));
  const why = "all identities for lying clients are in use; wait until another lying client ends";
  const lease = leaseFirst(paths, [...fresh, ...upper], why);
  writeFileSync(paths.clientLied(lease.id), "", { mode: 0o600 });
  return lease;
}

function leaseFirst(paths: ClusterPaths, ids: readonly number[], whyNone: string): ClientLease {
  for (const id of ids) {
    if (existsSync(paths.clientGiven(id))) continue;
    const lock = takeLock(paths.clientLease(id));
    if (lock !== null) return { ...lock, id };
  }
  throw new ClusterError("no-free-client", whyNone);
}
