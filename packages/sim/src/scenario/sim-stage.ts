import {
  type Fault,
  firstRefusal,
  KILL_WITHIN_MS,
  type KillOptions,
  ONLY_NEEDS_NODES,
  type RestartOptions,
} from "@bft/basics/faults";
import { type FaultEffects, LinkEffects } from "@bft/basics/pass/fault-watch";
import {
  getOrCreate,
  type MachineStatus,
  type ProtocolName,
  principalName,
  type QuorumSystem,
  range,
  sum,
  type TraceEvent,
} from "@bft/core";
import { SimulatedCluster } from "../interactive/simulated-cluster.ts";
import { type Change, type Plan, quietPlan } from "../plan/plan.ts";
import { kindOf } from "../world/limits.ts";
import type { Answer, Inspection, Judgement, SentMessage, SimSettings, Stage } from "./scenario.ts";

const CHANGE_WITHIN_MS = 30_000;
const CHANGE_LOOK_MS = 25;

/**
 * A simulated cluster, whose time passes only during `wait`. The same options and steps always cause the same events.
 */
export class SimStage implements Stage {
  readonly protocol: ProtocolName;
  readonly #cluster: SimulatedCluster;
  readonly #requests: { readonly client: number; timestamp: number | null; invokedAt: number; answer: Answer | null }[] = [];
  readonly #clients = new Map<string | null, number>();
  readonly #sent: SentMessage[] = [];
  readonly #linkEffects = new LinkEffects();

