import { idsOf } from "@bft/basics/format";
import { idsIn, parseReplicaId } from "@bft/cluster/folder/cluster";
import type { Observation } from "@bft/cluster/model/model";
import type { RunningCluster } from "@bft/cluster/running/interface";

const LEADER = /^(primary|leader|proposer)$/i;
const NOUN = /^(replica|node)s?$/i;

/** Says whether a command has anything to do for a replica. */
export type Meant = (replica: Observation) => boolean;

/**
 * Like `idsIn`, but `primary` or `leader` stands for the replica that leads now, and `all` for those that are meant.
 * People also type `replica 0`.
 */
export async function replicasIn(
  words: string | readonly string[],
  cluster: RunningCluster,
  isMeant?: Meant,
): Promise<readonly number[]> {
  const typed = [words].flat();
  const names = (typed.length > 1 && NOUN.test(typed[0] ?? "") ? typed.slice(1) : typed).join().split(",");
  if (names.some((name) => name.trim().toLowerCase() === "all")) return allOf(cluster, isMeant);
  return idsIn(await withLeader(names, cluster), cluster.config);
}

/** Reads an argument that names exactly one replica. */
export async function replicaIn(word: string, cluster: RunningCluster): Promise<number> {
  return isLeader(word) ? cluster.leader() : parseReplicaId(word, cluster.config);
}

/** Replaces `primary` by the leader's id in groups such as `primary,1`. */
export async function withLeader(groups: readonly string[], cluster: RunningCluster): Promise<readonly string[]> {
  const names = groups.map((group) => group.split(","));
  if (!names.flat().some(isLeader)) return groups;
  const leader = await cluster.leader();
  return names.map((group) => group.map((name) => (isLeader(name) ? leader : name)).join());
}

function isLeader(name: string): boolean {
  return LEADER.test(name.trim());
}

/** If the command has nothing to do for any replica, it gets all of them, and refuses the first in its own words. */
async function allOf(cluster: RunningCluster, isMeant?: Meant): Promise<readonly number[]> {
  const meant = isMeant === undefined ? [] : (await cluster.look()).replicas.filter(isMeant);
  return idsOf(meant.length > 0 ? meant : cluster.config.replicas);
}
