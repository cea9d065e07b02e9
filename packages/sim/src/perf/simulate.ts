import { type ClientConfig, type ClientId, type ReplicaConfig, type ReplicaId, range, sum } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { replicaIds } from "../byzantine/lie.js";
import { serviceNamed } from "../plan/service.js";
import { Random } from "../random.js";
import { Scheduler } from "../world/scheduler.js";
import { measuredClient } from "./client.js";
import { Computer, Cores } from "./computer.js";
import { faultsIn, plannedFaults, type TimedFault } from "./faults.js";
import { type Figures, figuresOf } from "./figures.js";
import { bytesOf, linksOf } from "./links.js";
import { Observer } from "./observer.js";
import { measuredReplica, type Surroundings } from "./replica.js";
import { faultsOf, type Load, type Setting } from "./setting.js";

interface Workload {
  readonly preparation: readonly string[];
  next(): { readonly operations: readonly string[] };
}

/** The computer of a client. */
const NO_LIMITS = { helpers: 0, handOverUs: 0, msPerByte: 0 };
const PREPARED_AT_ONCE = 100;
/** A fault is tried again after this time if no replica matches, for example because there is no primary. */
const RETRY_MS = 20;
const WINDOW = 64;
const CHECKPOINT_INTERVAL = 128;

/** Measures one cluster in virtual time. The same setting always gives the same figures. */
export function measure(setting: Setting, workloadWith: (random: () => number) => Workload): Figures {
  const { replicas: n, load, seed, megabitsPerSecond, cores, roundTripMs } = setting;
  const protocol = protocolNamed(setting.protocol);
  const faults = faultsOf(setting.protocol, n);
  const quorums = protocol.quorums(n, faults);
  const planned = plannedFaults(setting);
  const scheduler = new Scheduler();
  const shared = "shared" in cores ? new Cores(cores.shared) : null;
  const ofReplica = {
    ...("each" in cores ? { helpers: cores.each - 1, handOverUs: cores.handOverUs ?? 0 } : NO_LIMITS),
    msPerByte: megabitsPerSecond === null ? 0 : 8 / (megabitsPerSecond * 1000),
  };
  const links = linksOf(setting, scheduler);
  const computer = (index: number, place: number, limits = NO_LIMITS) =>
    new Computer({ index, region: place % roundTripMs.length, cores: shared ?? new Cores(1), ...limits }, scheduler);
  const world: Surroundings = {
    ...setting,
    protocol,
    service: serviceNamed(setting.service),
    scheduler,
    isTrusted: !planned.some(({ fault }) => fault.kind === "byzantine"),
    send(from, via, to, signed, notBefore) {
      const receiver = (to.role === "replica" ? replicas : clients)[to.id];
      // Replicas send clients only messages for clients, but the types of the protocol don't say so.
      const arrive = () => receiver?.take({ kind: "message", signed: signed as never, via });
      if (receiver !== undefined) links.send(from, receiver.computer, bytesOf(signed), notBefore, arrive);
    },
  };

  const common = replicaSettings(setting, faults, Math.min(CHECKPOINT_INTERVAL, protocol.checkpointIntervalMax(quorums)));
  const replicas = replicaIds(n).map((self) => measuredReplica({ ...common, self }, computer(self, self, ofReplica), world));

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
      observer.noteAnswer({ ...answer, atMs: scheduler.now, region: id % roundTripMs.length });
      if ("outstanding" in load) clients[id]?.request();
    });
  });

  for (const replica of replicas) replica.start();
  const link = (client: (typeof clients)[number], id: number) =>
    client.take({ kind: "link", replica: id as ReplicaId, up: replicas[id]?.isUp() === true, hint: null });
  for (const client of clients) for (const id of range(n)) link(client, id);
  const cause = faultsIn(replicas, links, (id) => {
    for (const client of clients) link(client, id);
  });
  const statuses = () => replicas.map((replica) => replica.status());
  const attempt = (fault: TimedFault["fault"]) => {
    const before = statuses();
    const made = cause(fault, before);
    if (made.ok) observer.noteFault(made.value, scheduler.now, before);
    else scheduler.at(scheduler.now + RETRY_MS, () => attempt(fault));
  };
  for (const { atMs, fault } of planned) scheduler.at(atMs, () => attempt(fault));
  startLoad(load, clients, scheduler, new Random(seed, "arrivals"));
  const looks = observer.untilFelt();
  let next = looks.next();
  while (next.done !== true) {
    scheduler.runTo(next.value);
    next = looks.next({ nowMs: scheduler.now, statuses: observer.needsStatuses ? statuses() : [] });
  }
  const computers = replicas.map((replica) => replica.computer);
  const figures = figuresOf(setting, next.value, computers, links.messages);
  const hasLiars = planned.some(({ fault }) => fault.kind === "byzantine" && fault.behaviour !== null);
  return hasLiars ? { ...figures, lies: sum(replicas, ({ lies }) => lies()) } : figures;
}

/** Sizes that the experiment's file does not set are the same as in `bft up`, except that a batch can have more bytes. */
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

/** The times are random, but each second has exactly `rate` requests, so that the load of a short run does not vary. */
function* dueTimes(rate: number, random: Random): Generator<number, never> {
  for (let second = 0; ; second++) yield* Float64Array.from({ length: rate }, () => 1000 * (second + random.next())).sort();
}
