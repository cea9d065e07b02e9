import type { TraceEvent } from "@bft/core";
import type { Violation } from "@bft/observe";
import { type Plan, simulate } from "@bft/sim";
import type { Route } from "./corpus.js";

/** A run in which the ordinary simulator has seen a rule break. */
export interface Finding {
  readonly plan: Plan;
  readonly violation: Violation;
  /** For a stall: two views in which the replicas remember the same, apart from the numbers of views. */
  readonly cycle: Readonly<{ from: number; to: number }> | null;
  /** Set by a search view by view that has a corpus. */
  readonly route?: Route | undefined;
}

export function failing(plan: Plan, onEvent: ((event: TraceEvent) => void) | null = null): Finding | null {
  const { violation } = simulate(plan, onEvent);
  return violation && { plan, violation, cycle: null };
}
