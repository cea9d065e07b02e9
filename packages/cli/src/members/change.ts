import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { ClusterError, dirFlag } from "@bft/basics/errors";
import { counted, idsOf, replicasNamed, timeSpan } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import { type Cluster, newMembers, refuseIfStopped } from "@bft/cluster/folder/cluster";
import { collectParts } from "@bft/cluster/folder/collect";
import { refuseNewMembers } from "@bft/cluster/folder/stakes";
import { changeAlone } from "@bft/cluster/lifecycle/lock";
import {
  addressText,
  adoptInHostFolders,
  type ClusterConfig,
  clientsToEnd,
  forgetNewcomers,
  isSpread,
  loadCluster,
  type MemberChange,
  orderChange,
  planChange,
  prepareNewcomers,
  presentCluster,
  programsElsewhere,
  refuseOtherUser,
  refuseTakenByChange,
  requireThreads,
  startReplica,
  stepsTo,
  stopReplica,
} from "@bft/replica";
import { PROGRAMS } from "../command-line/bundled.ts";
import type { Output } from "../command-line/output.ts";
import { hostsOf } from "../init/hosts.ts";
import { isDone, type NewHost, readyHosts, sizeAfter } from "./hosts.ts";
import { caughtUp, type Notes, presentIn } from "./present.ts";

/** This limit is short, or a liar could delay its replacement by sending its files slowly. */
const COLLECT_MS_MAX = 30_000;

export async function changeMembers(cluster: Cluster, change: MemberChange, output: Output, hosts?: string): Promise<void> {
  const { config } = cluster;
  const { tookMs, ...present } = await withOtherMembers(cluster, change, output, hosts);
  const { clusterId, start, faults, replicas } = present.config;
  const [added, removed] = [newMembers(config, present.config), newMembers(present.config, config)];
  const json = { clusterId, after: start?.seq ?? 0, faults, replicas, added, removed };
  const size = `the cluster has ${counted(replicas.length, "replica")} (f = ${faults})`;
  if (tookMs === null) {
    const runsOn = (id: number) => `replica ${id} runs on ${addressText(replicas[id] ?? { host: "", port: 0 })}`;
    const state = change.kind === "resize" ? size : change.replicas.map(runsOn).join(", ");
    return output.answer(json, `an earlier command has already made this change: ${state}`);
  }
  const fewer = removed.length > 0 ? `removed ${replicasNamed(removed)}` : "raised f";
  const resized = added.length > 0 ? `added ${replicasNamed(added)}` : fewer;
  const did = change.kind === "replace" ? `replaced ${replicasNamed(removed)}` : resized;
  output.answer(json, `${did} in ${timeSpan(tookMs)}; ${size}`);
}

/**
 * Works like a change of the members (docs/design/changes.md#reconfiguration): the replicas stay, but this client's key
 * is removed.
 */
export async function revokeClient(cluster: Cluster, name: string): Promise<{ readonly client: number; readonly after: number }> {
  const { dir } = cluster;
  refuseIfStopped(cluster);
  const client = programsElsewhere(dir).get(name);
  if (client === undefined) throw misuse(`no program has the name "${name}"; list them with: ${bft`client list`}${dirFlag(dir)}`);
  return changeAlone(cluster, async (present) => {
    const { config } = present;
    const plan = await planChange(dir, config, { kind: "replace", replicas: [] }, await presentIn(present));
    refuseTakenByChange(dir, config, plan);
    const next = await orderChange(dir, config, { ...plan, endedClients: [client] });
    if (isSpread(config)) adoptInHostFolders(dir, next);
    return { client, after: next.start?.seq ?? 0 };
  });
}

/** `tookMs` is null if the cluster already had the new members. */
export async function withOtherMembers(
  cluster: Cluster,
  change: MemberChange,
  output: Notes,
  hosts?: string,
): Promise<Cluster & { readonly tookMs: number | null }> {
  const { config } = cluster;
  refuseNewMembers(config);
  refuseIfStopped(cluster);
  const isLocal = !isSpread(config);
  if (isLocal && hosts !== undefined)
    throw misuse("this cluster runs on one host, so its new replicas do, too; omit their addresses");
  const named = hosts === undefined ? [] : hostsOf(hosts, config.replicas[0]?.port ?? 0);
  return changeAlone(cluster, async (locked) => {
    const before = isLocal ? locked : { ...locked, config: await presentCluster(locked.dir) };
    // An earlier run of this command might have been interrupted after its change took effect.
    if (!isLocal && isDone(before, change, named)) {
      adoptInHostFolders(before.dir, before.config);
      return { ...before, tookMs: null };
    }
    const ready = isLocal ? null : await readyHosts(before, change, named, output);
    const beganMs = performance.now();
    let present = before;
    for (const step of stepsTo(before.config, change)) {
      if (present !== before) await caughtUp(present, before.config, output);
      const next = ready === null ? await changeHere(present, step) : await changeThere(present, step, ready);
      present = { ...before, config: next };
    }
    return { ...present, tookMs: performance.now() - beganMs };
  });
}