  constructor(options: Parameters<typeof quietPlan>[0], settings: SimSettings = {}, withoutLies = false) {
    const chosen = withoutLies ? { ...settings, lyingClient: undefined } : settings;
    this.protocol = options.protocol;
    const plan = quietPlan(options);
    this.#cluster = new SimulatedCluster(withSettings(plan, chosen), {
      happened: (event) => this.#follow(event),
      sent: ({ sentAt, from, signed }) => this.#sent.push({ at: sentAt, from: principalName(from), kind: kindOf(signed) }),
      detail: true,
    });
    this.#cluster.world.network.onEffect = (_effect, from, to, kind) => this.#linkEffects.add(from, to, kind);
  }

  get system(): QuorumSystem {
    return this.#cluster.world.clusters.latest.system;
  }

  get now(): number {
    return this.#cluster.now;
  }

  async submit(operations: readonly string[], name: string | null): Promise<number> {
    const client = getOrCreate(this.#clients, name, () => this.#clients.size);
    const request = this.#requests.push({ client, timestamp: null, invokedAt: this.now, answer: null }) - 1;
    const hasFastReads = this.#cluster.world.plan.settings.reads === "fast";
    const readOnly = hasFastReads && operations.every((operation) => /^get\b/.test(operation));
    this.#cluster.obey({ kind: "submit", client, operations, readOnly });
    return request;
  }

  answer(request: number): Answer | null {
    return this.#requests[request]?.answer ?? null;
  }

  async cause(fault: Fault): Promise<void> {
    if (fault.kind === "kill" && fault.only !== undefined) throw new RangeError(ONLY_NEEDS_NODES);
    if (fault.kind === "kill" && fault.powerFailure) throw new RangeError("--power-failure needs real processes; omit --sim");
    if (fault.kind === "kill" && fault.at !== undefined) return this.#killAt(fault.replicas, fault);
    const why = fault.kind === "restart" ? whyNotSimulated(fault) : null;
    if (why !== null) throw new RangeError(why);
    this.#cluster.obey(fault);
  }

  #killAt(replicas: readonly number[], { at, withinMs = KILL_WITHIN_MS, anyway }: KillOptions): void {
    if (at?.kind !== "height") throw new RangeError(`--at-${at?.kind} needs real processes; omit --sim`);
    const heightOf = (id: number) => this.#cluster.status(id)?.lastExecuted ?? 0;
    const goals = new Map(replicas.map((id) => [id, at.height + (at.isRelative ? heightOf(id) : 0)]));
    for (const end = this.now + withinMs; ; this.#cluster.runTo(Math.min(end, this.#cluster.nextDue))) {
      const isLate = this.now >= end;
      const due = [...goals].filter(([id, goal]) => heightOf(id) >= goal || (isLate && anyway)).map(([id]) => id);
      for (const id of due) goals.delete(id);
      this.#cluster.obey({ kind: "kill", replicas: due });
      const [missed] = goals;
      if (missed === undefined) return;
      if (isLate)
        throw new RangeError(`replica ${missed[0]} was not killed, because it did not reach height ${missed[1]} in time`);
    }
  }

  async change(change: Change): Promise<void> {
    const { clusters, replicas } = this.#cluster.world;
    const before = clusters.latest;
    const end = this.now + CHANGE_WITHIN_MS;
    this.#cluster.obey(change);
    const isOver = () => clusters.latest !== before && clusters.latest.members.every(({ id }) => replicas[id]?.up === true);
    while (!isOver() && this.now < end) await this.wait(CHANGE_LOOK_MS);
    if (clusters.latest === before) throw new RangeError(`the members did not change within ${CHANGE_WITHIN_MS / 1000} s`);
  }

  async look(): Promise<readonly (MachineStatus | null)[]> {
    return this.inspect().statuses;
  }

  inspect(): Inspection {
    const statuses = range(this.system.replicas).map((id) => this.#cluster.status(id));
    return { events: this.#cluster.events, sent: this.#sent, statuses };
  }

  async wait(ms: number): Promise<void> {
    this.#cluster.runTo(this.now + ms);
  }

  async effects(): Promise<FaultEffects> {
    return { links: this.#linkEffects.all, lies: this.#cluster.world.replicas.map(({ lies }) => lies) };
  }

  async judge(): Promise<Judgement> {
    const { events, world } = this.#cluster;
    const operations = sum(this.#requests, ({ answer }) => answer?.results.length ?? 0);
    const lies = sum(world.replicas, (replica) => replica.lies);
    const ofClients = world.plan.lyingClients.length > 0 && { clientLies: sum(world.clients, (client) => client.lies) };
    return { ...this.#cluster.judge(), events: [...events], cost: { messages: world.sent, operations }, lies, ...ofClients };
  }

  async close(): Promise<void> {
    this.#cluster.world.programRun?.end();
  }

  #follow(event: TraceEvent): void {
    if (event.kind === "fell-back") {
      const repeated = this.#requests.find(({ client, timestamp }) => client === event.client && timestamp === event.from);
      if (repeated !== undefined) repeated.timestamp = event.timestamp;
    }
    if (event.kind !== "invoked" && event.kind !== "answered") return;
    // A client submits its requests in order, so an `invoked` event belongs to its first request that has no timestamp
    // yet.
    const timestamp = event.kind === "invoked" ? null : event.timestamp;
    const request = this.#requests.find((each) => each.client === event.client && each.timestamp === timestamp);
    if (request === undefined) return;
    request.timestamp = event.timestamp;
    if (event.kind === "answered")
      request.answer = { results: event.results, seq: event.seq, latencyMs: event.at - request.invokedAt };
  }
}

function withSettings(plan: Plan, chosen: SimSettings): Plan {
  const { replicas = plan.replicas, checkpointInterval = plan.settings.checkpointInterval, reads = plan.settings.reads } = chosen;
  const clockRates = range(replicas).map(() => 1);
  const lyingClients = chosen.lyingClient === undefined ? [] : [{ client: 0, behaviour: chosen.lyingClient }];
  return { ...plan, replicas, lyingClients, settings: { ...plan.settings, checkpointInterval, reads, clockRates } };
}

function whyNotSimulated(options: RestartOptions): string | null {
  return firstRefusal(options, {
    slowDiskMs: () => "--slow-disk needs real processes; omit --sim",
    tracksWrites: () => "--track-writes needs real processes; omit --sim",
    program: () => "--program needs nodes; use --node instead of --sim",
    app: () => "--app needs nodes; use --node instead of --sim",
    only: () => ONLY_NEEDS_NODES,
    wipe: null,
    stateSync: null,
    forgetsVotes: null,
    noWait: null,
  });
}
