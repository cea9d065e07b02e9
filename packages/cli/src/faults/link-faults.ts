import { ascending } from "@bft/core";
import type { LinkImpairment } from "@bft/net";
import {
  AdminClient,
  accessTo,
  type ClusterConfig,
  ClusterError,
  type LinkChange,
  NotOperatorError,
  replicaProcess,
  UnreachableError,
} from "@bft/replica";
import { allGroups } from "@bft/sim/faults";
import { type Cluster, groupOf, parseReplicaId, refuseIfStopped } from "../cluster/cluster.js";
import { CliError, misuse } from "../command-line/errors.js";
import { idsOf } from "../terminal/text.js";

export type Links = readonly Readonly<Record<"from" | "to", number>>[];

export type PartitionPlan = ReturnType<typeof planPartition>;

export function planPartition(texts: readonly string[], oneWay: boolean, config: ClusterConfig) {
  const named = texts.map((text) => groupOf(text, config));
  const all = named.flat();
  const twice = all.find((id, index) => all.indexOf(id) !== index);
  if (twice !== undefined) throw misuse(`replica ${twice} is named twice; a replica can be in only one group`);
  if (oneWay && named.length > 2)
    throw misuse("--one-way takes only two groups: the senders, and the replicas that do not hear them");
  const groups = allGroups(named, config.replicas.length, oneWay);
  if (groups.length < 2)
    throw misuse(
      "all replicas are in one group, so there is nothing to cut; name two groups, or remove a partition with: bft heal",
    );
  const notNamed = idsOf(config.replicas).filter((id) => !all.includes(id));
  const cuts = (oneWay ? groups.slice(0, 1) : groups).flatMap((senders) =>
    groups.filter((group) => group !== senders).flatMap((receivers) => linksBetween(senders, receivers, true)),
  );
  return { groups, notNamed, oneWay, cuts };
}

export function directionsOf(from: string, to: string, oneWay: boolean, config: ClusterConfig): Links {
  const [a, b] = [parseReplicaId(from, config), parseReplicaId(to, config)];
  if (a === b) throw new CliError("no-link", `replica ${a} has no link to itself; name two replicas`, 2);
  return linksBetween([a], [b], oneWay);
}

export function linksBetween(from: readonly number[], to: readonly number[], oneWay: boolean): Links {
  const links = from.flatMap((a) => to.filter((b) => b !== a).map((b) => ({ from: a, to: b })));
  return oneWay ? links : [...links, ...linksBetween(to, from, true)];
}

/** Cuts exactly the links in the plan, and restores all others. */
export async function partition(cluster: Cluster, { cuts }: PartitionPlan): Promise<LinkChangeResult> {
  refuseIfStopped(cluster);
  return changeLinks(cluster, cuts, (towards) => ({ kind: "cut", towards }), idsOf(cluster.config.replicas));
}

/** Replaces earlier impairments of these links. A link that was cut stays cut, unless `impairment` is null. */
export async function impair(cluster: Cluster, links: Links, impairment: LinkImpairment | null): Promise<LinkChangeResult> {
  if (impairment !== null) {
    refuseIfStopped(cluster);
    return changeLinks(cluster, links, (towards) => ({ kind: "impair", towards, impairment }));
  }
  const result = await changeLinks(cluster, links, (towards) => ({ kind: "clear", towards }));
  // A replica that is down need not be told, because its link faults ended with its process.
  return { ...result, done: result.notTold.every(({ state }) => state === "down") };
}

export function heal(cluster: Cluster): Promise<LinkChangeResult> {
  const ids = idsOf(cluster.config.replicas);
  return impair(cluster, linksBetween(ids, ids, true), null);
}

export type LinkChangeResult = Awaited<ReturnType<typeof changeLinks>>;

/** Each replica applies the faults of its own outgoing links. */
async function changeLinks(
  cluster: Cluster,
  links: Links,
  change: (towards: number[]) => LinkChange,
  senders: readonly number[] = ascending(new Set(links.map(({ from }) => from))),
) {
  const { dir, config } = cluster;
  const foreign = senders.find((id) => accessTo(dir, config, id) === "none");
  if (foreign !== undefined) throw new NotOperatorError(foreign);
  const outcomes = await Promise.all(
    senders.map(async (replica) => {
      const towards = links.filter(({ from }) => from === replica).map(({ to }) => to);
      return { replica, state: await applyChange(dir, replica, change(towards)) };
    }),
  );
  const told = idsOf(outcomes.filter(({ state }) => state === null));
  const isBack = (link: Links[number]) => links.some(({ from, to }) => from === link.to && to === link.from);
  return {
    told,
    notTold: outcomes.flatMap(({ replica, state }) => (state === null ? [] : [{ replica, state }])),
    /** A change to both directions of a link counts as done if at least one direction has changed. */
    done: links.every((link) => told.includes(link.from) || (isBack(link) && told.includes(link.to))),
  };
}

/** `unknown`: the replica runs on another machine and does not answer. */
type UnreachableState = "down" | "paused" | "silent" | "unknown";

async function applyChange(dir: string, id: number, change: LinkChange): Promise<UnreachableState | null> {
  if (replicaProcess(dir, id)?.state === "paused") return "paused";
  try {
    await AdminClient.use(dir, id, (admin) => admin.ask("link", { change }));
    return null;
  } catch (error) {
    if (error instanceof UnreachableError) return "unknown";
    if (error instanceof ClusterError && error.code === "not-running") return "down";
    if (error instanceof ClusterError && error.code === "no-answer") return "silent";
    throw error;
  }
}
