import { writeSync } from "node:fs";
import { bft } from "@bft/basics/commands";
import { ClusterError, orNull } from "@bft/basics/errors";
import {
  type ClusterHere,
  DamageError,
  type Decision,
  Identity,
  type NamedLog,
  NewerError,
  RecoveryError,
  replicaId,
  replicaPrincipal,
} from "@bft/core";
import { KeyFileError, type Keyring } from "@bft/net";
import { type DestinationStream, pino } from "pino";
import { type ClusterConfig, isSpread, openKeyring } from "../cluster/config.ts";
import { loadCluster } from "../cluster/directory.ts";
import { keepKeysOutOfGit } from "../cluster/git-ignore.ts";
import { keyFileOf, removeKey } from "../cluster/keys.ts";
import { ClusterPaths } from "../cluster/paths.ts";
import { holdLifeline } from "../control/lifeline.ts";
import { reportStart } from "../control/start-and-stop.ts";
import { adoptNext, clusterAfter } from "../earlier-clusters/earlier-clusters.ts";
import { nextCluster } from "../earlier-clusters/next-cluster.ts";
import { markCluster } from "../earlier-releases/mark.ts";
import { LocalProcessFile } from "../processes/process-file.ts";
import { type Newcomer, openNewcomer } from "../reconfiguration/newcomer.ts";
import { watchHeap } from "./load.ts";
import type { ProcessParts, ReplicaProcessOptions, Succeeded } from "./options.ts";
import { ReplicaDisk } from "./replica-disk.ts";
import { ReplicaProcess, whyDown } from "./replica-process.ts";

const LINGER_MS = 1_000;

/** Runs in the process that `startReplica` has started. */
export async function runReplica(options: ReplicaProcessOptions): Promise<void> {
  let running: RunningReplica | null = null;
  const lifeline = await holdLifeline(options.dir, () => {
    // An exit during the start is safe, because replicas recover from crashes.
    if (running === null) process.exit(1);
    void running.close("bft up has ended");
  });
  try {
    const replica = await openReplica(options, textLog(process.stdout.fd));
    running = replica;
    replica.watchFolder(() => process.kill(process.pid, "SIGKILL"));
    process.on("uncaughtExceptionMonitor", (error) => replica.noteCrash(error));
    process.on("SIGTERM", () => void replica.stop("SIGTERM"));
    // `bft down` sends SIGINT. It stops all replicas, so there is nobody to hand over to.
    process.on("SIGINT", () => void replica.close("SIGINT"));
    void replica.ended.then(() => {
      lifeline?.close();
      // A timer in a user's module would keep the process alive.
      setTimeout(() => process.exit(), LINGER_MS).unref();
    });
    await reportStart({ recovers: replica.recovers });
  } catch (error) {
    await reportStart({ failure: whyDown(error) });
    // Open files and sockets would keep the process alive.
    process.exit(1);
  }
}

const LOGS_MAX = 3;

/** Called when others can reach the replica, and again after each change of the members. */
type OnListening = (replica: ReplicaProcess) => void;

/** Starts the replica in this process. Resolves when it takes part in the protocol, or waits to become a member. */
export async function openReplica(
  options: ReplicaProcessOptions,
  log: DestinationStream,
  onListening: OnListening = () => undefined,
): Promise<RunningReplica> {
  const { dir, id } = options;
  const text = pino({ base: { replica: id }, timestamp: pino.stdTimeFunctions.isoTime }, log);
  const paths = new ClusterPaths(dir);
  let own: LocalProcessFile | null = null;
  try {
    const cluster = await loadCluster(dir);
    // Lock the replica's folder before anything in it is read.
    own = new LocalProcessFile(paths.process(id));
    keepKeysOutOfGit(dir);
    const disk = new ReplicaDisk(paths, id, cluster);
    const identity = new Identity(disk, isSpread(cluster));
    const memory = watchHeap((used) => text.warn(used, "the heap is almost full (see bft status)"));
    const running = new RunningReplica({ ...options, paths, disk, identity, own, text, memory }, onListening);
    await running.enter(cluster, null);
    return running;
  } catch (error) {
    text.fatal({ err: error }, "could not start");
    own?.failed(whyDown(error));
    throw error;
  }
}

/**
 * Runs one replica through all changes of the members.
 * `Identity` decides the replica's role in each cluster (core/src/runtime/start-up/identity.ts).
 */
