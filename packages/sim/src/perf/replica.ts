import type {
  Effect,
  Input,
  Machine,
  MessageBase,
  Principal,
  Protocol,
  ReplicaConfig,
  Service,
  SessionId,
  Signed,
} from "@bft/core";
import { changesFor, changesToSave, getOrCreate, range, replicaPrincipal, sameItems, sum, without } from "@bft/core";
import type { Behaviour } from "../byzantine/lie.js";
import { simulatedLiar } from "../protocols/registry.js";
import { asReceived } from "../world/keys.js";
import { type Scheduler, timersOf } from "../world/scheduler.js";
import { SimLog } from "../world/sim-disk.js";
import { whyDropped } from "../world/sim-replica.js";
import type { Computer } from "./computer.js";
import { meteredPorts } from "./costs.js";
import { bytesOf } from "./links.js";
import type { Setting } from "./setting.js";

export interface Surroundings extends Pick<Setting, "costs" | "seed" | "diskMs"> {
  readonly protocol: Protocol;
  readonly service: Service;
  readonly scheduler: Scheduler;
  /** True if nobody lies in this run. All signatures then count as valid. */
  readonly isTrusted: boolean;
  send(from: Computer, via: Principal, to: { role: Principal["role"]; id: number }, signed: Signed, notBefore: number): void;
}

type MessageInput = Extract<Input<MessageBase>, { readonly kind: "message" }>;

const NOTHING = () => {};

export type MeasuredReplica = ReturnType<typeof measuredReplica>;

/** The unmodified machine of a replica, on a computer that takes time for everything. */
export function measuredReplica(config: ReplicaConfig, computer: Computer, world: Surroundings) {
  const { protocol, service, scheduler, costs, seed, diskMs } = world;
  const { helpers, handOverUs } = computer.hardware;
  const principal = replicaPrincipal(config.self);
  const others = without(range(config.replicas), config.self);
  const ports = meteredPorts(principal, costs, computer, world.isTrusted);
  const timers = timersOf(scheduler, 1, (timer) => take({ kind: "timer-fired", timer }));
  const log = new SimLog();
  let machine: Machine<MessageBase> | null = null;
  let behaviour: Behaviour | null = null;
  let lies = 0;
  /** Increases with each start and crash. */
  let life = 0;
  let unchecked: MessageInput[] = [];
  /** The latest disk write can begin in the future. Messages wait until that write ends. */
  let writeBegins = Number.NEGATIVE_INFINITY;

  const costOfBytes = (signed: Signed) => (bytesOf(signed) / 1024) * costs.kb;
  const wants = (input: MessageInput) => machine !== null && whyDropped(machine, input) === null;

  /** Returns a function that does nothing if the replica has crashed in the meantime. */
  function whileAlive(run: () => void): () => void {
    const then = life;
    return () => (then === life ? run() : undefined);
  }

  function take(input: Input<MessageBase>): void {
    if (machine === null) return;
    if (input.kind !== "message") return computer.run(() => step(input));
    computer.run(() => {
      computer.spend(costs.receive + costOfBytes(input.signed));
      if (!wants(input)) return NOTHING;
      // Collect messages until the replica has time to hand them over, as in one turn of an event loop.
      if (helpers > 0) return whileAlive(() => unchecked.push(input) === 1 && computer.run(handOver));
      computer.spend(costs.verify);
      return step(input);
    });
  }

  /** One helper checks all messages of a peer, so that they stay in order. */
  function handOver(): () => void {
    const batches = new Map<number, MessageInput[]>();
    for (const input of unchecked.splice(0)) getOrCreate(batches, input.via.id % helpers, () => []).push(input);
    for (const batch of batches.values()) computer.spend(handOverUs + sum(batch, (each) => costOfBytes(each.signed)));
    return whileAlive(() => {
      for (const [helper, batch] of batches) {
        const takeAll = whileAlive(() => {
          for (const input of batch) computer.run(() => (wants(input) ? step(input) : NOTHING));
        });
        computer.help(helper, batch.length * costs.verify, takeAll);
      }
    });
  }

  function step(input: Input<MessageBase>): () => void {
    if (machine === null) return NOTHING;
    computer.spend(costs.step);
    const honest = machine.step(input);
    const effects = behaviour?.(input, honest) ?? honest;
    if (!sameItems(effects, honest)) lies += 1;
    for (const effect of effects) computer.spend(costOf(effect));
    return whileAlive(() => effects.forEach(carryOut));
  }

  function costOf(effect: Effect<MessageBase>): number {
    if ("signed" in effect) return (effect.kind === "broadcast" ? others.length : 1) * (costs.send + costOfBytes(effect.signed));
    if (effect.kind !== "executed") return 0;
    return costs.execute * sum(effect.requests, ({ operations }) => operations.length);
  }

  function carryOut(effect: Effect<MessageBase>): void {
    switch (effect.kind) {
      case "persist":
        log.carryOut({ kind: "append", records: [effect.record], sync: effect.sync });
        // All records that arrive during a write go to the disk together in the next write (group commit).
        if (effect.sync && writeBegins < scheduler.now) writeBegins = Math.max(scheduler.now, writeBegins + diskMs);
        return;
      case "checkpoint-stable":
        for (const change of [...changesFor([effect]), ...changesToSave(effect)]) log.carryOut(change);
        return;
      case "send":
      case "broadcast": {
        const sent = behaviour === null ? effect.signed : asReceived(effect.signed, effect.signed.signer, protocol.codec);
        // Every receiver would refuse a message that is malformed or falsely signed.
        if (typeof sent === "string") return;
        for (const id of effect.kind === "send" ? [effect.to] : others)
          world.send(computer, principal, { role: "replica", id }, sent, writeBegins + diskMs);
        return;
      }
      case "reply":
        return world.send(computer, principal, { role: "client", id: effect.to }, effect.signed, writeBegins + diskMs);
      case "start-timer":
        return timers.start(effect.timer, effect.delayMs);
      case "cancel-timer":
        return timers.cancel(effect.timer);
    }
  }

  return {
    computer,
    take,
    lies: () => lies,
    isUp: () => machine !== null,
    /** Null if the replica is down or paused. */
    status: () => (computer.isPaused ? null : (machine?.inspect() ?? null)),
    start(): void {
      if (machine !== null) return;
      life += 1;
      computer.resume();
      machine = protocol.replica(config, ports, service, { ...log.content(), lost: false, session: life as SessionId });
      take({ kind: "start" });
    },
    kill(): void {
      life += 1;
      machine = behaviour = null;
      unchecked = [];
      timers.clear();
      computer.forgetJobs();
    },
    /** Null makes the replica honest. @throws RangeError if there is no behaviour with this name */
    behave(name: string | null, accomplices: readonly number[]): void {
      const run = { protocol: protocol.name, seed };
      behaviour = name === null ? null : simulatedLiar(run, { name, accomplices }, machine, { config, ports, service });
    },
  };
}
