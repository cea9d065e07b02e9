import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import {
  isOwnModule,
  NEVER_VOTED,
  type ProtocolName,
  replicaId,
  replicaPrincipal,
  SERVICES,
  type Snapshot,
  toHex,
  unknownFields,
  windowOf,
} from "@bft/core";
import { addProtocol, DEFAULT_PROTOCOL, type OwnProtocol, protocolNamed } from "@bft/core/protocols";
import { OPERATOR, type PrincipalKey } from "@bft/net";
import { syncFolder } from "../disk/durable-log.js";
import { writeRecord } from "../disk/replica-record.js";
import { ClusterError, dirFlag, reasonOf } from "../errors.js";
import { freePorts, LOOPBACK } from "../ports.js";
import type { BuiltService } from "../user-service/build.js";
import {
  CLUSTER_VERSION,
  type ClusterConfig,
  DEFAULT_LIMITS,
  DEFAULT_TIMEOUTS,
  isSpread,
  noService,
  type ServiceModule,
  VERSION_WITH_INITIAL_STATE,
  whyNotRead,
} from "./config.js";
import {
  type ClusterChanges,
  chooseMetrics,
  clusterExists,
  given,
  givenPorts,
  hasRemains,
  loadCluster,
  removeCluster,
  type Settings,
} from "./directory.js";
import {
  makeFolder,
  newClientKeys,
  newKey,
  publicPart,
  refuseOpenFolder,
  writeConfig,
  writeKeys,
  writeWithCopy,
} from "./files.js";
import { writeInitialState } from "./initial-state.js";
import { builtModule, defaultExportOf } from "./own-module.js";
import { ClusterPaths } from "./paths.js";
import { codeDigest, relativeTo } from "./service.js";

/** Default number of client identities. Each connected client, such as `bft submit`, borrows one. */
const CLIENTS = 32;

export const FAULTS_MAX = 10;

/** The settings that a new cluster has unless it is given others. */
const DEFAULTS = {
  protocol: DEFAULT_PROTOCOL,
  reads: "ordered",
  durability: "fsync",
  trace: "full",
  auth: "signatures",
  crypto: "native",
  regions: null,
  timeouts: DEFAULT_TIMEOUTS,
  limits: DEFAULT_LIMITS,
} as const;
type Chosen = keyof typeof DEFAULTS;

export interface NewClusterOptions extends Settings<Chosen> {
  readonly dir: string;
  readonly faults: number;
  readonly service: string | (Pick<BuiltService, "name" | "code"> & { readonly sources: ServiceModule["sources"] });
  /** The code of the user's own protocol. By default, it is built from the module that `protocol` names. */
  readonly protocolCode?: string | undefined;
  /** The state with which all replicas begin, including the sessions of clients (`continuedAfter`). By default, it is empty. */
  readonly initial?: Snapshot;
  /** The default of 32 is also the minimum. */
  readonly clients?: number | undefined;
}

export interface CreateClusterOptions extends NewClusterOptions {
  /** Replica i listens on basePort + i. Null picks free ports. */
  readonly basePort: number | null;
  readonly metrics?: ClusterChanges["metrics"];
  /**
   * Whether to replace an existing cluster. The replicas of the existing cluster must be down. If an option is invalid, the
   * existing cluster is kept.
   */
  readonly fresh?: boolean;
}

/** @throws ClusterError `cluster-exists` if the directory contains a cluster and `fresh` is not set. */
export async function createCluster(options: CreateClusterOptions): Promise<ClusterConfig> {
  const { dir, faults, basePort } = options;
  const exists = clusterExists(dir);
  if (exists && !options.fresh)
    throw new ClusterError(
      "cluster-exists",
      `${dir} already contains a cluster; to delete it and its data: bft up --fresh${dirFlag(dir)}`,
    );
  const plan = planOf(options);
  const count = protocolNamed(plan.settings.protocol).replicasFor(faults);
  refuseUnusable(plan, faults, count, options.clients);
  const ports = basePort === null ? await freePorts(count) : await givenPorts(basePort, count);
  const metrics = await chooseMetrics(options.metrics, ports, null);
  const addresses = ports.map((port) => ({ host: LOOPBACK, port }));
  const { config, keys } = withMembers(plan, faults, addresses, options.clients);
  if (exists || hasRemains(dir)) await removeCluster(dir);
  await writeFolder(dir, { ...config, metrics }, keys, plan);
  return loadCluster(dir);
}

