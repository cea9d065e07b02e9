import { Random } from "@bft/basics/random";
import { fairRequests, range, sum } from "@bft/core";
import { actionsOfFault } from "../plan/actions.ts";
import type { Scheduler } from "../world/scheduler.ts";
import { MeasuredCluster } from "./cluster.ts";
import { Queue } from "./computer.ts";
import { faultAt, plannedFaults, type TimedFault } from "./faults.ts";
import { type Figures, figuresOf, Observer } from "./figures.ts";
import type { Load, Setting } from "./setting.ts";

interface Workload {
  readonly preparation: readonly string[];
  next(): { readonly operations: readonly string[] };
}

const PREPARED_AT_ONCE = 100;
/** If a fault such as `kill primary` finds no replica, it is tried again after this time. */
const RETRY_MS = 20;

/** The same setting always gives the same figures. */
export function measure(setting: Setting, workloadWith: (random: () => number) => Workload): Figures {
  const { replicas: n, load, seed, roundTripMs } = setting;
  const planned = plannedFaults(setting);
  const cluster = new MeasuredCluster(setting);
  const { scheduler, links, replicas } = cluster;
  const observer = new Observer(setting);
  const random = new Random(seed, "operations");
  const workload = workloadWith(() => random.next());
  const preparation = [...workload.preparation];
  const operations = () => (preparation.length > 0 ? preparation.splice(0, PREPARED_AT_ONCE) : workload.next().operations);
  const clients = range(load.clients).map((id) =>
    loadProgram(cluster, id, operations, (answer) => {
      observer.noteAnswer({ ...answer, atMs: scheduler.now, region: id % roundTripMs.length, messages: links.messages });
      if ("outstanding" in load) clients[id]?.request();
    }),
  );

  cluster.start();
  const statuses = () => replicas.map((replica) => replica.status());
  const liars = new Set<number>();
  const effects = () => ({ links: links.effects.all, lies: replicas.map(({ lies }) => lies()) });
  const attempt = (fault: TimedFault["fault"]) => {
    const before = statuses();
    const chosen = faultAt(fault, before, liars);
    if (!chosen.ok) return scheduler.after(RETRY_MS, () => attempt(fault));
    observer.faults.read(effects());
    for (const action of actionsOfFault(chosen.value, n)) cluster.carryOut(action);
    observer.noteFault(chosen.value, scheduler.now, before);
  };
  for (const { atMs, fault } of planned) scheduler.at(atMs, () => attempt(fault));
  startLoad(load, clients, scheduler, new Random(seed, "arrivals"));
  for (const atMs of observer.untilFelt(() => scheduler.now)) {
    scheduler.runTo(atMs);
    if (observer.needsStatuses) observer.look(statuses(), atMs);
  }
  observer.faults.read(effects());
  const computers = replicas.map((replica) => replica.computer);
  const figures = figuresOf(observer, computers, links.messages);
  const hasLiars = planned.some(({ fault }) => fault.kind === "byzantine" && fault.behaviour !== null);
  return hasLiars ? { ...figures, lies: sum(replicas, ({ lies }) => lies()) } : figures;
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

type Answer = Readonly<{ dueMs: number; operations: number; refused: number }>;

/**
 * Each call of `request` makes a request due. This program doesn't pace itself, because an experiment
 * states its load. A request waits only while the client's window or its share of the replicas' pools is full.
 */
function loadProgram(cluster: MeasuredCluster, id: number, next: () => readonly string[], onAnswer: (answer: Answer) => void) {
  const due = new Queue<number>();
  let open = 0;
  let openMax = 1;
  const client = cluster.addClient(id, () => {
    if (due.length === 0 || open >= openMax) return null;
    const dueMs = due.shift() ?? 0;
    const operations = next();
    open += 1;
    return {
      operations,
      onSent(request) {
        openMax = fairRequests(cluster.config, request);
      },
      onAnswer({ results }) {
        open -= 1;
        if (due.length > 0 && open + 1 >= openMax) client.wake();
        onAnswer({ dueMs, operations: operations.length, refused: results.filter(({ ok }) => !ok).length });
      },
    };
  });
  return {
    request(): void {
      due.push(cluster.scheduler.now);
      if (open < openMax) client.wake();
    },
  };
}
