import { isObject, mapFields } from "../../base/collections.ts";
import { isNatural } from "../../base/ids.ts";
import { byzantineQuorums, type QuorumSystem } from "../../base/quorum.ts";
import { whyNotStakes } from "../../base/stake-lists.ts";
import { totalStake } from "../../base/stakes.ts";
import type { CertificateRule, Protocol, StakeShares } from "./interface.ts";

/** What follows from `crashes`, or from percentages in `stakes`. All numbers are amounts of stake. */
export interface Budgets {
  replicasFor(faults: number): number;
  /** c: what can be down for good, besides f. */
  crashesIn(total: number, faults: number): number;
  /** f, if the protocol accepts stakes. */
  readonly faultyStake?: (stakes: readonly number[]) => number;
}

/** Below 4%, even one liar needs more replicas than a cluster can have. */
const LIARS_PERCENT = { min: 4, max: 33 };

/**
 * Null if the file has only the usual f.
 * @throws RangeError if the declaration is invalid
 */
export function budgetsOf(file: Protocol): Budgets | null {
  const { crashes, replicas, stakes, tolerates, certificates } = file;
  // Older modules can have another value here, which has no effect.
  if (typeof crashes !== "function") return hasShares(stakes) ? budgetsByStake(stakes) : null;
  if (tolerates !== "lies" || certificates === undefined)
    throw new RangeError(
      '"crashes" counts replicas that are down besides the liars, so it needs tolerates: "lies", and certificates',
    );
  if (stakes === true || hasShares(stakes))
    throw new RangeError('"crashes" counts replicas; with stakes, write percentages instead: stakes: { liars: 20, crashes: 20 }');
  if (typeof replicas !== "function")
    throw new RangeError(
      `"crashes" needs "replicas" with n >= 3f+2c+1, such as: replicas: (f) => 5 * f + 1 for crashes: (f) => f`,
    );
  return {
    replicasFor: replicas,
    crashesIn(_total, faults) {
      const count = crashes(faults);
      if (!isNatural(count)) throw new RangeError(`crashes(${faults}) must return a whole number from 0, not ${count}`);
      return count;
    },
  };
}

/** Older modules can have another object in `stakes`, which has no effect. */
export function hasShares(stakes: unknown): stakes is StakeShares {
  return isObject(stakes) && ("liars" in stakes || "crashes" in stakes);
}

function budgetsByStake({ liars, crashes = 0, ...others }: StakeShares): Budgets {
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw new RangeError(`stakes has a field "${unknown}", but takes only "liars" and "crashes"`);
  const { min, max } = LIARS_PERCENT;
  if (!isNatural(liars) || liars < min || liars > max)
    throw new RangeError(`stakes.liars must be a whole percentage from ${min} to ${max}, not ${JSON.stringify(liars)}`);
  const room = Math.floor((100 - 3 * liars) / 2);
  if (!isNatural(crashes) || crashes > room)
    throw new RangeError(
      `beside ${liars}% of liars, stakes.crashes must be a whole percentage from 0 to ${room}, not ${JSON.stringify(crashes)}, because checkpoints need a quorum`,
    );
  // A total times a percentage can exceed 2^53.
  const hundredfold = (total: number, percent: number) => BigInt(total) * BigInt(percent);
  return {
    replicasFor: (faults) => Math.floor((100 * faults) / liars) + 1,
    crashesIn: (total) => Number(hundredfold(total, crashes) / 100n),
    faultyStake: (stakes) => Number((hundredfold(totalStake({ replicas: stakes.length, stakes }), liars) - 1n) / 100n),
  };
}

/** @throws RangeError if the stakes are invalid, or if the replicas that are sure to vote are no quorum */
export function quorumsWithin(budgets: Budgets, replicas: number, faults: number, stakes?: readonly number[]): QuorumSystem {
  const why = stakes === undefined ? null : whyNotTheseStakes(budgets, replicas, faults, stakes);
  if (why !== null) throw new RangeError(why);
  const total = totalStake({ replicas, stakes });
  const crashes = budgets.crashesIn(total, faults);
  const fewest = 3 * faults + 2 * crashes + 1;
  if (total < fewest)
    throw new RangeError(
      `with f = ${faults} and c = ${crashes}, checkpoints need 3f+2c+1 = ${fewest} replicas, not ${total}; raise "replicas", or lower "crashes"`,
    );
  return { ...byzantineQuorums(total, faults), replicas, crashes, ...(stakes !== undefined && { stakes }) };
}

function whyNotTheseStakes({ faultyStake }: Budgets, replicas: number, faults: number, stakes: readonly number[]): string | null {
  const why = whyNotStakes(stakes);
  if (why !== null) return why;
  if (faultyStake === undefined) return "it does not declare that it accepts stakes";
  const most = faultyStake(stakes);
  if (stakes.every((stake) => stake > most))
    return `with the stakes ${stakes}, liars can hold at most ${most}, so no replica can lie; add replicas, or a smaller stake`;
  if (replicas === stakes.length && faults === most) return null;
  return `the stakes ${stakes} mean ${stakes.length} replicas and f = ${most}, not ${replicas} and f = ${faults}`;
}

/** The same file, whose `votes` get c from n and f. So whoever asks for the size of a certificate needn't know c. */
export function withCrashesInVotes(file: Protocol, budgets: Budgets): Protocol {
  function counting(rule: CertificateRule): CertificateRule {
    const votes = rule?.votes;
    if (typeof votes !== "function") return rule;
    return { ...rule, votes: (cluster) => votes({ ...cluster, crashes: budgets.crashesIn(cluster.replicas, cluster.faults) }) };
  }
  if (!isObject(file.certificates)) return file;
  // The simulator's copy of a module inherits fields, which must stay.
  return Object.create(file, Object.getOwnPropertyDescriptors({ certificates: mapFields(file.certificates, counting) }));
}
