import { rmSync } from "node:fs";
import { isOwnModule, listed, NEVER_VOTED, NO_OPERATION, replicaId, replicaPrincipal, toHex, whyNoSuccession } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { type PrincipalKey, writeKeyFile } from "@bft/net";
import { ClusterClient } from "../client/cluster-client.js";
import { type ClusterConfig, metricsPorts, quorumsOf, requireOperator } from "../cluster/config.js";
import { loadCluster } from "../cluster/directory.js";
import { makeFolder, newKey } from "../cluster/files.js";
import { ClusterPaths } from "../cluster/paths.js";
import { keysIn, renameKeys } from "../cluster/replica-keys.js";
import { syncFolder } from "../disk/durable-log.js";
import { writeRecord } from "../disk/replica-record.js";
import { ClusterError } from "../errors.js";
import { freePorts, LOOPBACK } from "../ports.js";
import { namesIn, numbersIn } from "../text.js";
import { copyState } from "./backup.js";
import { hasBeenMember, latestCluster } from "./earlier-clusters.js";
import { type MemberAddress, orderFor, whoStays } from "./next-cluster.js";

/** What the operator wants to change about the members of a cluster. */
export type MemberChange = Readonly<
  | { kind: "replace"; replicas: readonly number[] }
  /** The cluster then tolerates `faults` faulty replicas. By default, `count` is the smallest number of replicas for that. */
  | { kind: "resize"; faults: number; count?: number }
>;

/**
 * Splits `change` into steps. If the old replicas alone are no quorum of the larger cluster, that cluster would stop until the new replicas
 * have the state. So the cluster first adds some replicas, and raises f only after they have caught up. A cluster that shrinks lowers f by
 * 1 in each step, because enough replicas with the data must stay.
 */
export function stepsTo(config: ClusterConfig, change: MemberChange): readonly MemberChange[] {
  if (change.kind === "replace") return [change];
  const { replicasFor, quorums } = protocolNamed(config.protocol);
  const fewer = config.faults - change.faults;
  if (fewer > 0) return Array.from({ length: fewer }, (_, i) => ({ kind: "resize", faults: config.faults - 1 - i }));
  const steps: MemberChange[] = [];
  const count = replicasFor(change.faults);
  for (let present = config.replicas.length; quorums(count, change.faults).quorum > present; ) {
    let next = count;
    while (quorums(next, config.faults).quorum > present) next -= 1;
    steps.push({ kind: "resize", faults: config.faults, count: next });
    present = next;
  }
  return [...steps, change];
}

export interface PlannedChange {
  readonly faults: number;
  readonly replicas: readonly MemberAddress[];
  readonly stay: readonly number[];
  readonly leader: number;
  /** The keys of the new replicas. */
  readonly keys: readonly PrincipalKey[];
  readonly endedClients?: readonly number[];
}

interface Present {
  readonly leader: number | null;
  /** The replicas that answer. */
  readonly up: readonly number[];
  /** The hosts of the new replicas, in order, and the keys that some of them already have. */
  readonly hosts?: readonly (Readonly<{ host: string; port: number }> & { readonly key: PrincipalKey | null })[];
}

/** Changes nothing yet. @throws ClusterError `refused` if the change is impossible, or could lose data */
export async function planChange(
  dir: string,
  config: ClusterConfig,
  change: MemberChange,
  { leader: leaderNow, up, hosts }: Present,
): Promise<PlannedChange> {
  const protocol = protocolNamed(config.protocol);
  const refuse = (why: string) => new ClusterError("refused", why);
  if (config.auth === "none")
    throw refuse("this cluster does not sign its messages (bft up --auth none), so the replicas cannot know who orders a change");
  requireOperator(dir, config);
  if (isOwnModule(config.protocol) && !protocol.isHosted)
    throw refuse(
      `${config.protocol} declares no certificates, so the members of its cluster cannot change; see docs/protocols.md`,
    );
  const faults = change.kind === "resize" ? change.faults : config.faults;
  const count = change.kind === "resize" ? (change.count ?? protocol.replicasFor(faults)) : config.replicas.length;
  const isNew = (id: number) => id >= config.replicas.length || (change.kind === "replace" && change.replicas.includes(id));
  const ids = Array.from({ length: count }, (_, id) => id);
  const added = ids.filter(isNew);
  if (hosts !== undefined && hosts.length !== added.length)
    throw refuse(`${added.length} new replicas need as many hosts, not ${hosts.length}`);
  const keys = added.map((id, i) => hosts?.[i]?.key ?? unusedKey(dir, config, id) ?? newKey(replicaPrincipal(replicaId(id))));
  const places = hosts ?? (await placesHere(config, added));
  const replicas = ids.map((id): MemberAddress => {
    const at = added.indexOf(id);
    const { host, port } = (places[at] ?? config.replicas[id]) as MemberAddress;
    const key = keys[at];
    return { host, port, publicKey: key === undefined ? (config.replicas[id]?.publicKey ?? "") : toHex(key.publicKey) };
  });
  const stay = whoStays(config.replicas, replicas);
  // Keep the current leader, because it is known to work. If that leader leaves, any replica that stays can lead first.
  const leader = stay.find((id) => id === leaderNow) ?? stay[0] ?? 0;
  const why = whyNoSuccession(quorumsOf(config), { replicas: count, faults, stay, leader, about: "" });
  if (why !== null) throw refuse(why);
  // More than f of the replicas that stay must be up. Otherwise, this cluster would end, but the next one could not begin (`isEnough`).
  const silent = stay.filter((id) => !up.includes(id));
  if (stay.length - silent.length <= faults)
    throw refuse(
      `${faults + 1} of the replicas that stay must be up, and there is no answer from ${silent.length === 1 ? "replica" : "replicas"} ${listed(silent)}; first start or replace what is down`,
    );
  return { faults, replicas, stay, leader, keys };
}

