import { setTimeout as sleep } from "node:timers/promises";
import { listed } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { type ClusterClient, type CreateClusterOptions, DEFAULT_LIMITS, type ReplicaStatus } from "@bft/replica";
import { faultText } from "@bft/sim/faults";
import {
  type Experiment,
  type Figures,
  faultsOf,
  figuresOf,
  type Load,
  type MeasuredAnswer,
  type Part,
  partsOf,
  plannedFaults,
  type Run,
  type Setting,
  settingOf,
  sizesOf,
  Turns,
  timeoutsFor,
} from "@bft/sim/perf";
import { closedLoop, type LoadOptions, openLoop, submitTo, withClients } from "../bench/load.js";
import { workloadOf } from "../bench/workload.js";
import type { Cluster } from "../cluster/cluster.js";
import { startTemporaryCluster } from "../cluster/temporary-cluster.js";
import { CliError } from "../command-line/errors.js";
import { sum } from "../command-line/median.js";
import type { Output } from "../command-line/output.js";
import { makeFault, whenPossible } from "../faults/faults.js";
import { lookAt } from "../status/status.js";
import { span } from "../terminal/line.js";
import { counted, timeSpan } from "../terminal/text.js";
import { serviceToReplicate } from "../up/own-service.js";
import type { Store } from "./store.js";

/** One machine cannot run more replicas than this. */
const REPLICAS_MAX = 31;
/** Real processes must warm up, because they are slow right after their start, unlike simulated ones. */
const WARM_UP_MS = 3_000;
/** Requests that are still open at the end get this much more time, so that their clients can close. */
const GRACE_MS = 500;
/** Longer than any outage that a run waits for. */
const ANSWER_TIMEOUT_MS = 60_000;
/** A run takes about this much longer than its measurement, because a cluster must start, warm up and stop. */
const AROUND_MS = 5_500;

/** Does the runs of an experiment with real processes, one after the other, because they share this machine. */
export async function measureAllLive(store: Store, replicaCommand: readonly string[], output: Output, stopped: () => boolean) {
  const { experiment } = store;
  const { common, protocols } = experiment;
  const note = (text: string) => output.note(span(text, "dim"));
  const ignored = [...(common.megabitsPerSecond === null ? [] : ["the bandwidth"]), ...(common.loss === 0 ? [] : ["the loss"])];
  note(`real processes ignore ${listed([...ignored, "the jitter and the cores"])} of the experiment`);
  // Skip sizes that `bft up` cannot create: its clusters have exactly as many replicas as the protocol needs for some f.
  const isPossible = ({ protocol, replicas }: Part) =>
    replicas <= REPLICAS_MAX && protocolNamed(protocol).replicasFor(faultsOf(protocol, replicas)) === replicas;
  // Sort by seed, so that sizes and protocols take turns, and other programs on this machine disturb them all alike.
  const parts = partsOf(experiment)
    .filter(isPossible)
    .sort((a, b) => a.seed - b.seed);
  const sizes = new Set(protocols.flatMap((protocol) => sizesOf(experiment, protocol)));
  const impossible = [...sizes].filter((n) => !parts.some((part) => part.replicas === n));
  if (impossible.length > 0)
    note(
      `not measured with real processes: ${impossible.join(", ")} replicas; bft up has exactly as many as a protocol needs, up to ${REPLICAS_MAX}`,
    );
  const left = parts.flatMap((part) => store.runsLeft(part));
  const durationMs = sum(left, (run) => AROUND_MS + settingOf(experiment, run).durationMs);
  if (left.length > 0) note(`about ${counted(left.length, "run")} with real processes, which take about ${timeSpan(durationMs)}`);
  for (const [index, part] of parts.entries())
    while (!stopped()) {
      const [run] = store.runsLeft(part);
      if (run === undefined) break;
      const of = `cluster ${index + 1} of ${parts.length}`;
      output.progress(`measuring ${run.protocol} with ${counted(run.replicas, "real replica")} (${of})`);
      const beganAt = performance.now();
      const figures = await measureLive(experiment, run, replicaCommand);
      store.save(run, { figures, tookMs: performance.now() - beganAt });
    }
}

/** Measures one run with real processes on this machine. Their messages are delayed as if they travelled between the experiment's regions. */
async function measureLive(experiment: Experiment, run: Run, replicaCommand: readonly string[]): Promise<Figures> {
  const setting = settingOf(experiment, run);
  const options = await optionsFor(experiment, setting);
  const { preparation, next } = workloadOf(setting.service, experiment.operations, Math.random);
  const { cluster, close } = await startTemporaryCluster(options, replicaCommand);
  const measure = (clients: readonly ClusterClient[]) => measureWith(clients, cluster, setting, next);
  return withClients(cluster.dir, run.load.clients, preparation, measure).finally(() => close(false));
}

