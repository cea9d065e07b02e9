import { itemAtStake, totalStake } from "../../base/stakes.ts";

/**
 * Returns the midpoint of the replicas' `times`, or null if there are fewer than 2f+1.
 * The f lowest and the f highest can be lies, so they don't count (Welch, Lynch '88).
 * Each replica repeatedly adopts the result, so the times of correct replicas converge.
 * @param stakes the stake behind each of the `times`
 */
export function agreedTime(times: readonly number[], faults: number, stakes?: readonly number[]): number | null {
  if (totalStake({ replicas: times.length, stakes }) <= 2 * faults) return null;
  const sorted = [...times.entries()].sort(([, a], [, b]) => a - b);
  const firstSure = (order: typeof sorted) => itemAtStake({ stakes }, order, faults, ([index]) => index)?.[1] as number;
  return (firstSure(sorted) + firstSure(sorted.toReversed())) / 2;
}