/** On one machine, a replica takes over the port of the one that it replaces. */
async function placesHere(config: ClusterConfig, added: readonly number[]) {
  const missing = added.filter((id) => config.replicas[id] === undefined).length;
  const withMetrics = added.flatMap((id) => (config.metrics === null ? [] : config.metrics.basePort + id));
  const taken = [...config.replicas.map(({ port }) => port), ...metricsPorts(config), ...withMetrics];
  const ports = missing === 0 ? [] : await freePorts(missing, taken);
  return added.map((id) => ({ host: LOOPBACK, port: config.replicas[id]?.port ?? ports[id - config.replicas.length] ?? 0 }));
}

/**
 * Returns the key that an interrupted command has left for this new replica. The order might still take effect, so nobody may replace this
 * key by another one.
 */
function unusedKey(dir: string, config: ClusterConfig, id: number): PrincipalKey | null {
  const paths = new ClusterPaths(dir);
  renameKeys(paths, config);
  const key = keysIn(paths, id).find(({ path }) => path === paths.nextReplicaKey(id));
  return key === undefined || hasBeenMember(dir, config, key) ? null : key;
}

/** Writes the keys of the new replicas. Replicas with new ids also get a record and a copy of the state. @throws ClusterError */
export async function prepareNewcomers(dir: string, config: ClusterConfig, { keys }: PlannedChange): Promise<void> {
  const paths = new ClusterPaths(dir);
  for (const key of keys) {
    const { id } = key.principal;
    const folder = paths.replica(id);
    makeFolder(folder);
    const file = paths.nextReplicaKey(id);
    const there = keysIn(paths, id);
    const left = there.find(({ path }) => path === file);
    if (config.replicas[id] === undefined) {
      if (there.some((each) => each !== left && !hasBeenMember(dir, config, each)))
        throw new ClusterError("refused", "an interrupted command has just changed the members after all; try again");
      // Delete the key and the record of a removed replica that had this id. If `left` exists, an interrupted command has already done that.
      if (left === undefined) {
        rmSync(paths.replicaKey(id), { force: true });
        writeRecord(folder, NEVER_VOTED);
      }
      await copyState(dir, paths.copiedState(id));
    }
    if (left !== undefined && toHex(left.publicKey) === toHex(key.publicKey)) continue;
    rmSync(file, { force: true });
    writeKeyFile(file, key);
    syncFolder(paths.keys);
  }
}

/** Call this if the change was not ordered, after the new replicas have stopped. */
export function forgetNewcomers(dir: string, { keys }: Pick<PlannedChange, "keys">): void {
  const paths = new ClusterPaths(dir);
  for (const { principal } of keys)
    for (const file of [paths.nextReplicaKey(principal.id), paths.copiedState(principal.id)]) rmSync(file, { force: true });
}

/** Returns the cluster that runs now. The folder then contains its configuration, too. @throws ClusterError if the cluster doesn't answer */
export async function presentCluster(dir: string): Promise<ClusterConfig> {
  await using client = await ClusterClient.open(dir);
  await client.submit([NO_OPERATION]);
  return client.config;
}

/**
 * Returns the cluster that runs now. If a change of the members was interrupted after it was ordered, that cluster differs from `config`, and can
 * have replicas that nobody has started. If the change was never ordered, deletes its keys. @throws ClusterError if the cluster doesn't answer
 */
export async function afterInterruptedChange(dir: string, config: ClusterConfig): Promise<ClusterConfig> {
  const paths = new ClusterPaths(dir);
  renameKeys(paths, config);
  const ids = numbersIn(namesIn(paths.keys), /^next-replica-(\d+)\.json$/);
  const keys = ids.flatMap((id) => keysIn(paths, id).filter(({ path }) => path === paths.nextReplicaKey(id)));
  if (keys.length === 0) {
    // Read cluster.json again. If somebody had restored an old copy, the replicas have just replaced that copy.
    const now = latestCluster(dir, await loadCluster(dir));
    return now.clusterId === config.clusterId ? config : now;
  }
  const now = await presentCluster(dir);
  const unused = keys.filter((key) => !hasBeenMember(dir, now, key));
  if (now.clusterId === config.clusterId) forgetNewcomers(dir, { keys: unused });
  return now;
}

const CHANGE_TIMEOUT_MS = 60_000;

/**
 * Orders the change, and returns the configuration of the cluster that continues. Also writes that configuration to `dir`.
 * @throws ClusterError `refused` if the replicas refuse the order, which changes nothing, or the errors of `ClusterClient.submit`
 */
export async function orderChange(dir: string, config: ClusterConfig, plan: PlannedChange): Promise<ClusterConfig> {
  const paths = new ClusterPaths(dir);
  await using client = await ClusterClient.open(dir);
  renameKeys(paths, config);
  const order = orderFor(paths, config, plan);
  const { results, timestamp } = await client.submit([order], { timeoutMs: CHANGE_TIMEOUT_MS, linger: false });
  if (!results[0]?.ok)
    throw new ClusterError("refused", `the replicas refused the change, and nothing has changed: ${results[0]?.value ?? ""}`);
  return await client.nextCluster(config.clusterId, CHANGE_TIMEOUT_MS, timestamp);
}