export interface CreateHostFoldersOptions extends Omit<NewClusterOptions, "faults"> {
  readonly hosts: readonly ReplicaHost[];
  readonly faults?: number | undefined;
  /** Can add files to the new folders, which are in the temporary folder `dir`. If `finish` throws, all new folders are deleted. */
  readonly finish?: (dir: string, config: ClusterConfig) => void;
}

export interface ReplicaHost {
  /** The name of the folder for this replica's host. */
  readonly folder: string;
  /** The address under which the other machines find the replica. */
  readonly host: string;
  readonly port: number;
}

/** The folder for the keys of the operator and the clients. */
export const OPERATOR_FOLDER = "operator";

/**
 * Creates a cluster whose replicas run on several machines. The new folder `dir` gets a cluster folder for the operator, and one for each
 * replica, with only that replica's key. After an error, all new folders are deleted.
 * @throws ClusterError `cluster-exists` if `dir` already exists
 */
export async function createHostFolders(options: CreateHostFoldersOptions): Promise<ClusterConfig> {
  const { hosts } = options;
  const dir = resolve(options.dir);
  if (existsSync(dir))
    throw new ClusterError("cluster-exists", `${options.dir} already exists; choose the name of a new folder with --dir`);
  // The paths of the sources are relative to a cluster folder. All cluster folders are directly in `dir`, so the same paths fit all.
  const plan = planOf({ ...options, dir: join(dir, OPERATOR_FOLDER) });
  const faults = faultsFor(plan.settings.protocol, hosts.length, options.faults);
  refuseUnusable(plan, faults, hosts.length, options.clients);
  const { config: plain, keys } = withMembers(plan, faults, hosts, options.clients);
  const config = { ...plain, encryption: "tls" } as const;
  mkdirSync(dirname(dir), { recursive: true });
  const unfinished = mkdtempSync(join(dirname(dir), `.${basename(dir)}.new-`));
  try {
    const operators = keys.filter(({ principal }) => principal.role !== "replica");
    await writeFolder(join(unfinished, OPERATOR_FOLDER), config, operators, plan);
    for (const [id, { folder }] of hosts.entries()) {
      const own = keys.filter(({ principal }) => principal.role === "replica" && principal.id === id);
      await writeFolder(join(unfinished, folder), config, own, plan);
    }
    const written = await loadCluster(join(unfinished, OPERATOR_FOLDER));
    options.finish?.(unfinished, written);
    syncFolder(unfinished);
    renameSync(unfinished, dir);
    syncFolder(dirname(dir));
    return written;
  } catch (error) {
    rmSync(unfinished, { recursive: true, force: true });
    throw error;
  }
}

/** What all folders of a new cluster have in common. */
type Plan = ReturnType<typeof planOf>;

/** Writes nothing. @throws ClusterError `bad-service` or `bad-protocol` */
function planOf(options: Omit<NewClusterOptions, "faults">) {
  const { service, initial = null } = options;
  const settings = { ...DEFAULTS, ...given(options, Object.keys(DEFAULTS) as Chosen[]), ...serviceFields(options) };
  const protocolCode = isOwnModule(settings.protocol) ? ownProtocolCode(settings.protocol, options.protocolCode) : null;
  return { settings, serviceCode: typeof service === "string" ? null : service.code, protocolCode, initial };
}

/** Makes the keys and the configuration of a new cluster. */
function withMembers(plan: Plan, faults: number, addresses: readonly Omit<ReplicaHost, "folder">[], clients = CLIENTS) {
  const operator = newKey(OPERATOR);
  const replicas = addresses.map(({ host, port }, id) => ({ id, host, port, key: newKey(replicaPrincipal(replicaId(id))) }));
  const clientKeys = newClientKeys(0, Math.max(CLIENTS, clients));
  const { protocol, service, module, ...settings } = plan.settings;
  const config: ClusterConfig = {
    version: plan.initial === null ? CLUSTER_VERSION : VERSION_WITH_INITIAL_STATE,
    clusterId: randomBytes(16).toString("hex"),
    protocol,
    service,
    module,
    initial: null,
    start: null,
    earlier: [],
    faults,
    replicas: replicas.map(({ key, ...replica }) => ({ ...replica, ...publicPart(key) })),
    clients: clientKeys.map(publicPart),
    encryption: "none",
    operator: toHex(operator.publicKey),
    metrics: null,
    ...settings,
  };
  return { config, keys: [operator, ...replicas.map(({ key }) => key), ...clientKeys] };
}

