import type { NamedFault } from "@bft/basics/pass/faults";
import type { Count } from "@bft/basics/pass/requirements";
import { distinct, objectOf, sum } from "@bft/core";

export type Tallies = Readonly<Record<string, number>>;

/** What has happened to real processes. */
export interface LiveCounts {
  /** Only those that have a verdict. */
  readonly episodes: number;
  /** The episodes at whose end some replicas have stayed down. */
  readonly withDown: number;
  readonly requests: number;
  readonly failedRequests: number;
  readonly queries: number;
  /** By all power failures. */
  readonly discardedBytes: number;
  /** How often each fault was caused. */
  readonly faults: Readonly<Record<string, number>>;
}

/** The part of a report that only a test on real processes has. */
export interface LiveCoverage extends LiveCounts {
  /** By fault or lie, why it was not drawn, or was refused. */
  readonly whyNot: Readonly<Record<string, string>>;
  /** Only if flags have asked for faults by name. */
  readonly requested?: readonly string[] | undefined;
  /** Only if power failures have spared files. A star stands for a number. */
  readonly spared?: readonly string[] | undefined;
  /** Only if lies to the application were possible: by lie, how often it had each fate, such as `refused`. */
  readonly lies?: Readonly<Record<string, Tallies>> | undefined;
  /** What `bft scenario run` needs to play a finding. */
  readonly scenarioFlags: string;
}

export function addedUp(parts: readonly LiveCounts[]): LiveCounts {
  const total = (name: Exclude<keyof LiveCounts, "faults">) => sum(parts, (part) => part[name]);
  return {
    episodes: total("episodes"),
    withDown: total("withDown"),
    requests: total("requests"),
    failedRequests: total("failedRequests"),
    queries: total("queries"),
    discardedBytes: total("discardedBytes"),
    faults: sumsOf(parts.map(({ faults }) => faults)),
  };
}

export function sumsOf(parts: readonly Tallies[]): Tallies {
  return objectOf(distinct(parts.flatMap(Object.keys)), (name) => sum(parts, (part) => part[name] ?? 0));
}

export function liesAddedUp(parts: readonly Pick<LiveCoverage, "lies">[]): Readonly<Record<string, Tallies>> {
  const names = distinct(parts.flatMap((part) => Object.keys(part.lies ?? {})));
  return objectOf(names, (name) => sumsOf(parts.map((part) => part.lies?.[name] ?? {})));
}

export function combinedLive(parts: readonly LiveCoverage[]): LiveCoverage | undefined {
  const [first] = parts;
  const whyNot = Object.fromEntries(parts.flatMap((part) => Object.entries(part.whyNot)));
  const spared = distinct(parts.flatMap((part) => part.spared ?? []));
  const lies = liesAddedUp(parts);
  return (
    first && {
      ...first,
      ...addedUp(parts),
      whyNot,
      ...(spared.length > 0 && { spared }),
      ...(Object.keys(lies).length > 0 && { lies }),
    }
  );
}

/** How often each fault was caused that a flag has asked for. A lie is drawn at once, so it never just lacks time. */
export function requestedCounts(
  requested: readonly NamedFault[],
  { faults, whyNot }: Pick<LiveCoverage, "faults" | "whyNot">,
): readonly Count<NamedFault>[] {
  return requested.map((name) => ({
    name,
    seen: faults[name] ?? 0,
    why: whyNot[name] ?? "the budget was too small",
    lacksTime: !(name in whyNot) && name !== "lie" && name !== "app-lie",
  }));
}

/** For the requirement `any-fault`. */
export function anyFaultIn({ faults, whyNot }: Pick<LiveCoverage, "faults" | "whyNot">, allowed: readonly string[]): Count {
  return { seen: sum(Object.values(faults), Number), why: allowed.flatMap((name) => whyNot[name] ?? [])[0] };
}
