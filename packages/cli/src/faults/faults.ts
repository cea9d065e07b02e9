import { setTimeout as sleep } from "node:timers/promises";
import { CliError } from "@bft/cluster/base/errors";
import { replicasNamed } from "@bft/cluster/base/text";
import {
  type AnyCluster,
  type Cluster,
  groupOf,
  isHere,
  isNodes,
  isOnSeveralHosts,
  refuseIfStopped,
  runningReplicas,
} from "@bft/cluster/folder/cluster";
import { BRIEFLY_MS, lookAt } from "@bft/cluster/look/look";
import { isCustomModule } from "@bft/core";
import { builtModule, dirFlag } from "@bft/modules";
import { askNodes, type NodeCluster } from "@bft/nodes";
import type { Parsed } from "@bft/observe";
import {
  AdminClient,
  ClusterPaths,
  isSpread,
  killReplica,
  refuseIfRunningElsewhere,
  refuseOtherResults,
  replicaProcess,
  signalReplica,
  startReplica,
  stopReplica,
  writeLie,
} from "@bft/replica";
import type { Fault } from "@bft/sim/faults";
import { faultAt, type Selector } from "@bft/sim/perf";
import { REPLICA_COMMAND } from "../command-line/bundled.js";
import type { Output } from "../command-line/output.js";
import type { StartReport } from "../running/replicas.js";
import { heal, impair, linksBetween, partition, planPartition } from "./link-faults.js";
import { type Meant, replicasIn } from "./roles.js";
import { signTwice } from "./twins.js";
import { warnOfExcess } from "./warning.js";

const POLL_MS = 50;

/**
 * Replaces words such as `primary` in `fault` by ids.
 * If no replica has that role now, it tries again until `isOver` returns true.
 * If the fault starts or ends a lie, it adds the replicas to `liars`, or removes them.
 */
export async function whenPossible(
  cluster: Cluster,
  fault: Fault<Selector>,
  liars: Set<number>,
  isOver: () => boolean,
): Promise<Parsed<Fault>> {
  for (;;) {
    const { replicas } = await lookAt(cluster, BRIEFLY_MS);
    const statuses = replicas.map(({ status }) => status?.machine ?? null);
    const chosen = faultAt(fault, statuses, liars);
    if (chosen.ok || isOver()) return chosen;
    await sleep(POLL_MS);
  }
}

/** @param ignoresDown if true, a link fault skips replicas that are down instead of failing */
export async function makeFault(cluster: AnyCluster, fault: Fault, ignoresDown = false): Promise<void> {
  const existing = (ids: readonly number[]) => groupOf(ids.join(), cluster.config);
  if (fault.kind === "byzantine") return behave(cluster, existing(fault.replicas), fault.behaviour);
  if ("replicas" in fault) {
    const act = { kill, restart, pause, resume }[fault.kind];
    await Promise.all(existing(fault.replicas).map((id) => act(cluster, id)));
    return;
  }
  const { done, notTold } = await changeLinks(cluster, fault);
  const missing = notTold.filter(({ state }) => state !== "down" || !ignoresDown);
  if (!done && missing.length > 0) throw new CliError("no-answer", `${replicasNamed(missing)} could not be reached`);
}

function changeLinks(cluster: AnyCluster, fault: Extract<Fault, { kind: "partition" | "link" | "heal" }>) {
  if (fault.kind === "heal") return heal(cluster);
  const { config } = cluster;
  const { oneWay = false } = fault;
  if (fault.kind === "partition") return partition(cluster, planPartition(fault.groups.map(String), oneWay, config));
  const links = linksBetween(groupOf(fault.from.join(), config), groupOf(fault.to.join(), config), oneWay);
  return impair(cluster, links, fault.impairment);
}

function notRunning(cluster: AnyCluster, id: number): CliError {
  refuseIfStopped(cluster);
  const start = isOnSeveralHosts(cluster) ? "run" : `restart ${id}`;
  return new CliError("not-running", `replica ${id} is not running; start it with: bft ${start}${dirFlag(cluster.dir)}`);
}

export async function kill(cluster: AnyCluster, id: number): Promise<void> {
  if (isNodes(cluster)) {
    await stateOf(cluster, id);
    return askNodes(cluster.dir, "kill", id);
  }
  if (!isHere(cluster, id)) return AdminClient.use(cluster.dir, id, (admin) => admin.kill());
  if (!(await killReplica(cluster.dir, id))) throw notRunning(cluster, id);
}

/**
 * `pause` and `resume` work only on the replica's machine. In a cluster on several hosts, `restart` works nowhere,
 * because only the terminal or tool that started `bft run` can start the replica again.
 */
export function refuseElsewhere(cluster: AnyCluster, id: number, command: "restart" | "pause" | "resume"): void {
  if (isNodes(cluster)) return;
  const host = cluster.config.replicas[id]?.host;
  if (command === "restart" && isSpread(cluster.config)) {
    const how = "end it there and start it again, for example with: systemctl restart bft";
    throw new CliError("other-machine", `replica ${id} was started by bft run on ${host}; ${how}`);
  }
  if (isHere(cluster, id)) return;
  const what = `replica ${id} runs on another machine, and bft ${command} works only there`;
  throw new CliError("other-machine", `${what}: use it on ${host}, in the replica's folder`);
}

