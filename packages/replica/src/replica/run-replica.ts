import { fstatSync, openSync, writeSync } from "node:fs";
import {
  type ClusterHere,
  DamageError,
  type Decision,
  Identity,
  type NamedLog,
  RecoveryError,
  replicaId,
  replicaPrincipal,
} from "@bft/core";
import { KeyFileError, type Keyring } from "@bft/net";
import { type DestinationStream, pino } from "pino";
import { type ClusterConfig, isSpread, openKeyring } from "../cluster/config.js";
import { loadCluster } from "../cluster/directory.js";
import { ClusterPaths } from "../cluster/paths.js";
import { keyFileOf, removeKey } from "../cluster/replica-keys.js";
import { ReplicaDisk } from "../disk/replica-disk.js";
import { ClusterError, orNull } from "../errors.js";
import { holdLifeline } from "../processes/lifeline.js";
import { OwnProcessFile } from "../processes/process-file.js";
import { reportStart } from "../processes/start-and-stop.js";
import { adoptNext, answersOf, clusterAfter } from "../succession/earlier-clusters.js";
import { Newcomer } from "../succession/newcomer.js";
import { nextCluster } from "../succession/next-cluster.js";
import { HeapWatch } from "./load.js";
import type { ReplicaLog, ReplicaParts, ReplicaProcessOptions, Succeeded } from "./options.js";
import { ReplicaProcess, whyDown } from "./replica-process.js";

const FOLDER_MS = 1_000;

/**
 * Ends the process if somebody deletes the cluster's folder, because no command could then find and stop the process. If the folder is only
 * moved, the replica goes on.
 */
function endWithFolder(dir: string): void {
  const folder = openSync(dir, "r");
  const isLinked = () => fstatSync(folder).nlink > 0;
  // Some file systems always report 0 links. There, we can't detect a deletion.
  if (!isLinked()) return;
  // Use SIGKILL, because a clean shutdown would write files, perhaps into a new cluster's folder at the same path.
  setInterval(() => isLinked() || process.kill(process.pid, "SIGKILL"), FOLDER_MS).unref();
}

/** Runs a replica in a process that `startReplica` has started for it. */
export async function runReplica(options: ReplicaProcessOptions): Promise<void> {
  let running: RunningReplica | null = null;
  const lifeline = await holdLifeline(options.dir, () => {
    // The replica is still starting. An immediate exit is safe, because replicas can recover from a crash.
    if (running === null) process.exit(1);
    void running.close("bft up has ended");
  });
  try {
    const replica = await openReplica(options, textLog(process.stdout.fd));
    running = replica;
    endWithFolder(options.dir);
    process.on("SIGTERM", () => void replica.stop("SIGTERM"));
    // `bft down` stops all replicas, so none can take over.
    process.on("SIGINT", () => void replica.close("SIGINT"));
    void replica.ended.then(() => lifeline?.close());
    await reportStart({ recovers: replica.recovers });
  } catch (error) {
    await reportStart({ failure: whyDown(error) });
    // Exit explicitly. Open files and sockets would keep the process alive.
    process.exit(1);
  }
}

/** A replica that cannot read its log creates a new log. It gives up after this many unreadable logs. */
const LOGS_MAX = 3;

/** The parts that stay the same when this process continues in the next cluster. */
interface Context extends Pick<ReplicaParts, "paths" | "own" | "text" | "heap"> {
  readonly options: ReplicaProcessOptions;
  readonly disk: ReplicaDisk;
  readonly identity: Identity;
  readonly onListening: (replica: ReplicaProcess) => void;
}

/**
 * Starts the replica in this process. Resolves when it takes part in the protocol, or when it waits until the members change.
 * @param onListening called when others can already reach the replica, and again in each later cluster
 * @throws ClusterError or another error with a user-facing message
 */
export async function openReplica(
  options: ReplicaProcessOptions,
  log: DestinationStream,
  onListening: (replica: ReplicaProcess) => void = () => undefined,
): Promise<RunningReplica> {
  const { dir, id } = options;
  const text = pino({ base: { replica: id }, timestamp: pino.stdTimeFunctions.isoTime }, log);
  const paths = new ClusterPaths(dir);
  let own: OwnProcessFile | null = null;
  try {
    const cluster = await loadCluster(dir);
    // Lock the replica's folder before reading or writing anything in it.
    own = new OwnProcessFile(paths.process(id));
    const disk = new ReplicaDisk(paths, id, cluster);
    const identity = new Identity(disk, isSpread(cluster));
    const heap: HeapWatch = new HeapWatch(() => text.warn(heap.memory, "the heap is almost full (see bft status)"));
    const running = new RunningReplica({ options, paths, disk, identity, own, text, heap, onListening });
    await running.enter(cluster, null);
    return running;
  } catch (error) {
    text.fatal({ err: error }, "could not start");
    own?.failed(whyDown(error));
    throw error;
  }
}

