import { setMaxListeners } from "node:events";
import { cpus } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { CliError, misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag, shellWord } from "@bft/basics/errors";
import type { Fault } from "@bft/basics/faults";
import { exact, timeSpan } from "@bft/basics/format";
import { type Cluster, refuseIfStopped } from "@bft/cluster/folder/cluster";
import { type FollowedCluster, followedCluster } from "@bft/cluster/folder/followed-cluster";
import { lookAt } from "@bft/cluster/look/look";
import { type ClusterModel, votes } from "@bft/cluster/model/model";
import { verdictOf } from "@bft/cluster/model/verdict";
import { clamp, range, sum, truthy } from "@bft/core";
import { DEFAULT_PROTOCOL } from "@bft/core/protocols";
import { answerTimeoutOf, type ClusterClient, type ClusterConfig, type ReplicaStatus, serviceInUse } from "@bft/replica";
import type { Output } from "../command-line/output.ts";
import { kindsWarning } from "../faults/link-faults.ts";
import { running } from "../running/running.ts";
import { checkFaults, type FaultInjector, type FaultLeft, type FaultOutcome, failIfNoLies, faultInjector } from "./faults.ts";
import { type Bottleneck, type LimitFacts, limitOf } from "./limit.ts";
import { callsTo, closedLoop, type LoadOptions, openLoop, submitTo, withClients } from "./load.ts";
import { type ClientFigures, type ClusterFigures, clusterFigures, measureFor } from "./measurement.ts";
import { type Offer, OfferTally } from "./offer.ts";
import { BENCH_SERVICES, type BenchPlan, type BenchService, type Workload, workloadFor } from "./workload.ts";

/** While such a fault is still to come, a cluster that doesn't answer might recover. */
const CAN_REPAIR: Readonly<Record<Fault["kind"], boolean>> = {
  kill: false,
  pause: false,
  restart: true,
  resume: true,
  byzantine: true,
  partition: true,
  link: true,
  heal: true,
};

/** At the end, open requests get this long to finish. Their answers are not measured. */
const END_GRACE_MS = 1_000;
const SAMPLE_MS = 500;
/**
 * An outage of this length ends the benchmark. During a shorter one, someone might be restarting the replicas by hand.
 */
const OUTAGE_MS = 3_000;

/** The result of a benchmark, as `bft bench --json` prints it. */
export interface BenchReport extends ClusterFigures {
  /** Programs that read the JSON output expect replica ids in the faults, not words such as `primary`. */
  readonly plan: Omit<BenchPlan, "faults"> & {
    readonly faults: readonly Readonly<{ atMs: number; text: string; fault: Fault | null }>[];
  };
  readonly cluster: Pick<ClusterConfig, ShownSetting> & { readonly replicas: number };
  readonly coreCount: number;
  readonly clients: ClientFigures;
  /** In an open loop: the requests that were due, but that no client had room for. */
  readonly neverSent: number;
  /** Null in a closed loop, and if the benchmark has ended early. */
  readonly offered: Offer | null;
  readonly faults: readonly FaultOutcome[];
  readonly limit: Bottleneck;
  readonly interrupted: boolean;
  readonly left: readonly FaultLeft[];
}

type ShownSetting = "protocol" | "faults" | "service" | "durability" | "reads" | "trace" | "auth" | "crypto";

interface Bench {
  readonly cluster: FollowedCluster;
  readonly plan: BenchPlan;
  readonly stopped: () => boolean;
  readonly output: Output;
}

/** Ends early if the cluster stops serving. Undoes the injected faults only after an interruption or an error. */
export async function runBench(given: Omit<Bench, "cluster"> & { readonly cluster: Cluster }): Promise<BenchReport> {
  const cluster = followedCluster(given.cluster);
  const { plan, stopped, output } = given;
  const { config, dir } = cluster;
  const service = serviceOf(cluster);
  const allowed = config.clients.length;
  if (plan.clients > allowed) {
    const fresh = `${bft`bench --fresh --clients ${plan.clients}`}${flagsFor(config)}`;
    throw misuse(`this cluster allows ${allowed} clients, not ${plan.clients}; to measure a temporary one: ${fresh}`);
  }
  if (plan.fastReads && config.reads !== "fast")
    throw misuse(
      `--fast-reads: this cluster orders its reads; run ${bft`down`}${dirFlag(dir)}, then: ${bft`up --reads fast`}${dirFlag(dir)}`,
    );
  checkFaults(plan.faults, cluster, plan.durationMs);
  const faults = plan.faults.map(({ fault }) => fault);
  output.warn(kindsWarning(config.protocol, faults));
  refuseIfStopped(cluster);
  const { kind, headline, why } = verdictOf(await lookAt(cluster));
  if (kind === "stalled")
    throw new CliError("not-serving", `the cluster cannot answer (${headline})${why === null ? "" : `; ${why}`}`);
  const workload = workloadFor(plan, service, Math.random);
  output.progress("preparing");
  return withClients(dir, plan.clients, workload.preparation, async (clients) => {
    const injector = faultInjector(running(cluster));
    let interrupted = true;
    try {
      const measured = await measure({ ...given, cluster }, clients, workload, injector);
      interrupted = stopped();
      if (interrupted) await injector.undo();
      return { ...measured, interrupted, left: injector.left };
    } finally {
      if (interrupted) await injector.undo();
    }
  });
}

