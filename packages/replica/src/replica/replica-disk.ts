import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { ClusterError, orNull } from "@bft/basics/errors";
import { makeFolder, namesIn, sizeOfFile, syncFolder } from "@bft/basics/files";
import {
  type Change,
  DamageError,
  type Disk,
  isLogName,
  type Machine,
  type NamedLog,
  rootDigest,
  type SavedState,
  type SeqNum,
  type Superblock,
  toHex,
} from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { SIGNATURE_BYTES, sha256 } from "@bft/net";
import { type ClusterConfig, isSpread, publicKeysOf, replicaConfigOf } from "../cluster/config.ts";
import { keysIn } from "../cluster/keys.ts";
import { contentOf, removeOwn } from "../cluster/own-files.ts";
import type { ClusterPaths } from "../cluster/paths.ts";
import { initialState, serviceOf } from "../cluster/service.ts";
import { readWholeLog } from "../disk/durable-log.ts";
import { createLog, readLogEnd, segmentPath, segmentsIn } from "../disk/segmented-log.ts";
import { readState } from "../disk/state-file.ts";
import { logFilesIn, Storage } from "../disk/storage.ts";
import { readSuperblock, replaceSuperblock, superblockPath, writeSuperblock } from "../disk/superblock.ts";
import { clustersUpTo } from "../earlier-clusters/earlier-clusters.ts";

/** The folder in which people can examine the latest damaged log. */
const DAMAGED = "damaged";

/** The files of a replica (docs/reference/cluster-directory.md). */
export class ReplicaDisk implements Disk {
  cluster: ClusterConfig;
  readonly #paths: ClusterPaths;
  readonly #id: number;
  readonly #folder: string;
  #copied: SavedState["state"] | undefined;

