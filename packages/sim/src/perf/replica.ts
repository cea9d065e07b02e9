import {
  changesFor,
  changesToSave,
  type Effect,
  groupBy,
  type Input,
  type Machine,
  type Principal,
  type Protocol,
  type ReplicaConfig,
  range,
  replicaPrincipal,
  type Service,
  type SessionId,
  type Signed,
  sameItems,
  sum,
  without,
} from "@bft/core";
import { asReceived, type Behaviour, simulatedLiar } from "@bft/lies";
import { type Scheduler, timersOf } from "../world/scheduler.ts";
import { SimLog } from "../world/sim-disk.ts";
import { whyDropped } from "../world/sim-replica.ts";
import { SimulatedTurns } from "./client-turns.ts";
import { type Computer, meteredPorts } from "./computer.ts";
import { bytesOf } from "./links.ts";
import type { Setting } from "./setting.ts";

export interface Environment extends Pick<Setting, "cores" | "costs" | "seed" | "diskMs"> {
  readonly protocol: Protocol;
  readonly service: Service;
  readonly scheduler: Scheduler;
  /** True if nobody lies in this run. All signatures then count as valid. */
  readonly isTrusted: boolean;
  send(from: Computer, via: Principal, to: { role: Principal["role"]; id: number }, signed: Signed, notBefore: number): void;
}

type MessageInput = Extract<Input, { readonly kind: "message" }>;

const NOTHING = () => {};

/** Runs the protocol's own code for one replica, and charges virtual time for all its work. */
export function measuredReplica(config: ReplicaConfig, computer: Computer, world: Environment) {
  const { protocol, service, scheduler, cores, costs, seed, diskMs } = world;
  const { each: ownCores = 1, handOverUs = 0 } = "each" in cores ? cores : {};
  /** The additional cores only check signatures. */
  const helpers = ownCores - 1;
  /** A real turn of the clients includes the time in which other processes have the core. */
  const slowdown = "shared" in cores ? Math.max(1, (config.replicas + 1) / cores.shared) : 1;
  const principal = replicaPrincipal(config.self);
  const others = without(range(config.replicas), config.self);
  const ports = meteredPorts(principal, costs, computer, world.isTrusted);
  const timers = timersOf(scheduler, 1, (timer) => take({ kind: "timer-fired", timer }));
  const log = new SimLog();
  let machine: Machine | null = null;
  let behaviour: Behaviour | null = null;
  let lies = 0;
  let life = 0;
  let unchecked: MessageInput[] = [];
  let turns = new SimulatedTurns();
  /** When the latest disk write begins, which can be in the future. Messages leave only after that write has ended. */
  let writeBegins = Number.NEGATIVE_INFINITY;

  const costOfBytes = (signed: Signed) => (bytesOf(signed) / 1024) * costs.kb;
  const wants = (input: MessageInput) => machine !== null && whyDropped(machine, input) === null;

  function whileAlive(run: () => void): () => void {
    const then = life;
    return () => (then === life ? run() : undefined);
  }

  function take(input: Input): void {
    if (machine === null) return;
    if (input.kind !== "message") return computer.run(() => step(input));
    if (input.via.role === "replica") return computer.run(() => receive(input));
    const us = slowdown * (costs.receive + costOfBytes(input.signed) + costs.verify + costs.step);
    const read = (onHandled: () => void) =>
      computer.run(() => {
        onHandled();
        return receive(input);
      });
    turns.add(input.via.id, { us, read });
  }

  function receive(input: MessageInput): () => void {
    computer.spend(costs.receive + costOfBytes(input.signed));
    if (!wants(input)) return NOTHING;
    if (helpers > 0) return whileAlive(() => checkLater(input));
    computer.spend(costs.verify);
    return step(input);
  }

  /**
   * Collects the messages that arrive while the replica is busy, so that `handOver` passes them to the helper cores
   * together.
   */
  function checkLater(input: MessageInput): void {
    unchecked.push(input);
    if (unchecked.length === 1) computer.run(handOver);
  }

  /** All messages from one peer go to the same helper, so that they stay in order. */
  function handOver(): () => void {
    const batches = groupBy(unchecked.splice(0), ({ via }) => via.id % helpers);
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

  function step(input: Input): () => void {
    if (machine === null) return NOTHING;
    computer.spend(costs.step);
    const honest = machine.step(input);
    const effects = behaviour?.(input, honest) ?? honest;
    if (!sameItems(effects, honest)) lies += 1;
    for (const effect of effects) computer.spend(costOf(effect));
    return whileAlive(() => effects.forEach(carryOut));
  }

  function costOf(effect: Effect): number {
    if (effect.kind === "executed") return costs.execute * sum(effect.requests, ({ operations }) => operations.length);
    if (!("signed" in effect)) return 0;
    const copies = effect.kind === "broadcast" ? others.length : 1;
    return copies * (costs.send + costOfBytes(effect.signed));
  }

  function carryOut(effect: Effect): void {
    switch (effect.kind) {
      case "persist":
        log.carryOut({ kind: "append", records: [effect.record], sync: effect.sync });
        // Records that arrive during a write share the next write (group commit).
        if (effect.sync && writeBegins < scheduler.now) writeBegins = Math.max(scheduler.now, writeBegins + diskMs);
        return;
      case "checkpoint-stable":
        for (const change of [...changesFor([effect]), ...changesToSave(effect)]) log.carryOut(change);
        return;
      case "send":
      case "broadcast": {
        const sent = behaviour === null ? effect.signed : asReceived(effect.signed, effect.signed.signer, protocol.codec);
        // The liar's message is malformed or falsely signed, so every receiver would refuse it.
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
    status: () => (computer.isPaused ? null : (machine?.inspect() ?? null)),
    start(): void {
      if (machine !== null) return;
      life += 1;
      computer.setPaused(false);
      machine = protocol.replica(config, ports, service, { ...log.content(), lost: false, session: life as SessionId });
      take({ kind: "start" });
    },
    kill(): void {
      life += 1;
      machine = behaviour = null;
      unchecked = [];
      turns = new SimulatedTurns();
      timers.clear();
      computer.forgetJobs();
    },
    /** @throws RangeError if there is no behaviour with this name */
    behave(name: string | null, accomplices: readonly number[]): void {
      const run = { protocol: protocol.name, seed };
      behaviour = name === null ? null : simulatedLiar(run, { name, accomplices }, machine, { config, ports, service });
    },
  };
}