/** The flags that give a temporary cluster the same protocol, size and service. */
function flagsFor({ protocol, faults, service }: ClusterConfig): string {
  return truthy([
    protocol !== DEFAULT_PROTOCOL && ` --protocol ${shellWord(protocol)}`,
    faults !== 1 && ` --f ${faults}`,
    service !== "kv" && ` --service ${shellWord(service)}`,
  ]).join("");
}

export function outageDetector(repairIsPlanned: () => boolean) {
  let sinceMs: number | null = null;
  return (model: ClusterModel, nowMs: number) => {
    const { kind, headline } = verdictOf(model);
    sinceMs = kind !== "stalled" || repairIsPlanned() ? null : (sinceMs ?? nowMs);
    return sinceMs === null || nowMs - sinceMs < OUTAGE_MS ? null : { sinceMs, headline };
  };
}

function serviceOf({ dir, config }: Cluster): BenchService | readonly string[] {
  const { service: name, module } = config;
  const known = BENCH_SERVICES.find((service) => service === name);
  if (module === null && known !== undefined) return known;
  const { examples = [] } = serviceInUse(dir, config);
  if (examples.length > 0) return examples;
  const advice = 'add, for example: export const examples = ["vote ann"]';
  throw new CliError("no-workload", `${name} has no examples of operations to submit; ${advice}`, 2);
}

async function measure(bench: Bench, clients: readonly ClusterClient[], { next }: Workload, injector: FaultInjector) {
  const { cluster, plan, stopped, output } = bench;
  const { ratePerSecond, warmUpMs, durationMs } = plan;
  const beganAt = performance.now() + warmUpMs;
  const now = () => performance.now() - beganAt;
  const measurement = measureFor(durationMs);
  const pendingFaults = new Set(plan.faults);
  const outageIn = outageDetector(() => [...pendingFaults].some(({ fault: { kind } }) => CAN_REPAIR[kind]));
  let outage = null as LimitFacts["outage"];
  const isOver = () => stopped() || outage !== null;
  const ended = () => now() >= durationMs || isOver();
  const answerTimeoutMs = answerTimeoutOf(cluster.config);
  const timeoutMs = () => clamp(durationMs - now() + END_GRACE_MS, 1, answerTimeoutMs);
  const finishLoad = startLoad(plan, clients, timeoutMs, { next, onAnswered: measurement.add, ended, now });
  const until = async (at: number) => {
    while (now() < at && !isOver()) await sleep(clamp(at - now(), 1, SAMPLE_MS));
  };
  const looks = sampleCluster(cluster, ended, (model) => {
    outage = outageIn(model, now());
  });

  output.progress(`warming up for ${timeSpan(warmUpMs)}`);
  await until(0);
  const before = await lookAt(cluster);
  const timesBefore = processorTimes();
  const injections = plan.faults.map(async (fault) => {
    await until(fault.atMs);
    if (isOver()) return { text: fault.text, atMs: now(), failed: "the benchmark ended first" };
    const done = await injector.inject(fault, now, ended);
    pendingFaults.delete(fault);
    return done;
  });
  while (!ended()) {
    const text = `measuring: ${timeSpan(now())} of ${timeSpan(durationMs)}`;
    if (process.stderr.isTTY) output.hint(`${text}, ${exact(measurement.total.operations)} operations`);
    await until(Math.min(durationMs, now() + 1000));
  }
  const elapsedMs = clamp(outage?.sinceMs ?? now(), 1, durationMs);
  const { all, idle, ownMs } = processorTimes(timesBefore);
  await cluster.refresh();
  const after = await lookAt(cluster);
  const { neverSent, offered } = await finishLoad(!isOver());
  const done = failIfNoLies(await Promise.all(injections), before, after);
  const windowFull = await looks;

  const figures = measurement.figures(elapsedMs);
  // A change of the members resets the replicas' counters.
  const counted = before.facts.clusterId === after.facts.clusterId ? statusesIn(before) : [];
  const costs = clusterFigures(counted, statusesIn(after), figures.operations, ownMs);
  const { protocol, replicas, faults, service, durability, reads, trace, auth, crypto } = cluster.config;
  return {
    plan: { ...plan, faults: plan.faults.map((each, index) => ({ ...each, fault: done[index]?.fault ?? null })) },
    cluster: { protocol, replicas: replicas.length, faults, service, durability, reads, trace, auth, crypto },
    coreCount: cpus().length,
    clients: figures,
    neverSent,
    offered,
    ...costs,
    faults: done,
    limit: limitOf({
      outage,
      offered: ratePerSecond === null ? null : { wanted: ratePerSecond, got: figures.requests / figures.seconds },
      clients: plan.clients,
      cores: all === 0 ? 0 : 1 - idle / all,
      coreCount: cpus().length,
      replicaCores: costs.replicas.length < replicas.length ? null : sum(costs.replicas, ({ cpuMs }) => cpuMs) / elapsedMs,
      clientCores: ownMs / elapsedMs,
      disk: Math.max(0, ...costs.replicas.map(({ diskMs }) => diskMs / elapsedMs)),
      window: windowFull,
      operations: figures.operations,
    }),
  };
}

