import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { type Beginning, provenBeginning, replicaId, replicaPrincipal, successionCodec, toHex } from "@bft/core";
import { type EndedCluster, encodeEnvelopeFrame, type PrincipalKey, sha256 } from "@bft/net";
import * as v from "valibot";
import { type ClusterConfig, isSpread, openKeyring, parseClusterConfig, publicKeysOf, quorumsOf } from "../cluster/config.js";
import { remedyOf } from "../cluster/directory.js";
import { makeFolder, writeConfig } from "../cluster/files.js";
import { ClusterPaths } from "../cluster/paths.js";
import { clientKeyIn, keyFileOf, renameIfThere, renameKeys } from "../cluster/replica-keys.js";
import { syncFolder } from "../disk/durable-log.js";
import { ClusterError } from "../errors.js";
import { jsonOf, namesIn, readIfThere, readJson, textIfThere } from "../text.js";
import { keepRecords } from "./kept-records.js";
import { nextCluster } from "./next-cluster.js";

/** A cluster that has ended, and the message that proves how it continues. */
export interface EarlierCluster {
  readonly config: ClusterConfig;
  readonly proof: Uint8Array;
}

/**
 * Writes the cluster `next` into `dir`. All processes of the cluster write the same files, so several can call this function, and a crash
 * in the middle is harmless. The files of the replicas stay where they are.
 */
export function adoptNext(dir: string, { config, proof }: EarlierCluster, next: ClusterConfig): void {
  const paths = new ClusterPaths(dir);
  const folder = paths.earlier(next.earlier.length);
  if (clusterIdIn(new ClusterPaths(folder)) !== config.clusterId) writeEarlier(paths, folder, { config, proof });
  // Skip this step if another process has already adopted `next`, because the folder can then contain records of the new replicas.
  if (clusterIdIn(paths) === config.clusterId) keepRecords(paths, config, next);
  // Mark revoked clients as taken. If `dir` is an older copy of the operator's folder, its programs would otherwise use the revoked keys.
  for (const client of next.clients) {
    const { id, publicKey } = client;
    if (publicKey === config.clients[id]?.publicKey || !existsSync(paths.clientKey(id)) || clientKeyIn(paths, client)) continue;
    makeFolder(paths.clients);
    writeFileSync(paths.clientGiven(id), `ended ${id}`, { mode: 0o600 });
  }
  writeConfig(paths, next);
  syncFolder(paths.dir);
  renameKeys(paths, next);
}

/**
 * Returns the cluster that continues `config`, according to the proof in `dir`, and writes it to `cluster.json`. This is needed if somebody has
 * restored an old copy of `cluster.json`. @throws ClusterError `cluster-damaged`
 */
export function clusterAfter(dir: string, config: ClusterConfig): ClusterConfig {
  const paths = new ClusterPaths(dir);
  const beginning = beginningAfter(config, proofOfEnd(paths.earlier(config.earlier.length + 1)));
  if (beginning === null)
    throw new ClusterError(
      "cluster-damaged",
      `${paths.config} is older than the data of the replicas; restore a newer copy of it`,
    );
  const next = nextCluster(config, beginning);
  writeConfig(paths, next);
  return next;
}

/** Follows the proofs in `dir` to the latest cluster, because a replica that is behind might have written an earlier configuration again. */
export function latestCluster(dir: string, config: ClusterConfig): ClusterConfig {
  const proof = proofOfEnd(new ClusterPaths(dir).earlier(config.earlier.length + 1));
  return beginningAfter(config, proof) === null ? config : latestCluster(dir, clusterAfter(dir, config));
}

/** Returns how the next cluster begins, or null if `proof` is not valid. */
export function beginningAfter(config: ClusterConfig, proof: Uint8Array): Beginning | null {
  const decoded = successionCodec.decode(proof);
  if (!decoded.ok || decoded.message.kind !== "successor") return null;
  const ports = { hash: sha256, verify: publicKeysOf(config).verifyMessage };
  return provenBeginning({ ports, system: quorumsOf(config) }, decoded.message);
}

/**
 * Updates the hosts' folders that `bft init` has written next to the operator's folder. After a lost disk, people copy such a folder to its
 * host again, so the folder must name the present members.
 */
export function adoptInHostFolders(dir: string, now: ClusterConfig): void {
  const clusters = earlierClusters(dir, now);
  const home = dirname(new ClusterPaths(dir).dir);
  for (const name of namesIn(home)) {
    const folder = join(home, name);
    if (!existsSync(new ClusterPaths(folder).config)) continue;
    const at = clusters.findIndex(({ config }) => config.clusterId === clusterIdIn(new ClusterPaths(folder)));
    if (at < 0 || existsSync(new ClusterPaths(folder).operatorKey)) continue;
    for (const [i, ended] of clusters.entries()) if (i >= at) adoptNext(folder, ended, clusters[i + 1]?.config ?? now);
  }
}

