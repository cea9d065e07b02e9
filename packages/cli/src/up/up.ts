import { once } from "node:events";
import { atAsyncEnd } from "@bft/basics/at-end";
import { CliError, misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag } from "@bft/basics/errors";
import { counted, idsOf, replicasNamed, timeSpan } from "@bft/basics/format";
import { sizeWarning } from "@bft/cluster/classic/size";
import { isNodes } from "@bft/cluster/folder/cluster";
import { submitToTry } from "@bft/cluster/folder/examples";
import { boundText, heldBy, stakeNote } from "@bft/cluster/folder/stakes";
import { type EndWatch, watchForEnd } from "@bft/cluster/lifecycle/lock";
import { type PreparedCluster, withPreparedCluster } from "@bft/cluster/lifecycle/prepare";
import type { UpRequest } from "@bft/cluster/lifecycle/settings";
import { tooFewText } from "@bft/cluster/model/classic";
import { clusterTraits } from "@bft/cluster/model/families";
import { factsOf } from "@bft/cluster/model/model";
import { hasTooFew, sizeNote } from "@bft/cluster/model/size";
import type { StartOutcome, StartReport } from "@bft/cluster/running/start";
import { stopOwn } from "@bft/cluster/running/stop";
import { mostFaulty, stakesField } from "@bft/core";
import { classicNamed, protocolNamed, titleOf } from "@bft/core/protocols";
import { type ClusterChanges, clusterExists, DEFAULT_TIMEOUTS, type Lifeline, openLifeline, quorumsOf } from "@bft/replica";
import { latenciesFor, timeoutsFor } from "@bft/sim/perf";
import { inspectProtocol, serviceToReplicate } from "@bft/testing/user-code/differences";
import type { Context } from "../command-line/command.ts";
import { numberFlag, switchFlag } from "../command-line/flags.ts";
import type { Output } from "../command-line/output.ts";
import type { Signals } from "../command-line/signals.ts";
import { hasScreen, printFeed } from "../dashboard/plain-lines.ts";
import { warnOfFork } from "../faults/warning.ts";
import { running } from "../running/running.ts";
import { startReport } from "../running/start-report.ts";
import { noteUnauthenticated } from "../status/unauthenticated.ts";
import { isInBackground } from "../terminal/foreground.ts";
import { span } from "../terminal/line.ts";
import { protocolChanged, scansAreCut, sourceChanged } from "./custom-service.ts";
import { exposedKeysNote, keptFilesNote, otherClusterNote } from "./folder-notes.ts";

/** So many liars have thousands of routes for their blocks (docs/protocols/idioms.md). */
const MANY_LIARS = 5;

interface Start extends PreparedCluster {
  readonly stopping: AbortController;
  readonly end: EndWatch;
  readonly output: Output;
}

export const startFlags = {
  detach: switchFlag("return when the replicas are up, and keep them running", { char: "d" }),
  port: numberFlag("replica i listens on port <base> + i (default: free ports)", 1024, 65_535, { helpValue: "<base>" }),
  dashboard: switchFlag("show the dashboard when running in a terminal", { default: true, allowNo: true }),
};

type RunRequest = UpRequest & Record<"detach" | "dashboard", boolean>;

export function runCluster(request: RunRequest, { output, signals }: Context): Promise<number> {
  const { dir, detach, dashboard } = request;
  const helpers = { serviceToReplicate, inspectProtocol, onNote: (text: string) => output.note(text) };
  return withPreparedCluster(request, helpers, async ({ cluster, created }, unlock) => {
    const stopping = new AbortController();
    using end = watchForEnd(dir, () => stopping.abort());
    const start = { cluster, created, stopping, end, output };
    announce(start);
    output.warn(request.fresh ? keptFilesNote(dir) : null, exposedKeysNote(dir), created ? otherClusterNote(dir) : null);
    if (detach) return (await leaveRunning(start)) ? 0 : 1;
    await keepRunning(start, dashboard && !output.json && hasScreen(), signals(), unlock);
    return 0;
  });
}

function announce({ cluster, created, output }: Start): void {
  const say = (title: string, more: string) => {
    const bound = boundText(isNodes(cluster) ? cluster.config : quorumsOf(cluster.config));
    const what = `${counted(cluster.config.replicas.length, "replica")} (${title}, ${bound}${more})`;
    output.hint(`starting ${created ? "a new" : "the"} cluster in ${cluster.dir}: ${what} ...`);
  };
  if (isNodes(cluster)) return say(cluster.config.title, cluster.config.app && `, application ${cluster.config.app}`);
  const { dir, config } = cluster;
  if (clusterTraits(protocolNamed(config.protocol)).hasDag && mostFaulty(config) >= MANY_LIARS)
    output.note(
      `in a DAG, ${MANY_LIARS} or more liars that flood it with rival blocks can delay requests for minutes, even within f`,
    );
  const classic = classicNamed(config.protocol);
  const service = `service ${config.service}${config.auth === "macs" ? ", with MACs" : ""}`;
  say(titleOf(config.protocol), `, ${classic?.problem ?? service}`);
  const tooFew = classic && tooFewText(config.protocol, config.replicas.length, config.faults);
  output.warn(tooFew && `${tooFew}, so its guarantees can break`);
  output.warn(classic && sizeWarning(classic, { replicas: config.replicas.length, faults: config.faults }, "run"));
  const facts = factsOf(cluster);
  const size = sizeNote(facts);
  if (hasTooFew(facts)) output.warn(size);
  else if (size !== null && created) output.hint(size);
  noteUnauthenticated(output, config);
  // A new cluster has just copied its protocol, so skip the slow comparison.
  warnOfFork({ dir, config }, output);
  output.warn(sourceChanged(dir, config), scansAreCut(dir, config), created ? null : protocolChanged(dir, config));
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
  const back =
    failed.length === 0 ? "" : `; restart ${replicasNamed(failed)} with: ${bft`restart ${idsOf(failed).join(",")}`}${at}`;
  output.note(span(`${what}${back}; watch: ${bft`dashboard`}${at}; stop: ${bft`down`}${at}`, voting < quorum ? "bad" : "dim"));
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
  await using _lifeline = atAsyncEnd(() => lifeline.close());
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
}

async function stayWith({ cluster, output }: Start, showsDashboard: boolean, until: Promise<unknown>): Promise<void> {
  if (showsDashboard) {
    const { runDashboard } = await import("../dashboard/run-dashboard.tsx");
    return runDashboard(cluster, true, until);
  }
  const at = dirFlag(cluster.dir);
  const first = isNodes(cluster) ? `${bft`status`}${at}` : submitToTry(cluster);
  output.hint(
    isInBackground()
      ? `try: ${first}; to stop the cluster: ${bft`down`}${at}`
      : `in another terminal, try: ${first}; Ctrl-C stops the cluster`,
  );
  return printFeed(cluster, output, until);
}

/** A second signal kills the replicas that are still stopping. */
async function stop({ cluster, end, output }: Start, lifeline: Lifeline, signals: Signals): Promise<void> {
  const { dir } = cluster;
  const byDown = end.isDownAsked();
  const stopped = await stopOwn(cluster, lifeline, signals.second);
  const next = `${bft`up`}${dirFlag(dir)} continues with the data in ${dir}`;
  if (byDown) output.note(`stopped by bft down; ${next}`);
  else if (stopped !== null) output.note(`stopped ${counted(stopped.length, "replica")}; ${next}`);
  else if (clusterExists(dir)) output.note(`this command no longer controls the cluster; see: ${bft`status`}${dirFlag(dir)}`);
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
