import { cpus } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { type ClusterClient, dirFlag, type ReplicaStatus, serviceInUse } from "@bft/replica";
import { type Cluster, refuseIfStopped } from "../cluster/cluster.js";
import { type FollowedCluster, followedCluster } from "../cluster/followed-cluster.js";
import { type ClusterModel, votes } from "../cluster/model/model.js";
import { verdictOf } from "../cluster/model/verdict.js";
import { CliError, misuse } from "../command-line/errors.js";
import { sum } from "../command-line/median.js";
import type { Output } from "../command-line/output.js";
import { lookAt } from "../status/status.js";
import { span } from "../terminal/line.js";
import { exact, timeSpan } from "../terminal/text.js";
import { checkFaults, type FaultInjector, type FaultOutcome, failIfNoLies, faultInjector } from "./faults.js";
import { limitOf } from "./limit.js";
import { closedLoop, type LoadOptions, openLoop, submitTo, withClients } from "./load.js";
import { clusterFigures, measureBetween } from "./measurement.js";
import { BENCH_SERVICES, type BenchPlan, type BenchService, type Workload, workloadFor } from "./workload.js";

const ANSWER_TIMEOUT_MS = 10_000;
/** Requests still open at the end get this much more time, but their answers are not measured. */
const END_GRACE_MS = 1_000;
const SAMPLE_MS = 500;
/** Shorter outages do not count, because someone might be restarting the replicas by hand. */
const OUTAGE_MS = 3_000;

/** What `bft bench --json` prints. */
export type BenchReport = Readonly<Awaited<ReturnType<typeof runBench>>>;

interface Bench {
  readonly cluster: FollowedCluster;
  readonly plan: BenchPlan;
  readonly stopped: () => boolean;
  readonly output: Output;
}

/**
 * Ends early if `stopped` returns true or the cluster stops serving requests. If `stopped` returns true or an error occurs, the
 * injected faults are undone. Otherwise, they stay in effect.
 */
export async function runBench(given: Omit<Bench, "cluster"> & { readonly cluster: Cluster }) {
  const cluster = followedCluster(given.cluster);
  const bench = { ...given, cluster };
  const { plan, stopped, output } = bench;
  const { config, dir } = cluster;
  const service = workloadOf(cluster);
  const upWith = (flags: string) => `run bft down${dirFlag(dir)}, then: bft up ${flags}${dirFlag(dir)}`;
  if (plan.clients > config.clients.length) {
    const advice = upWith(`--clients ${plan.clients}`);
    throw misuse(`this cluster allows ${config.clients.length} clients, not ${plan.clients}; ${advice}`);
  }
  if (plan.fastReads && config.reads !== "fast")
    throw misuse(`--fast-reads: this cluster orders its reads; ${upWith("--reads fast")}`);
  checkFaults(plan.faults, cluster, plan.durationMs);
  refuseIfStopped(cluster);
  const { kind, headline, why } = verdictOf(await lookAt(cluster));
  if (kind === "stalled")
    throw new CliError("not-serving", `the cluster cannot answer (${headline})${why === null ? "" : `; ${why}`}`);
  const workload = workloadFor(plan, service, Math.random);
  output.progress("preparing");
  return withClients(dir, plan.clients, workload.preparation, async (clients) => {
    const injector = faultInjector(cluster);
    let interrupted = true;
    try {
      const measured = await measure(bench, clients, workload, injector);
      interrupted = stopped();
      if (interrupted) await injector.undo();
      // After an interrupted run, `left` lists only the faults that could not be undone. After any other run, it lists all faults
      // still in effect.
      return { ...measured, interrupted, left: injector.left };
    } finally {
      if (interrupted) await injector.undo();
    }
  });
}

/** The returned function reports an outage once the cluster has been unable to serve for a while, and no later fault can repair it. */
export function outageDetector(repairIsPlanned: () => boolean) {
  let sinceMs: number | null = null;
  return (model: ClusterModel, nowMs: number) => {
    const { kind, headline } = verdictOf(model);
    sinceMs = kind !== "stalled" || repairIsPlanned() ? null : (sinceMs ?? nowMs);
    return sinceMs === null || nowMs - sinceMs < OUTAGE_MS ? null : { sinceMs, headline };
  };
}

function workloadOf({ dir, config }: Cluster): BenchService | readonly string[] {
  const { service: name, module } = config;
  const known = BENCH_SERVICES.find((service) => service === name);
  if (module === null && known !== undefined) return known;
  const { examples = [] } = serviceInUse(dir, config);
  if (examples.length > 0) return examples;
  const advice = 'add, for example: export const examples = ["vote ann"]';
  throw new CliError("no-workload", `${name} has no examples of operations to submit; ${advice}`, 2);
}

