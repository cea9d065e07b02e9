import {
  Client,
  type ClientEffect,
  type ClientId,
  type ClientMessage,
  clientPrincipal,
  HAND_OVER_TIMER,
  type Input,
  type Machine,
  type MachineStatus,
  type Outcome,
  type Ports,
  type Principal,
  type ReplicaConfig,
  type ReplicaId,
  replicaPrincipal,
  type SavedState,
  SERVICES,
  type Service,
  type SessionId,
  type SignedOf,
} from "@bft/core";
import { PBFT, type PbftMessage, type PbftSigned } from "@bft/core/pbft";
import { protocolNamed } from "@bft/core/protocols";
import { type Behaviour, type ClusterOptions, type Disk, type Envelope, emptyDisk, type PbftEffect } from "./cluster-types.ts";
import { portsOf } from "./keys.ts";

export type { Envelope, PbftEffect } from "./cluster-types.ts";

import { FIRST_SESSION } from "./session.ts";
import { SETTINGS } from "./settings.ts";

interface Timer {
  readonly owner: Principal;
  readonly name: string;
  readonly due: number;
}

/**
 * Real replicas and clients on a simulated network. Messages arrive in order and without loss, in virtual time, unless a test
 * interferes.
 */
export class TestCluster {
  readonly configs: ReplicaConfig[] = [];
  readonly replicas: (Machine<PbftMessage> | null)[] = [];
  readonly clients: Client[] = [];
  readonly outcomes = new Map<number, Outcome[]>();
  /** All effects of each replica in order, including those before a restart. */
  readonly effects: PbftEffect[][] = [];
  readonly disks: Disk[] = [];
  /** Returns the messages to deliver in place of this one: the same message, none, or others. */
  meddle: (envelope: Envelope) => readonly Envelope[] = (envelope) => [envelope];
  /** The replicas that lie. */
  readonly behaviours = new Map<number, Behaviour>();
  /** Called with each effect of a replica before the effect is carried out. */
  observe: (id: number, effect: PbftEffect) => void = () => {};
  /** Returns true to kill a replica right after it has written this record. Its remaining effects are lost. */
  crashAfter: (id: number, record: Uint8Array) => boolean = () => false;
  readonly #service: Service;
  readonly #portsOf: (self: Principal) => Ports;
  #starts = 0;
  readonly #compact: boolean;
  readonly #initial: SavedState["state"];
  #late: { readonly envelope: Envelope; readonly due: number }[] = [];
  #queue: Envelope[] = [];
  #timers: Timer[] = [];
  now = 0;

