import {
  type Effect,
  type Input,
  type Machine,
  type MessageBase,
  type Protocol,
  type ReplicaConfig,
  type ReplicaId,
  replicaPrincipal,
  SERVICES,
  type Service,
  type SignedOf,
} from "@bft/core";
import { requestOf } from "./client-messages.ts";
import { CrashDisk } from "./crash-disk.ts";
import { CrashSafety } from "./crash-safety.ts";
import { portsOf } from "./keys.ts";
import { Random } from "./random.ts";

interface InFlight<M extends MessageBase> {
  readonly to: number;
  readonly signed: SignedOf<M>;
}

/** A protocol's names for two timers. */
export interface TimerNames {
  /** Makes a replica try to become the leader. */
  readonly wait: string;
  /** Makes a replica resend messages that might be lost. */
  readonly tick: string;
}

const STEPS = 900;
const IN_FLIGHT_MAX = 120;

/** Counts the events of a run. `runEach` checks that each kind occurs. */
export interface Explored {
  readonly executed: number;
  readonly viewsEntered: number;
  readonly crashes: number;
  readonly wiped: number;
  readonly installed: number;
}

/**
 * Runs the asynchronous model of "Paxos Made Simple" (§2.1): "agents operate at arbitrary speed, may fail by stopping, and may
 * restart"; "messages can take arbitrarily long to be delivered, can be duplicated, and can be lost". There is no time. At each
 * step, any message can arrive, any timer can fire and any replica can crash, even in the middle of a step. Leaders therefore
 * compete far more often than with real clocks. The run checks safety throughout, but not progress.
 */
export function explore<M extends MessageBase>(protocol: Protocol<M>, seed: number, timers: TimerNames): Explored {
  return new Asynchronous(protocol, seed, timers).run();
}

class Asynchronous<M extends MessageBase> {
  readonly #protocol: Protocol<M>;
  readonly #names: TimerNames;
  readonly #random: Random;
  readonly #faults: number;
  readonly #replicas: (Machine<M> | null)[] = [];
  readonly #disks: CrashDisk[] = [];
  readonly #timers: Set<string>[] = [];
  readonly #safety: CrashSafety;
  /** The replicas that lost their disks. Even after a restart, they count among the f faulty replicas. */
  readonly #wiped = new Set<number>();
  readonly #timestamps = [0, 0];
  readonly #count = { executed: 0, viewsEntered: 0, crashes: 0, wiped: 0, installed: 0 };
  readonly #interval: number;
  /** The probability that a step fires a replica's `wait` timer. */
  readonly #timeoutChance: number;
  #inFlight: InFlight<M>[] = [];
  /** Number of effects until a replica crashes in the middle of a step. */
  #crashIn = Number.POSITIVE_INFINITY;