  constructor(paths: ClusterPaths, id: number, cluster: ClusterConfig) {
    this.#paths = paths;
    this.#id = id;
    this.cluster = cluster;
    this.#folder = paths.replica(id);
    makeFolder(this.#folder);
  }

  readSuperblock(): Superblock | null {
    if (existsSync(superblockPath(this.#folder))) return readSuperblock(this.#folder);
    const adopted = superblockOfEarlierRelease(this.#folder, this.#id, this.cluster);
    if (adopted !== null) writeSuperblock(this.#folder, adopted);
    return adopted;
  }

  logs(): readonly string[] {
    const folders = readdirSync(this.#folder).filter((name) => isLogName(name) || name.startsWith("data-"));
    return [...folders, "."].filter((name) => logFilesIn(this.logFolder(name)).length > 0);
  }

  keys(): readonly string[] {
    return keysIn(this.#paths, this.#id).map(({ publicKey }) => toHex(publicKey));
  }

  carryOut(change: Change): void {
    switch (change.kind) {
      case "create-log":
        // A crash might have left an unfinished log with this name.
        this.#remove(change.name);
        makeFolder(this.logFolder(change.name));
        return createLog(this.logFolder(change.name));
      case "write-record":
        return replaceSuperblock(this.#folder, change.record);
      case "sync":
        return syncFolder(this.#folder);
      case "remove-log":
        return this.#remove(change.name);
      case "set-aside":
        return this.#setAside(change.name);
    }
  }

  replay(log: NamedLog, beginning: () => SavedState["state"]): Machine {
    const { options, recover } = this.#recoveryOf(log, beginning);
    const { storage, recovered } = Storage.open(options, recover);
    void storage.close();
    return recovered;
  }

  /** The same, but it repairs nothing, so any process can call it. */
  read(log: NamedLog, beginning: () => SavedState["state"]): Machine {
    const { options, recover } = this.#recoveryOf(log, beginning);
    return recover(Storage.read(options));
  }

  #recoveryOf(log: NamedLog, beginning: () => SavedState["state"]) {
    const { dir, allEarlier } = this.#paths;
    const config = clustersUpTo(dir, this.cluster).find(({ clusterId }) => clusterId === log.cluster);
    // Don't throw a DamageError.
    // It would make each replica of the cluster set its log aside, although the logs are intact.
    if (config === undefined)
      throw new ClusterError(
        "cluster-damaged",
        `${allEarlier} lacks the cluster ${log.cluster.slice(0, 8)}…, which the logs of the replicas still need; restore the folder`,
      );
    const ports = {
      hash: sha256,
      verify: publicKeysOf(config).verifyMessage,
      // The replay signs votes again, but never sends them.
      sign: () => new Uint8Array(SIGNATURE_BYTES),
    };
    const service = serviceOf(dir, config);
    const options = {
      folder: this.logFolder(log.name),
      durability: config.durability,
      executedMs: () => 0,
      onError: () => undefined,
      initial: beginning,
      start: config.start?.seq ?? 0,
      lost: log.lost,
    };
    const recover = (saved: SavedState): Machine =>
      protocolNamed(config.protocol).replica(replicaConfigOf(config, this.#id), ports, service, saved);
    return { options, recover };
  }

  initialState(): SavedState["state"] {
    const { dir } = this.#paths;
    const root = initialState(dir, clustersUpTo(dir, this.cluster)[0] ?? this.cluster);
    return root === null ? null : { seq: 0 as SeqNum, root };
  }

  /** Reading a large state takes seconds, so the result is cached. */
  copiedState(): SavedState["state"] {
    if (this.#copied !== undefined) return this.#copied;
    this.#copied = null;
    try {
      const copy = readState(this.#paths.copiedState(this.#id));
      if (copy !== null) rootDigest(copy.root, sha256);
      this.#copied = copy && { seq: copy.seq as SeqNum, root: copy.root };
    } catch (error) {
      // Ignore a damaged copy, because the replica can fetch the state instead.
      if (!(error instanceof DamageError)) throw error;
    }
    return this.#copied;
  }

  removeCopy(): void {
    rmSync(this.#paths.copiedState(this.#id), { force: true });
  }

  logFolder(name: string): string {
    return join(this.#folder, name);
  }

  get aside(): string {
    return existsSync(this.logFolder(DAMAGED)) ? `; the old files are in ${basename(this.#folder)}/${DAMAGED}` : "";
  }

  get stateBytes(): number {
    const files = this.logs().map((name) => join(this.logFolder(name), "state"));
    return Math.max(0, ...files.map(sizeOfFile));
  }

  #remove(name: string): void {
    const folder = this.logFolder(name);
    if (name !== ".") return removeOwn(contentOf(this.#paths.dir, folder).own);
    for (const file of logFilesIn(folder)) rmSync(join(folder, file));
  }

  #setAside(name: string): void {
    const aside = this.logFolder(DAMAGED);
    this.#remove(DAMAGED);
    // The folder is still there if a user has put files into it.
    if (name !== "." && !existsSync(aside)) return renameSync(this.logFolder(name), aside);
    mkdirSync(aside, { recursive: true, mode: 0o700 });
    const folder = this.logFolder(name);
    for (const file of logFilesIn(folder)) renameSync(join(folder, file), join(aside, file));
  }
}

/**
 * Earlier releases had no `record.json`, so this function derives a record from the logs. Those releases put the first
 * log into the replica's folder itself, and the log after each change of the members into `data-<cluster id>`.
 * Returns null if the replica is new or has lost its disk.
 */
function superblockOfEarlierRelease(folder: string, id: number, cluster: ClusterConfig): Superblock | null {
  // Only releases that write `record.json` name a log `log-…`. If there is such a log, `record.json` was lost.
  if (namesIn(folder).some(isLogName)) return null;
  const logs = [...cluster.earlier, cluster.clusterId]
    .map((clusterId, i): NamedLog => ({ cluster: clusterId, name: i === 0 ? "." : `data-${clusterId.slice(0, 8)}`, lost: false }))
    .filter(({ name }) => hasBegun(join(folder, name)));
  const last = logs.at(-1);
  if (last === undefined) return null;
  const isOwn = last.cluster === cluster.clusterId;
  if (isOwn && isSpread(cluster) && !hasVoted(join(folder, last.name))) return null;
  // Earlier releases did not note which members had sent messages to this replica.
  return { key: cluster.replicas[id]?.publicKey ?? "", logs, heard: null };
}

/**
 * A log with only an empty `protocol.end` doesn't count.
 * Earlier releases left such a log if they crashed while creating it.
 */
function hasBegun(log: string): boolean {
  if (!existsSync(log)) return false;
  const names = logFilesIn(log);
  if (names.length !== 1 || names[0] !== "protocol.end") return names.length > 0;
  return orNull(() => readLogEnd(log, "fsync").bytes) !== 0;
}

/**
 * An empty log doesn't count.
 * Earlier releases created the log first, and only then asked the others whether the replica was new.
 */
function hasVoted(log: string): boolean {
  if (existsSync(join(log, "known-to-be-new")) || existsSync(join(log, "state"))) return true;
  const segments = segmentsIn(log);
  // The first record of each segment is only a header.
  return segments.length !== 1 || readWholeLog(segmentPath(log, segments[0] ?? 0)).length > 1;
}
