import { protocolNamed } from "@bft/core/protocols";
import {
  addressText,
  adoptInHostFolders,
  type ClusterConfig,
  ClusterError,
  clientsToEnd,
  dirFlag,
  forgetNewcomers,
  isSpread,
  loadCluster,
  type MemberChange,
  orderChange,
  planChange,
  prepareNewcomers,
  presentCluster,
  programsElsewhere,
  startReplica,
  stepsTo,
  stopReplica,
} from "@bft/replica";
import { type Cluster, refuseIfStopped } from "../cluster/cluster.js";
import { collectParts } from "../cluster/collect.js";
import { misuse } from "../command-line/errors.js";
import type { Output } from "../command-line/output.js";
import { hostsOf } from "../init/hosts.js";
import { span } from "../terminal/line.js";
import { counted, replicasNamed, timeSpan } from "../terminal/text.js";
import { changeAlone } from "../up/lock.js";
import { isDone, type NewHost, readyHosts } from "./hosts.js";
import { caughtUp, presentIn } from "./present.js";

/** The time limit for copying the records of leaving replicas. It is short, so that a liar cannot delay its own replacement for long. */
const COLLECT_MS_MAX = 30_000;

/**
 * Changes the members of a running cluster. A large change takes several steps, and the cluster can be used in between.
 * @param hosts where new replicas run, if the cluster runs on several machines @throws CliError or ClusterError
 */
export async function changeMembers(cluster: Cluster, change: MemberChange, output: Output, hosts?: string): Promise<void> {
  const { config } = cluster;
  const { tookMs, ...present } = await withOtherMembers(cluster, change, output, hosts);
  const { clusterId, start, faults, replicas } = present.config;
  const keyOf = ({ replicas }: ClusterConfig, id: number) => replicas[id]?.publicKey;
  const without = (other: ClusterConfig, from: ClusterConfig) =>
    from.replicas.map(({ id }) => id).filter((id) => keyOf(from, id) !== keyOf(other, id));
  const [added, removed] = [without(config, present.config), without(present.config, config)];
  output.object({ clusterId, after: start?.seq ?? 0, faults, replicas, added, removed });
  if (tookMs === null)
    return output.lines([[span(`an earlier command has already made this change: ${membersText(present.config, change)}`)]]);
  const [did, whom] =
    change.kind === "replace" ? ["replaced", removed] : added.length > 0 ? ["added", added] : ["removed", removed];
  const size = `the cluster has ${counted(replicas.length, "replica")} (f = ${faults})`;
  output.lines([[span(`${did} ${replicasNamed(whom)} in ${timeSpan(tookMs)}; ${size}`)]]);
}

/**
 * Ends the rights of a program with a client file. The replicas stay, but another cluster continues (docs/adr/0077), in which nobody has this
 * client's key. @throws CliError or ClusterError
 */
export async function revokeClient(cluster: Cluster, name: string): Promise<{ readonly client: number; readonly after: number }> {
  const { dir } = cluster;
  refuseIfStopped(cluster);
  const client = programsElsewhere(dir).get(name);
  if (client === undefined) throw misuse(`no program has the name "${name}"; list them with: bft client list${dirFlag(dir)}`);
  return changeAlone(cluster, async (present) => {
    const { config } = present;
    // Require `refusesForGood`, because a release without it would let the client keep its rights.
    const plan = await planChange(dir, config, { kind: "replace", replicas: [] }, await presentIn(present, "refusesForGood"));
    const next = await orderChange(dir, config, { ...plan, endedClients: [client] });
    if (isSpread(config)) adoptInHostFolders(dir, next);
    return { client, after: next.start?.seq ?? 0 };
  });
}

function membersText({ replicas, faults }: ClusterConfig, change: MemberChange): string {
  if (change.kind === "resize") return `the cluster has ${counted(replicas.length, "replica")} (f = ${faults})`;
  return change.replicas.map((id) => `replica ${id} runs on ${addressText(replicas[id] ?? { host: "", port: 0 })}`).join(", ");
}

/** Returns the cluster with its new members. `tookMs` is null if it already had them. @throws CliError or ClusterError */
export async function withOtherMembers(
  cluster: Cluster,
  change: MemberChange,
  output: Pick<Output, "note">,
  hosts?: string,
): Promise<Cluster & { readonly tookMs: number | null }> {
  const { config } = cluster;
  refuseIfStopped(cluster);
  const isLocal = !isSpread(config);
  if (isLocal && hosts !== undefined)
    throw misuse("this cluster runs on one machine, so its new replicas do, too; omit the hosts");
  const named = hosts === undefined ? [] : hostsOf(hosts, config.replicas[0]?.port ?? 0);
  return changeAlone(cluster, async (present) => {
    if (isLocal) return inSteps(present, change, output, changeHere);
    // An earlier run of this command might have been interrupted after its change took effect.
    const now = { ...present, config: await presentCluster(present.dir) };
    if (isDone(now, change, named)) {
      adoptInHostFolders(now.dir, now.config);
      return { ...now, tookMs: null };
    }
    const ready = await readyHosts(now, change, named, output);
    return inSteps(now, change, output, (each, step) => changeThere(each, step, ready));
  });
}