async function measure(
  { cluster, plan, stopped, output }: Bench,
  clients: readonly ClusterClient[],
  workload: Workload,
  injector: FaultInjector,
) {
  const { ratePerSecond, warmUpMs, durationMs } = plan;
  const now = () => performance.now();
  const from = now() + warmUpMs;
  const to = from + durationMs;
  const measurement = measureBetween(from, to);
  const pendingFaults = new Set(plan.faults);
  const outageIn = outageDetector(() => [...pendingFaults].some(({ fault: { kind } }) => kind !== "kill" && kind !== "pause"));
  let outage = null as ReturnType<typeof outageIn>;
  const isOver = () => stopped() || outage !== null;
  const ended = () => now() >= to || isOver();
  const timeoutMs = () => Math.max(1, Math.min(ANSWER_TIMEOUT_MS, to - now() + END_GRACE_MS));
  const load: LoadOptions = {
    submitters: clients.map((client) => submitTo(client, timeoutMs)),
    next: () => workload.next(),
    onAnswered: (answered) => measurement.add(answered),
    ended,
    now,
  };
  const loading = ratePerSecond === null ? closedLoop(load).then(() => 0) : openLoop(load, ratePerSecond, sleep);
  const until = async (at: number, onSample = () => {}) => {
    while (now() < at && !isOver()) {
      onSample();
      await sleep(Math.min(SAMPLE_MS, Math.max(1, at - now())));
    }
  };
  const looks = sampleCluster(cluster, ended, (model) => {
    outage = outageIn(model, now());
  });

  output.progress(`warming up for ${timeSpan(warmUpMs)}`);
  await until(from);
  const before = await lookAt(cluster);
  const coreUse = watchCores();
  const faults = plan.faults.map(async (fault) => {
    await until(from + fault.atMs);
    const elapsedMs = () => now() - from;
    const done: FaultOutcome = isOver()
      ? { text: fault.text, atMs: elapsedMs(), failed: "the benchmark ended first" }
      : await injector.inject(fault, elapsedMs, ended);
    pendingFaults.delete(fault);
    return done;
  });
  let shownSecond = -1;
  await until(to, () => {
    const second = Math.floor((now() - from) / 1000);
    const text = `measuring: ${timeSpan(now() - from)} of ${timeSpan(durationMs)}`;
    if (second > shownSecond && process.stderr.isTTY)
      output.note(span(`${text}, ${exact(measurement.total.operations)} operations`, "dim"));
    shownSecond = second;
  });
  const endedAt = Math.min(outage?.sinceMs ?? now(), to);
  const { cores, ownMs } = coreUse();
  await cluster.refresh();
  const after = await lookAt(cluster);
  const neverSent = await Promise.race([loading, sleep(END_GRACE_MS, 0)]);
  const done = failIfNoLies(await Promise.all(faults), before, after);
  const windowFull = await looks;

  const figures = measurement.figures(endedAt);
  // A change of the members resets the replicas' counters, so the earlier values cannot be used.
  const counted = before.facts.clusterId === after.facts.clusterId ? statusesIn(before) : [];
  const costs = clusterFigures(counted, statusesIn(after), figures.operations, ownMs);
  const elapsedMs = Math.max(1, endedAt - from);
  const { protocol, service, durability, reads, trace, auth, crypto } = cluster.config;
  const size = { replicas: cluster.config.replicas.length, faults: cluster.config.faults };
  return {
    /** Each fault names its replicas by id, because programs that read the report expect ids. */
    plan: { ...plan, faults: plan.faults.map((each, index) => ({ ...each, fault: done[index]?.fault ?? null })) },
    cluster: { protocol, ...size, service, durability, reads, trace, auth, crypto },
    coreCount: cpus().length,
    clients: figures,
    /** Number of requests that were due but never sent. Always 0 in a closed loop. */
    neverSent,
    ...costs,
    faults: done,
    limit: limitOf({
      outage: outage && { ...outage, afterMs: outage.sinceMs - from },
      offered: ratePerSecond === null ? null : { wanted: ratePerSecond, got: figures.requests / figures.seconds },
      clients: plan.clients,
      cores,
      coreCount: cpus().length,
      replicaCores: costs.replicas.length < size.replicas ? null : sum(costs.replicas, ({ cpuMs }) => cpuMs) / elapsedMs,
      clientCores: ownMs / elapsedMs,
      disk: Math.max(0, ...costs.replicas.map(({ diskMs }) => diskMs / elapsedMs)),
      window: windowFull,
      operations: figures.operations,
    }),
  };
}

/** Returns the share of samples in which requests waited because the primary's window was full. */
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

/** The returned function gives the average load of all cores (0 to 1) and this process's processor time, both since `watchCores` was called. */
function watchCores(): () => { readonly cores: number; readonly ownMs: number } {
  const [machine, own] = [machineTimes(), process.cpuUsage()];
  return () => {
    const now = machineTimes();
    const all = now.all - machine.all;
    const { user, system } = process.cpuUsage(own);
    return { cores: all === 0 ? 0 : 1 - (now.idle - machine.idle) / all, ownMs: (user + system) / 1000 };
  };
}

function machineTimes() {
  const times = cpus().map((core) => core.times);
  return {
    all: sum(times, ({ user, nice, sys, idle, irq }) => user + nice + sys + idle + irq),
    idle: sum(times, ({ idle }) => idle),
  };
}
