import { isSteered, type Plan } from "./plan.js";

/** A stall runs until its time is up. So a long limit is cut to this share, but not below so many status intervals. */
const BRIEF = { share: 1 / 12, intervals: 100, blockIntervals: 4 };

/** For trying changes to a stall that is confirmed. A stall within this limit proves nothing by itself. */
export function withBriefLimit(plan: Plan): Plan {
  return cutLimit(plan, BRIEF.intervals);
}

/**
 * The same for a program, whose status interval lasts several timeouts. It sends no status, and gets the blocks that it
 * lacks one interval after the faults. Symptoms depend on the limit, so the ids of findings must not use this one.
 */
export function withBriefProgramLimit(plan: Plan): Plan {
  return cutLimit(plan, BRIEF.blockIntervals);
}

function cutLimit(plan: Plan, statusIntervals: number): Plan {
  if (plan.heal.withinMs === undefined) return { ...plan, heal: { ...plan.heal, isHasty: true } };
  const leastMs = Math.max(statusIntervals * plan.settings.statusIntervalMs, BRIEF.intervals * plan.network.delayMsMax);
  const withinMs = Math.max(BRIEF.share * plan.heal.withinMs, leastMs);
  return isSteered(plan) || withinMs > plan.heal.withinMs / 2 ? plan : { ...plan, heal: { ...plan.heal, withinMs } };
}