/** Writes a cluster's folder with these keys. */
async function writeFolder(
  dir: string,
  config: ClusterConfig,
  keys: readonly PrincipalKey[],
  { initial, serviceCode, protocolCode }: Plan,
): Promise<void> {
  const paths = new ClusterPaths(dir);
  makeFolder(paths.dir);
  refuseOpenFolder(paths.dir);
  const digest = initial === null ? null : await writeInitialState(paths, initial);
  // Mark the replicas as new, unless they run on several machines. There, they ask each other instead (core/src/disk/first-start.ts).
  for (const { id } of isSpread(config) ? [] : config.replicas) {
    const folder = paths.replica(id);
    // Empty the folder, because it can still contain records if the deletion of an earlier cluster was interrupted.
    makeFolder(folder);
    // Don't delete the folder itself, because it can be a mount point.
    for (const name of readdirSync(folder)) rmSync(join(folder, name), { recursive: true, force: true });
    writeRecord(folder, NEVER_VOTED);
  }
  if (serviceCode !== null) writeWithCopy(paths, paths.service, serviceCode);
  if (protocolCode !== null) writeWithCopy(paths, paths.protocol, protocolCode);
  await writeKeys(paths, keys);
  // Write the configuration last and in one step, so that a directory with a configuration is always complete.
  writeConfig(paths, { ...config, initial: digest });
  syncFolder(paths.dir);
}

/** Returns f. @throws ClusterError `too-few-hosts` */
function faultsFor(name: ProtocolName, hosts: number, wish: number | undefined): number {
  const { title, replicasFor } = protocolNamed(name);
  let most = 0;
  while (most < FAULTS_MAX && replicasFor(most + 1) <= hosts) most++;
  const faults = wish ?? most;
  if (faults >= 1 && faults <= most) return faults;
  const needed = Math.max(1, faults);
  const what = needed === 1 ? "a faulty replica" : `${needed} faulty replicas`;
  throw new ClusterError(
    "too-few-hosts",
    `${title} needs ${replicasFor(needed)} hosts to tolerate ${what} (f = ${needed}), not ${hosts}`,
  );
}

/** Checks the settings, because a backup can contain wrong ones. @throws ClusterError `refused` if no replica could start with them */
function refuseUnusable({ settings }: Plan, faults: number, replicas: number, clients = CLIENTS): void {
  const { protocol, reads, timeouts, limits } = settings;
  const noReads = whyNotRead(protocol, reads);
  if (noReads !== null) throw new ClusterError("refused", noReads);
  const members = { self: replicaId(0), replicas, faults, clients: Math.max(CLIENTS, clients) };
  try {
    windowOf({ ...members, viewChangeTimeoutMs: timeouts.viewChangeMs, statusIntervalMs: timeouts.statusMs, ...limits });
  } catch (error) {
    throw new ClusterError("refused", `these settings do not work: ${reasonOf(error)}`, { cause: error });
  }
}

/** @throws ClusterError `bad-protocol` with the problem and its position */
function ownProtocolCode(name: string, kept?: string): string {
  try {
    const code = kept ?? builtModule(name);
    const protocol = defaultExportOf(code, name) as OwnProtocol;
    unknownFields(name, protocol);
    addProtocol(name, protocol);
    return code;
  } catch (error) {
    throw error instanceof RangeError ? new ClusterError("bad-protocol", error.message) : error;
  }
}

function serviceFields({ service, dir }: Pick<NewClusterOptions, "service" | "dir">): Pick<ClusterConfig, "service" | "module"> {
  if (typeof service !== "string")
    return { service: service.name, module: { digest: codeDigest(service.code), sources: relativeTo(dir, service.sources) } };
  if (!SERVICES.has(service))
    throw new ClusterError("bad-service", `${noService(service)}; you can also give the path of your own module`);
  return { service, module: null };
}
