import {
  Client,
  type ClientConfig,
  type ClientEffect,
  type ClientId,
  type ClientMessage,
  clientPrincipal,
  type Effect,
  HAND_OVER_TIMER,
  type Input,
  type Machine,
  type MachineStatus,
  type MessageBase,
  type Outcome,
  type Principal,
  type Protocol,
  principalName,
  type ReplicaConfig,
  type ReplicaId,
  replicaPrincipal,
  type SavedState,
  SERVICES,
  type Service,
  type SessionId,
  type Signed,
  type SignedOf,
} from "@bft/core";
import { CrashDisk } from "./crash-disk.ts";
import { CrashSafety } from "./crash-safety.ts";
import { portsOf } from "./keys.ts";
import { FIRST_SESSION } from "./session.ts";
import { SETTINGS } from "./settings.ts";

/** A message in transit. A test can drop, delay, duplicate or replace it. */
export interface CrashEnvelope<M extends MessageBase> {
  readonly from: Principal;
  readonly to: Principal;
  readonly signed: SignedOf<M>;
  readonly delayMs: number;
}

export interface CrashClusterOptions {
  /** Number of tolerated crashes. Default: 1. */
  readonly faults?: number;
  readonly config?: Partial<ReplicaConfig>;
  readonly service?: Service;
  /** The state with which the replicas start. Default: the empty state. */
  readonly initial?: SavedState["state"] | ((id: number) => SavedState["state"]);
  /** The session of all clients. Default: the first one that uses their keys. */
  readonly session?: Pick<ClientConfig, "session" | "after">;
  /** Delay until the state of a snapshot is durable and the records before it are deleted. Default: none. */
  readonly saveDelayMs?: () => number;
}

const CLIENTS = 2;

interface Due {
  readonly at: number;
  readonly happen: () => void;
}

/**
 * Replicas of a crash-tolerant protocol and their clients, on a simulated network in virtual time. Each message takes one
 * millisecond unless a test interferes. Identical inputs give identical runs. A safety checker sees every effect, and throws at
 * the first violation.
 */
export class CrashCluster<M extends MessageBase> {
  readonly protocol: Protocol<M>;
  readonly configs: readonly ReplicaConfig[];
  /** Null stands for a replica that is down. */
  readonly replicas: (Machine<M> | null)[] = [];
  readonly clients: Client[] = [];
  readonly outcomes: Outcome[][] = [];
  /** All effects of each replica in order, including those before a restart. */
  readonly effects: Effect<M>[][] = [];
  readonly disks: CrashDisk[] = [];
  readonly safety: CrashSafety;
  /** Returns the messages to deliver in place of this one: the same message, none, or others. */
  meddle: (envelope: CrashEnvelope<M>) => readonly CrashEnvelope<M>[] = (envelope) => [envelope];
  /** Returns true to drop every message that `from` sends to `to`. */
  cut: (from: Principal, to: Principal) => boolean = () => false;
  /** Returns true to kill a replica right after it has written this record. Its remaining effects are lost. */
  crashAfter: (id: number, record: Uint8Array) => boolean = () => false;
  now = 0;
  readonly #service: Service;
  readonly #initial: (id: number) => SavedState["state"];
  readonly #saveDelayMs: () => number;
  /** The effects that each host has collected but not yet carried out. */
  readonly #gathered: Effect<M>[][] = [];
  readonly #due: Due[] = [];
  /** Identifies each timer's latest setting. Earlier settings no longer fire. */
  readonly #timers = new Map<string, number>();
  readonly #runs: number[] = [];
  #settings = 0;

  constructor(protocol: Protocol<M>, options: CrashClusterOptions = {}) {
    this.protocol = protocol;
    const faults = options.faults ?? 1;
    const replicas = protocol.replicasFor(faults);
    const { initial = null, service = SERVICES.get("kv") } = options;
    this.#service = service as Service;
    this.#initial = typeof initial === "function" ? initial : () => initial;
    this.#saveDelayMs = options.saveDelayMs ?? (() => 0);
    this.safety = new CrashSafety(protocol);
    this.configs = Array.from({ length: replicas }, (_, id) => ({
      self: id as ReplicaId,
      replicas,
      faults,
      clients: CLIENTS,
      ...SETTINGS,
      ...options.config,
    }));
    for (let id = 0; id < replicas; id++) {
      this.effects.push([]);
      this.disks.push(new CrashDisk());
      this.replicas.push(null);
      this.#runs.push(0);
      this.#gathered.push([]);
    }
    const rules = protocol.clientRules(protocol.quorums(replicas, faults), "ordered");
    for (let id = 0; id < CLIENTS; id++) {
      const self = id as ClientId;
      const config = { self, ...rules, replicas, window: 16, retryMs: 300, ...(options.session ?? FIRST_SESSION) };
      this.clients.push(new Client({ ...config, reads: "ordered" }, portsOf(clientPrincipal(self))));
      this.outcomes.push([]);
    }
    for (let id = 0; id < replicas; id++) this.start(id);
  }