/** @param isMeant chooses the replicas for which the word `all` stands */
export function actingOn(
  act: (cluster: AnyCluster, id: number) => Promise<void>,
  did: string,
  undo: string | null,
  isMeant: Meant,
) {
  return async ({ args, cluster, output }: { args: { replica: string | string[] }; cluster: AnyCluster; output: Output }) => {
    for (const replica of await replicasIn(args.replica, cluster, isMeant)) {
      await act(cluster, replica);
      const how =
        undo === "restart" && isOnSeveralHosts(cluster)
          ? "its host starts it again if systemd, Docker or Kubernetes runs it"
          : `${undo} it with: bft ${undo} ${replica}${dirFlag(cluster.dir)}`;
      output.answer({ replica, did }, `${did} replica ${replica}${undo === null ? "" : `; ${how}`}`);
    }
    await warnOfExcess(cluster, output);
  };
}

export async function restart(cluster: AnyCluster, id: number, onReplay?: StartReport["onReplay"]) {
  if (isNodes(cluster)) return askNodes(cluster.dir, "restart", id);
  refuseElsewhere(cluster, id, "restart");
  const { dir, config } = cluster;
  if (runningReplicas(cluster).length === 0) await refuseIfRunningElsewhere(dir, config);
  refuseOtherResults(dir, id, config);
  const wasRunning = await stopReplica(dir, id);
  const started = await startReplica({ dir, id, command: REPLICA_COMMAND, onReplay: (progress) => onReplay?.(id, progress) });
  return { ...started, wasRunning };
}

export async function pause(cluster: AnyCluster, id: number): Promise<void> {
  refuseElsewhere(cluster, id, "pause");
  if ((await stateOf(cluster, id)) === "paused") throw paused(cluster, id, "already-paused", "is already paused");
  if (isNodes(cluster)) return askNodes(cluster.dir, "pause", { replica: id, isPaused: true });
  if (!signalReplica(cluster.dir, id, "SIGSTOP")) throw notRunning(cluster, id);
}

export async function resume(cluster: AnyCluster, id: number): Promise<void> {
  refuseElsewhere(cluster, id, "resume");
  if ((await stateOf(cluster, id)) !== "paused") throw new CliError("not-paused", `replica ${id} is not paused`);
  if (isNodes(cluster)) return askNodes(cluster.dir, "pause", { replica: id, isPaused: false });
  if (!signalReplica(cluster.dir, id, "SIGCONT")) throw notRunning(cluster, id);
}

/** Throws if the replica is down. */
async function stateOf(cluster: AnyCluster, id: number): Promise<"starting" | "running" | "paused"> {
  const { dir } = cluster;
  const state = isNodes(cluster) ? (await askNodes(dir, "look", null)).nodes[id]?.process : replicaProcess(dir, id)?.state;
  if (state === undefined || state === "down") throw notRunning(cluster, id);
  return state;
}

async function refuseIfPaused(cluster: AnyCluster, ids: readonly number[]): Promise<void> {
  for (const id of ids)
    if (isHere(cluster, id) && (await stateOf(cluster, id)) === "paused")
      throw paused(cluster, id, "paused", "is paused and cannot receive commands");
}

function paused({ dir }: AnyCluster, id: number, code: string, what: string): CliError {
  return new CliError(code, `replica ${id} ${what}; resume it with: bft resume ${id}${dirFlag(dir)}`);
}

/** Gives the replicas twins, and returns what they have achieved. A `behaviour` of null ends the twins. */
export async function behaveAsNodes(cluster: NodeCluster, ids: readonly number[], behaviour: string | null) {
  if (behaviour === null) return askNodes(cluster.dir, "endTwins", ids).then(() => null);
  await refuseIfPaused(cluster, ids);
  return signTwice(cluster, ids, behaviour);
}

/** If any of the replicas is down, paused or out of reach, none of them changes. */
export async function behave(cluster: AnyCluster, ids: readonly number[], behaviour: string | null): Promise<void> {
  if (isNodes(cluster)) return void (await behaveAsNodes(cluster, ids, behaviour));
  const { dir } = cluster;
  await refuseIfPaused(cluster, ids);
  const code = behaviour !== null && isCustomModule(behaviour) ? builtModule(behaviour) : null;
  if (behaviour !== null && code !== null) writeLie(new ClusterPaths(dir), behaviour, code);
  const connected = await Promise.allSettled(ids.map((id) => AdminClient.connect(dir, id)));
  const admins = connected.flatMap((each) => (each.status === "fulfilled" ? [each.value] : []));
  try {
    const failed = connected.find((each) => each.status === "rejected");
    if (failed !== undefined) throw failed.reason;
    const told = ids.map((id, i) =>
      admins[i]?.ask("behave", { behaviour, accomplices: ids, code: isHere(cluster, id) ? null : code }),
    );
    await Promise.all(told);
  } finally {
    for (const admin of admins) admin.close();
  }
}
