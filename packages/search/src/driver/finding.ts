import type { TraceEvent } from "@bft/core";
import type { Violation } from "@bft/observe";
import type { Pausable, Plan, SimulationPause } from "@bft/sim";
import { judged, judging } from "./referee.ts";

/** A run in which the ordinary simulator has seen a rule break. */
export interface Finding {
  readonly plan: Plan;
  readonly violation: Violation;
  /** Set by a search view by view of `bft test`. */
  readonly route?: Route | undefined;
}

/** A pause outside of the simulator has no run. */
export type ConfirmationPause = SimulationPause | null | undefined;

/** The simulator's work on a run, with pauses. */
export type Confirmation = Pausable<Finding | null, ConfirmationPause>;

export function failing(plan: Plan, onEvent: ((event: TraceEvent) => void) | null = null): Finding | null {
  const { violation } = judged(plan, onEvent);
  return violation && { plan, violation };
}

/** Like `failing`, with pauses. */
export function* findingIn(plan: Plan): Pausable<Finding | null, SimulationPause> {
  const { violation } = yield* judging(plan);
  return violation && { plan, violation };
}

/** One try: its seed, and its rates, which are a member of the swarm with the seed `swarm`. */
export interface Move {
  readonly seed: number;
  readonly swarm: number;
  readonly rates: number;
  readonly seeksLivelock: boolean;
  readonly adversary?: string | undefined;
  /** From which of the previous try's states this one goes on. */
  readonly from: number;
}

/** The tries that have led to a state. They name no message, so they give a valid run of a changed protocol, too. */
export type Route = Readonly<{ variant: string; moves: readonly Move[] }>;
