import { moreThanFaulty, mostMissing, type QuorumSystem, votesNeeded } from "../../base/quorum.ts";
import { totalStake } from "../../base/stakes.ts";
import type { RuntimeProtocol } from "./expanded.ts";
import { mustMeet } from "./quorums.ts";

/** An amount of stake for the first and for the second kind of votes in `phases`. Null if no amount does it. */
export type ByPhase = Readonly<{ first: number | null; second: number | null }>;

/** What the votes in `phases` mean in one cluster. */
export interface Thresholds {
  /** So many votes for one batch in one view decide it. */
  readonly decide: ByPhase;
  /** A replica that executes a batch has at least these votes of one kind. Null if it can have another proof. */
  readonly execute: ByPhase | null;
  /** A second vote follows at least so many first ones. */
  readonly agree: number;
  /**
   * True if the file has several paths, and doesn't say which decide. `execute` and `agree` are then only the least.
   */
  readonly isUncertain: boolean;
}

type Cluster = Pick<QuorumSystem, "replicas" | "faults" | "crashes" | "quorum" | "stakes">;

type Declaration = Pick<RuntimeProtocol, "certificates" | "phases" | "paths" | "tolerates">;

const least = (sizes: readonly number[]) => (sizes.length === 0 ? null : Math.min(...sizes));

/** The stake with which a batch gets decided on the easiest declared path. Without `decides`, each is a quorum. */
export interface VotesToDecide {
  /** For the first and for the last kind of votes in `phases`, which can be the same kind. */
  readonly first: number;
  readonly last: number;
  /** With less stake at work, a cluster can't serve. It is at least a quorum, which checkpoints need. */
  readonly voters: number;
}

/** Every screen and report that says whether votes or voters are enough counts against this. */
export function votesToDecide(protocol: Declaration | undefined, cluster: Cluster): VotesToDecide {
  const { quorum } = cluster;
  const { certificates = {}, phases = [], paths = [] } = protocol ?? {};
  // With `fewer`, the proposal counts as its leader's vote, on screens too.
  const sizeOf = (name: string) => votesNeeded({ ...certificates[name], fewer: 0 }, cluster);
  const largestIn = (names: readonly string[]) => Math.max(...names.map(sizeOf));
  const [easiest] = paths.map((path) => path.certificates).sort((a, b) => largestIn(a) - largestIn(b));
  if (easiest === undefined) return { first: quorum, last: quorum, voters: quorum };
  const sure = totalStake(cluster) - mostMissing(cluster);

  function neededOf(kind: string | undefined, path: readonly string[]): number {
    const names = Object.keys(certificates).filter((name) => certificates[name]?.of === kind);
    const deciding = names.filter((name) => path.includes(name));
    if (deciding.length > 0) return largestIn(deciding);
    // These votes only lead to the deciding ones. That takes one of their certificates, but not that of a fast path.
    const smallest = least(names.map(sizeOf).filter((size) => size <= sure));
    return Math.max(quorum, smallest ?? quorum);
  }

  const first = neededOf(phases[1], easiest);
  return { first, last: neededOf(phases.at(-1), easiest), voters: Math.max(quorum, first, largestIn(easiest)) };
}

/** Like `votesToDecide`, but a phase needs less if all of its certificates do, as in a flawed file. */
export function votesAsDeclared(protocol: Declaration | undefined, cluster: Cluster): VotesToDecide {
  const { certificates = {}, phases = [] } = protocol ?? {};
  const { first, last, voters } = votesToDecide(protocol, cluster);
  const lowered = (needed: number, kind: string | undefined) => {
    const rules = Object.values(certificates).filter(({ of }) => of === kind);
    const sizes = rules.map((rule) => votesNeeded({ ...rule, fewer: 0 }, cluster));
    return sizes.length === 0 ? needed : Math.min(needed, Math.max(...sizes));
  };
  return { first: lowered(first, phases[1]), last: lowered(last, phases.at(-1)), voters };
}

export function thresholdsOf(protocol: Declaration, cluster: Cluster): Thresholds {
  const { certificates = {}, phases = [], paths = [] } = protocol;
  const sizesOf = (names: readonly string[], phase: number) =>
    names.flatMap((name) => {
      const rule = certificates[name];
      return rule !== undefined && rule.of === phases[phase] ? votesNeeded(rule, cluster) : [];
    });
  const direct = paths.flatMap(({ certificates: [name, ...others], ancestor, when }) =>
    others.length === 0 && ancestor === 0 && when === undefined ? name : [],
  );
  const [first, second] = [sizesOf(direct, 1), sizesOf(direct, 2)];
  if (first.length + second.length === 0) return guessed(protocol, cluster);
  const decide = { first: least(first), second: least(second) };
  const isComplete = first.length + second.length === paths.length;
  return { decide, execute: isComplete ? decide : null, agree: cluster.quorum, isUncertain: false };
}

/** One path ends with a quorum of second votes. A certificate of more than n-f-c first votes is a fast path. */
function guessed({ certificates = {}, phases = [], paths = [], tolerates }: Declaration, cluster: Cluster): Thresholds {
  const { quorum, faults } = cluster;
  const total = totalStake(cluster);
  const rulesOf = (phase: number) => Object.values(certificates).filter(({ of }) => of === phases[phase]);
  const sizeOf = (rule: (typeof certificates)[string]) => votesNeeded({ ...rule, fewer: 0 }, cluster);
  const fast = rulesOf(1).flatMap((rule) => (sizeOf(rule) > total - mostMissing(cluster) ? votesNeeded(rule, cluster) : []));
  const decide = { first: null, second: quorum };
  const onePath = { decide, execute: { first: least(fast), second: quorum }, agree: quorum, isUncertain: false };
  // The declared proof consists of other votes, or has several parts.
  if (paths.length > 0) return { ...onePath, execute: null };
  const [first, second] = [rulesOf(1).map(sizeOf), rulesOf(2).map(sizeOf)];
  const isQuorum = (size: number) => mustMeet({ total, liars: tolerates === "lies" ? faults : 0 }, size, size);
  const large = [...first, ...second].filter((size) => size > moreThanFaulty(cluster) || isQuorum(size));
  const slow = Math.min(quorum, ...large.filter(isQuorum));
  const guardsFastPath = fast.length > 0 && first.some(isQuorum) && first.some((size) => large.includes(size) && !isQuorum(size));
  if (phases.length !== 3 || (slow === quorum && !guardsFastPath)) return onePath;
  const execute = { first: least(first.filter((size) => size > slow)), second: least(second.filter(isQuorum)) ?? slow };
  return { decide, execute, agree: Math.min(slow, ...large), isUncertain: true };
}