async function inSteps(
  cluster: Cluster,
  change: MemberChange,
  output: Pick<Output, "note">,
  make: (present: Cluster, step: MemberChange) => Promise<ClusterConfig>,
) {
  const beganMs = performance.now();
  let present = cluster;
  for (const step of stepsTo(cluster.config, change)) {
    if (present !== cluster) await caughtUp(present, cluster.config, output);
    present = { ...cluster, config: await make(present, step) };
  }
  return { ...present, tookMs: performance.now() - beganMs };
}

/** Makes a change whose new replicas run on this machine. Replicas with new ids start before the change, and stop again if it fails. */
async function changeHere(cluster: Cluster, change: MemberChange): Promise<ClusterConfig> {
  const { dir, config, replicaCommand: command } = cluster;
  const leaving = change.kind === "replace" ? change.replicas : [];
  const plan = await planChange(dir, config, change, await presentIn(cluster, "canChangeMembers", leaving));
  const added = plan.keys.map(({ principal }): number => principal.id);
  const early = added.filter((id) => config.replicas[id] === undefined);
  const next = await ordered();
  // Swap replaced replicas only now: an old replica helps until the cluster has changed, and its successor begins with its data.
  const late = added.filter((id) => !early.includes(id));
  await Promise.all(late.map(restart));
  return next;

  /** Stops the replica first, because an interrupted command can have left a new replica that is still waiting. */
  async function restart(id: number): Promise<void> {
    await stopReplica(dir, id);
    await startReplica({ dir, id, command });
  }

  async function ordered(): Promise<ClusterConfig> {
    let isOrdering = false;
    try {
      await prepareNewcomers(dir, config, plan);
      await Promise.all(early.map(restart));
      isOrdering = true;
      return await orderChange(dir, config, plan);
    } catch (error) {
      // Unless the change was refused, it might still take effect, so keep the new replicas. If it never does, the next `bft up` removes them.
      const isRefused = error instanceof ClusterError && error.code === "refused";
      if (isOrdering && !isRefused) throw error;
      // Also keep the new replicas if the change of an earlier, interrupted command has taken effect.
      if ((await loadCluster(dir)).clusterId !== config.clusterId) throw error;
      await Promise.all(early.map((id) => stopReplica(dir, id)));
      forgetNewcomers(dir, plan);
      throw error;
    }
  }
}

/** Makes a change whose new replicas run on other machines. They are already running, and wait for the change. */
async function changeThere(cluster: Cluster, change: MemberChange, ready: readonly NewHost[]): Promise<ClusterConfig> {
  const { dir, config } = cluster;
  const first = config.replicas.length;
  const count = change.kind === "resize" ? (change.count ?? protocolNamed(config.protocol).replicasFor(change.faults)) : first;
  const hosts = change.kind === "replace" ? ready : ready.filter(({ id }) => id >= first && id < count);
  const leaving = config.replicas.map(({ id }) => id).filter((id) => id >= count || hosts.some((host) => host.id === id));
  const [present] = await Promise.all([
    // Require `refusesForGood`, because a release without it would keep accepting the clients' old keys.
    presentIn(cluster, "refusesForGood", leaving),
    // Copy the records of the leaving replicas now, because nobody can ask them later. If they are down, their newest records are lost.
    collectParts(cluster, { wanted: ["trace", "recording", "evidence"], replicas: leaving, timeoutMs: COLLECT_MS_MAX }),
  ]);
  const waiting = ready.filter((host) => !hosts.includes(host)).map(({ key }) => key);
  const next = await orderChange(dir, config, {
    ...(await planChange(dir, config, change, { ...present, hosts })),
    endedClients: clientsToEnd(dir, waiting),
  });
  adoptInHostFolders(dir, next);
  return next;
}

/** What the help of all commands that change the members says. */
export const ABOUT_CHANGE = [
  "The cluster keeps running. Clients notice a short pause, and no request is lost or repeated. Sequence numbers continue, and so do programs that use bft-cli/client or bft gateway. docs/members.md explains what happens.",
  "First restart replicas that are down. The change needs a quorum of the old replicas. If the new cluster tolerates f faults, at least f+1 of these must stay. The command makes a large change in several steps, so that enough replicas always have the data. Until the new replicas have caught up, the cluster tolerates fewer faults.",
  "A program that was not connected during the change asks the old replicas where the cluster is now. So until every program has connected again, at most f of the old replicas may lie. This includes removed ones.",
  "With --json: {clusterId, after, faults, replicas: [{id, host, port, publicKey}], added: [ids], removed: [ids]}. `after` is the last sequence number before the change.",
] as const;