/** A replica's process. Its `Identity` decides which role the replica has in each cluster (core/src/disk/identity.ts). */
export class RunningReplica {
  /** Resolves with the error that stopped the replica, or with null. */
  readonly ended: Promise<string | null>;
  /** True if the replica has stopped because it is no longer a member of the cluster. */
  hasLeft = false;
  readonly #context: Context;
  #replica: ReplicaProcess | Newcomer | null = null;
  #closing: string | null = null;
  #end: (failure: string | null) => void = () => undefined;

  constructor(context: Context) {
    this.#context = context;
    this.ended = new Promise((resolve) => {
      this.#end = resolve;
    });
  }

  /** Why the replica has to fetch its state, or null. */
  get recovers(): string | null {
    return this.#replica instanceof ReplicaProcess ? this.#replica.recovers : null;
  }

  /** True if the replica is not a member yet. Until the members change, it is only a client. */
  get isWaiting(): boolean {
    return this.#replica instanceof Newcomer;
  }

  /** Stops this replica while the others go on. */
  async stop(because: string): Promise<void> {
    if (this.#replica instanceof ReplicaProcess) await this.#replica.handOver();
    await this.close(because);
  }

  async close(because: string): Promise<void> {
    this.#closing = because;
    await this.#replica?.close(because);
    if (!(this.#replica instanceof ReplicaProcess)) this.#end(null);
  }

  /** @param before the replica's process in the previous cluster */
  async enter(cluster: ClusterConfig, before: ReplicaProcess | null): Promise<void> {
    const { disk, identity, options } = this.#context;
    disk.cluster = cluster;
    let logs = 0;
    for (let isNew: boolean | null = null; this.#closing === null; ) {
      const decision = identity.enter(clusterHere(cluster, options.id), isNew);
      if (decision.role === "asks") isNew = await this.#ask(cluster);
      else if (decision.role === "member") {
        if (await this.#runAs(decision.record.logs.at(-1), cluster, before)) return;
        // The log was unreadable, so the next round creates a new one. If even new logs are unreadable, give up.
        logs += 1;
        if (logs === LOGS_MAX) throw new ClusterError("start-failed", `it cannot read a new log: ${identity.whyLost}`);
      } else return this.#stayOut(decision, cluster);
    }
  }

  /** On several machines, asks the other replicas whether this replica is new. Meanwhile, answers the same question from them. */
  async #ask(cluster: ClusterConfig): Promise<boolean> {
    const replica = this.#open(cluster, null);
    this.#replica = replica;
    await replica.listen();
    this.#context.onListening(replica);
    const isNew = await replica.isNew();
    await replica.close(isNew ? "this replica is new" : "the cluster has begun without this replica, or its records are lost");
    return isNew;
  }

  async #runAs(log: NamedLog | undefined, cluster: ClusterConfig, before: ReplicaProcess | null): Promise<boolean> {
    const { identity, disk, onListening } = this.#context;
    if (log === undefined) throw new TypeError("the replica's record names no log");
    try {
      const replica = this.#open(cluster, { ...log, identity, disk });
      this.#replica = replica;
      if (before !== null) replica.takeOver(before);
      await replica.listen();
      onListening(replica);
      this.#follow(cluster, replica);
      replica.start();
      return true;
    } catch (error) {
      if (!(error instanceof DamageError || error instanceof RecoveryError)) throw error;
      this.#context.text.warn({ log: log.name, error: error.message }, "its log cannot be read");
      identity.note(log, error);
      return false;
    }
  }

  #open(cluster: ClusterConfig, log: ReplicaLog | null): ReplicaProcess {
    const { options, paths } = this.#context;
    const keyring = openOwnKeyring(cluster, paths, options.id);
    const ended = answersOf(paths, cluster, options.id);
    return new ReplicaProcess(options, { ...this.#context, cluster, ended, log, keyring });
  }

  async #stayOut(decision: Exclude<Decision, { role: "member" | "asks" }>, cluster: ClusterConfig): Promise<void> {
    const { paths, options, own, disk, identity } = this.#context;
    switch (decision.role) {
      case "outdated":
        return this.enter(clusterAfter(paths.dir, cluster), null);
      case "leaves":
        return this.#leave(cluster, cluster);
      case "needs-key":
        openOwnKeyring(cluster, paths, options.id);
        throw new ClusterError("start-failed", "it needs its private key; restore a copy of it");
      case "waits": {
        // Read the copied state now, while the cluster doesn't need this replica yet.
        disk.copiedState();
        // The callback gets the cluster that has just answered. If this replica is not a member of that cluster, it has never voted.
        const newcomer = await Newcomer.open(paths, options.id, (now) => {
          const here = clusterHere(now, options.id);
          if (here.key === null || !disk.keys().includes(here.key)) identity.enter(here, true);
        });
        this.#replica = newcomer;
        own.serves();
        this.#orFail(newcomer.joined.then((next) => (next === null ? undefined : this.enter(next, null))));
      }
    }
  }

  #leave(old: ClusterConfig, next: ClusterConfig): void {
    const { paths, identity, options, text } = this.#context;
    text.info("this replica is not a member of the cluster any more");
    this.hasLeft = true;
    removeKey(paths, options.id, old.replicas[options.id]?.publicKey);
    // On one machine, keep the data if a new replica gets this id, because that replica begins with the data.
    if (isSpread(next) || next.replicas[options.id] === undefined) identity.vacate(clusterHere(next, options.id));
    this.#end(null);
  }

  #orFail(work: Promise<void>): void {
    work.catch((error: unknown) => {
      if (this.#closing !== null) return;
      this.#context.text.fatal({ err: error }, "could not continue in the next cluster");
      this.#context.own.failed(whyDown(error));
      this.#end(whyDown(error));
    });
  }

  #follow(cluster: ClusterConfig, replica: ReplicaProcess): void {
    let isSucceeded = false;
    void replica.ended.then((failure) => {
      if (!isSucceeded || failure !== null) this.#end(failure);
    });
    void replica.succeeded.then((succeeded) => {
      if (this.#closing !== null) return;
      isSucceeded = true;
      this.#orFail(this.#succeed(cluster, replica, succeeded));
    });
  }

  async #succeed(old: ClusterConfig, replica: ReplicaProcess, { beginning, proof }: Succeeded): Promise<void> {
    const { paths, identity, options, text } = this.#context;
    const heritage = replica.heritage();
    await replica.close("another cluster continues");
    const log = identity.record?.logs.at(-1);
    if (log !== undefined) identity.note(log, heritage);
    const next = nextCluster(old, beginning);
    adoptNext(paths.dir, { config: old, proof }, next);
    text.info({ clusterId: next.clusterId, after: beginning.seq }, "another cluster continues");
    const keyIn = ({ replicas }: ClusterConfig) => replicas[options.id]?.publicKey;
    // If this id has another key now, this replica leaves. A new replica with the same id starts its own process.
    if (keyIn(next) !== keyIn(old)) return this.#leave(old, next);
    await this.enter(next, replica);
  }
}

function clusterHere({ clusterId, earlier, replicas }: ClusterConfig, id: number): ClusterHere {
  return { id: clusterId, earlier, key: replicas[id]?.publicKey ?? null };
}

function openOwnKeyring(cluster: ClusterConfig, paths: ClusterPaths, id: number): Keyring {
  try {
    return openKeyring(cluster, replicaPrincipal(replicaId(id)), keyFileOf(paths, cluster, id));
  } catch (error) {
    if (!(error instanceof KeyFileError)) throw error;
    const why = `it needs its private key, but ${error.message}; if there is none, give the replica a new key: bft replace ${id}`;
    throw new ClusterError("start-failed", why, { cause: error });
  }
}

/**
 * Writes lines to a file, and drops those for which the disk has no room. The usual destination of pino would try to write them
 * forever, so a replica with a full disk could neither continue nor stop.
 */
export function textLog(file: number): DestinationStream {
  /** True if only a part of the last line was written. */
  let isTorn = false;
  return {
    write(line) {
      const bytes = Buffer.from(isTorn ? `\n${line}` : line);
      // Ignore errors, because there is no other log in which to report them.
      isTorn = orNull(() => writeSync(file, bytes) < bytes.length) ?? isTorn;
    },
  };
}
