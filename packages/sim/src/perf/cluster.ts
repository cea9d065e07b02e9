import { type ClientConfig, messageKindOf, type ReplicaConfig, type ReplicaId, range } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { replicaIds } from "@bft/lies";
import type { UntimedAction } from "../plan/plan.ts";
import { serviceNamed } from "../plan/service.ts";
import { Scheduler } from "../world/scheduler.ts";
import { type MeasuredClient, measuredClient, type NextRequest } from "./client.ts";
import { Computer, Cores } from "./computer.ts";
import { plannedFaults } from "./faults.ts";
import { bytesOf, type Links, linksOf } from "./links.ts";
import { type Environment, measuredReplica } from "./replica.ts";
import { faultsOf, type Setting } from "./setting.ts";

const WINDOW = 64;
const CHECKPOINT_INTERVAL = 128;

/** Replicas and clients on computers and links whose work takes virtual time. Add all clients, then call `start`. */
export class MeasuredCluster {
  readonly scheduler = new Scheduler();
  readonly links: Links;
  /** That of replica 0. */
  readonly config: ReplicaConfig;
  readonly replicas: readonly ReturnType<typeof measuredReplica>[];
  readonly #world: Environment;
  readonly #setting: Setting;
  readonly #sharedCores: Cores | null;
  readonly #clients: MeasuredClient[] = [];

  constructor(setting: Setting, changes: Partial<ReplicaConfig> = {}) {
    const { replicas: n, load, megabitsPerSecond, cores } = setting;
    const protocol = protocolNamed(setting.protocol);
    const faults = faultsOf(setting.protocol, n);
    this.#setting = setting;
    this.#sharedCores = "shared" in cores ? new Cores(cores.shared) : null;
    this.links = linksOf(setting, n + load.clients, this.scheduler);
    this.#world = {
      ...setting,
      protocol,
      service: serviceNamed(setting.service),
      scheduler: this.scheduler,
      isTrusted: !plannedFaults(setting).some(({ fault }) => fault.kind === "byzantine"),
      send: this.#send,
    };
    const checkpointInterval = Math.min(CHECKPOINT_INTERVAL, protocol.checkpointIntervalMax(protocol.quorums(n, faults)));
    this.config = { ...replicaSettings(setting, faults, checkpointInterval), self: 0 as ReplicaId, ...changes };
    const msPerByte = megabitsPerSecond === null ? 0 : 8 / (megabitsPerSecond * 1000);
    this.replicas = replicaIds(n).map((self) =>
      measuredReplica({ ...this.config, self }, this.#computer(self, self, msPerByte), this.#world),
    );
  }

  /** If the cores are shared, all clients run in one process. */
  addClient(id: number, next: () => NextRequest | null): MeasuredClient {
    const { replicas, faults, clientWindow: window } = this.config;
    const { protocol } = this.#world;
    const rules = protocol.clientRules(protocol.quorums(replicas, faults), "ordered");
    const identity = { self: id, session: 0, after: 0 };
    const config = {
      ...rules,
      ...identity,
      replicas,
      window,
      reads: "ordered",
      retryMs: this.#setting.clientRetryMs,
    };
    const common = this.#sharedCores === null ? undefined : this.#clients[0]?.computer;
    const client = measuredClient(config as ClientConfig, common ?? this.#computer(replicas + id, id), this.#world, next);
    this.#clients[id] = client;
    return client;
  }

  start(): void {
    for (const replica of this.replicas) replica.start();
    for (const client of this.#clients) for (const id of range(this.replicas.length)) this.#link(client, id);
  }

  carryOut(action: UntimedAction): void {
    if (!("replica" in action)) return this.links.obey(action);
    const replica = this.replicas[action.replica];
    const wasUp = replica?.isUp();
    if (action.kind === "crash") {
      replica?.kill();
      this.links.disconnect(action.replica);
    }
    if (action.kind === "restart") replica?.start();
    if (action.kind === "pause" || action.kind === "resume") replica?.computer.setPaused(action.kind === "pause");
    if (action.kind === "behave") replica?.behave(action.behaviour, action.accomplices);
    if (replica?.isUp() !== wasUp) for (const client of this.#clients) this.#link(client, action.replica);
  }

  #link(client: MeasuredClient, id: number): void {
    client.take({ kind: "link", replica: id as ReplicaId, up: this.replicas[id]?.isUp() === true, hint: null });
  }

  #computer(index: number, place: number, msPerByte = 0): Computer {
    const region = place % this.#setting.roundTripMs.length;
    return new Computer({ index, region, cores: this.#sharedCores ?? new Cores(1), msPerByte }, this.scheduler);
  }

  readonly #send: Environment["send"] = (from, via, to, signed, notBefore) => {
    const receiver = (to.role === "replica" ? this.replicas : this.#clients)[to.id];
    // The cast is safe, because replicas send clients only the kinds of message that clients know.
    const arrive = () => receiver?.take({ kind: "message", signed: signed as never, via });
    // A dead replica refuses connections, so it costs the sender no bandwidth.
    if (to.role === "replica" && this.replicas[to.id]?.isUp() === false) return;
    if (receiver !== undefined)
      this.links.send(from, receiver.computer, bytesOf(signed), notBefore, arrive, messageKindOf(signed));
  };
}

/** The fixed limits are the same as in `bft up`, except that `batchBytesMax` is larger. */
function replicaSettings(setting: Setting, faults: number, checkpointInterval: number): Omit<ReplicaConfig, "self"> {
  const { replicas, load, viewChangeTimeoutMs, statusIntervalMs, batchOperations, pipelineDepth } = setting;
  return {
    replicas,
    faults,
    clients: load.clients,
    checkpointInterval,
    viewChangeTimeoutMs,
    statusIntervalMs,
    pipelineDepth: Math.min(pipelineDepth, 2 * checkpointInterval),
    batchOperationsMax: batchOperations,
    batchBytesMax: 1 << 20,
    operationBytesMax: 65_536,
    clientWindow: "outstanding" in load ? Math.max(WINDOW, load.outstanding) : WINDOW,
  };
}
