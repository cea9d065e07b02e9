import { Random } from "@bft/basics/random";
import {
  Client,
  type ClientConfig,
  type ClientEffect,
  type ClientId,
  type ClientInput,
  clientPrincipal,
  type Principal,
  replicaPrincipal,
  type SessionId,
  sameItems,
  sharingSession,
  type Timestamp,
} from "@bft/core";
import { type ClientBehaviour, createClientBehaviour } from "@bft/lies";
import type { Work } from "../plan/workload.ts";
import type { Cluster, Succeeded } from "./clusters.ts";
import type { Environment, Sender } from "./environment.ts";
import { ProgramPace } from "./program-pace.ts";
import { type Timers, timersOf } from "./scheduler.ts";
import { SharedCalls, type Submission } from "./shared-calls.ts";

export class SimClient {
  readonly process: number;
  readonly id: ClientId;
  readonly principal: Principal;
  /** True once the key of a lying client has been revoked, and a correct program has its identity. */
  isHeir = false;
  answered = 0;
  lies = 0;
  /** The number of programs that have used this client's key so far. */
  program = 1;
  readonly inOrder = new Set<number>();
  /** The requests of calls that have failed with the promise that they never execute. */
  readonly notExecuted = new Set<number>();
  /** Null if each call is a request of its own. */
  readonly calls: SharedCalls | null;
  readonly #world: Environment;
  cluster: Cluster;
  #lie: string | null;
  #behaviour: ClientBehaviour | null;
  readonly #random: Random;
  readonly #timers: Timers;
  #session = 0;
  #machine: Client;
  /** Null for a lying client, which sends whatever its window allows. */
  #pace: ProgramPace | null;
  readonly #waiting: Submission[] = [];
  readonly #open = new Map<number, Submission>();

  constructor(self: ClientId, process: number, world: Environment) {
    this.process = process;
    this.id = self;
    this.cluster = world.clusters.first;
    this.principal = clientPrincipal(self);
    this.#world = world;
    const onFired = (timer: string) => this.take({ kind: "timer-fired", timer });
    this.#timers = timersOf(world.scheduler, 1, onFired, (timer, fire) => world.onDue(process, timer, fire));
    this.#lie = world.plan.lyingClients.find(({ client }) => client === self)?.behaviour ?? null;
    this.#behaviour = this.#behaviourNow();
    this.#random = new Random(world.plan.seed, `sessions of client ${self}`);
    this.calls = world.plan.settings.calls === "shared" ? new SharedCalls(self, world.plan) : null;
    this.#machine = this.#newMachine(0 as Timestamp);
    this.#pace = this.#newPace();
    if (this.#lie !== null) world.tell({ kind: "client-behaves", client: self, behaviour: this.#lie });
  }

  get isLying(): boolean {
    return this.#lie !== null;
  }

  /** What a liar has left behind can make even a correct program send requests that replicas can't decode. */
  get #sender(): Sender {
    const { process, principal, cluster } = this;
    return { process, principal, cluster, isLying: this.isLying || this.isHeir };
  }

