import { distinct, objectOf, sum } from "@bft/core";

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
  /** By fault, why it was not drawn, or was refused. */
  readonly whyNot: Readonly<Record<string, string>>;
  /** Only if power failures have spared files. A star stands for a number. */
  readonly spared?: readonly string[] | undefined;
  /** What `bft scenario run` needs to play a finding. */
  readonly scenarioFlags: string;
}

export function addedUp(parts: readonly LiveCounts[]): LiveCounts {
  const total = (name: Exclude<keyof LiveCounts, "faults">) => sum(parts, (part) => part[name]);
  const names = distinct(parts.flatMap(({ faults }) => Object.keys(faults)));
  return {
    episodes: total("episodes"),
    withDown: total("withDown"),
    requests: total("requests"),
    failedRequests: total("failedRequests"),
    queries: total("queries"),
    discardedBytes: total("discardedBytes"),
    faults: objectOf(names, (name) => sum(parts, ({ faults }) => faults[name] ?? 0)),
  };
}

export function combinedLive(parts: readonly LiveCoverage[]): LiveCoverage | undefined {
  const [first] = parts;
  const whyNot = Object.fromEntries(parts.flatMap((part) => Object.entries(part.whyNot)));
  const spared = distinct(parts.flatMap((part) => part.spared ?? []));
  return first && { ...first, ...addedUp(parts), whyNot, ...(spared.length > 0 && { spared }) };
}
