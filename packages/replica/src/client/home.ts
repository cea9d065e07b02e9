import { accessSync, constants, existsSync, fstatSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { bft } from "@bft/basics/commands";
import { decodeText, natural, readAs, readJson } from "@bft/basics/decode";
import { ClusterError, dirFlag, reasonOf, shellWord, systemCode } from "@bft/basics/errors";
import { namesIn, numbersIn, openFile, textIfThere } from "@bft/basics/files";
import { clientId, clientPrincipal, getOrCreate, isCustomModule, jsonIn, range, truthy } from "@bft/core";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { defaultExportOf } from "@bft/modules";
import { type Keyring, parseKeyFile } from "@bft/net";
import * as v from "valibot";
import {
  CLIENTS_MAX,
  type ClusterConfig,
  isSpread,
  keyringOf,
  openKeyring,
  parseClusterConfig,
  refuseWithoutLog,
} from "../cluster/config.ts";
import { readCode } from "../cluster/custom-module.ts";
import { isOfOneMachine, loadCluster } from "../cluster/directory.ts";
import { obstacleTo, takenIn } from "../cluster/own-files.ts";
import { ClusterPaths } from "../cluster/paths.ts";
import { serviceInUse } from "../cluster/service.ts";
import { type Lock, takeLock } from "../processes/lock.ts";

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

/** `except` has the identities that are known to be in use. It gets the new one, and each that turns out to be. */
export function homeInFolder(dir: string, config: ClusterConfig, lies: boolean, except: Set<number>): ClientHome {
  refuseWithoutLog(config);
  const paths = new ClusterPaths(dir);
  if (isSpread(config) && !existsSync(paths.operatorKey))
    throw new ClusterError(
      "no-free-client",
      `${dir} is the folder of a replica's host, and has no client identity; use the operator's folder, or a file made there with: ${bft`client add <name>`}`,
    );
  const lease = lies ? leaseLyingClient : leaseClient;
  const { id, release } = lease(paths, config.clients.length, except);
  const keyringIn = (cluster: ClusterConfig) => openKeyring(cluster, clientPrincipal(clientId(id)), paths.clientKey(id));
  const inUse = `programs on other hosts use the client identities of this folder; give each its own file: ${bft`client add <name>`}${dirFlag(dir)}`;
  return { config, id, keyringIn, dir, inUse, release };
}

type ClientLease = Lock & { readonly id: number };

/** Reserves an identity, because two processes with the same identity would get each other's replies. */
export function leaseClient(paths: ClusterPaths, clients: number, except = new Set<number>()): ClientLease {
  return leaseFirst(paths, range(clients), except, () => whyNoClient(paths, clients));
}

function whyNoClient({ dir }: ClusterPaths, clients: number): string {
  const why = `all ${clients} client identities of this cluster are in use; stop a program that uses one`;
  if (isOfOneMachine(dir)) return `${why}, or end the rights of one that has a file: ${bft`client revoke <name>`}${dirFlag(dir)}`;
  if (clients >= CLIENTS_MAX) return why;
  return `${why}, or stop the cluster and restart it with: ${bft`up --clients ${Math.min(2 * clients, CLIENTS_MAX)}`}${dirFlag(dir)}`;
}

/** Liars use only the upper half of the identities, because honest clients start with the lowest one. */
export function leaseLyingClient(paths: ClusterPaths, clients: number, except = new Set<number>()): ClientLease {
  const upper = range(clients)
    .slice(Math.floor(clients / 2))
    .reverse();
  // Prefer identities that have not lied yet, because a lie can leave an identity unusable.
  const fresh = upper.filter((id) => !existsSync(paths.clientLied(id)));
  const why = "all identities for lying clients are in use; wait until another lying client ends";
  const lease = leaseFirst(paths, [...fresh, ...upper], except, () => why);
  writeFileSync(paths.clientLied(lease.id), "", { mode: 0o600, flag: "a" });
  return lease;
}

/** By folder: the identities that this process holds. Trying each again would make n clients read n² files. */
const held = new Map<string, Set<number>>();

function leaseFirst(paths: ClusterPaths, ids: readonly number[], except: Set<number>, whyNone: () => string): ClientLease {
  const own = getOrCreate(held, paths.dir, () => new Set<number>());
  let obstacle: string | null = null;
  for (const id of ids) {
    if (except.has(id) || existsSync(paths.clientGiven(id))) continue;
    // The folder can have another cluster by now, and the lease is gone then.
    if (own.has(id) && existsSync(paths.clientLease(id))) continue;
    // Skip an identity if a file of the user has one of its names.
    const files = [paths.clientLease(id), paths.clientHistory(id)];
    obstacle = truthy(files.map((file) => obstacleTo(paths.dir, file)))[0] ?? null;
    if (obstacle !== null) continue;
    const lock = takeLock(paths.clientLease(id));
    except.add(id);
    if (lock !== null) return holding(own, id, lock);
  }
  throw obstacle === null ? new ClusterError("no-free-client", whyNone()) : takenIn(paths.dir, obstacle);
}

function holding(own: Set<number>, id: number, lock: Lock): ClientLease {
  own.add(id);
  let isHeld = true;
  const release = () => {
    if (isHeld) own.delete(id);
    isHeld = false;
    lock.release();
  };
  return { holder: lock.holder, id, release, [Symbol.dispose]: release };
}

/** Lets a program on another host use the cluster. Whoever has the file is that client. */
const clientFileSchema = v.object({
  version: v.literal(1),
  name: v.string(),
  id: natural,
  cluster: v.unknown(),
  key: v.unknown(),
  usage: v.string(),
  /** The code of the user's own protocol, which contains the rules for clients. */
  protocol: v.nullable(v.string()),
});

/**
 * The identities that no command may borrow, by name: those of programs, of new replicas, and of revoked clients
 * (`clientGiven`).
 */
export function clientsElsewhere(dir: string): ReadonlyMap<string, number> {
  const paths = new ClusterPaths(dir);
  const ids = numbersIn(namesIn(paths.clients), /^client-(\d+)\.given$/);
  return new Map(ids.map((id) => [textIfThere(paths.clientGiven(id)) ?? "", id]));
}

/** A name for `bft client add` has no spaces, so it can't clash with the names of new replicas and revoked clients. */
export const PROGRAM_NAME = /^[\w.-]{1,64}$/;

export function programsElsewhere(dir: string): ReadonlyMap<string, number> {
  return new Map([...clientsElsewhere(dir)].filter(([name]) => PROGRAM_NAME.test(name)));
}

/** A name always gets the same identity, so that a lost file can be replaced. */
export async function clientFile(dir: string, name: string): Promise<{ readonly id: number; readonly text: string }> {
  const config = await loadCluster(dir);
  refuseWithoutLog(config);
  const paths = new ClusterPaths(dir);
  if (isSpread(config) && !existsSync(paths.operatorKey))
    throw new ClusterError("refused", `${dir} has no client's key; use this command in the operator's folder`);
  const id = clientsElsewhere(dir).get(name) ?? giveAway(paths, config.clients.length, name);
  const protocol = isCustomModule(config.protocol) ? readCode(dir, paths.protocol).toString() : null;
  const key = jsonIn(readFileSync(paths.clientKey(id), "utf8"));
  const { usage } = serviceInUse(dir, config);
  const file: v.InferInput<typeof clientFileSchema> = { version: 1, name, id, cluster: config, key, usage, protocol };
  return { id, text: `${JSON.stringify(file, null, 2)}\n` };
}

function giveAway(paths: ClusterPaths, clients: number, name: string): number {
  // Never give away the last identity, because the operator needs one to revoke the others.
  if (clientsElsewhere(paths.dir).size >= clients - 1) throw new ClusterError("no-free-client", whyNoClient(paths, clients));
  using lease = leaseClient(paths, clients);
  writeFileSync(paths.clientGiven(lease.id), name, { mode: 0o600, flush: true });
  return lease.id;
}

export function homeInFile(path: string): ClientHome & { readonly usage: string } {
  const { text, isPublic } = readSecret(path);
  const file = readJson(clientFileSchema, text);
  if (file === null) throw bad(path, `is not a client file; make one in the operator's folder with: ${bft`client add <name>`}`);
  if (isPublic) throw bad(path, `contains a secret key, but all users can read it; run: chmod 600 ${shellWord(path)}`);
  const { name, id, cluster, key, usage, protocol } = file;
  const named = readAs(v.object({ protocol: v.string() }), cluster);
  if (protocol !== null && named !== null) addProtocol(named.protocol, defaultExportOf(protocol, path) as CustomProtocol);
  const config = parseClusterConfig(cluster);
  if ("problem" in config) throw bad(path, `does not fit this release of bft (${config.problem})`);
  const secret = parseKeyFile(path, JSON.stringify(key));
  const keyringIn = (cluster: ClusterConfig) => keyringOf(cluster, clientPrincipal(clientId(id)), secret, path);
  const inUse = `another program uses ${path} (client ${name}); each program needs its own file: ${bft`client add <name>`}`;
  return { config, id, keyringIn, dir: null, usage, inUse, release: () => undefined };
}

function readSecret(path: string): { readonly text: string; readonly isPublic: boolean } {
  try {
    using file = openFile(path);
    // Allow access for the file's group, because Kubernetes lets a group read secrets.
    const { mode, uid } = fstatSync(file.fd);
    const isPublic = process.platform !== "win32" && (mode & 0o007) !== 0 && !isMounted(path, uid);
    return { text: decodeText(readFileSync(file.fd)), isPublic };
  } catch (error) {
    throw bad(path, systemCode(error) === "ENOENT" ? "does not exist" : `cannot be read (${reasonOf(error)})`);
  }
}

/**
 * True if the file seems to be a secret of Kubernetes or Docker, whose permissions the user can't change.
 * Kubernetes links secrets into a folder whose name begins with two dots.
 */
function isMounted(path: string, owner: number): boolean {
  if (owner === 0 && process.getuid?.() !== 0) return true;
  try {
    accessSync(path, constants.W_OK);
    return realpathSync(path).includes("/..");
  } catch (error) {
    return systemCode(error) === "EROFS";
  }
}

function bad(path: string, what: string): ClusterError {
  return new ClusterError("bad-client-file", `${path} ${what}`);
}
