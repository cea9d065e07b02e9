import { once } from "node:events";
import { existsSync, readdirSync } from "node:fs";
import { dirname } from "node:path";
import { CliError, misuse } from "@bft/basics/cli-error";
import { dirFlag, shellWord } from "@bft/basics/errors";
import { counted, fromHere, idsOf, replicasNamed, timeSpan } from "@bft/cluster/base/text";
import { sizeWarning } from "@bft/cluster/classic/size";
import { type AnyCluster, isNodes, refuseIfEnded } from "@bft/cluster/folder/cluster";
import { submitToTry } from "@bft/cluster/folder/examples";
import { boundText, heldBy, stakeNote } from "@bft/cluster/folder/stakes";
import { tooFewText } from "@bft/cluster/model/classic";
import type { StartOutcome, StartReport } from "@bft/cluster/running/start";
import { stopOwn } from "@bft/cluster/running/stop";
import { adviceAbout, isCustomModule, isLogName, mostFaulty, stakesField, truthy, warningAbout, whyNoStakes } from "@bft/core";
import { type CustomProtocol, classicNamed, DEFAULT_PROTOCOL, protocolNamed, titleOf } from "@bft/core/protocols";
import { builtModule, defaultExportOf } from "@bft/modules";
import { nodesIn } from "@bft/nodes";
import {
  type Backup,
  type ClusterChanges,
  type ClusterConfig,
  ClusterPaths,
  type CreateClusterOptions,
  changeCluster,
  clusterExists,
  contentOf,
  convertFormat2,
  createCluster,
  DEFAULT_TIMEOUTS,
  dropLifeline,
  isMadeFrom,
  isOfOneMachine,
  isSpread,
  keepOutOfGit,
  type Lifeline,
  loadCluster,
  openLifeline,
  quorumsOf,
  refuseIfRunningElsewhere,
  replicaProcess,
  replicasIn,
  requireThreads,
  restoreBackup,
  whyNotRead,
} from "@bft/replica";
import { latenciesFor, timeoutsFor } from "@bft/sim/perf";
import { serviceToReplicate, warnOfDifferences } from "@bft/testing/user-code/differences";
import type { Context } from "../command-line/command.js";
import { numberFlag, switchFlag } from "../command-line/flags.js";
import type { Output } from "../command-line/output.js";
import type { Signals } from "../command-line/signals.js";
import { hasScreen, printFeed } from "../dashboard/plain-lines.js";
import { warnOfFork } from "../faults/warning.js";
import { running } from "../running/running.js";
import { startReport } from "../running/start-report.js";
import { noteUnauthenticated } from "../status/unauthenticated.js";
import { span } from "../terminal/line.js";
import { refuseFlagsOfClassics, refuseUnfitFlags } from "./classic.js";
import { protocolChanged, sourceChanged } from "./custom-service.js";
import { exposedKeysNote, keptFilesNote, otherClusterNote } from "./folder-notes.js";
import { type EndWatch, lockCluster, watchForEnd } from "./lock.js";
import { type NodesRequest, prepareNodes } from "./nodes.js";

/** So many liars have thousands of routes for their blocks (docs/protocols/dag.md). */
const MANY_LIARS = 5;

interface Start {
  readonly cluster: AnyCluster;
  readonly created: boolean;
  readonly stopping: AbortController;
  readonly end: EndWatch;
  readonly output: Output;
}

export const startFlags = {
  detach: switchFlag("return when the replicas are up, and keep them running", { char: "d" }),
  port: numberFlag("replica i listens on port <base> + i (default: free ports)", 1024, 65_535, { helpValue: "<base>" }),
  dashboard: switchFlag("show the dashboard when running in a terminal", { default: true, allowNo: true }),
};

type RunRequest = UpRequest & NodesRequest & Record<"detach" | "dashboard", boolean>;

export async function runCluster(request: RunRequest, { output, signals }: Context): Promise<number> {
  const { dir, detach, dashboard } = request;
  refuseIfEnded(dir);
  using lock = lockCluster(dir);
  const { cluster, created } = await prepare(request, output);
  // An earlier `bft up` can still be there, although all its replicas are down.
  dropLifeline(dir);
  keepOutOfGit(dir);
  const stopping = new AbortController();
  using end = watchForEnd(dir, () => stopping.abort());
  const start = { cluster, created, stopping, end, output };
  announce(start);
  output.warn(request.fresh ? keptFilesNote(dir) : null, exposedKeysNote(dir), created ? otherClusterNote(dir) : null);
  if (detach) return (await leaveRunning(start)) ? 0 : 1;
  await keepRunning(start, dashboard && !output.json && hasScreen(), signals(), lock.release);
  return 0;
}

