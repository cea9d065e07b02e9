import { setTimeout as sleep } from "node:timers/promises";
import { CliError } from "@bft/basics/cli-error";
import { counted, timeSpan } from "@bft/basics/format";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { startTemporaryCluster } from "@bft/cluster/lifecycle/temporary";
import { BRIEFLY_MS, lookAt } from "@bft/cluster/look/look";
import { makeFault } from "@bft/cluster/running/make-fault";
import { listed, sum, truthy } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { type ClusterClient, type CreateClusterOptions, DEFAULT_LIMITS, type ReplicaStatus } from "@bft/replica";
import {
  type Experiment,
  type Figures,
  faultsOf,
  figuresOf,
  type Load,
  Observer,
  partsOf,
  plannedFaults,
  type Run,
  type Setting,
  settingOf,
  sizesOf,
  timeoutsFor,
} from "@bft/sim/perf";
import { serviceToReplicate } from "@bft/testing/user-code/differences";
import { type Answered, closedLoop, type LoadOptions, openLoop, submitTo, withClients } from "../bench/load.ts";
import { workloadOf } from "../bench/workload.ts";
import { PROGRAMS } from "../command-line/bundled.ts";
import type { Output } from "../command-line/output.ts";
import { whenPossible } from "../faults/when-possible.ts";
import { running } from "../running/running.ts";
import type { Store } from "./store.ts";

const REPLICAS_MAX = 31;
/** Real processes are slow right after their start. */
const WARM_UP_MS = 3_000;
const GRACE_MS = 500;
/** This is longer than any outage in a run, so that clients never give up. */
const ANSWER_TIMEOUT_MS = 60_000;
const AROUND_MS = 5_500;

/** Only one cluster runs at a time, because two would compete for this host. */
export async function measureAllLive(store: Store, output: Output, stopped: () => boolean) {
  const { experiment } = store;
  const { common, protocols } = experiment;
  const ignored = truthy([common.megabitsPerSecond !== null && "the bandwidth", common.loss !== 0 && "the loss"]);
  output.hint(`real processes ignore ${listed([...ignored, "the jitter and the cores"])} of the experiment`);
  const skipped = protocols.flatMap((protocol) => {
    const sizes = sizesOf(experiment, protocol).filter((n) => !isPossible(protocol, n));
    return sizes.length === 0 ? [] : `${protocol} with ${listed(sizes)} replicas`;
  });
  const why = `bft up has exactly as many as a protocol needs, up to ${REPLICAS_MAX}`;
  if (skipped.length > 0) output.hint(`not measured with real processes: ${skipped.join(", ")}; ${why}`);
  const parts = partsOf(experiment).filter(({ protocol, replicas }) => isPossible(protocol, replicas));
  // Finish one seed for all protocols and sizes before the next, so that other programs on this host disturb them
  // all alike.
  parts.sort((a, b) => a.seed - b.seed);
  const left = parts.flatMap((part) => store.runsLeft(part));
  const durationMs = sum(left, (run) => AROUND_MS + settingOf(experiment, run).durationMs);
  if (left.length > 0)
    output.hint(`about ${counted(left.length, "run")} with real processes, which take about ${timeSpan(durationMs)}`);
  for (const [index, part] of parts.entries())
    while (!stopped()) {
      const [run] = store.runsLeft(part);
      if (run === undefined) break;
      const of = `cluster ${index + 1} of ${parts.length}`;
      output.progress(`measuring ${run.protocol} with ${counted(run.replicas, "real replica")} (${of})`);
      const beganAt = performance.now();
      const figures = await measureLive(experiment, run);
      store.save(run, { figures, tookMs: performance.now() - beganAt });
    }
}

function isPossible(protocol: string, replicas: number): boolean {
  return replicas <= REPLICAS_MAX && protocolNamed(protocol).replicasFor(faultsOf(protocol, replicas)) === replicas;
}

async function measureLive(experiment: Experiment, run: Run): Promise<Figures> {
  const setting = settingOf(experiment, run);
  const { preparation, next } = workloadOf(setting.service, experiment.operations, Math.random);
  const { cluster, close } = await startTemporaryCluster(PROGRAMS, await optionsFor(experiment, setting));
  const measure = (clients: readonly ClusterClient[]) => measureWith(clients, cluster, setting, next);
  return withClients(cluster.dir, run.load.clients, preparation, measure).finally(() => close(false));
}