class RunningReplica {
  readonly #end = Promise.withResolvers<string | null>();
  /** Resolves with the error that stopped the replica, or with null. */
  readonly ended = this.#end.promise;
  hasLeft = false;
  readonly #parts: ProcessParts;
  readonly #onListening: OnListening;
  #replica: ReplicaProcess | Newcomer | null = null;
  #isClosing = false;

  constructor(parts: ProcessParts, onListening: OnListening) {
    this.#parts = parts;
    this.#onListening = onListening;
  }

  get recovers(): string | null {
    return this.#replica instanceof ReplicaProcess ? this.#replica.recovers : null;
  }

  get isWaiting(): boolean {
    return this.#replica !== null && !(this.#replica instanceof ReplicaProcess);
  }

  /** Calls `end` if the replica's folder is moved or cleaned, because no command could then find the process. */
  watchFolder(end: (why: string) => void): void {
    const onLost = (whyEnded: string) => {
      this.#parts.text.fatal({ whyEnded }, "stopping, because commands can't find this process");
      end(whyEnded);
    };
    this.#parts.own.watch(onLost, () => this.#replica instanceof ReplicaProcess && this.#replica.renewSocket());
  }

  /** Saves an error that nothing has caught, just before Node.js ends the process. */
  noteCrash(error: unknown): void {
    this.#parts.text.fatal({ err: error }, "stopping because of an error");
    this.#parts.own.failed(whyDown(error));
  }