function clusterIdIn({ config }: ClusterPaths): string | null {
  return readJson(v.object({ clusterId: v.string() }), textIfThere(config) ?? "")?.clusterId ?? null;
}

/** Commands such as `bft check` also work in an earlier cluster's folder, because that folder has links to its members' records. */
function writeEarlier(paths: ClusterPaths, folder: string, { config, proof }: EarlierCluster): void {
  makeFolder(dirname(folder));
  const unfinished = `${folder}.new-${process.pid}`;
  rmSync(unfinished, { recursive: true, force: true });
  const before = new ClusterPaths(unfinished);
  makeFolder(before.dir);
  // A host has only the records of its own replica. Don't link to missing records there, because `scp -r` fails on broken links.
  const isHost = isSpread(config) && !existsSync(paths.operatorKey);
  const link = (to: string, from: string) => {
    if (isHost && !existsSync(to)) return;
    mkdirSync(dirname(from), { recursive: true, mode: 0o700 });
    // Relative links stay valid when `unfinished` is renamed, because the folder stays at the same depth.
    symlinkSync(relative(dirname(from), to), from);
  };
  link(paths.history, before.history);
  link(paths.evidence, before.evidence);
  for (const file of [paths.service, paths.protocol, paths.initialState])
    if (existsSync(file)) link(file, join(before.dir, relative(paths.dir, file)));
  for (const { id } of config.replicas) {
    link(paths.trace(id), before.trace(id));
    link(paths.recording(id), before.recording(id));
  }
  writeFileSync(before.proofOfEnd, proof, { mode: 0o600, flush: true });
  writeConfig(before, config);
  syncFolder(before.dir);
  // If `bft up --fresh` of an earlier release was interrupted, the folder of a deleted cluster can still be here.
  if (![null, config.clusterId].includes(clusterIdIn(new ClusterPaths(folder)))) rmSync(folder, { recursive: true });
  if (!renameIfThere(unfinished, folder)) rmSync(unfinished, { recursive: true, force: true });
  syncFolder(dirname(folder));
}

const isWhole = (copy: Buffer) => !("problem" in parseClusterConfig(jsonOf(copy.toString())));

/** Returns the earlier clusters that the given cluster continues, oldest first. @throws ClusterError `cluster-damaged` */
export function earlierClusters(dir: string, { earlier }: Pick<ClusterConfig, "earlier">): readonly EarlierCluster[] {
  const paths = new ClusterPaths(dir);
  return earlier.flatMap((clusterId, index) => {
    const folder = paths.earlier(index + 1);
    // A host doesn't have the folders of the clusters that ended before it joined.
    if (!existsSync(folder)) return [];
    const { config: file } = new ClusterPaths(folder);
    const config = parseClusterConfig(jsonOf(textIfThere(file) ?? ""));
    if ("problem" in config || config.clusterId !== clusterId)
      throw new ClusterError("cluster-damaged", `${file} is missing or damaged; ${remedyOf(folder, file, isWhole)}`);
    return [{ config, proof: new Uint8Array(readFileSync(new ClusterPaths(folder).proofOfEnd)) }];
  });
}

/** Returns the earlier clusters of which this replica was a member. Another replica might have had the same id before. */
export function earlierClustersOf(dir: string, cluster: ClusterConfig, id: number): readonly EarlierCluster[] {
  const isMember = ({ config }: EarlierCluster) => config.replicas[id]?.publicKey === cluster.replicas[id]?.publicKey;
  return earlierClusters(dir, cluster).filter(isMember);
}

/** True if a replica of this cluster, or of an earlier one, has used the key. */
export function hasBeenMember(dir: string, cluster: ClusterConfig, { publicKey }: Pick<PrincipalKey, "publicKey">): boolean {
  const clusters = [cluster, ...earlierClusters(dir, cluster).map(({ config }) => config)];
  return clusters.some(({ replicas }) => replicas.some((each) => each.publicKey === toHex(publicKey)));
}

/** For each earlier cluster of which replica `id` was a member, returns its answer to peers that still connect to that cluster. */
export function answersOf(paths: ClusterPaths, cluster: ClusterConfig, id: number): readonly EndedCluster[] {
  const signer = replicaPrincipal(replicaId(id));
  return earlierClustersOf(paths.dir, cluster, id).map(({ config, proof }) => {
    const keyring = openKeyring(config, signer, keyFileOf(paths, config, id));
    const signature = keyring.sign("bft message", proof);
    return { keyring, answer: encodeEnvelopeFrame({ signer, signature, payload: proof, attachment: null }) };
  });
}

/** Returns the message that proves how the cluster in this folder ended, or no bytes if that message is missing. */
export function proofOfEnd(dir: string): Uint8Array {
  return readIfThere(new ClusterPaths(dir).proofOfEnd) ?? new Uint8Array();
}
