import { distinct } from "@bft/core";
import type { Action, Plan } from "../plan/plan.ts";

// A program's run is slow, and its script can have a thousand lines. These changes remove many of them at once.

type Best = { readonly plan: Plan };
type ByRound = Extract<Action, { readonly height: number }>;

export function isByRound(action: Action): action is ByRound {
  return "height" in action;
}

const roundOf = (action: ByRound) => `${action.height} ${action.kind === "hold" ? action.attempt : action.round}`;

/** The ways to group the lines of a script, the coarsest first. A line without a group stays. */
export const GROUPINGS: readonly ((action: Action) => string | null)[] = [
  (action) => (isByRound(action) ? `${action.height}` : null),
  (action) => ("client" in action ? `client ${action.client}` : action.kind === "restart" ? "crash" : action.kind),
  (action) => (isByRound(action) ? roundOf(action) : null),
  (action) => (isByRound(action) ? `${roundOf(action)} ${action.message}` : null),
];

/** After so many steps of a binary search, the end of the faults is exact enough. */
const HALVINGS = 5;

/** What happens at the end of the faults, such as liars that fall silent, moves with that end. */
export function endingAt({ actions, heal }: Plan, at: number): Pick<Plan, "actions" | "heal"> {
  const moved = actions.map((action) => (action.at === heal.at ? { ...action, at } : action));
  return { actions: moved.filter((action) => action.at <= at), heal: { ...heal, at } };
}

/** Ends the faults earlier. */
export function* earlierEnd(best: Best): Iterable<Partial<Plan>> {
  let tooEarly = 0;
  for (let step = 0; step < HALVINGS; step++) {
    const before = best.plan;
    const at = Math.ceil((tooEarly + before.heal.at) / 2);
    yield endingAt(before, at);
    if (best.plan === before) tooEarly = at;
  }
}

/** Moves the faults to the lowest heights that have the same leaders, if these take turns. */
export function* lowerHeights({ plan }: Best): Iterable<Partial<Plan>> {
  const { actions, replicas } = plan;
  const lowest = Math.min(...distinct(actions.filter(isByRound).map(({ height }) => height)));
  const shift = Math.floor((lowest - 1) / replicas) * replicas;
  if (Number.isFinite(shift) && shift > 0)
    yield { actions: actions.map((action) => (isByRound(action) ? { ...action, height: action.height - shift } : action)) };
}