async function measureWith(clients: readonly ClusterClient[], cluster: Cluster, setting: Setting, next: LoadOptions["next"]) {
  const beganAt = performance.now() + WARM_UP_MS;
  const elapsedMs = () => performance.now() - beganAt;
  const until = (atMs: number) => sleep(Math.max(0, atMs - elapsedMs()));
  const observer = new Observer(setting);
  let isOver = false;
  const loading = clients.map((client) => {
    const region = client.id % setting.roundTripMs.length;
    const onAnswered = ({ refused, ...answer }: Answered) => {
      if (refused !== null && !isOver) observer.noteAnswer({ ...answer, refused, region });
    };
    return submitRequests(client, setting.load, { next, onAnswered, ended: () => isOver, now: elapsedMs });
  });
  await until(0);
  const before = await statusesOf(cluster);
  const machines = async () => (await lookAt(cluster, BRIEFLY_MS)).replicas.map(({ status }) => status?.machine ?? null);
  const faulty = running(cluster);
  const liars = new Set<number>();
  const causeFaults = async () => {
    for (const { atMs, fault } of plannedFaults(setting)) {
      await until(atMs);
      const chosen = await whenPossible(faulty, fault, liars, () => elapsedMs() >= setting.durationMs);
      if (!chosen.ok) return;
      const causedMs = elapsedMs();
      const statuses = await machines();
      if (observer.faults.needsReading(chosen.value)) observer.faults.read(await faulty.effects());
      await makeFault(faulty, chosen.value, true);
      observer.noteFault(chosen.value, causedMs, statuses);
    }
  };
  const watch = async () => {
    for (const atMs of observer.untilFelt(elapsedMs)) {
      await until(atMs);
      if (observer.needsStatuses) observer.look(await machines(), elapsedMs());
    }
  };
  await Promise.all([watch(), causeFaults()]);
  if (observer.faults.needsReading(null)) observer.faults.read(await faulty.effects());
  isOver = true;
  const used = (await statusesOf(cluster)).map((status, id) => usedSince(before[id] ?? null, status));
  await Promise.race([Promise.all(loading), sleep(GRACE_MS)]);
  const messages = sum(used, (each) => each.messages);
  return figuresOf(observer, used, messages);
}

/** Asks again if a running replica is too busy to answer. Otherwise, that replica's counters would be taken as 0. */
async function statusesOf(cluster: Cluster, attempts = 6): Promise<readonly (ReplicaStatus | null)[]> {
  const { replicas } = await lookAt(cluster);
  const silent = replicas.find(({ process, status }) => process === "running" && status === null);
  if (silent === undefined) return replicas.map(({ status }) => status);
  if (attempts > 1) return statusesOf(cluster, attempts - 1);
  throw new CliError("no-answer", `replica ${silent.id} is too busy to be measured; use fewer replicas or a lower load`);
}

async function optionsFor(experiment: Experiment, setting: Setting): Promise<Omit<CreateClusterOptions, "dir" | "basePort">> {
  const { protocol, replicas, load, batchOperations, pipelineDepth, diskMs } = setting;
  const { names, roundTripMs } = experiment.latencies;
  const clientWindow = Math.max(DEFAULT_LIMITS.clientWindow, "outstanding" in load ? load.outstanding : 0);
  return {
    faults: faultsOf(protocol, replicas),
    protocol,
    service: await serviceToReplicate(setting.service),
    durability: diskMs > 0 ? "fsync" : "buffered",
    trace: "off",
    clients: load.clients,
    regions: { names: [...names], roundTripMs: roundTripMs.map((row) => [...row]) },
    timeouts: timeoutsFor(experiment.latencies, experiment.common.timeoutMs),
    limits: { ...DEFAULT_LIMITS, batchOperationsMax: batchOperations, pipelineDepth, clientWindow },
  };
}

/** A replica's counters begin at 0 again after a restart. */
function usedSince(before: ReplicaStatus | null, after: ReplicaStatus | null) {
  const first = before?.pid === after?.pid ? before : null;
  const since = (counter: "cpuMs" | "bytesOut" | "messagesOut") => (after?.[counter] ?? 0) - (first?.[counter] ?? 0);
  return { busyUs: 1000 * since("cpuMs"), helpersUs: 0, bytesOut: since("bytesOut"), messages: since("messagesOut") };
}

async function submitRequests(client: ClusterClient, load: Load, given: Omit<LoadOptions, "submitters">): Promise<unknown> {
  const submit = submitTo(client, () => ANSWER_TIMEOUT_MS, GRACE_MS);
  const length = "rate" in load ? client.window : load.outstanding;
  const options = { ...given, submitters: Array.from({ length }, () => submit) };
  if ("outstanding" in load) return closedLoop(options);
  const everyMs = (1000 * load.clients) / load.rate;
  await sleep(Math.random() * everyMs, null, { ref: false });
  return openLoop(options, 1000 / everyMs, (ms) => sleep(Math.min(ms, GRACE_MS)));
}
