import type { Classic, ClassicReplica } from "./interface.ts";

/** All that the rules of a replica can reach, as texts. Rules with equal snapshots act the same from then on. */
export interface Snapshot {
  /** The first variable is the memory. */
  readonly contents: readonly string[];
  /** Such as `decision (mine.js:12:9)`. */
  readonly names: readonly string[];
}

/** The rules of one call of `start`. */
export interface InspectedRules {
  readonly rules: ReturnType<Classic["start"]>;
  snapshot(memory: object | null): Snapshot;
}

/** A classic whose loader can look into its variables. */
export interface Inspectable extends Classic {
  startInspected(replica: ClassicReplica): InspectedRules;
  /** A use of state that no snapshot shows, such as `Math.random (mine.js:3:7)`. */
  readonly outsideUse: string | null;
  /** A built-in object, such as `Math`, in which the file has put data. All replicas and all runs share that. */
  changedBuiltIn(): string | null;
}

export function isInspectable(classic: Classic): classic is Inspectable {
  return "startInspected" in classic;
}

/** The same protocol with other rules. A user's classic inherits its fields, so a spread would lose them. */
export function withStart(classic: Classic, start: Classic["start"]): Classic {
  return Object.create(classic, { start: { value: start } });
}