  /** Starts a replica from its disk. */
  start(id: number): void {
    this.#runs[id] = (this.#runs[id] ?? 0) + 1;
    const config = this.configs[id] as ReplicaConfig;
    const ports = portsOf(replicaPrincipal(config.self));
    const saved = this.disk(id).read();
    const machine = this.protocol.replica(config, ports, this.#service, {
      ...saved,
      state: saved.state ?? this.#initial(id),
      session: this.#runs[id] as SessionId,
    });
    this.replicas[id] = machine;
    this.safety.started(id, machine.inspect());
    this.#link(id, true);
    this.#step(id, { kind: "start" });
  }

  /** Tells a replica that it will stop soon. */
  handOver(id: number): void {
    this.#step(id, { kind: "timer-fired", timer: HAND_OVER_TIMER });
  }

  /** Kills a replica at once. */
  kill(id: number): void {
    const unwritten = (this.#gathered[id] ?? []).flatMap((effect) => (effect.kind === "persist" ? [effect.record] : []));
    this.disk(id).write(unwritten, null);
    this.#gathered[id] = [];
    this.replicas[id] = null;
    this.#runs[id] = (this.#runs[id] ?? 0) + 1;
    this.disk(id).crash(0);
    this.#link(id, false);
  }

  /** Deletes the disk of a dead replica. */
  wipe(id: number): void {
    this.disk(id).wipe();
    this.safety.wiped(id);
  }

  /** Lets replicas communicate only within their group. Clients still reach every replica. */
  partition(...groups: readonly (readonly number[])[]): void {
    const groupOf = (id: number) => groups.findIndex((group) => group.includes(id));
    this.cut = (from, to) => from.role === "replica" && to.role === "replica" && groupOf(from.id) !== groupOf(to.id);
  }

  heal(): void {
    this.cut = () => false;
  }

  disk(id: number): CrashDisk {
    return this.disks[id] as CrashDisk;
  }

  replica(id: number): Machine<M> {
    const replica = this.replicas[id] ?? null;
    if (replica === null) throw new Error(`replica ${id} is down`);
    return replica;
  }

  status(id: number): MachineStatus {
    return this.replica(id).inspect();
  }

  /** Returns the running replica that leads the highest view, or null if none leads. */
  leader(): number | null {
    const leading = this.up().filter((id) => this.status(id).isPrimary);
    leading.sort((a, b) => this.status(b).view - this.status(a).view);
    return leading[0] ?? null;
  }

  up(): readonly number[] {
    return this.configs.map(({ self }) => self as number).filter((id) => (this.replicas[id] ?? null) !== null);
  }

  /** Whether all replicas are running and have executed the same number of entries. */
  get isLevel(): boolean {
    const up = this.up();
    return up.length === this.configs.length && new Set(up.map((id) => this.status(id).lastExecuted)).size === 1;
  }

  submit(operation: string | readonly string[], client = 0, inOrder = false): void {
    const operations = typeof operation === "string" ? [operation] : operation;
    this.#onClientEffects(client, (this.clients[client] as Client).step({ kind: "submit", operations, inOrder }));
  }

  /** Submits operations and runs until the client has a result. */
  ask(operation: string | readonly string[], client = 0, limitMs = 60_000): Outcome {
    const before = this.answered(client);
    this.submit(operation, client);
    this.runUntil(() => this.answered(client) > before, limitMs);
    return this.outcomes[client]?.at(-1) as Outcome;
  }

  answered(client = 0): number {
    return this.outcomes[client]?.length ?? 0;
  }

  /** Delivers a message to a replica at once, as if `via` had sent it. */
  deliver(to: number, signed: Signed<M>, via: Principal = signed.signer): readonly Effect<M>[] {
    return this.#step(to, { kind: "message", signed: signed as SignedOf<M>, via });
  }

  /** Lets virtual time pass until `condition` holds. @throws Error after `limitMs` */
  runUntil(condition: () => boolean, limitMs = 60_000): void {
    const deadline = this.now + limitMs;
    while (!condition()) {
      const next = this.#due[0];
      if (next === undefined || next.at > deadline) throw new Error(`not reached within ${limitMs} ms: ${condition}`);
      this.#due.shift();
      this.now = next.at;
      next.happen();
    }
  }

  /** Lets `ms` of virtual time pass. */
  run(ms: number): void {
    let over = false;
    this.after(ms, () => {
      over = true;
    });
    this.runUntil(() => over, ms);
  }

  after(ms: number, happen: () => void): void {
    const at = this.now + ms;
    let low = 0;
    let high = this.#due.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#due[middle] as Due).at <= at) low = middle + 1;
      else high = middle;
    }
    this.#due.splice(low, 0, { at, happen });
  }

  effectsOf<K extends Effect<M>["kind"]>(id: number, kind: K): Extract<Effect<M>, { kind: K }>[] {
    return (this.effects[id] ?? []).filter((effect): effect is Extract<Effect<M>, { kind: K }> => effect.kind === kind);
  }

  #step(id: number, input: Input<M>): readonly Effect<M>[] {
    const effects = this.replica(id).step(input);
    for (const effect of effects) {
      this.effects[id]?.push(effect);
      this.safety.onEffect(id, effect);
      if (effect.kind === "start-timer" || effect.kind === "cancel-timer")
        this.#setTimer(replicaPrincipal(id as ReplicaId), effect);
      else this.#gathered[id]?.push(effect);
      if (effect.kind === "persist" && this.crashAfter(id, effect.record)) {
        this.kill(id);
        return effects;
      }
    }
    this.#flush(id);
    return effects;
  }

  /** Writes the collected records to disk in one go, and then sends the messages. */
  #flush(id: number): void {
    const gathered = this.#gathered[id] ?? [];
    this.#gathered[id] = [];
    const records = gathered.flatMap((effect) => (effect.kind === "persist" ? [effect.record] : []));
    const snapshot = gathered.filter((effect) => effect.kind === "checkpoint-stable").at(-1) ?? null;
    this.disk(id).write(records, snapshot);
    if (snapshot !== null) this.#saveLater(id);
    for (const effect of gathered) this.#carryOut(id, effect);
  }

  #saveLater(id: number): void {
    const run = this.#runs[id];
    const delayMs = this.#saveDelayMs();
    if (delayMs === 0) return this.disk(id).save();
    this.after(delayMs, () => {
      if (this.#runs[id] === run) this.disk(id).save();
    });
  }

  #carryOut(id: number, effect: Effect<M>): void {
    const from = replicaPrincipal(id as ReplicaId);
    switch (effect.kind) {
      case "send":
        return this.#send(id, from, replicaPrincipal(effect.to), effect.signed);
      case "reply":
        return this.#send(id, from, clientPrincipal(effect.to), effect.signed);
      case "broadcast":
        for (const { self } of this.configs) if (self !== id) this.#send(id, from, replicaPrincipal(self), effect.signed);
        return;
    }
  }

  #send(id: number, from: Principal, to: Principal, signed: SignedOf<M>): void {
    this.disk(id).sync();
    this.safety.messageSent(id);
    this.#post({ from, to, signed, delayMs: 1 });
  }

  #post(envelope: CrashEnvelope<M>): void {
    if (this.cut(envelope.from, envelope.to)) return;
    for (const each of this.meddle(envelope)) this.after(each.delayMs, () => this.#arrive(each));
  }

  /** Decodes the message from its bytes, like a real receiver. */
  #arrive({ from, to, signed: { payload, ...rest } }: CrashEnvelope<M>): void {
    const decoded = this.protocol.codec.decode(payload);
    if (!decoded.ok) throw new Error(`what ${principalName(from)} sent cannot be read: ${decoded.error.detail}`);
    const signed = { ...rest, payload, message: decoded.message } as SignedOf<M>;
    if (to.role === "client")
      this.#onClientEffects(
        to.id,
        (this.clients[to.id] as Client).step({ kind: "message", signed: signed as unknown as SignedOf<ClientMessage> }),
      );
    else if ((this.replicas[to.id] ?? null) !== null) this.deliver(to.id, signed, from);
  }

  #onClientEffects(id: number, effects: readonly ClientEffect[]): void {
    const from = clientPrincipal(id as ClientId);
    for (const effect of effects) {
      if (effect.kind === "send")
        // Every protocol accepts the messages of clients.
        this.#post({ from, to: replicaPrincipal(effect.to), signed: effect.signed as unknown as SignedOf<M>, delayMs: 1 });
      if (effect.kind === "accepted") {
        this.outcomes[id]?.push(effect.outcome);
        this.safety.accepted(id, effect.outcome);
      }
      if (effect.kind === "start-timer" || effect.kind === "cancel-timer") this.#setTimer(from, effect);
    }
  }

  #link(id: number, up: boolean): void {
    for (const [client, machine] of this.clients.entries())
      this.#onClientEffects(client, machine.step({ kind: "link", replica: id as ReplicaId, up, hint: null }));
  }

  #setTimer(owner: Principal, effect: { readonly kind: string; readonly timer: string; readonly delayMs?: number }): void {
    const run = owner.role === "replica" ? this.#runs[owner.id] : 0;
    const name = `${principalName(owner)} ${effect.timer}`;
    const setting = ++this.#settings;
    this.#timers.set(name, setting);
    if (effect.delayMs === undefined) return;
    this.after(effect.delayMs, () => {
      if (this.#timers.get(name) !== setting) return;
      const input = { kind: "timer-fired", timer: effect.timer } as const;
      if (owner.role === "client") this.#onClientEffects(owner.id, (this.clients[owner.id] as Client).step(input));
      else if (this.#runs[owner.id] === run && (this.replicas[owner.id] ?? null) !== null) this.#step(owner.id, input);
    });
  }
}