  get #config(): Omit<ClientConfig, "session" | "after"> {
    const { replicas, system } = this.cluster;
    const { settings } = this.#world.plan;
    const { clientWindow: window, clientRetryMs: retryMs, reads } = settings;
    return {
      ...this.#world.protocol.core.clientRules(system, reads),
      self: this.id,
      replicas,
      window,
      retryMs,
      reads,
    };
  }

  #behaviourNow(): ClientBehaviour | null {
    if (this.#lie === null) return null;
    const random = new Random(this.#world.plan.seed, `lying client ${this.id}`);
    const { self, window } = this.#config;
    return createClientBehaviour(this.#lie, { replicas: this.cluster.replicas, window, self, ports: this.#ports, random });
  }

  get #ports() {
    return this.#world.portsOf(this.principal, this.cluster);
  }

  get unanswered(): readonly Work[] {
    return [...this.#open.values(), ...this.#waiting, ...(this.calls?.unanswered ?? [])];
  }

  submit(work: Work): void {
    if (this.calls === null) this.#waiting.push(work);
    else this.calls.add(work);
    this.#submitWaiting();
  }

  /** The client's program ends, and its open requests are lost. A new program takes over the key. */
  restart(): void {
    this.#timers.clear();
    for (const timestamp of this.#open.keys())
      if (!this.#machine.mayHaveExecuted(timestamp as Timestamp)) this.notExecuted.add(timestamp);
    this.#open.clear();
    this.calls?.restart();
    this.program += 1;
    this.#session = this.#random.below(2 ** 32);
    // Half of the new programs have an old configuration, which names only the first cluster.
    if (this.#session % 4 < 2) this.cluster = this.#world.clusters.first;
    this.#machine = this.#newMachine(null);
    this.#pace = this.#newPace();
    this.#world.tell({ kind: "client-restarted", client: this.id });
    this.#link();
  }

  /** The liar's requests that are on their way can still execute. */
  handOver(): void {
    this.isHeir ||= this.isLying;
    this.#lie = null;
    this.#behaviour = null;
    this.restart();
  }

  /** Fires the client's timers now. */
  retry(): void {
    for (const { name } of this.#timers.all()) this.#timers.fire(name);
  }

  take(input: ClientInput): void {
    this.#step(input, null);
    this.#submitWaiting();
  }

  #succeed(succeeded: Succeeded): void {
    this.cluster = this.#world.successorOf(this.cluster, succeeded);
    this.#behaviour = this.#behaviourNow();
    this.#step({ kind: "succeed", rules: this.#config, replicas: this.cluster.replicas, ports: this.#ports }, null);
    this.#link();
  }

  #link(): void {
    for (const { id, up } of this.cluster.members) if (up) this.take({ kind: "link", replica: id, up, hint: null });
  }

  #newMachine(after: Timestamp | null): Client {
    const session = this.calls === null ? (this.#session as SessionId) : sharingSession(this.#session);
    return new Client({ ...this.#config, session, after }, this.#ports);
  }

  #newPace(): ProgramPace | null {
    return this.isLying ? null : new ProgramPace(this.#world.plan.settings.viewChangeTimeoutMs);
  }

  get #keepsOrder(): boolean {
    const { seed, settings } = this.#world.plan;
    return settings.inOrder !== "never" && (this.#session + this.id + seed) % 2 === 1;
  }

  /**
   * While the network loses everything, a script says when each request arrives. The pace must not hold a request back
   * then, because the script can't deliver the answers that would make room for it.
   */
  get #isTimedByScript(): boolean {
    return this.#world.plan.network.drop === 1 && !this.#world.hasHealed;
  }

  #submitWaiting(): void {
    const options = { replies: this.id % 2 === 0 ? "all" : "enough", inOrder: this.#keepsOrder } as const;
    while (this.#machine.canSubmit) {
      if (this.#pace?.hasRoom === false && !this.#isTimedByScript) {
        const room = this.#world.plan.settings.clientWindow - this.#open.size;
        return this.#pace.hold(this.#waiting.slice(0, room), this.#world.scheduler.now);
      }
      const work = this.#waiting.shift() ?? this.calls?.take();
      if (work === undefined) return;
      this.#step({ kind: "submit", ...work, ...options }, work);
    }
  }

  #step(input: ClientInput, work: Submission | null): void {
    const honest = this.#machine.step(input);
    const effects = this.#behaviour === null ? honest : this.#behaviour(input, honest);
    if (!sameItems<ClientEffect>(effects, honest)) this.lies += 1;
    const client: number = this.id;
    let next: Succeeded | null = null;
    for (const effect of effects) {
      switch (effect.kind) {
        case "send":
          this.#world.send(this.#sender, replicaPrincipal(effect.to), effect.signed);
          break;
        case "start-timer":
          this.#timers.start(effect.timer, effect.delayMs);
          break;
        case "cancel-timer":
          this.#timers.cancel(effect.timer);
          break;
        case "submitted": {
          // If a read falls back to ordering, the client submits it again. That is no new invocation.
          const { timestamp } = effect;
          if (this.#keepsOrder) this.inOrder.add(timestamp);
          if (work === null || effects.some((other) => other.kind === "fell-back" && other.to === timestamp)) break;
          this.#open.set(timestamp, work);
          this.#world.tell({ kind: "invoked", client, timestamp, ...work, ...this.#pace?.sent(work, this.#world.scheduler.now) });
          break;
        }
        case "fell-back": {
          const { from, to } = effect;
          const work = this.#open.get(from);
          if (work !== undefined) this.#open.set(to, work);
          this.#open.delete(from);
          this.#world.tell({ kind: "fell-back", client, from, timestamp: to });
          break;
        }
        case "accepted": {
          const { timestamp, seq, results } = effect.outcome;
          const submission = this.#open.get(timestamp);
          if (submission !== undefined) this.calls?.answered(submission, results);
          if (submission !== undefined) this.#pace?.answered(submission, effect.outcome, this.#world.scheduler.now);
          this.#open.delete(timestamp);
          this.answered += 1;
          this.#world.tell({ kind: "answered", client, timestamp, seq, results });
          break;
        }
        case "succeeded":
          next = effect;
      }
    }
    if (next !== null) return this.#succeed(next);
    // The client machine gives up on a request if another program might have used its key.
    // Only the cancelled retry timer shows that. The simulator then restarts the client, and submits the request again.
    const cancelled = effects.flatMap((effect) => (effect.kind === "cancel-timer" ? effect.timer : []));
    const lost = [...this.#open].flatMap(([timestamp, open]) => (cancelled.includes(`retry ${timestamp}`) ? [open] : []));
    if (lost.length === 0 || this.isLying) return;
    this.#waiting.unshift(...lost);
    this.restart();
  }
}
