import { rmSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { setTimeout } from "node:timers/promises";
import {
  answerTo,
  type Effect,
  type Heritage,
  heritageOf,
  type Machine,
  type MessageBase,
  NOTHING_SAVED,
  type ReplicaId,
  replicaId,
  type SavedState,
  withHeard,
  withLossInLog,
} from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { type Acquaintances, type DurableLog, Host, type LinkStatus, type PeerAddress, portsOf } from "@bft/net";
import type { Asked } from "../admin/protocol.js";
import { type AdminHandlers, serveAdmin } from "../admin/server.js";
import type { ReplicaStatus } from "../admin/status.js";
import { type ClusterConfig, isSpread, metricsPorts, replicaConfigOf } from "../cluster/config.js";
import { writeLie } from "../cluster/own-module.js";
import { withDistance } from "../cluster/regions.js";
import { serviceOf } from "../cluster/service.js";
import { offering } from "../collection/offered-files.js";
import { Storage, type StorageOptions } from "../disk/storage.js";
import { isDiskFull, reasonOf, systemCode } from "../errors.js";
import type { MetricsServer } from "../metrics/server.js";
import { isLoopback, LOOPBACK, serveSocket } from "../ports.js";
import { resultsDependOn } from "../processes/process-file.js";
import type { StartedProcess } from "../processes/start-and-stop.js";
import { beginningAfter } from "../succession/earlier-clusters.js";
import { type AuditTrail, auditTrail } from "./audit-trail.js";
import { EventFeed, ExecutedFeed, eventOfEffect, eventOfRefusal } from "./events.js";
import { FirstStart } from "./first-start.js";
import { HeldState } from "./held-state.js";
import { faultText, LinkControl } from "./link-control.js";
import { timedService } from "./load.js";
import type { ReplicaLog, ReplicaParts, ReplicaProcessOptions, Succeeded } from "./options.js";

/** A replica that only asks the others whether it is new has nothing to write. */
const NO_LOG: DurableLog = {
  append() {
    throw new TypeError("this replica does not know yet whether it may vote");
  },
};

const HAND_OVER_POLL_MS = 10;
/** If a leader still leads this long after it began to hand over, it stops anyway. */
const HAND_OVER_MS_MAX = 250;
/** A replica that no longer leads waits at most this long for a new leader before it stops. */
const TAKE_OVER_MS_MAX = 2_000;

/** Call `listen`, then `start`. */
export class ReplicaProcess {
  readonly recovers: StartedProcess["recovers"];
  /** Resolves after `close` with the error that stopped the replica, or with null. */
  readonly ended: Promise<string | null>;
  /** Resolves if another cluster continues. The caller must then close this replica. */
  readonly succeeded: Promise<Succeeded>;
  #succeed: (succeeded: Succeeded) => void = () => undefined;
  readonly #parts: ReplicaParts;
  readonly #machine: Machine<MessageBase>;
  readonly #host: Host<MessageBase>;
  readonly #linkControl: LinkControl;
  readonly #auditTrail: AuditTrail;
  readonly #storage: Storage | null;
  readonly #firstStart = new FirstStart();
  readonly #handlers: AdminHandlers;
  #admin: Awaited<ReturnType<typeof serveSocket>> | null = null;
  #metrics: MetricsServer | null = null;
  readonly #events = new EventFeed();
  readonly #held: HeldState;
  #executed = new ExecutedFeed();
  #lie: Asked<"behave"> | null = null;
  readonly #behave: (lie: Asked<"behave">) => void;
  #operationsExecuted = 0;
  #executedMs = 0;
  #hasStarted = false;
  #ending = false;
  #failure: string | null = null;
  #end: (failure: string | null) => void = () => undefined;
  readonly #options: ReplicaProcessOptions;

  constructor(options: ReplicaProcessOptions, parts: ReplicaParts) {
    const { id, behaviour } = options;
    const { cluster, paths, keyring, own, text } = parts;
    this.#options = options;
    this.ended = new Promise((resolve) => {
      this.#end = resolve;
    });
    this.succeeded = new Promise((resolve) => {
      this.#succeed = resolve;
    });
    this.#parts = parts;
    const config = replicaConfigOf(cluster, id);
    const protocol = protocolNamed(cluster.protocol);
    const ports = portsOf(keyring);
    const service = timedService(
      serviceOf(paths.dir, cluster, (message) => text.warn({ error: message }, "the service threw an error")),
      (ms) => {
        this.#executedMs += ms;
      },
    );
    const recover = (found: SavedState, records: number) =>
      protocol.replica(config, ports, service, { ...found, records: own.reporting(found.records, records) });
    const opened = parts.log === null ? null : Storage.open(this.#storageOptions(parts.log), recover);
    const saved = opened?.saved ?? NOTHING_SAVED;
    const machine = opened?.recovered ?? recover(saved, 0);
    const tornBytes = opened?.tornBytes ?? 0;
    if (tornBytes > 0) text.warn({ tornBytes }, "discarded the last write, because it was incomplete");
    const damage = parts.log === null ? null : whyLost(parts.log);
    if (damage !== null) this.#report({ kind: "damaged", why: damage });
    this.#storage = opened?.storage ?? null;
    this.#machine = machine;
    this.#held = new HeldState(machine);
    this.#auditTrail = auditTrail(parts, { config, protocol, ports, machine, saved });
    const { lastExecuted, abstaining } = machine.inspect();
    text.info({ lastExecuted }, "recovered");
    this.recovers = damage ?? (abstaining === null ? null : "it lost its log earlier, so it must join again before it votes");
    this.#linkControl = new LinkControl(id, cluster.replicas.length, (event) => {
      this.#auditTrail.trace.linkFault(event.replicas, event.fault && faultText(event.fault));
      this.#report(event);
    });
    const { filter } = this.#linkControl;
    this.#host = new Host({
      machine,
      codec: protocol.codec,
      keyring,
      log: this.#auditTrail.trace.watchLog(this.#storage ?? NO_LOG),
      filter: cluster.regions === null ? filter : withDistance(cluster.regions, id, filter),
      encryption: cluster.encryption,
      ...resultsDependOn(cluster),
      faults: cluster.faults,
      ended: parts.ended,
      ...(isSpread(cluster) && { acquaintances: this.#acquaintances(parts.log) }),
      ...(cluster.encryption === "tls" && { onOperator: (socket) => serveAdmin(socket, this.#handlers) }),
      onFatal: (error) => this.#onFatal(error),
      observer: {
        ...this.#auditTrail.observer,
        onInput: (input) => {
          this.#metrics?.take(input);
          this.#auditTrail.observer.onInput?.(input);
        },
        onEffect: (effect) => this.#onEffect(effect),
        onRefused: (peer, reason, count) => {
          this.#auditTrail.trace.refused(peer, reason);
          this.#report(eventOfRefusal(peer, reason, count));
        },
        onLink: (replica, up) => this.#report({ kind: "link", replica, up }),
      },
    });
    this.#behave = ({ behaviour: name, accomplices: others, code }) => {
      const accomplices = accomplicesOf(id, others, config.replicas);
      if (name !== null && code !== null) writeLie(paths, name, code);
      const context = { protocol: protocol.name, config, ports, service, state: machine.state(), accomplices };
      const lie = name === null ? null : behaviour(name, context);
      this.#auditTrail.trace.behaviourChanged(name);
      this.#host.setBehaviour(lie);
      this.#lie = name === null ? null : { behaviour: name, accomplices: others, code: null };
      this.#report({ kind: "behaviour", behaviour: name });
    };
    const forgetState = () => rmSync(paths.heldState(id), { force: true });
    this.#handlers = {
      status: () => ({ status: this.#status(), events: this.#events.reader()() }),
      watch: ({ intervalMs }, { socket, send }) => {
        const newEvents = this.#events.reader();
        const report = () => ({ status: this.#status(), events: newEvents() });
        const timer = setInterval(() => send(report()), intervalMs);
        socket.on("close", () => clearInterval(timer));
        return report();
      },
      follow: ({ since }, { socket, send }) => {
        const stop = this.#executed.follow((executed) => send({ executed }), since);
        socket.on("close", stop);
        return { after: machine.inspect().lastExecuted };
      },
      behave: this.#behave,
      link: ({ change }) => this.#linkControl.apply(change),
      state: async ({ seq, save }, { socket }) => {
        if (save) await this.#held.save(seq, paths.heldState(id));
        // If the caller has disconnected, it can no longer ask us to delete the file. So delete the file now.
        if (save && socket.destroyed) forgetState();
        return { digest: this.#held.digest(seq) };
      },
      "forget-state": forgetState,
      ...offering(paths, id),
      succeed: (asked) => {
        const proof = Buffer.from(asked.proof, "base64");
        const beginning = beginningAfter(cluster, proof);
        if (beginning === null) throw new Error("this does not prove how the cluster has continued");
        this.#succeed({ beginning, proof });
      },
    };
  }

  #storageOptions(log: ReplicaLog): StorageOptions {
    const { cluster } = this.#parts;
    const { identity, disk, name, lost } = log;
    return {
      folder: disk.logFolder(name),
      durability: cluster.durability,
      executedMs: () => this.#executedMs,
      onError: (error) => this.#onFatal(error),
      initial: () => identity.beginningOf(log),
      start: cluster.start?.seq ?? 0,
      earlierBytes: disk.stateBytes,
      lost,
      onLossWritten: () => identity.update(withLossInLog),
      onSaved: () => identity.forgetEarlierLogs(),
    };
  }

  /** Lets other replicas find out that they have lost their disks (core/src/disk/first-start.ts). */
  #acquaintances(log: ReplicaLog | null): Acquaintances {
    const { replicas, start } = this.#parts.cluster;
    const keys = replicas.map(({ publicKey }) => publicKey);
    const keyOf = (id: ReplicaId) => keys[id] ?? "";
    return {
      note: (id) => log?.identity.update((record) => withHeard(record, keyOf(id), keys)),
      answerTo: (id, asks) => {
        if (log === null) return asks ? this.#firstStart.answer : 0;
        const executed = this.#machine.inspect().lastExecuted - (start?.seq ?? 0);
        return answerTo(keyOf(id), log.identity.record, executed);
      },
    };
  }

  get cluster(): ClusterConfig {
    return this.#parts.cluster;
  }

  get listensAt(): { readonly host: string | null; readonly port: number; readonly metrics: string | null } {
    const { host, port } = this.#parts.cluster.replicas[this.#options.id] as ClusterConfig["replicas"][number];
    const { listen = { host: isLoopback(host) ? host : null, port } } = this.#options.local ?? {};
    return { ...listen, metrics: this.#metrics?.url ?? null };
  }

  /** Answers other processes, but does not take part in the protocol yet. @throws ClusterError `port-busy` */
  async listen(): Promise<void> {
    const { cluster, paths, own } = this.#parts;
    const { host, port } = this.listensAt;
    await this.#host.listen(host, port);
    this.#admin = await serveSocket(paths.adminSocket(this.#options.id), (socket) => serveAdmin(socket, this.#handlers));
    const metricsPort = metricsPorts(cluster)[this.#options.id];
    const remedy = "run bft down, then use free ports with: bft up --metrics auto";
    const ofCluster = metricsPort === undefined ? null : { host: LOOPBACK, port: metricsPort, token: null, remedy };
    const metrics = this.#options.local?.metrics ?? ofCluster;
    if (metrics !== null) {
      // Load this code only if the replica has metrics.
      const { serveMetrics } = await import("../metrics/server.js");
      const labels = { cluster: cluster.clusterId, replica: String(this.#options.id) };
      this.#metrics = await serveMetrics(metrics, labels, {
        status: () => this.#status(),
        disk: async () => {
          const { bavail, bsize } = await statfs(paths.dir);
          return { availableBytes: bavail * bsize, stateBytes: this.#storage?.stateBytes ?? 0 };
        },
        whyWaiting: () => this.whyWaiting(),
      });
    }
    own.serves();
  }

  /** Call this instead of `start` if nobody knows yet whether this replica is new. */
  isNew(): Promise<boolean> {
    const others = this.peers().filter(({ id }) => id !== this.#options.id);
    return this.#firstStart.isNew(this.#parts, others);
  }

  start(): void {
    this.#hasStarted = true;
    this.#host.start(this.peers());
    this.#parts.text.info("serving requests");
  }

  /** Where this machine finds all replicas. */
  peers(): readonly PeerAddress[] {
    const { replicas } = this.#parts.cluster;
    return replicas.map(({ id, host, port }) => ({ id: replicaId(id), host, port, ...this.#options.local?.peers?.get(id) }));
  }

  /** Returns why the replica cannot help to answer requests at the moment, as a clause about "it". Null if it can. */
  whyWaiting(): string | null {
    if (!this.#hasStarted) {
      const silent = this.links().flatMap(({ replica, connected }) => (connected ? [] : replica));
      const missing = silent.length === 0 ? "" : `; no answer yet from ${silent.join(", ")}`;
      return `it has no records, so it first asks the others whether it has voted before${missing}`;
    }
    const { abstaining, transfer, quorum } = this.#machine.inspect();
    if (abstaining !== null) return "it does not know its earlier votes, so it must join again before it votes";
    if (transfer !== null) return "it fetches the state from the other replicas";
    const links = this.links();
    const reached = links.filter(({ connected }) => connected).length;
    return reached + 1 >= quorum ? null : `it reaches ${reached} of the ${links.length} other replicas, and needs ${quorum - 1}`;
  }

  /** Call this after `succeeded`. */
  heritage(): Heritage {
    return heritageOf(this.#machine);
  }

  /** Takes over the link faults, the lie and the feed of executed batches from `before`, which ran this replica in the previous cluster. */
  takeOver(before: ReplicaProcess): void {
    this.#executed = before.#executed;
    this.#linkControl.copy(before.#linkControl);
    if (before.#lie !== null) this.#behave(before.#lie);
  }

  links(): readonly LinkStatus[] {
    return this.#hasStarted ? this.#host.stats().links : [...this.#firstStart.links.values()];
  }

  /** Call this before a planned stop. Resolves once another replica leads, so that no client has to wait for a timeout. */
  async handOver(): Promise<void> {
    if (!this.#hasStarted) return;
    this.#host.handOver();
    for (let waitedMs = 0; waitedMs < TAKE_OVER_MS_MAX; ) {
      // Wait at least once, even if this replica doesn't lead. If leaders take turns, every replica first announces that it stops.
      await setTimeout(HAND_OVER_POLL_MS);
      waitedMs += HAND_OVER_POLL_MS;
      const { isPrimary, primary, viewChange } = this.#machine.inspect();
      // A leader doesn't wait long, because a user's own protocol might never hand over.
      const isDone = isPrimary ? waitedMs >= HAND_OVER_MS_MAX : primary !== null && viewChange === null;
      if (isDone || this.#ending || this.whyWaiting() !== null) return;
    }
  }

  async close(because: string): Promise<void> {
    if (this.#ending) return;
    this.#ending = true;
    this.#parts.text.info({ because }, "stopping");
    this.#linkControl.close();
    await this.#host.close();
    await this.#auditTrail.close();
    await this.#admin?.close();
    await this.#metrics?.close();
    await this.#storage?.close();
    this.#end(this.#failure);
  }

  /** Stops the replica after a bug or a disk failure, because it might break the protocol if it continued. */
  #onFatal(error: unknown): void {
    this.#parts.text.fatal({ err: error }, "stopping because of an error");
    this.#failure = whyDown(error);
    this.#parts.own.failed(this.#failure);
    process.exitCode = 1;
    // An error with a system code has an external cause, such as a full disk. Any other error is a bug.
    if (systemCode(error) === null) this.#auditTrail.trace.failed(reasonOf(error));
    void this.close("a fatal error");
  }

  #onEffect(effect: Effect<MessageBase>): void {
    // Ignore evidence if messages are unsigned, because nobody can then prove who sent them.
    if (effect.kind === "evidence" && this.#parts.cluster.auth === "none") return;
    this.#metrics?.note(effect);
    this.#held.note(effect);
    this.#auditTrail.note(effect);
    if (effect.kind === "executed") {
      const { seq, requests } = effect;
      for (const { operations } of requests) this.#operationsExecuted += operations.length;
      this.#executed.add({ seq, requests });
    }
    if (effect.kind === "succeeded") {
      const { seq, stateDigest, order, proof } = effect;
      this.#succeed({ beginning: { seq, stateDigest, order }, proof: proof.payload });
    }
    this.#report(eventOfEffect(effect));
  }

  #report(event: Parameters<EventFeed["add"]>[0] | null): void {
    if (event === null) return;
    this.#events.add(event);
    this.#options.onEvent?.(event);
    if (event.kind !== "executed") this.#parts.text.info(event, event.kind);
  }

  #status(): ReplicaStatus {
    const { cluster, keyring } = this.#parts;
    const { links: _links, writes: _, ...stats } = this.#host.stats();
    const { user, system } = process.cpuUsage();
    return {
      id: this.#options.id,
      pid: process.pid,
      protocol: cluster.protocol,
      service: cluster.service,
      behaviour: this.#lie?.behaviour ?? null,
      asks: this.#parts.log === null,
      canChangeMembers: true,
      refusesForGood: true,
      uptimeMs: Math.round(process.uptime() * 1000),
      memory: this.#parts.heap.memory,
      cpuMs: (user + system) / 1000,
      diskMs: this.#storage?.waitedMs ?? 0,
      signatures: cluster.auth === "none" ? { made: 0, checked: 0 } : { ...keyring.signatures },
      machine: this.#machine.inspect(),
      links: this.#linkControl.describe(this.links()),
      convicted: this.#auditTrail.convicted(),
      metrics: this.#metrics?.url ?? null,
      operationsExecuted: this.#operationsExecuted,
      ...stats,
    };
  }
}

/** Returns why the replica has to fetch its state, or null. */
function whyLost({ lost, identity, disk }: ReplicaLog): string | null {
  const why = lost ? identity.whyLost : null;
  return why === null ? null : `${why}${disk.aside}; the replica fetches its state from the others`;
}

export function whyDown(error: unknown): string {
  return isDiskFull(error) ? "its disk is full; free some space, then restart it" : reasonOf(error);
}

/** @throws RangeError if a replica in `others` doesn't exist */
function accomplicesOf(self: number, others: readonly number[], replicas: number): readonly ReplicaId[] {
  const unknown = others.find((id) => id < 0 || id >= replicas);
  if (unknown !== undefined) throw new RangeError(`replica ${unknown} does not exist, so it cannot be an accomplice`);
  return [...new Set([self, ...others])].sort((a, b) => a - b).map(replicaId);
}
