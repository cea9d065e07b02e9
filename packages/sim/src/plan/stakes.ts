import type { Random } from "@bft/basics/random";
import { fittingIn, mostFaulty, range, type Staked, stakeOf, stakeOfOne, without } from "@bft/core";
import type { Ids, Plan } from "./plan.ts";

type Cluster = Pick<Plan, "replicas" | "faults" | "stakes">;

/**
 * The totals leave each remainder if divided by three. In each list, some liars hold exactly f, and the others split
 * into halves that differ by at most 1. So a quorum that is unsafe by a single unit lets both halves decide. In the
 * first and the last list, half of the replicas can lie.
 */
const UNEVEN = [
  [4, 3, 2, 1],
  [1, 2, 2, 3],
  [3, 1, 1, 4],
];

/** The stakes that the searches try, for at least four replicas. */
export function unevenStakes(replicas: number): readonly (readonly number[])[] {
  return UNEVEN.map((stakes) => range(replicas).map((id) => stakes[id] ?? 3));
}

/** The stake of the `nth` of `count` replicas, in the shapes that chains have. */
const SHAPES: Readonly<Record<string, (random: Random, nth: number, count: number) => number>> = {
  /** Faulty replicas often hold exactly f. */
  "few units": (random) => 1 + random.below(4),
  /** Most replicas can be faulty at once. */
  "many small ones": (random, nth, count) => (nth < Math.max(2, count / 3) ? 1_000 : 1 + random.below(9)),
  /** The large one can be needed for each quorum, or be a quorum alone. */
  "one large one": (random, nth, count) => (nth === 0 ? random.pick([2 + random.below(3 * count), 1_000]) : 1),
  "a long tail": (random, nth) => Math.ceil((500_000 + random.below(500_000)) / (nth + 1)),
};

/** Stakes of any shape, in any order. */
export function drawStakes(random: Random, count: number): readonly number[] {
  const shape = random.pick(Object.values(SHAPES));
  return random.sample(range(count), count).map((nth) => shape(random, nth, count));
}

/** Up to `count` of these replicas, which together hold at most the stake `most`. */
export function sampleWithin(random: Random, cluster: Staked, ids: Ids, most: number, count = most): number[] {
  if (cluster.stakes === undefined) return random.sample(ids, Math.min(count, most));
  return fittingIn(cluster, random.sample(ids, ids.length), most).slice(0, count);
}

/** Exactly `count` replicas. If so many can hold at most f, they do. */
export function sampleLiars(random: Random, cluster: Cluster, count: number): number[] {
  const ids = range(cluster.replicas);
  if (cluster.stakes === undefined || count > mostFaulty(cluster)) return random.sample(ids, count);
  const lightestFirst = ids.toSorted((a, b) => stakeOfOne(cluster, a) - stakeOfOne(cluster, b));
  const liars: number[] = [];
  const leavesRoom = (id: number) =>
    stakeOf(cluster, [...liars, id, ...without(lightestFirst, ...liars, id)].slice(0, count)) <= cluster.faults;
  while (liars.length < count) liars.push(random.pick(without(ids, ...liars).filter(leavesRoom)));
  return liars;
}

/**
 * Whether a search with `count` liars should try these. With stakes, they hold at most f, and can be fewer if no
 * further one fits. But if no `count` replicas hold so little, the user wants to see too many liars.
 */
export function areLiarsToTry(cluster: Cluster, liars: Ids, count: number): boolean {
  if (cluster.stakes === undefined || count > mostFaulty(cluster)) return liars.length === count;
  const room = cluster.faults - stakeOf(cluster, liars);
  if (room < 0 || liars.length > count) return false;
  return liars.length === count || cluster.stakes.every((stake, id) => stake > room || liars.includes(id));
}
