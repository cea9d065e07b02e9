import { statfs } from "node:fs/promises";
import { setTimeout } from "node:timers/promises";
import { bft } from "@bft/basics/commands";
import { isDiskFull, lacksInodes, reasonOf, systemCode } from "@bft/basics/errors";
import {
  type Effect,
  type InheritedState,
  inheritedStateOf,
  type Machine,
  type MessageBase,
  type NamedLog,
  NOTHING_SAVED,
  rootDigest,
  type SavedState,
  stakeOf,
  withLossInLog,
} from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { DEFAULT_NET_LIMITS, Driver, type DurableLog, type LinkStatus, type PeerAddress, portsOf, sha256 } from "@bft/net";
import { type AdminHandlers, serveAdmin } from "../admin/protocol.ts";
import { POOL_FULL, type ReplicaEvent, type ReplicaStatus } from "../admin/status.ts";
import { type ClusterConfig, isSpread, peersOf, replicaConfigOf } from "../cluster/config.ts";
import { serviceOf } from "../cluster/service.ts";
import { crowdingOf } from "../cluster/timeouts.ts";
import { Storage, type StorageOptions } from "../disk/storage.ts";
import { answersOf } from "../earlier-clusters/earlier-clusters.ts";
import type { MetricsServer } from "../metrics/server.ts";
import { isLoopback, LOOPBACK, type SocketServer, serveSocket } from "../ports.ts";
import { resultsDependOn } from "../processes/process-file.ts";
import { adminHandlers } from "./admin-handlers.ts";
import { type AuditTrail, auditTrail } from "./audit-trail.ts";
import { noteEngine, refuseChangedResults } from "./engine-note.ts";
import { EventFeed, ExecutedFeed, eventOfEffect, eventOfRefusal } from "./events.ts";
import { FirstStart } from "./first-start.ts";
import { type HeldState, heldState } from "./held-state.ts";
import { LieControl } from "./lie-control.ts";
import { LinkControl, tracedFault, withDistance } from "./link-control.ts";
import { timedService } from "./load.ts";
import type { ReplicaParts, Succeeded } from "./options.ts";
import { RaceGate } from "./race-gate.ts";
import { RecentBatches } from "./recent-batches.ts";
import { Waiting } from "./waiting.ts";

const NO_LOG: DurableLog = {
  append() {
    throw new TypeError("this replica does not know yet whether it may vote");
  },
};

const HAND_OVER_POLL_MS = 10;
/**
 * A leader that shuts down waits at most this long to stop being the leader.
 * With a user's own protocol, that might never happen.
 */
const HAND_OVER_MS_MAX = 250;
/** A replica that shuts down waits at most this long until the others have a new leader. */
const TAKE_OVER_MS_MAX = 2_000;

/** Call `listen`, then `start`. When the members change, a new instance takes over (run-replica.ts). */
export class ReplicaProcess {
  /** Why the replica has to fetch its state, or null. */
  readonly recovers: string | null;
  /** Resolves after `close` with the error that stopped the replica, or with null. */
  readonly ended = Promise.withResolvers<string | null>();
  /** Resolves when a change of the members has ended this cluster. The caller must then close this replica. */
  readonly succeeded = Promise.withResolvers<Succeeded>();
  readonly #parts: ReplicaParts;
  readonly #machine: Machine;
  readonly #waiting: Waiting;
  readonly #driver: Driver<MessageBase>;
  readonly #linkControl: LinkControl;
  readonly #auditTrail: AuditTrail;
  readonly #storage: Storage | null;
  readonly #firstStart = new FirstStart();
  readonly #handlers: AdminHandlers;
  #admin: SocketServer | null = null;
  #metrics: MetricsServer | null = null;
  readonly #events = new EventFeed();
  readonly #recent = new RecentBatches();
  readonly #race = new RaceGate();
  readonly #held: HeldState;
  #executed = new ExecutedFeed();
  readonly #lies: LieControl;
  #operationsExecuted = 0;
  #executedMs = 0;
  #poolFullAtMs: number | null = null;
  #hasStarted = false;
  #ending = false;
  #failure: string | null = null;

