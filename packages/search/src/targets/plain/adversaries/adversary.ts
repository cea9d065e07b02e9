import type { Try } from "../../../driver/contract.ts";
import type { FieldCounts } from "../../../driver/field-counts.ts";
import type { Finding } from "../../../driver/finding.ts";
import type { Allowed } from "../../../driver/options.ts";
import type { Shares } from "../../../tuning/driver.ts";
import type { Tuning } from "../../../tuning/table.ts";
import type { Snapshot } from "../cluster.ts";
import type { Judge } from "../judge.ts";
import type { Clusters } from "../variants.ts";

/**
 * One way to attack a cluster. The search calls it for one *try* at a time: it gets a saved state of the cluster, plays
 * a few views from there, and reports what it has reached. It must draw all its choices from `attempt.random`, because
 * a later search repeats a try from its seed.
 */
export interface Adversary {
  /** Saved findings have this name in their routes, so it must not change. */
  readonly name: string;
  /** Its share of the work, for each kind of state from which its tries begin. The shares of all add up to about 20. */
  readonly shares: Shares;
  /** Whether it can play from this state. */
  applies(state: Snapshot): boolean;
  /** Whether it takes over a try that the schedule has given to the adversary `scheduled`. */
  claims?(state: Snapshot, scheduled: string): boolean;
  /** Returns a violation that the simulator has confirmed, or null. */
  play(state: Snapshot, attempt: PlainTry): Finding | null;
}

/** One try of an adversary. */
export interface PlainTry extends Try<Snapshot> {
  /** True if nothing has happened yet at the height that the try attacks. */
  readonly isNew: boolean;
}

/** What the adversaries of one search share. */
export interface Arena {
  readonly clusters: Clusters;
  /** The faults that the user allows. */
  readonly allowed: Allowed;
  readonly tuning: Tuning;
  /** Lets the simulator repeat a run that looks wrong. */
  readonly judge: Judge;
  /** The lies about each field of the protocol's messages, for the verdict. */
  readonly fields: FieldCounts;
}

/** Returns null if the adversary has no part in this search. */
export type AdversaryFactory = (arena: Arena) => Adversary | null;

/** Whether the network has become timely (GST), so that messages arrive before timers fire. */
export function isTimely({ synchrony }: Snapshot): boolean {
  return synchrony !== null;
}

/** Whether anything can still happen: the network isn't timely, and the run isn't cut down to one decision. */
export function isOrdinary(state: Snapshot): boolean {
  return !isTimely(state) && state.isRewound !== true;
}
