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
 * Puts the next cluster into the folder. All its processes write the same files, so it is harmless if several do this, or if one of them
 * crashes in between. The files of the replicas stay where they are.
 */
export function adoptNext(dir: string, { config, proof }: EarlierCluster, next: ClusterConfig): void {
  const paths = new ClusterPaths(dir);
  const folder = paths.earlier(next.earlier.length);
  if (clusterIdIn(new ClusterPaths(folder)) !== config.clusterId) writeEarlier(paths, folder, { config, proof });
  // If another process has already done all this, there can be copies of the new replicas' records.
  if (clusterIdIn(paths) === config.clusterId) keepRecords(paths, config, next);
  // This folder can be an older copy of the operator's. Then its programs would use clients that have ended.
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
 * Returns the cluster that continues after this one, if the folder contains the proof of that. Somebody can have restored an old copy of
 * `cluster.json`. @throws ClusterError `cluster-damaged`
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

/** Follows the proofs in this folder. A replica that is a little behind can have written an earlier configuration again. */
export function latestCluster(dir: string, config: ClusterConfig): ClusterConfig {
  const proof = proofOfEnd(new ClusterPaths(dir).earlier(config.earlier.length + 1));
  return beginningAfter(config, proof) === null ? config : latestCluster(dir, clusterAfter(dir, config));
}

/** Returns how the next cluster begins, or null if this message doesn't prove it. */
export function beginningAfter(config: ClusterConfig, proof: Uint8Array): Beginning | null {
  const decoded = successionCodec.decode(proof);
  if (!decoded.ok || decoded.message.kind !== "successor") return null;
  const ports = { hash: sha256, verify: publicKeysOf(config).verifyMessage };
  return provenBeginning({ ports, system: quorumsOf(config) }, decoded.message);
}

/**
 * `bft init` has written a folder for each host next to that of the operator. After a lost disk, people copy it to the host again. So it must name
 * the present members.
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

/** Commands such as `bft check` work in the folder of an earlier cluster, too: links lead to what its members have recorded. */
function writeEarlier(paths: ClusterPaths, folder: string, { config, proof }: EarlierCluster): void {
  makeFolder(dirname(folder));
  const unfinished = `${folder}.new-${process.pid}`;
  rmSync(unfinished, { recursive: true, force: true });
  const before = new ClusterPaths(unfinished);
  makeFolder(before.dir);
  // A host has only the records of its own replica. `scp -r` would fail if other links led nowhere.
  const isHost = isSpread(config) && !existsSync(paths.operatorKey);
  const link = (to: string, from: string) => {
    if (isHost && !existsSync(to)) return;
    mkdirSync(dirname(from), { recursive: true, mode: 0o700 });
    // The folder gets a shorter name, but stays at the same level.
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

/** Returns the clusters that this one has succeeded, oldest first. @throws ClusterError `cluster-damaged` */
export function earlierClusters(dir: string, { earlier }: Pick<ClusterConfig, "earlier">): readonly EarlierCluster[] {
  const paths = new ClusterPaths(dir);
  return earlier.flatMap((clusterId, index) => {
    const folder = paths.earlier(index + 1);
    // A host that joined later does not have the folders of the clusters before that.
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

/** Returns what this replica answers to those who still speak to a cluster of which it was a member. */
export function answersOf(paths: ClusterPaths, cluster: ClusterConfig, id: number): readonly EndedCluster[] {
  const signer = replicaPrincipal(replicaId(id));
  return earlierClustersOf(paths.dir, cluster, id).map(({ config, proof }) => {
    const keyring = openKeyring(config, signer, keyFileOf(paths, config, id));
    const signature = keyring.sign("bft message", proof);
    return { keyring, answer: encodeEnvelopeFrame({ signer, signature, payload: proof, attachment: null }) };
  });
}

/** Returns the message that proves how the cluster in this folder ended, or nothing if it is missing. */
export function proofOfEnd(dir: string): Uint8Array {
  return readIfThere(new ClusterPaths(dir).proofOfEnd) ?? new Uint8Array();
}