  constructor(parts: ReplicaParts) {
    const { id, cluster, paths, own, text } = parts;
    this.#parts = parts;
    const ended = answersOf(paths, cluster, id);
    const { service, machine, saved, storage } = this.#recover();
    const damage = whyLost(parts);
    if (damage !== null) this.#report({ kind: "damaged", why: damage });
    this.#storage = storage;
    this.#machine = machine;
    this.#waiting = new Waiting(machine);
    this.#held = heldState(machine, paths.heldState(id));
    this.#auditTrail = auditTrail(parts, machine, saved);
    const { lastExecuted, abstaining } = machine.inspect();
    text.info({ lastExecuted }, "recovered");
    this.recovers = damage ?? (abstaining === null ? null : "it lost its log earlier, so it must join again before it votes");
    this.#linkControl = new LinkControl(id, cluster.replicas.length, (event) => {
      this.#auditTrail.trace.linkFault(event.replicas, tracedFault(event.fault));
      own.noteLinkFaults(this.#linkControl.hasFaults);
      this.#report(event);
    });
    this.#driver = this.#newDriver(ended);
    const wired = { ...parts, machine, service, driver: this.#driver, auditTrail: this.#auditTrail, race: this.#race };
    this.#lies = new LieControl(wired, (event) => this.#report(event));
    this.#handlers = adminHandlers({
      ...wired,
      lies: this.#lies,
      linkControl: this.#linkControl,
      held: this.#held,
      feed: this.#events,
      recent: this.#recent,
      executed: () => this.#executed,
      status: () => this.#status(),
      hasStarted: () => this.#hasStarted,
      onSucceeded: this.succeeded.resolve,
    });
  }

  /** Opens the log, and replays it into a new machine. */
  #recover() {
    const { id, cluster, paths, keyring, log, own, text } = this.#parts;
    const service = timedService(
      serviceOf(paths.dir, cluster, (message) => text.warn({ error: message }, "the service threw an error")),
      (ms) => {
        this.#executedMs += ms;
      },
    );
    const recover = (found: SavedState, records: number) =>
      protocolNamed(cluster.protocol).replica(replicaConfigOf(cluster, id), portsOf(keyring), service, {
        ...found,
        records: own.reporting(found.records, records),
        onReplayed: this.#recent.note,
      });
    const opened = log === null ? null : Storage.open(this.#storageOptions(log), recover);
    const saved = opened?.saved ?? NOTHING_SAVED;
    const machine = opened?.recovered ?? recover(saved, 0);
    if (cluster.module !== null) {
      if (this.#recent.latest().length > 0) refuseChangedResults(paths.engine(id), () => stateDigestOf(machine));
      noteEngine(paths.engine(id), null);
    }
    const tornBytes = opened?.tornBytes ?? 0;
    if (tornBytes > 0) text.warn({ tornBytes }, "discarded the last write, because it was incomplete");
    return { service, machine, saved, storage: opened?.storage ?? null };
  }

  #newDriver(ended: ReturnType<typeof answersOf>): Driver<MessageBase> {
    const [parts, machine] = [this.#parts, this.#machine];
    const { id, cluster, keyring } = parts;
    const { filter } = this.#linkControl;
    // Replicas that start together share the processor. Handshakes that begin again would only add to their work.
    const crowding = isSpread(cluster) ? 1 : crowdingOf(cluster.replicas.length);
    return new Driver({
      machine,
      codec: protocolNamed(cluster.protocol).codec,
      keyring,
      log: this.#auditTrail.trace.watchLog(this.#storage ?? NO_LOG),
      filter: cluster.regions === null ? filter : withDistance(cluster.regions, id, filter),
      postpones: this.#race.takes,
      limits: { handshakeTimeoutMs: crowding * DEFAULT_NET_LIMITS.handshakeTimeoutMs },
      encryption: cluster.encryption,
      ...resultsDependOn(cluster),
      faults: cluster.faults,
      stakes: cluster.stakes,
      ended,
      ...(isSpread(cluster) && {
        knownPeers: this.#firstStart.knownPeers(parts, machine),
        onOperator: (socket) => serveAdmin(socket, this.#handlers),
      }),
      onFatal: (error) => this.#onFatal(error),
      observer: {
        ...this.#auditTrail.observer,
        onInput: (input) => {
          if (input.kind === "timer-fired") this.#waiting.onTimer();
          if (input.kind === "message" && input.signed.kind === "request") this.#waiting.onRequest();
          this.#metrics?.take(input);
          this.#auditTrail.observer.onInput?.(input);
        },
        onEffect: (effect) => this.#onEffect(effect),
        onDropped: (from, message, reason, signature, via) => {
          this.#onDropped(reason);
          this.#auditTrail.observer.onDropped?.(from, message, reason, signature, via);
        },
        onRefused: (peer, reason, count) => {
          this.#auditTrail.trace.refused(peer, reason);
          this.#report(eventOfRefusal(peer, reason, count));
        },
        onLink: (replica, up) => this.#report({ kind: "link", replica, up }),
      },
    });
  }

  #storageOptions(log: NamedLog): StorageOptions {
    const { cluster, identity, disk } = this.#parts;
    return {
      folder: disk.logFolder(log.name),
      durability: cluster.durability,
      executedMs: () => this.#executedMs,
      onError: (error) => this.#onFatal(error),
      initial: () => identity.beginningOf(log),
      start: cluster.start?.seq ?? 0,
      earlierBytes: disk.stateBytes,
      lost: log.lost,
      onLossWritten: () => identity.update(withLossInLog),
      onSaved: () => identity.forgetEarlierLogs(),
    };
  }

  get cluster(): ClusterConfig {
    return this.#parts.cluster;
  }

  get listensAt(): { readonly host: string | null; readonly port: number; readonly metrics: string | null } {
    const { id, cluster, local } = this.#parts;
    const { host, port } = cluster.replicas[id] as ClusterConfig["replicas"][number];
    const listen = local?.listen ?? { host: isLoopback(host) ? host : null, port };
    return { ...listen, metrics: this.#metrics?.url ?? null };
  }

  /** Answers other processes, but does not take part in the protocol yet. */
  async listen(): Promise<void> {
    const { id, cluster, paths, own, local } = this.#parts;
    const { host, port } = this.listensAt;
    await this.#driver.listen(host, port);
    this.#admin = await serveSocket(paths.adminSocket(id), (socket) => serveAdmin(socket, this.#handlers));
    const remedy = `run bft down, then use free ports with: ${bft`up --metrics auto`}`;
    const ofCluster = cluster.metrics && { host: LOOPBACK, port: cluster.metrics.basePort + id, token: null, remedy };
    const metrics = local?.metrics ?? ofCluster;
    if (metrics !== null) {
      const { serveMetrics } = await import("../metrics/server.ts");
      const labels = { cluster: cluster.clusterId, replica: String(id) };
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

  /** Programs that clean folders can delete the socket, and commands could then no longer ask this replica. */
  renewSocket(): void {
    if (!this.#ending) this.#admin?.renew(() => this.#parts.paths.adminSocket(this.#parts.id));
  }

  /** Call this instead of `start` if the replica has no log. */
  isNew(): Promise<boolean> {
    return this.#firstStart.isNew(this.#parts, this.peers(), this.succeeded.promise);
  }

  start(): void {
    this.#hasStarted = true;
    this.#driver.start(this.peers());
    this.#parts.text.info("serving requests");
  }

  peers(): readonly PeerAddress[] {
    return peersOf(this.cluster).map((peer) => ({ ...peer, ...this.#parts.local?.peers?.get(peer.id) }));
  }

  /** Returns why the replica cannot help to answer requests, or null. */
  whyWaiting(): string | null {
    const links = this.links();
    if (!this.#hasStarted) {
      const silent = links.filter(({ connected }) => !connected).map(({ replica }) => replica);
      const missing = silent.length === 0 ? "" : `; no answer yet from ${silent.join(", ")}`;
      return `it has no records, so it first asks the others whether it has voted before${missing}`;
    }
    const { abstaining, transfer, quorum } = this.#machine.inspect();
    if (abstaining !== null) return "it does not know its earlier votes, so it must join again before it votes";
    if (transfer !== null) return "it fetches the state from the other replicas";
    const { cluster, id } = this.#parts;
    const stake = stakeOf(cluster, [id, ...links.flatMap(({ connected, replica }) => (connected ? replica : []))]);
    if (stake >= quorum) return null;
    if (cluster.stakes) return `it and the replicas that it reaches hold stake ${stake}, and need ${quorum}`;
    return `it reaches ${stake - 1} of the ${links.length} other replicas, and needs ${quorum - 1}`;
  }

  /** Call this after `succeeded` has resolved. */
  inherited(): InheritedState {
    return inheritedStateOf(this.#machine);
  }

  /** `before` ran this replica until the members changed. */
  takeOver(before: ReplicaProcess): void {
    this.#executed = before.#executed;
    this.#recent.continueFrom(before.#recent);
    this.#linkControl.copy(before.#linkControl);
    if (before.#lies.current !== null) this.#lies.behave(before.#lies.current);
  }

  links(): readonly LinkStatus[] {
    return this.#hasStarted ? this.#driver.stats().links : [...this.#firstStart.links.values()];
  }

  /** Resolves once another replica leads, so that a planned stop causes no timeout. */
  async handOver(): Promise<void> {
    if (!this.#hasStarted || protocolNamed(this.cluster.protocol).classic !== undefined) return;
    this.#driver.handOver();
    for (let waitedMs = HAND_OVER_POLL_MS; waitedMs <= TAKE_OVER_MS_MAX; waitedMs += HAND_OVER_POLL_MS) {
      // Wait even if this replica doesn't lead, so that its `leaving` message can go out.
      // In protocols where leaders take turns, that message saves the others a timeout when this replica's turn comes.
      await setTimeout(HAND_OVER_POLL_MS);
      const { isPrimary, primary, viewChange } = this.#machine.inspect();
      const isDone = isPrimary ? waitedMs >= HAND_OVER_MS_MAX : primary !== null && viewChange === null;
      if (isDone || this.#ending || this.whyWaiting() !== null) return;
    }
  }

  async close(because: string): Promise<void> {
    if (this.#ending) return;
    this.#ending = true;
    this.#parts.text.info({ because }, "stopping");
    this.#linkControl.close();
    this.#held.close();
    await this.#driver.close();
    await this.#auditTrail.close();
    await this.#admin?.close();
    await this.#metrics?.close();
    await this.#storage?.close();
    const { cluster, paths, id } = this.#parts;
    if (cluster.module !== null && this.#failure === null) noteEngine(paths.engine(id), stateDigestOf(this.#machine));
    this.ended.resolve(this.#failure);
  }

  /** After a bug or a disk failure, the replica might break the protocol if it continued. */
  #onFatal(error: unknown): void {
    this.#parts.text.fatal({ err: error }, "stopping because of an error");
    this.#failure = whyDown(error);
    this.#parts.own.failed(this.#failure);
    process.exitCode = 1;
    // An error without a system code is a bug.
    if (systemCode(error) === null) this.#auditTrail.trace.failed(reasonOf(error));
    void this.close("a fatal error");
  }

  #onEffect(effect: Effect): void {
    // Unsigned messages prove nothing.
    if (effect.kind === "evidence" && this.cluster.auth === "none") return;
    this.#metrics?.note(effect);
    this.#auditTrail.note(effect);
    this.#recent.note(effect);
    if (effect.kind === "dropped") this.#onDropped(effect.reason);
    if (effect.kind === "executed") {
      const { seq, requests } = effect;
      for (const { operations } of requests) this.#operationsExecuted += operations.length;
      this.#executed.add({ seq, requests });
      if (requests.length > 0) this.#waiting.onExecuted();
    }
    if (effect.kind === "succeeded") {
      const { seq, stateDigest, order, proof } = effect;
      this.succeeded.resolve({ beginning: { seq, stateDigest, order }, proof: proof.payload });
    }
    this.#report(eventOfEffect(effect));
  }

  #onDropped(reason: string): void {
    if (reason === POOL_FULL) this.#poolFullAtMs = performance.now();
  }

  #report(event: ReplicaEvent["event"] | null): void {
    if (event === null) return;
    this.#events.add(event);
    this.#parts.onEvent?.(event);
    // In each line of the log, the key `replica` already names the writer.
    const fields = "replica" in event ? { ...event, replica: undefined, peer: event.replica } : event;
    if (event.kind !== "executed") this.#parts.text.info(fields, event.kind);
  }

  #status(): ReplicaStatus {
    const { id, cluster, keyring, log, memory } = this.#parts;
    const { links: _links, writes: _, ...stats } = this.#driver.stats();
    const { user, system } = process.cpuUsage();
    const lie = this.#lies.current;
    const afterSeq = this.#auditTrail.liedAfterSeq();
    return {
      id,
      pid: process.pid,
      protocol: cluster.protocol,
      service: cluster.service,
      behaviour: lie?.behaviour ?? null,
      ...(lie?.summary !== undefined && { lieSummary: lie.summary }),
      ...(afterSeq !== null && { lied: { afterSeq, clusterId: cluster.clusterId } }),
      asks: log === null,
      filtersKindLists: true,
      uptimeMs: Math.round(process.uptime() * 1000),
      memory: memory(),
      cpuMs: (user + system) / 1000,
      diskMs: this.#storage?.waitedMs ?? 0,
      signatures: cluster.auth === "none" ? { made: 0, checked: 0 } : { ...keyring.signatures },
      machine: this.#machine.inspect(),
      waitedMs: this.#waiting.ms,
      formerLeaders: this.#waiting.formerLeaders,
      ...(this.#poolFullAtMs !== null && { poolFullAgoMs: Math.round(performance.now() - this.#poolFullAtMs) }),
      links: this.#linkControl.describe(this.links()),
      convicted: this.#auditTrail.convicted(),
      metrics: this.#metrics?.url ?? null,
      operationsExecuted: this.#operationsExecuted,
      ...stats,
    };
  }
}

function whyLost({ cluster, log, identity, disk }: ReplicaParts): string | null {
  // A classic has no state to fetch, and takes part in the next instance at once.
  if (protocolNamed(cluster.protocol).classic !== undefined) return null;
  const why = log?.lost ? identity.whyLost : null;
  return why === null ? null : `${why}${disk.aside}; the replica fetches its state from the others`;
}

export function whyDown(error: unknown): string {
  if (lacksInodes(error)) return "its disk has no room for more files (inodes; see df -i); delete some files, then restart it";
  return isDiskFull(error) ? "its disk is full; free some space, then restart it" : reasonOf(error);
}

function stateDigestOf(machine: Machine): string {
  return rootDigest(machine.state(), sha256);
}