  constructor(options: ClusterOptions = {}) {
    const faults = options.faults ?? 1;
    const replicas = options.replicas ?? 3 * faults + 1;
    const clients = options.clients ?? 2;
    this.#service = options.service ?? (SERVICES.get("kv") as Service);
    this.#portsOf = options.ports ?? portsOf;
    this.#compact = options.compact ?? true;
    this.#initial = options.initial ?? null;
    for (let id = 0; id < replicas; id++) {
      this.configs.push({
        self: id as ReplicaId,
        replicas,
        faults,
        clients,
        ...SETTINGS,
        ...options.config,
      });
      this.effects.push([]);
      this.disks.push(emptyDisk());
      this.replicas.push(null);
    }
    for (let id = 0; id < clients; id++) {
      const self = id as ClientId;
      const config = {
        self,
        ...PBFT.clientRules(PBFT.quorums(replicas, faults), options.reads ?? "ordered"),
        replicas,
        window: 16,
        retryMs: 300,
        ...(options.session ?? FIRST_SESSION),
        reads: options.reads ?? "ordered",
      };
      this.clients.push(new Client(config, this.#portsOf(clientPrincipal(self))));
      this.outcomes.set(id, []);
    }
    for (let id = 0; id < replicas; id++) this.start(id);
  }

  /** Starts a replica from its disk. */
  start(id: number): void {
    const config = this.configs[id] as ReplicaConfig;
    const disk = this.disks[id] as Disk;
    const saved = { ...disk, state: disk.state ?? this.#initial, session: ++this.#starts as SessionId };
    const replica = (protocolNamed("pbft") as unknown as typeof PBFT).replica(
      config,
      this.#portsOf(replicaPrincipal(config.self)),
      this.#service,
      saved,
    );
    disk.lost = false;
    disk.powerFailed = false;
    this.replicas[id] = replica;
    for (const [client, machine] of this.clients.entries())
      this.#onClientEffects(client, machine.step({ kind: "link", replica: config.self, up: true, hint: null }));
    this.#step(id, replica, { kind: "start" });
  }

  /** Tells a replica that it will stop soon. */
  handOver(id: number): void {
    this.#step(id, this.replica(id), { kind: "timer-fired", timer: HAND_OVER_TIMER });
  }

  /** Kills a replica at once. Its disk stays intact. */
  kill(id: number): void {
    this.replicas[id] = null;
    this.#timers = this.#timers.filter(({ owner }) => !same(owner, replicaPrincipal(id as ReplicaId)));
    for (const [client, machine] of this.clients.entries())
      this.#onClientEffects(client, machine.step({ kind: "link", replica: id as ReplicaId, up: false, hint: null }));
  }

  /** Deletes the unsynchronised records of a dead replica, like a power failure. Returns their number. */
  losePower(id: number): number {
    const disk = this.disks[id] as Disk;
    const gone = disk.unsynchronised;
    disk.records.splice(disk.records.length - gone);
    disk.unsynchronised = 0;
    disk.powerFailed = true;
    return gone;
  }

  /** Deletes the disk of a dead replica. */
  wipe(id: number): void {
    this.disks[id] = { ...emptyDisk(), lost: true };
  }

  status(id: number): MachineStatus {
    return this.replica(id).inspect();
  }

  replica(id: number): Machine<PbftMessage> {
    const replica = this.replicas[id] ?? null;
    if (replica === null) throw new Error(`replica ${id} is down`);
    return replica;
  }

  submit(operation: string | readonly string[], client = 0, readOnly = false, inOrder = false): void {
    const operations = typeof operation === "string" ? [operation] : operation;
    this.#onClientEffects(client, (this.clients[client] as Client).step({ kind: "submit", operations, readOnly, inOrder }));
  }

  /** Submits an operation and runs until the client accepts a result, for at most `limitMs` of virtual time. */
  ask(operation: string | readonly string[], client = 0, limitMs = 60_000): Outcome {
    const before = this.accepted(client);
    this.submit(operation, client);
    this.runUntil(() => this.accepted(client) > before, limitMs);
    return this.outcomes.get(client)?.at(-1) as Outcome;
  }

  accepted(client = 0): number {
    return this.outcomes.get(client)?.length ?? 0;
  }

  /** Delivers a message to a replica as if `via` had sent it. */
  deliver(to: number, signed: PbftSigned, via: Principal = signed.signer): readonly PbftEffect[] {
    return this.#step(to, this.replica(to), { kind: "message", signed, via });
  }

  /** Delivers messages until none is in transit. Virtual time stands still. */
  settle(): void {
    for (let steps = 0; this.#queue.length > 0; steps++) {
      if (steps > 1_000_000) throw new Error("the network never comes to rest");
      const envelope = this.#queue.shift() as Envelope;
      if (envelope.to.role === "client") {
        const client = this.clients[envelope.to.id] as Client;
        this.#onClientEffects(
          envelope.to.id,
          client.step({ kind: "message", signed: envelope.signed as SignedOf<ClientMessage> }),
        );
      } else if ((this.replicas[envelope.to.id] ?? null) !== null) this.deliver(envelope.to.id, envelope.signed, envelope.from);
    }
  }

  /** Delivers messages and fires timers in virtual time until `condition` holds. Fails after `limitMs`. */
  runUntil(condition: () => boolean, limitMs = 60_000): void {
    const deadline = this.now + limitMs;
    this.settle();
    while (!condition()) {
      const next = this.#timers.reduce<Timer | null>(
        (first, each) => (first === null || each.due < first.due ? each : first),
        null,
      );
      const late = Math.min(...this.#late.map(({ due }) => due));
      const due = Math.min(next?.due ?? Number.POSITIVE_INFINITY, late);
      if (!(due <= deadline)) throw new Error(`not reached within ${limitMs} ms: ${condition}`);
      this.now = due;
      if (late <= due) this.#arrive();
      else if (next !== null) this.#fire(next);
      this.settle();
    }
  }

  /** Queues the delayed messages that are now due. */
  #arrive(): void {
    for (const { envelope, due } of this.#late) if (due <= this.now) this.#queue.push(envelope);
    this.#late = this.#late.filter(({ due }) => due > this.now);
  }

  /** Lets `ms` of virtual time pass. */
  run(ms: number): void {
    const end = this.now + ms;
    this.#timers.push({ owner: clientPrincipal(-1 as ClientId), name: "end of run", due: end });
    this.runUntil(() => this.now >= end, ms);
  }

  effectsOf<K extends PbftEffect["kind"]>(id: number, kind: K): Extract<PbftEffect, { kind: K }>[] {
    return (this.effects[id] ?? []).filter((effect): effect is Extract<PbftEffect, { kind: K }> => effect.kind === kind);
  }

  #fire(timer: Timer): void {
    this.#timers = this.#timers.filter((each) => each !== timer);
    const { owner, name } = timer;
    if (owner.role === "replica") this.#step(owner.id, this.replica(owner.id), { kind: "timer-fired", timer: name });
    else if (owner.id >= 0)
      this.#onClientEffects(owner.id, (this.clients[owner.id] as Client).step({ kind: "timer-fired", timer: name }));
  }

  #step(id: number, replica: Machine<PbftMessage>, input: Input<PbftMessage>): readonly PbftEffect[] {
    const honest = replica.step(input);
    const effects = this.behaviours.get(id)?.(input, honest) ?? honest;
    for (const effect of effects) {
      this.effects[id]?.push(effect);
      this.observe(id, effect);
      this.#carryOut(id, effect);
      if (effect.kind === "persist" && this.crashAfter(id, effect.record)) {
        this.kill(id);
        break;
      }
    }
    return effects;
  }