async function prepare(request: RunRequest, output: Output): Promise<Pick<Start, "cluster" | "created">> {
  const { dir, backup } = request;
  const refuseIfInUse = async () => {
    refuseIfSpread(dir, await loadCluster(dir).catch(() => null));
    refuseIfRunning(request);
  };
  if (request.node !== undefined || (!request.fresh && nodesIn(dir) !== null)) refuseFlagsOfClassics(request);
  const nodes = backup === undefined ? await prepareNodes(request, refuseIfInUse) : null;
  if (nodes !== null) return nodes;
  const { config, created } = await prepareCluster(request, output);
  return { cluster: { dir, config }, created };
}

function announce({ cluster, created, output }: Start): void {
  const say = (title: string, more: string) => {
    const bound = boundText(isNodes(cluster) ? cluster.config : quorumsOf(cluster.config));
    const what = `${counted(cluster.config.replicas.length, "replica")} (${title}, ${bound}${more})`;
    output.hint(`starting ${created ? "a new" : "the"} cluster in ${cluster.dir}: ${what} ...`);
  };
  if (isNodes(cluster)) return say(cluster.config.title, cluster.config.app && `, application ${cluster.config.app}`);
  const { dir, config } = cluster;
  if (protocolNamed(config.protocol).hasLinks && mostFaulty(config) >= MANY_LIARS)
    output.note(
      `in a DAG, ${MANY_LIARS} or more liars that flood it with rival blocks can delay requests for minutes, even within f`,
    );
  const classic = classicNamed(config.protocol);
  const service = `service ${config.service}${config.auth === "macs" ? ", with MACs" : ""}`;
  say(titleOf(config.protocol), `, ${classic?.problem ?? service}`);
  const tooFew = classic && tooFewText(config.protocol, config.replicas.length, config.faults);
  output.warn(tooFew && `${tooFew}, so its guarantees can break`);
  output.warn(classic && sizeWarning(classic, { replicas: config.replicas.length, faults: config.faults }, "run"));
  noteUnauthenticated(output, config);
  // A new cluster has just copied its protocol, so skip the slow comparison.
  warnOfFork({ dir, config }, output);
  output.warn(sourceChanged(dir, config), created ? null : protocolChanged(dir, config));
}

/** Returns whether a quorum can vote. */
async function leaveRunning(start: Start): Promise<boolean> {
  const { cluster, output } = start;
  const system = running(cluster).quorums;
  const { quorum } = system;
  const beganMs = performance.now();
  const outcome = await startReplicas(start, startReport(output, system, "all"));
  if (start.end.isDownAsked()) throw new CliError("stopped", "bft down stopped the cluster before it was up");
  output.object(upJson(start, outcome));
  const { started, failed } = outcome;
  const at = dirFlag(cluster.dir);
  const of = started.length + failed.length;
  const voters = started.filter(({ recovers }) => recovers === null);
  const voting = heldBy(system, voters);
  const after = `up after ${timeSpan(performance.now() - beganMs)}`;
  const some = `${started.length} of ${of} replicas are ${after}, which is enough to serve`;
  const up = failed.length === 0 ? `all replicas are ${after}` : some;
  const what =
    voting < quorum
      ? `no quorum: ${voters.length} of ${of} replicas can vote${stakeNote(system, voting)}, and ${quorum} are needed`
      : up;
  const back = failed.length === 0 ? "" : `; restart ${replicasNamed(failed)} with: bft restart ${idsOf(failed).join(",")}${at}`;
  output.note(span(`${what}${back}; watch: bft dashboard${at}; stop: bft down${at}`, voting < quorum ? "bad" : "dim"));
  return voting >= quorum;
}

function startReplicas({ cluster, stopping, end }: Start, report: StartReport): Promise<StartOutcome> {
  return running(cluster)
    .start(report, stopping.signal)
    .catch((error: unknown) => {
      if (end.isDownAsked()) return { started: [], failed: [] };
      throw error;
    });
}