  constructor(protocol: Protocol<M>, seed: number, timers: TimerNames) {
    this.#protocol = protocol;
    this.#names = timers;
    this.#safety = new CrashSafety(protocol);
    this.#random = new Random(seed);
    this.#faults = this.#random.pick([1, 1, 2]);
    this.#interval = this.#random.pick([1, 2, 8]);
    this.#timeoutChance = this.#random.pick([0.01, 0.03, 0.1]);
    for (let id = 0; id < 2 * this.#faults + 1; id++) {
      this.#replicas.push(null);
      this.#disks.push(new CrashDisk());
      this.#timers.push(new Set());
    }
    for (let id = 0; id < this.#replicas.length; id++) this.#start(id);
  }

  run(): Explored {
    for (let step = 0; step < STEPS; step++) this.#randomEvent();
    return this.#count;
  }

  #randomEvent(): void {
    const random = this.#random;
    const id = random.below(this.#replicas.length);
    if (this.#replicas[id] === null && random.chance(0.1)) return this.#start(id);
    if (random.chance(0.01)) return this.#kill(id, random.below(3));
    if (random.chance(0.02)) this.#crashIn = 1 + random.below(6);
    if (random.chance(0.06)) return this.#submit(id);
    if (random.chance(this.#timeoutChance) && this.#timers[id]?.has(this.#names.wait)) return this.#fire(id, this.#names.wait);
    if (random.chance(0.06)) return this.#fire(id, this.#names.tick);
    this.#deliver();
  }

  #deliver(): void {
    if (this.#inFlight.length === 0) return;
    const index = this.#random.below(this.#inFlight.length);
    const { to, signed } = this.#inFlight[index] as InFlight<M>;
    if (!this.#random.chance(0.1)) this.#inFlight.splice(index, 1);
    if (!this.#random.chance(0.05)) this.#step(to, { kind: "message", signed, via: signed.signer });
  }

  #submit(id: number): void {
    const client = this.#random.below(2);
    const last = this.#timestamps[client] ?? 0;
    // The client often repeats an earlier request, as if it had received no answer.
    const timestamp = last > 0 && this.#random.chance(0.4) ? Math.max(1, last - this.#random.below(4)) : last + 1;
    this.#timestamps[client] = Math.max(last, timestamp);
    const signed = requestOf(`set k${timestamp % 3} ${client}.${timestamp}`, client, timestamp);
    // Every protocol accepts the messages of clients.
    this.#step(id, { kind: "message", signed: signed as unknown as SignedOf<M>, via: signed.signer });
  }

  #fire(id: number, timer: string): void {
    this.#timers[id]?.delete(timer);
    this.#step(id, { kind: "timer-fired", timer });
  }

  #start(id: number): void {
    const config: ReplicaConfig = {
      self: id as ReplicaId,
      replicas: this.#replicas.length,
      faults: this.#faults,
      clients: 2,
      checkpointInterval: this.#interval,
      viewChangeTimeoutMs: 50,
      statusIntervalMs: 50,
      pipelineDepth: 2,
      batchOperationsMax: 2,
      batchBytesMax: 1024,
      operationBytesMax: 64,
      clientWindow: 16,
    };
    const disk = this.#disks[id] as CrashDisk;
    const ports = portsOf(replicaPrincipal(config.self));
    const machine = this.#protocol.replica(config, ports, SERVICES.get("kv") as Service, disk.read());
    this.#replicas[id] = machine;
    this.#safety.started(id, machine.inspect());
    this.#step(id, { kind: "start" });
  }

  #kill(id: number, torn: number): void {
    if (!this.#canCrash(id)) return;
    this.#replicas[id] = null;
    this.#timers[id]?.clear();
    this.#disks[id]?.crash(torn);
    this.#count.crashes += 1;
    if (this.#lost < this.#faults && this.#random.chance(0.1)) {
      this.#disks[id]?.wipe();
      this.#safety.wiped(id);
      this.#count.wiped += 1;
      this.#wiped.add(id);
    }
  }

  #canCrash(id: number): boolean {
    const down = this.#replicas.filter((each) => each === null).length;
    return this.#replicas[id] !== null && down + this.#lost < this.#faults;
  }

  get #lost(): number {
    return [...this.#wiped].filter((id) => this.#replicas[id] !== null).length;
  }

  /** Writes the records to disk in one go, and then sends the messages. A crash cuts off the last effects. */
  #step(id: number, input: Input<M>): void {
    const machine = this.#replicas[id] ?? null;
    if (machine === null) return;
    const all = machine.step(input);
    const crashes = this.#crashIn <= all.length && this.#canCrash(id);
    const effects = crashes ? all.slice(0, this.#crashIn) : all;
    this.#crashIn = this.#crashIn <= all.length ? Number.POSITIVE_INFINITY : this.#crashIn - all.length;
    const disk = this.#disks[id] as CrashDisk;
    disk.write(
      effects.flatMap((effect) => (effect.kind === "persist" ? [effect.record] : [])),
      effects.find((effect) => effect.kind === "checkpoint-stable") ?? null,
    );
    for (const effect of effects) this.#carryOut(id, effect);
    if (crashes) this.#kill(id, this.#random.below(3));
  }

  #carryOut(id: number, effect: Effect<M>): void {
    this.#safety.onEffect(id, effect);
    switch (effect.kind) {
      case "checkpoint-stable":
        if (this.#random.chance(0.5)) this.#disks[id]?.save();
        return;
      case "send":
        return this.#post(id, effect.to, effect.signed);
      case "broadcast":
        for (let to = 0; to < this.#replicas.length; to++) if (to !== id) this.#post(id, to, effect.signed);
        return;
      case "reply":
        this.#disks[id]?.sync();
        return this.#safety.messageSent(id);
      case "start-timer":
        return void this.#timers[id]?.add(effect.timer);
      case "cancel-timer":
        return void this.#timers[id]?.delete(effect.timer);
      case "executed":
        this.#count.executed += 1;
        return;
      case "view-entered":
        this.#count.viewsEntered += 1;
        return;
      case "state-installed":
        this.#count.installed += 1;
    }
  }

  #post(id: number, to: number, signed: SignedOf<M>): void {
    this.#disks[id]?.sync();
    this.#safety.messageSent(id);
    if (this.#inFlight.length >= IN_FLIGHT_MAX) this.#inFlight.splice(this.#random.below(IN_FLIGHT_MAX), 1);
    this.#inFlight.push({ to, signed });
  }
}