  /** Stops this replica while the others go on. */
  async stop(because: string): Promise<void> {
    if (this.#replica instanceof ReplicaProcess) await this.#replica.handOver();
    await this.close(because);
  }

  async close(because: string): Promise<void> {
    this.#isClosing = true;
    await this.#replica?.close(because);
    if (!(this.#replica instanceof ReplicaProcess)) this.#end.resolve(null);
  }

  async enter(config: ClusterConfig, before: ReplicaProcess | null): Promise<void> {
    const { id, paths, disk, identity } = this.#parts;
    const cluster = markCluster(paths, config);
    disk.cluster = cluster;
    let damagedLogs = 0;
    let isNew: boolean | null = null;
    while (!this.#isClosing) {
      const decision = identity.enter(clusterHere(cluster, id), isNew);
      if (decision.role === "asks") {
        isNew = await this.#ask(cluster);
        continue;
      }
      if (decision.role !== "member") return this.#stayOut(decision, cluster);
      if (await this.#runAs(decision.record.logs.at(-1) as NamedLog, cluster, before)) return;
      // The log was unreadable, so the next iteration creates a new one.
      damagedLogs += 1;
      if (damagedLogs === LOGS_MAX) throw new ClusterError("start-failed", `it cannot read a new log: ${identity.whyLost}`);
    }
  }

  async #ask(cluster: ClusterConfig): Promise<boolean> {
    const replica = await this.#listen(cluster, null, null);
    const isNew = await replica.isNew();
    await replica.close(isNew ? "this replica is new" : "the cluster has begun without this replica, or its records are lost");
    return isNew;
  }

  async #runAs(log: NamedLog, cluster: ClusterConfig, before: ReplicaProcess | null): Promise<boolean> {
    const { identity, text } = this.#parts;
    try {
      const replica = await this.#listen(cluster, log, before);
      this.#follow(cluster, replica);
      replica.start();
      return true;
    } catch (error) {
      if (!(error instanceof DamageError || error instanceof RecoveryError)) throw error;
      text.warn({ log: log.name, error: error.message }, "its log cannot be read");
      identity.note(log, error);
      return false;
    }
  }

  async #listen(cluster: ClusterConfig, log: NamedLog | null, before: ReplicaProcess | null): Promise<ReplicaProcess> {
    const keyring = openLocalKeyring(this.#parts, cluster);
    const replica = new ReplicaProcess({ ...this.#parts, cluster, log, keyring });
    this.#replica = replica;
    if (before !== null) replica.takeOver(before);
    await replica.listen();
    this.#onListening(replica);
    return replica;
  }

  async #stayOut(decision: Exclude<Decision, { role: "member" | "asks" }>, cluster: ClusterConfig): Promise<void> {
    const { id, paths, own, disk, identity } = this.#parts;
    switch (decision.role) {
      case "outdated": {
        // Somebody has restored an old cluster.json.
        const next = clusterAfter(paths.dir, cluster);
        if (next !== null) return this.enter(next, null);
        const why = `${paths.config} is older than the data of the replicas; restore a newer copy of it`;
        throw new ClusterError("cluster-damaged", why);
      }
      case "newer":
        throw new NewerError(decision.needs);
      case "leaves":
        return this.#leave(cluster, cluster);
      case "needs-key":
        openLocalKeyring(this.#parts, cluster);
        throw new ClusterError("start-failed", "it needs its private key; restore a copy of it");
      case "waits": {
        // Read the copied state now, while the cluster doesn't need this replica yet.
        disk.copiedState();
        const newcomer = await openNewcomer(paths, id, cluster.rules, (now) => {
          const here = clusterHere(now, id);
          // If the cluster that has just answered doesn't list this replica's key, the replica has never voted.
          if (here.key === null || !disk.keys().includes(here.key)) identity.enter(here, true);
        });
        this.#replica = newcomer;
        own.serves();
        this.#orFail(newcomer.joined.then((next) => (next === null ? undefined : this.enter(next, null))));
      }
    }
  }

  #leave(old: ClusterConfig, next: ClusterConfig): void {
    const { id, paths, identity, text } = this.#parts;
    text.info("this replica is not a member of the cluster any more");
    this.hasLeft = true;
    removeKey(paths, id, old.replicas[id]?.publicKey);
    // Give up the folder, unless a new replica with this id takes it over on the same host.
    if (isSpread(next) || next.replicas[id] === undefined) identity.vacate(clusterHere(next, id));
    this.#end.resolve(null);
  }

  #orFail(work: Promise<void>): void {
    work.catch((error: unknown) => {
      if (this.#isClosing) return;
      this.#parts.text.fatal({ err: error }, "could not continue in the next cluster");
      this.#parts.own.failed(whyDown(error));
      this.#end.resolve(whyDown(error));
    });
  }

  #follow(cluster: ClusterConfig, replica: ReplicaProcess): void {
    let isSucceeded = false;
    void replica.ended.promise.then((failure) => {
      if (!isSucceeded || failure !== null) this.#end.resolve(failure);
    });
    void replica.succeeded.promise.then((succeeded) => {
      if (this.#isClosing) return;
      isSucceeded = true;
      this.#orFail(this.#succeed(cluster, replica, succeeded));
    });
  }

  async #succeed(old: ClusterConfig, replica: ReplicaProcess, { beginning, proof }: Succeeded): Promise<void> {
    const { id, paths, identity, text } = this.#parts;
    const inherited = replica.inherited();
    await replica.close("another cluster continues");
    const log = identity.record?.logs.at(-1);
    if (log !== undefined) identity.note(log, inherited);
    const next = nextCluster(old, beginning);
    adoptNext(paths.dir, { config: old, proof }, next);
    text.info({ clusterId: next.clusterId, after: beginning.seq }, "another cluster continues");
    // Another key means that this replica has been replaced. Its replacement has a process of its own.
    if (next.replicas[id]?.publicKey !== old.replicas[id]?.publicKey) return this.#leave(old, next);
    await this.enter(next, replica);
  }
}

function clusterHere({ clusterId, earlier, replicas }: ClusterConfig, id: number): ClusterHere {
  return { id: clusterId, earlier, key: replicas[id]?.publicKey ?? null };
}

function openLocalKeyring({ id, paths }: ProcessParts, cluster: ClusterConfig): Keyring {
  try {
    return openKeyring(cluster, replicaPrincipal(replicaId(id)), keyFileOf(paths, cluster, id));
  } catch (error) {
    if (!(error instanceof KeyFileError)) throw error;
    const why = `it needs its private key, but ${error.message}; if there is none, give the replica a new key: ${bft`replace ${id}`}`;
    throw new ClusterError("start-failed", why, { cause: error });
  }
}

/**
 * Drops a line if the disk is full. pino's own writer would retry forever, so the replica could neither go on nor stop.
 */
export function textLog(file: number): DestinationStream {
  /** True if only a part of the last line was written. */
  let isTorn = false;
  return {
    write(line) {
      const bytes = Buffer.from(isTorn ? `\n${line}` : line);
      isTorn = orNull(() => writeSync(file, bytes) < bytes.length) ?? isTorn;
    },
  };
}