async function keepRunning(start: Start, showsDashboard: boolean, signals: Signals, unlock: () => void): Promise<void> {
  const { cluster, stopping, output } = start;
  const until = stopping.signal.aborted ? Promise.resolve() : once(stopping.signal, "abort");
  const lifeline = await openLifeline(cluster.dir);
  start.end.follow(lifeline);
  void signals.first.then(() => stopping.abort());
  try {
    const report = startReport(output, running(cluster).quorums, showsDashboard ? "problems" : "all");
    const starting = startReplicas(start, report).finally(unlock);
    // Open the dashboard as soon as a quorum is up, because it can show the replicas that are still starting.
    if (showsDashboard) await Promise.race([starting, report.quorumUp]);
    else output.object(upJson(start, await starting));
    report.end();
    if (!stopping.signal.aborted) await stayWith(start, showsDashboard, until);
    stopping.abort();
    await starting;
    await stop(start, lifeline, signals);
  } finally {
    await lifeline.close();
  }
}

async function stayWith({ cluster, output }: Start, showsDashboard: boolean, until: Promise<unknown>): Promise<void> {
  if (showsDashboard) {
    const { runDashboard } = await import("../dashboard/run-dashboard.js");
    return runDashboard(cluster, true, until);
  }
  output.hint(
    `in another terminal, try: ${isNodes(cluster) ? `bft status${dirFlag(cluster.dir)}` : submitToTry(cluster)}; Ctrl-C stops the cluster`,
  );
  return printFeed(cluster, output, until);
}

/** A second signal kills the replicas that are still stopping. */
async function stop({ cluster, end, output }: Start, lifeline: Lifeline, signals: Signals): Promise<void> {
  const { dir } = cluster;
  const byDown = end.isDownAsked();
  const stopped = await stopOwn(cluster, lifeline, signals.second);
  const next = `bft up${dirFlag(dir)} continues with the data in ${dir}`;
  if (byDown) output.note(`stopped by bft down; ${next}`);
  else if (stopped !== null) output.note(`stopped ${counted(stopped.length, "replica")}; ${next}`);
  else if (clusterExists(dir)) output.note(`this command no longer controls the cluster; see: bft status${dirFlag(dir)}`);
  else output.note(`${dir} was moved or deleted, so its replicas stop; after a move, bft up continues in the new place`);
  output.object({ event: "down", stopped: stopped ?? [] });
}

function upJson({ cluster, created }: Start, { started, failed }: StartOutcome) {
  const { dir, config } = cluster;
  const { clusterId, faults } = config;
  const kind =
    "node" in config
      ? { system: config.title, app: config.app }
      : { protocol: config.protocol, service: config.service, auth: config.auth, crypto: config.crypto };
  return { event: "up", dir, clusterId, ...kind, faults, ...stakesField(config), created, replicas: started, failed };
}

/** Options that the user did not give are undefined. */
export interface UpRequest extends ClusterChanges, Pick<CreateClusterOptions, "protocol" | "stakes" | "auth" | "crypto"> {
  readonly dir: string;
  readonly faults?: number | undefined;
  /** Only for a classic. */
  readonly replicas?: number | undefined;
  readonly service?: string | undefined;
  readonly fresh: boolean;
  readonly backup?: Backup;
}