/**
 * Starts the new replicas on this host. Replicas with new ids start before the change, and stop again if it fails.
 */
async function changeHere(cluster: Cluster, change: MemberChange): Promise<ClusterConfig> {
  const { dir, config } = cluster;
  const leaving = change.kind === "replace" ? change.replicas : [];
  const plan = await planChange(dir, config, change, await presentIn(cluster, leaving));
  refuseTakenByChange(dir, config, plan);
  refuseOtherUser(dir);
  requireThreads(Math.max(0, plan.replicas.length - config.replicas.length));
  const added = plan.keys.map(({ principal }): number => principal.id);
  const early = added.filter((id) => config.replicas[id] === undefined);
  // An interrupted command can have left a new replica running, so stop that process first.
  const restart = async (id: number) => {
    await stopReplica(dir, id);
    await startReplica({ dir, id, command: PROGRAMS.replica });
  };
  let next: ClusterConfig;
  let isOrdering = false;
  try {
    await prepareNewcomers(dir, config, plan);
    await Promise.all(early.map(restart));
    isOrdering = true;
    next = await orderChange(dir, config, plan);
  } catch (error) {
    // If the change was submitted and not refused, it might still take effect.
    // So keep the new replicas; `bft up` removes unused ones.
    const isRefused = error instanceof ClusterError && error.code === "refused";
    if (isOrdering && !isRefused) throw error;
    // Also keep the new replicas if the change of an earlier, interrupted command has taken effect.
    if ((await loadCluster(dir)).clusterId !== config.clusterId) throw error;
    await Promise.all(early.map((id) => stopReplica(dir, id)));
    forgetNewcomers(dir, plan);
    throw error;
  }
  // Replace the processes only now, because the old replicas help to order the change.
  // Each new one begins with the old one's data.
  await Promise.all(added.filter((id) => !early.includes(id)).map(restart));
  return next;
}

/** The new replicas already run on other hosts, and wait for the change. */
async function changeThere(cluster: Cluster, change: MemberChange, ready: readonly NewHost[]): Promise<ClusterConfig> {
  const { dir, config } = cluster;
  const first = config.replicas.length;
  const count = sizeAfter(config, change);
  const hosts = change.kind === "replace" ? ready : ready.filter(({ id }) => id >= first && id < count);
  const leaving = idsOf(config.replicas).filter((id) => id >= count || hosts.some((host) => host.id === id));
  const [present] = await Promise.all([
    presentIn(cluster, leaving),
    // Copy the files of the leaving replicas now, because nobody can ask for them after the change.
    collectParts(cluster, { wanted: ["trace", "recording", "evidence"], replicas: leaving, timeoutMs: COLLECT_MS_MAX }),
  ]);
  refuseTakenByChange(dir, config, { keys: [] });
  const waiting = ready.filter((host) => !hosts.includes(host)).map(({ key }) => key);
  const next = await orderChange(dir, config, {
    ...(await planChange(dir, config, change, { ...present, hosts })),
    endedClients: clientsToEnd(dir, waiting),
  });
  adoptInHostFolders(dir, next);
  return next;
}

export const ABOUT_CHANGE = [
  `The cluster keeps running. Clients notice a short pause, and no request is lost or repeated. Sequence numbers continue, and so do programs that use bft-cli/client or bft gateway. ${manualPage("operate")} explains what happens.`,
  "First restart replicas that are down. The change needs a quorum of the old replicas. If the new cluster tolerates f faults, at least f+1 of these must stay. A large change takes several steps, so that enough replicas always have the data. Until the new replicas have caught up, the cluster tolerates fewer faults.",
  "A program that was not connected during the change asks the old replicas where the cluster is now. So until every program has connected again, at most f of the old replicas may lie. This includes removed ones.",
  "With --json: {clusterId, after, faults, replicas: [{id, host, port, publicKey}], added: [ids], removed: [ids]}. `after` is the last sequence number before the change.",
] as const;