  #carryOut(id: number, effect: PbftEffect): void {
    const from = replicaPrincipal(id as ReplicaId);
    switch (effect.kind) {
      case "persist": {
        const disk = this.disks[id] as Disk;
        disk.records.push(effect.record);
        disk.unsynchronised = effect.sync ? 0 : disk.unsynchronised + 1;
        return;
      }
      case "checkpoint-stable":
        // The state and the records that still matter replace all earlier records.
        if (this.#compact || effect.isFetched === true)
          this.disks[id] = { ...emptyDisk(), state: { seq: effect.seq, root: effect.state }, records: [...effect.records] };
        return;
      case "send":
        return this.#post({ from, to: replicaPrincipal(effect.to), signed: effect.signed });
      case "reply":
        return this.#post({ from, to: clientPrincipal(effect.to), signed: effect.signed });
      case "broadcast":
        for (const { self } of this.configs)
          if (self !== id) this.#post({ from, to: replicaPrincipal(self), signed: effect.signed });
        return;
      case "start-timer":
      case "cancel-timer":
        return this.#setTimer(from, effect);
    }
  }

  #onClientEffects(id: number, effects: readonly ClientEffect[]): void {
    const from = clientPrincipal(id as ClientId);
    for (const effect of effects) {
      if (effect.kind === "send") this.#post({ from, to: replicaPrincipal(effect.to), signed: effect.signed });
      if (effect.kind === "accepted") this.outcomes.get(id)?.push(effect.outcome);
      if (effect.kind === "start-timer" || effect.kind === "cancel-timer") this.#setTimer(from, effect);
    }
  }

  #post(envelope: Envelope): void {
    for (const each of this.meddle(envelope)) this.post(each);
  }

  /** Sends a message without a call to `meddle`. */
  post(envelope: Envelope): void {
    if ((envelope.delayMs ?? 0) > 0) this.#late.push({ envelope, due: this.now + (envelope.delayMs ?? 0) });
    else this.#queue.push(envelope);
  }

  #setTimer(owner: Principal, effect: { readonly kind: string; readonly timer: string; readonly delayMs?: number }): void {
    this.#timers = this.#timers.filter((each) => !(same(each.owner, owner) && each.name === effect.timer));
    if (effect.delayMs !== undefined) this.#timers.push({ owner, name: effect.timer, due: this.now + effect.delayMs });
  }
}

function same(a: Principal, b: Principal): boolean {
  return a.role === b.role && a.id === b.id;
}