export async function prepareCluster(request: UpRequest, output?: Output): Promise<{ config: ClusterConfig; created: boolean }> {
  const { dir, fresh, backup, faults = 1, protocol = DEFAULT_PROTOCOL, basePort = null } = request;
  if (backup !== undefined) {
    if (clusterExists(dir))
      throw new CliError("cluster-exists", `${dir} already contains a cluster; choose a new folder with --dir`);
    refuseIfNameless(dir);
    const service = request.service === undefined ? undefined : await serviceToReplicate(request.service);
    return { config: await restoreBackup(backup, { dir, basePort, service }), created: true };
  }
  const kept = fresh ? null : await convertFormat2(dir);
  if (kept !== null)
    output?.note(`converted this cluster from an earlier release of bft; its old files are in ${fromHere(kept)}`);
  if (clusterExists(dir)) {
    // Do not fail yet if cluster.json is damaged, because `refuseIfRunning` might have a more useful error.
    const known = await loadCluster(dir).catch(() => null);
    refuseIfSpread(dir, known);
    if (known !== null && !fresh) refuseIfOther(request, known);
    refuseIfRunning(request);
    if (!fresh) {
      const there = known ?? (await loadCluster(dir));
      refuseReads(there.protocol, request.reads);
      // This folder might be a copy of a running cluster.
      // Look for that cluster on the old ports, before `changeCluster` replaces them.
      await refuseIfRunningElsewhere(dir, there);
      return { config: await changeCluster(dir, request), created: false };
    }
  }
  if (!fresh) refuseIfNameless(dir);
  refuseReads(protocol, request.reads);
  const service = await serviceToReplicate(request.service ?? "kv");
  const classic = { replicas: request.replicas, roundMs: request.roundMs };
  const check = () => refuseUnfitFlags(protocol, request);
  const config = await createCluster({
    ...request,
    faults,
    protocol,
    service,
    basePort,
    classic,
    check,
    checkSize: requireThreads,
  });
  const own = isCustomModule(protocol) ? (defaultExportOf(builtModule(protocol), protocol) as CustomProtocol) : null;
  for (const note of own === null ? [] : truthy([warningAbout(protocol, own), adviceAbout(protocol, own)])) output?.note(note);
  if (own !== null) warnOfDifferences(protocol);
  return { config, created: true };
}

/** On several hosts, even --fresh must not delete the folder, because it might hold the only copy of a key. */
function refuseIfSpread(dir: string, config: ClusterConfig | null): void {
  if (config === null ? !isOfOneMachine(dir) : !isSpread(config)) return;
  const isOperators = existsSync(new ClusterPaths(dir).operatorKey);
  const next = isOperators
    ? "on each host, use bft run in the host's folder"
    : `start the replica of this host with: bft run${dirFlag(dir)}`;
  throw new CliError("several-machines", `the cluster in ${dir} runs on several hosts; ${next}`);
}

/** If the folder has replicas' data but no cluster.json, a new cluster would ignore that data. */
function refuseIfNameless(dir: string): void {
  const paths = new ClusterPaths(dir);
  const own = contentOf(dir).own.map(({ path }) => path);
  // When bft deletes a cluster, it begins with the folder of the spare cluster.json, and ends with the keys.
  // In between, the data is only a leftover.
  if (!own.includes(paths.copies) && own.some((path) => dirname(path) === paths.keys)) return;
  const ids = (own.length === 0 ? [] : replicasIn(dir)).filter((id) => own.includes(paths.replica(id)));
  if (!ids.some((id) => readdirSync(paths.replica(id)).some(isLogName))) return;
  const next = `copy it back from where you keep it, or delete the data and start again with: bft up --fresh${dirFlag(dir)}`;
  throw new CliError("no-config", `${dir} contains the data of ${replicasNamed(ids)}, but not their cluster.json; ${next}`);
}

/** Finds the replicas by their folders, because cluster.json can be damaged. */
function refuseIfRunning(request: UpRequest): void {
  const { dir, fresh, reads, durability, trace, regions, clients, basePort, metrics, roundMs, viewChangeMs } = request;
  const at = dirFlag(dir);
  const all = replicasIn(dir);
  const running = all.filter((id) => replicaProcess(dir, id) !== null);
  if (running.length === 0) return;
  const down = all.filter((id) => !running.includes(id));
  const refuse = (how: string, next: string) =>
    new CliError("already-running", `the cluster in ${dir} is already running${how}; ${next}`);
  if (fresh) throw refuse("", `stop it first with: bft down${at}`);
  if (
    [reads, durability, trace, regions, clients, basePort, metrics, roundMs, viewChangeMs].some(
      (setting) => setting !== undefined,
    )
  )
    throw refuse("", `to change its settings, stop it first with: bft down${at}`);
  if (down.length === 0) throw refuse("", `watch it with: bft dashboard${at}`);
  const them = down.length === 1 ? "it" : "them";
  throw refuse(` without ${replicasNamed(down)}`, `start ${them} with: bft restart ${down.join(",")}${at}`);
}

function refuseReads(protocol: string, reads: UpRequest["reads"]): void {
  const why = reads === undefined ? null : whyNotRead(protocol, reads);
  if (why !== null) throw misuse(`--reads ${reads}: ${why}; omit --reads`);
}