async function measureWith(clients: readonly ClusterClient[], cluster: Cluster, setting: Setting, next: () => readonly string[]) {
  const beganAt = performance.now() + WARM_UP_MS;
  const elapsedMs = () => performance.now() - beganAt;
  const until = (atMs: number) => sleep(Math.max(0, atMs - elapsedMs()));
  const answers: MeasuredAnswer[] = [];
  let newestMs = Number.NEGATIVE_INFINITY;
  let isOver = false;
  const onAnswer = (answer: MeasuredAnswer) => {
    const dueMs = answer.dueMs - beganAt;
    newestMs = Math.max(newestMs, dueMs);
    if (dueMs >= 0 && !isOver) answers.push({ ...answer, dueMs, atMs: answer.atMs - beganAt });
  };
  const loading = clients.map((client) =>
    submitRequests(client, client.id % setting.roundTripMs.length, setting.load, next, () => isOver, onAnswer),
  );
  await until(0);
  const before = await statusesOf(cluster);
  const turns = new Turns(setting);
  const machines = async () => (await lookAt(cluster)).replicas.map(({ status }) => status?.machine ?? null);
  const liars = new Set<number>();
  const caused: string[] = [];
  const causeFaults = async () => {
    for (const { atMs, fault } of plannedFaults(setting)) {
      await until(atMs);
      const chosen = await whenPossible(cluster, fault, liars, () => elapsedMs() >= setting.durationMs);
      if (!chosen.ok) return;
      caused.push(`${faultText(chosen.value)} @${Math.round(elapsedMs())}ms`);
      const led = await machines();
      await makeFault(cluster, chosen.value, true);
      turns.note(chosen.value, led);
    }
  };
  const watch = async () => {
    const looks = turns.untilFelt();
    let look = looks.next();
    while (look.done !== true) {
      await until(look.value);
      const statuses = turns.areOver ? [] : await machines();
      look = looks.next({ nowMs: elapsedMs(), newestMs, statuses });
    }
    return look.value;
  };
  const [end] = await Promise.all([watch(), causeFaults()]);
  isOver = true;
  const used = (await statusesOf(cluster)).map((status, id) => usedSince(before[id] ?? null, status));
  await Promise.race([Promise.all(loading), sleep(GRACE_MS)]);
  const messages = sum(used, (each) => each.messages);
  return figuresOf(setting, { ...end, caused, answers, replicas: used, messages });
}

/** Asks again while a busy replica does not answer, because its figures would otherwise count as 0. */
async function statusesOf(cluster: Cluster, attempts = 20): Promise<readonly (ReplicaStatus | null)[]> {
  const { replicas } = await lookAt(cluster);
  const silent = replicas.find(({ process, status }) => process === "running" && status === null);
  if (silent === undefined) return replicas.map(({ status }) => status);
  if (attempts > 1) return statusesOf(cluster, attempts - 1);
  throw new CliError("no-answer", `replica ${silent.id} is too busy to be measured; use fewer replicas or a lower load`);
}

async function optionsFor(experiment: Experiment, setting: Setting): Promise<Omit<CreateClusterOptions, "dir" | "basePort">> {
  const { protocol, replicas, load, batchOperations, pipelineDepth, diskMs } = setting;
  const { names, roundTripMs } = experiment.latencies;
  const open = "outstanding" in load ? load.outstanding : 0;
  const clientWindow = Math.max(DEFAULT_LIMITS.clientWindow, open);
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

/** Returns what a replica has used between two statuses. If it restarted in between, its counters began at 0 again. */
function usedSince(before: ReplicaStatus | null, after: ReplicaStatus | null) {
  const first = before?.pid === after?.pid ? before : null;
  const since = (counter: "cpuMs" | "bytesOut" | "messagesOut") => (after?.[counter] ?? 0) - (first?.[counter] ?? 0);
  return { busyUs: 1000 * since("cpuMs"), helpersUs: 0, bytesOut: since("bytesOut"), messages: since("messagesOut") };
}

/** Submits the requests of one client: at a fixed rate, or whenever an earlier request is answered. */
async function submitRequests(
  client: ClusterClient,
  region: number,
  load: Load,
  next: () => readonly string[],
  ended: () => boolean,
  onAnswer: (answer: MeasuredAnswer) => void,
): Promise<unknown> {
  const submit = submitTo(client, () => ANSWER_TIMEOUT_MS, GRACE_MS);
  const options: LoadOptions = {
    submitters: Array.from({ length: "rate" in load ? client.window : load.outstanding }, () => submit),
    next: () => ({ operations: [...next()], readOnly: false }),
    onAnswered({ request, intendedAt, at, refused }) {
      if (refused !== null) onAnswer({ dueMs: intendedAt, atMs: at, operations: request.operations.length, region });
    },
    ended,
    now: () => performance.now(),
  };
  if ("outstanding" in load) return closedLoop(options);
  const everyMs = (1000 * load.clients) / load.rate;
  await sleep(Math.random() * everyMs, null, { ref: false });
  return openLoop(options, 1000 / everyMs, (ms) => sleep(Math.min(ms, GRACE_MS)));
}
