import { mostFaulty } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import type { Pins, Plan } from "@bft/sim";
import type { Idea } from "../tuning/ideas.ts";
import type { ErrorListener } from "./errors.ts";
import type { Route } from "./finding.ts";
import type { JudgingShare } from "./judging-share.ts";
import { planFor } from "./plan.ts";
import type { Repeats } from "./repeats.ts";
import type { StallShare } from "./stall-share.ts";

/** What all searches that sample are told. */
export interface SampleOptions {
  readonly seed: number;
  /** By default f, or none if the protocol tolerates only crashes. Some runs have no liars anyway. */
  readonly liars?: number | undefined;
  /** The most correct replicas that stop for good or lose their disks. By default f+c, less the liars. */
  readonly crashes?: number | undefined;
  /** Whether the search may also try a higher f. */
  readonly mayGrow?: boolean | undefined;
  /** The search view by view begins near these routes. If this is set, it draws other runs, and findings get routes. */
  readonly leads?: readonly Route[];
  /** Set if the search goes on after its findings. */
  readonly repeats?: Repeats;
  readonly stalls?: StallShare;
  readonly judging?: JudgingShare | undefined;
  /** Gets each run that looked wrong, but in which the simulator has found no violation. */
  readonly onUnconfirmed?: (plan: Plan, suspicion: string) => void;
  /** If set, an error ends only the search that has thrown it, and the others go on. */
  readonly onError?: ErrorListener | undefined;
  /** For measurements. */
  readonly withoutIdeas?: readonly Idea[] | undefined;
}

/** The faults that the user's options allow in the smallest cluster. */
export interface Allowed {
  readonly liars: number;
  /** The most correct replicas that stop for good or lose their disks, as far as f+c leaves room for them. */
  readonly crashes: number;
  readonly mayGrow: boolean;
  /** With more than f liars, no protocol promises progress. */
  readonly checksLiveness: boolean;
}

/** @throws RangeError if the options are invalid */
export function allowedBy(pins: Pins, options: SampleOptions): Allowed {
  const plan = planFor(pins, []);
  const faults = mostFaulty(plan);
  const {
    liars = protocolNamed(plan.protocol).toleratesLies ? faults : 0,
    crashes = Number.POSITIVE_INFINITY,
    mayGrow = false,
  } = options;
  return { liars, crashes, mayGrow, checksLiveness: liars <= faults && pins.without?.includes("liveness") !== true };
}
