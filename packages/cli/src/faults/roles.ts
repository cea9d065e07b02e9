import { CliError } from "@bft/cluster/base/errors";
import { idsOf } from "@bft/cluster/base/text";
import { type AnyCluster, idsIn, isNodes, refuseIfStopped } from "@bft/cluster/folder/cluster";
import { lookAt } from "@bft/cluster/look/look";
import { currentPrimary, type Observation } from "@bft/cluster/model/model";
import { leaderIn } from "@bft/cluster/model/nodes";
import { wordsOf } from "@bft/core/protocols";
import { dirFlag } from "@bft/modules";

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
  cluster: AnyCluster,
  isMeant?: Meant,
): Promise<readonly number[]> {
  const typed = [words].flat();
  const names = (typed.length > 1 && NOUN.test(typed[0] ?? "") ? typed.slice(1) : typed).join().split(",");
  if (names.some((name) => name.trim().toLowerCase() === "all")) return allOf(cluster, isMeant);
  const isLeader = (name: string) => LEADER.test(name.trim());
  if (!names.some(isLeader)) return idsIn(names, cluster.config);
  refuseIfStopped(cluster);
  const { nodes, replicas } = await lookAt(cluster);
  if (nodes?.isRunning && !nodes.hasPositions)
    throw new CliError("no-replica", "the node's file needs position() to tell which replica leads; name a replica by its id");
  const leader = nodes === undefined ? (currentPrimary(replicas)?.id ?? null) : leaderIn(nodes);
  if (leader === null) {
    const primary = isNodes(cluster) ? "known leader" : wordsOf(cluster.config.protocol).primary;
    throw new CliError("no-replica", `no replica is the ${primary} at the moment; see: bft status${dirFlag(cluster.dir)}`);
  }
  return idsIn(
    names.map((name) => (isLeader(name) ? String(leader) : name)),
    cluster.config,
  );
}

/** If the command has nothing to do for any replica, it gets all of them, and refuses the first in its own words. */
async function allOf(cluster: AnyCluster, isMeant?: Meant): Promise<readonly number[]> {
  const meant = isMeant === undefined ? [] : (await lookAt(cluster)).replicas.filter(isMeant);
  return idsOf(meant.length > 0 ? meant : cluster.config.replicas);
}
