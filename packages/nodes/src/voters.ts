import { type QuorumSystem, range, type Staked, stakeOf, stakeOfOne, sum, totalStake } from "@bft/core";
import type { NodeSystem, Voter } from "./interface.ts";

/**
 * The quorums of the voters that a node names now. Voters that are none of our replicas share one more stake, after
 * those of the replicas. If all replicas still have their first shares, the result is `first`.
 */
export function quorumsOfVoters(voters: readonly Voter[], first: QuorumSystem, tolerates: NodeSystem["tolerates"]): QuorumSystem {
  const heldBy = (id: number | null) => sum(voters, ({ replica, stake }) => (replica === id ? stake : 0));
  const ours = range(first.replicas).map(heldBy);
  const stakes = heldBy(null) > 0 ? [...ours, heldBy(null)] : ours;
  const total = sum(stakes, Number);
  if (ours.every((stake, id) => stake * totalStake(first) === stakeOfOne(first, id) * total)) return first;
  const faults = Math.floor((total - 1) / (tolerates === "lies" ? 3 : 2));
  return { replicas: first.replicas, stakes, faults, quorum: total - faults, weakQuorum: tolerates === "lies" ? faults + 1 : 1 };
}

/** The stake of these replicas, and of all voters that are none of our `replicas`, because those never vote. */
export function missingStake(system: Staked, replicas: number, ids: Iterable<number>): number {
  return stakeOf(system, ids) + (system.stakes?.[replicas] ?? 0);
}
