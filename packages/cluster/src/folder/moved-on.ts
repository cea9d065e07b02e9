import { setTimeout } from "node:timers/promises";
import { type QuorumSystem, range, stakeOf } from "@bft/core";

/** "moved" means that the replica belongs to another cluster, which can also be an earlier one. */
export type Answer = "member" | "moved" | "none";

/**
 * How long the others get after a member has answered. In an outage, each command waits this long for silent hosts.
 * If slower hosts have moved, a later command follows them.
 */
const GRACE_MS = 2_000;

/**
 * Whether it is worth asking for a successor of the cluster, which still needs its proof.
 * A replaced replica answers as a member for a moment after the change, and a liar can join it.
 */
export function hasMovedOn(
  system: QuorumSystem,
  ask: (id: number) => Promise<Answer>,
  grace: () => Promise<void> = () => setTimeout(GRACE_MS, undefined, { ref: false }),
): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const stake: Record<Answer, number> = { member: 0, moved: 0, none: 0 };
    const guess = () => resolve(stake.moved > 0 && stake.moved >= stake.member);
    const answers = range(system.replicas).map(async (id) => {
      const answer = await ask(id);
      stake[answer] += stakeOf(system, [id]);
      if (stake.member >= system.quorum) resolve(false);
      else if (stake.moved > system.faults) resolve(true);
      else if (answer === "member") void grace().then(guess);
    });
    Promise.all(answers).then(guess, reject);
  });
}