/** Call the returned function once the load has ended. It gives the open calls a moment to finish. */
function startLoad(
  plan: BenchPlan,
  clients: readonly ClusterClient[],
  timeoutMs: () => number,
  given: Omit<LoadOptions, "submitters">,
) {
  const { outstanding, ratePerSecond, durationMs } = plan;
  const end = new AbortController();
  setMaxListeners(clients.length, end.signal);
  const tally = new OfferTally(clients.length * outstanding, given.now);
  const perClient = clients.map((client) => {
    const submit = outstanding === 1 ? submitTo(client, timeoutMs) : callsTo(client, timeoutMs, end.signal);
    return ratePerSecond === null ? submit : tally.counting(submit);
  });
  const load = { ...given, submitters: range(outstanding).flatMap(() => perClient) };
  const loading = ratePerSecond === null ? closedLoop(load).then(() => 0) : openLoop(load, ratePerSecond, sleep);
  return async (isComplete: boolean): Promise<Pick<BenchReport, "neverSent" | "offered">> => {
    const neverSent = await Promise.race([loading, sleep(END_GRACE_MS, 0)]);
    end.abort();
    if (ratePerSecond === null || !isComplete) return { neverSent, offered: null };
    // Each call has timed out or was aborted by now, so this wait is short.
    return { neverSent: await loading, offered: tally.offer(ratePerSecond, durationMs) };
  };
}

/** Returns the share of samples in which requests waited because the primary had no free sequence numbers. */
async function sampleCluster(
  cluster: FollowedCluster,
  ended: () => boolean,
  onSample: (model: ClusterModel) => void,
): Promise<number> {
  let [looks, full] = [0, 0];
  while (!ended()) {
    await cluster.refresh();
    const model = await lookAt(cluster);
    onSample(model);
    const primary = statusesIn(model).find(({ machine }) => machine.isPrimary)?.machine;
    looks += 1;
    if (primary !== undefined && primary.queued > 0 && (primary.slots.at(-1)?.seq ?? 0) >= primary.highWaterMark) full += 1;
    await sleep(SAMPLE_MS);
  }
  return looks === 0 ? 0 : full / looks;
}

function statusesIn({ replicas }: ClusterModel): readonly ReplicaStatus[] {
  return replicas.filter(votes).flatMap(({ status }) => status ?? []);
}

/**
 * Returns the time since an `earlier` result: `all` and `idle` for all cores together, and `ownMs` for this process.
 */
function processorTimes(earlier = { all: 0, idle: 0, ownMs: 0 }) {
  const times = cpus().map((core) => core.times);
  const own = process.cpuUsage();
  const all = sum(times, ({ user, nice, sys, idle, irq }) => user + nice + sys + idle + irq);
  const idle = sum(times, (each) => each.idle);
  return { all: all - earlier.all, idle: idle - earlier.idle, ownMs: (own.user + own.system) / 1000 - earlier.ownMs };
}
