import { Random } from "@bft/basics/random";
import {
  Client,
  type ClientConfig,
  type ClientEffect,
  type ClientId,
  type ClientInput,
  clientPrincipal,
  type ReplicaConfig,
  type ReplicaId,
  range,
  sum,
} from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { replicaIds } from "@bft/lies";
import { actionsOfFault } from "../plan/actions.js";
import type { UntimedAction } from "../plan/plan.js";
import { serviceNamed } from "../plan/service.js";
import { Scheduler, timersOf } from "../world/scheduler.js";
import { Computer, Cores, meteredPorts, Queue } from "./computer.js";
import { faultAt, plannedFaults, type TimedFault } from "./faults.js";
import { type Figures, figuresOf, Observer } from "./figures.js";
import { bytesOf, linksOf } from "./links.js";
import { type Environment, measuredReplica } from "./replica.js";
import { faultsOf, type Load, type Setting } from "./setting.js";

interface Workload {
  readonly preparation: readonly string[];
  next(): { readonly operations: readonly string[] };
}

const PREPARED_AT_ONCE = 100;
/** If a fault such as `kill primary` finds no replica, it is tried again after this time. */
const RETRY_MS = 20;
const WINDOW = 64;
const CHECKPOINT_INTERVAL = 128;

/** The same setting always gives the same figures. */
export function measure(setting: Setting, workloadWith: (random: () => number) => Workload): Figures {
  const { replicas: n, load, seed, megabitsPerSecond, cores, roundTripMs } = setting;
  const protocol = protocolNamed(setting.protocol);
  const faults = faultsOf(setting.protocol, n);
  const quorums = protocol.quorums(n, faults);
  const planned = plannedFaults(setting);
  const scheduler = new Scheduler();
  const shared = "shared" in cores ? new Cores(cores.shared) : null;
  const msPerByte = megabitsPerSecond === null ? 0 : 8 / (megabitsPerSecond * 1000);
  const links = linksOf(setting, n + load.clients, scheduler);
  const computer = (index: number, place: number, msPerByte = 0) =>
    new Computer({ index, region: place % roundTripMs.length, cores: shared ?? new Cores(1), msPerByte }, scheduler);
  const world: Environment = {
    ...setting,
    protocol,
    service: serviceNamed(setting.service),
    scheduler,
    isTrusted: !planned.some(({ fault }) => fault.kind === "byzantine"),
    send(from, via, to, signed, notBefore) {
      const receiver = (to.role === "replica" ? replicas : clients)[to.id];
      // The cast is safe, because replicas send clients only the kinds of message that clients know.
      const arrive = () => receiver?.take({ kind: "message", signed: signed as never, via });
      // A dead replica refuses connections, so it costs the sender no bandwidth.
      if (to.role === "replica" && replicas[to.id]?.isUp() === false) return;
      if (receiver !== undefined) links.send(from, receiver.computer, bytesOf(signed), notBefore, arrive);
    },
  };

  const common = replicaSettings(setting, faults, Math.min(CHECKPOINT_INTERVAL, protocol.checkpointIntervalMax(quorums)));
  const replicas = replicaIds(n).map((self) => measuredReplica({ ...common, self }, computer(self, self, msPerByte), world));

  const observer = new Observer(setting);
  const random = new Random(seed, "operations");
  const workload = workloadWith(() => random.next());
  const preparation = [...workload.preparation];
  const operations = () => (preparation.length > 0 ? preparation.splice(0, PREPARED_AT_ONCE) : workload.next().operations);
  const rules = { ...protocol.clientRules(quorums, "ordered"), replicas: n, reads: "ordered", session: 0, after: 0 };
  const oneComputer = shared === null ? null : computer(n, 0);
  const clients = range(load.clients).map((id) => {
    const config = { ...rules, self: id as ClientId, window: common.clientWindow, retryMs: setting.clientRetryMs };
    return measuredClient(config as ClientConfig, oneComputer ?? computer(n + id, id), world, operations, (answer) => {
      observer.noteAnswer({ ...answer, atMs: scheduler.now, region: id % roundTripMs.length, messages: links.messages });
      if ("outstanding" in load) clients[id]?.request();
    });
  });

  for (const replica of replicas) replica.start();
  const link = (client: (typeof clients)[number], id: number) =>
    client.take({ kind: "link", replica: id as ReplicaId, up: replicas[id]?.isUp() === true, hint: null });
  for (const client of clients) for (const id of range(n)) link(client, id);
  const carryOut = (action: UntimedAction) => {
    if (!("replica" in action)) return links.obey(action);
    const replica = replicas[action.replica];
    const wasUp = replica?.isUp();
    if (action.kind === "crash") {
      replica?.kill();
      links.disconnect(action.replica);
    }
    if (action.kind === "restart") replica?.start();
    if (action.kind === "pause" || action.kind === "resume") replica?.computer.setPaused(action.kind === "pause");
    if (action.kind === "behave") replica?.behave(action.behaviour, action.accomplices);
    if (replica?.isUp() !== wasUp) for (const client of clients) link(client, action.replica);
  };
  const statuses = () => replicas.map((replica) => replica.status());
  const liars = new Set<number>();
  const attempt = (fault: TimedFault["fault"]) => {
    const before = statuses();
    const chosen = faultAt(fault, before, liars);
    if (!chosen.ok) return scheduler.after(RETRY_MS, () => attempt(fault));
    actionsOfFault(chosen.value, n).forEach(carryOut);
    observer.noteFault(chosen.value, scheduler.now, before);
  };
  for (const { atMs, fault } of planned) scheduler.at(atMs, () => attempt(fault));
  startLoad(load, clients, scheduler, new Random(seed, "arrivals"));
  for (const atMs of observer.untilFelt(() => scheduler.now)) {
    scheduler.runTo(atMs);
    if (observer.needsStatuses) observer.look(statuses(), atMs);
  }
  const computers = replicas.map((replica) => replica.computer);
  const figures = figuresOf(observer, computers, links.messages);
  const hasLiars = planned.some(({ fault }) => fault.kind === "byzantine" && fault.behaviour !== null);
  return hasLiars ? { ...figures, lies: sum(replicas, ({ lies }) => lies()) } : figures;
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

function startLoad(load: Load, clients: readonly { request(): void }[], scheduler: Scheduler, random: Random): void {
  if ("outstanding" in load) {
    for (const client of clients) for (let i = 0; i < load.outstanding; i++) client.request();
    return;
  }
  const times = dueTimes(load.rate, random);
  const schedule = (index: number) =>
    scheduler.at(times.next().value, () => {
      clients[index % clients.length]?.request();
      schedule(index + 1);
    });
  schedule(0);
}

/** Yields random times, but exactly `rate` in each second. So even a short run gets its full load. */
function* dueTimes(rate: number, random: Random): Generator<number, never> {
  for (let second = 0; ; second++) yield* Float64Array.from({ length: rate }, () => 1000 * (second + random.next())).sort();
}

type Answer = Readonly<{ dueMs: number; operations: number }>;

/** Each call of `request` makes a request due. The request waits while the client has too many unanswered ones. */
function measuredClient(
  config: ClientConfig,
  computer: Computer,
  { scheduler, costs, isTrusted, send }: Environment,
  next: () => readonly string[],
  onAnswer: (answer: Answer) => void,
) {
  const principal = clientPrincipal(config.self);
  const machine = new Client(config, meteredPorts(principal, costs, computer, isTrusted));
  const timers = timersOf(scheduler, 1, (timer) => take({ kind: "timer-fired", timer }));
  const due = new Queue<number>();
  const open = new Map<number, Answer>();

  function take(input: ClientInput): void {
    computer.run(() => {
      if (input.kind === "message") {
        const isKnown = input.signed.kind === "reply" && machine.isKnown(input.signed.message);
        computer.spend(costs.receive + (isKnown ? 0 : costs.verify));
      }
      return submit([...machine.step(input)]);
    });
  }

  function submit(effects: ClientEffect[]): () => void {
    while (due.length > 0 && machine.canSubmit) {
      const dueMs = due.shift() ?? 0;
      const operations = next();
      for (const effect of machine.step({ kind: "submit", operations, replies: "enough" })) {
        if (effect.kind === "submitted") open.set(effect.timestamp, { dueMs, operations: operations.length });
        effects.push(effect);
      }
    }
    for (const { kind } of effects) if (kind === "send") computer.spend(costs.send);
    return () => effects.forEach(carryOut);
  }

  function carryOut(effect: ClientEffect): void {
    if (effect.kind === "send") send(computer, principal, { role: "replica", id: effect.to }, effect.signed, 0);
    if (effect.kind === "start-timer") timers.start(effect.timer, effect.delayMs);
    if (effect.kind === "cancel-timer") timers.cancel(effect.timer);
    if (effect.kind !== "accepted") return;
    const answer = open.get(effect.outcome.timestamp);
    open.delete(effect.outcome.timestamp);
    if (answer !== undefined) onAnswer(answer);
  }

  function request(): void {
    due.push(scheduler.now);
    if (machine.canSubmit) computer.run(() => submit([]));
  }

  return { computer, take, request };
}