/**
 * A cluster's data depends on its protocol, size and service. PBFT also stores signatures, so `auth` must not change.
 */
function refuseIfOther(request: UpRequest, there: ClusterConfig): void {
  const { dir, faults, protocol, service, clients } = request;
  const refuse = (flag: string, wanted: string, is: string) => {
    const next = `to replace it and delete its data: bft up --${flag} ${shellWord(wanted)} --fresh${dirFlag(dir)}`;
    return new CliError(`other-${flag}`, `the cluster in ${dir} ${is}; ${next}`);
  };
  if (protocol !== undefined && protocol !== there.protocol)
    throw refuse("protocol", protocol, `uses ${there.protocol}, not ${protocol}`);
  refuseUnfitFlags(there.protocol, request);
  const { length } = there.replicas;
  const isResized = (faults ?? there.faults) !== there.faults || (request.replicas ?? length) !== length;
  if (isResized && classicNamed(there.protocol) !== null) {
    const next = `to replace it and delete its data, add: --fresh${protocol === undefined ? ` --protocol ${shellWord(there.protocol)}` : ""}`;
    throw new CliError("other-faults", `the cluster in ${dir} has ${length} replicas and f = ${there.faults}; ${next}`);
  }
  const held = there.stakes ? `has the stakes ${there.stakes}` : "has no stakes";
  if (request.stakes && String(request.stakes) !== String(there.stakes)) {
    const next = `bft up --protocol ${shellWord(there.protocol)} --stakes ${request.stakes} --fresh${dirFlag(dir)}`;
    const why = whyNoStakes(protocolNamed(there.protocol));
    throw new CliError("other-stakes", why ?? `the cluster in ${dir} ${held}; to replace it and delete its data: ${next}`);
  }
  if (faults !== undefined && there.stakes) throw refuse("f", `${faults}`, `${held}, which decide its f`);
  if (faults !== undefined && faults !== there.faults) {
    const change = `bft ${faults > there.faults ? "grow" : "shrink"} --f ${faults}${dirFlag(dir)}`;
    const is = `has f = ${there.faults} (${there.replicas.length} replicas), not ${faults}`;
    const isRunning = replicasIn(dir).some((id) => replicaProcess(dir, id) !== null);
    const at = dirFlag(dir);
    const replace = `to replace it and delete its data: ${isRunning ? `bft down${at}, then ` : ""}bft up --f ${faults} --fresh${at}`;
    const keep = `to keep its data: ${isRunning ? "" : `bft up --detach${at}, then `}${change}`;
    throw new CliError("other-faults", `the cluster in ${dir} ${is}; ${replace}; ${keep}`);
  }
  if (clients !== undefined && clients < there.clients.length)
    throw refuse("clients", `${clients}`, `already has ${there.clients.length} clients and cannot remove any`);
  if (service !== undefined && !(isCustomModule(service) ? isMadeFrom(dir, there.module, service) : service === there.service)) {
    const upgrade = `bft service upgrade ${shellWord(service)}${dirFlag(dir)}`;
    const otherCode = `runs other code than ${service}; to keep its data, start it without --service, then use: ${upgrade}`;
    const canUpgrade = there.module !== null && isCustomModule(service);
    throw refuse("service", service, canUpgrade ? otherCode : `uses the service ${there.service}, not ${service}`);
  }
  for (const flag of ["auth", "crypto"] as const) {
    const wanted = request[flag];
    if (wanted !== undefined && wanted !== there[flag])
      throw refuse(flag, wanted, `uses --${flag} ${there[flag]}, not ${wanted}`);
  }
}

export function regionsOf(text: string | undefined): Required<Pick<ClusterChanges, "regions" | "leastTimeouts">> {
  if (text === undefined) return { regions: undefined, leastTimeouts: undefined };
  if (text === "off") return { regions: null, leastTimeouts: DEFAULT_TIMEOUTS };
  const names = text.split(",").map((name) => name.trim());
  const found = latenciesFor({ regions: names }, () => ({ ok: false, error: "" }));
  if (!found.ok) throw misuse(`--regions: ${found.error}`);
  return {
    regions: { names, roundTripMs: found.value.roundTripMs.map((row) => [...row]) },
    leastTimeouts: timeoutsFor(found.value),
  };
}
