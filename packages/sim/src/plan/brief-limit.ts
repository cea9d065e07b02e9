import { isSteered, type Plan } from "./plan.js";

/** A stall runs until its time is up. So a long limit is cut to this share, but not below so many status intervals. */
const BRIEF = { share: 1 / 12, intervals: 100 };

/** For trying changes to a stall that is confirmed. A stall within this limit proves nothing by itself. */
export function withBriefLimit(plan: Plan): Plan {
  if (plan.heal.withinMs === undefined) return { ...plan, heal: { ...plan.heal, isHasty: true } };
  const intervalMs = Math.max(plan.settings.statusIntervalMs, plan.network.delayMsMax);
  const withinMs = Math.max(BRIEF.share * plan.heal.withinMs, BRIEF.intervals * intervalMs);
  return isSteered(plan) || withinMs > plan.heal.withinMs / 2 ? plan : { ...plan, heal: { ...plan.heal, withinMs } };
}
