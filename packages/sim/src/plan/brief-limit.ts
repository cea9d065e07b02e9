import { isSteered, type Plan } from "./plan.ts";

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

/** The shortest limit: a share of the real one, but as long as the faults, and a few retries of a client. */
const SHORT = { share: 1 / 64, retries: 3 };

/** How long a program must be stuck after the faults to look stalled. In a search's run, that is 10 to 22 timeouts. */
export function shortLimitMs({ heal, settings, network }: Plan): number {
  return Math.max(
    SHORT.share * (heal.withinMs ?? 0),
    heal.at,
    // A replica that is behind gets its blocks one status interval after the faults.
    settings.statusIntervalMs + SHORT.retries * settings.clientRetryMs,
    BRIEF.intervals * network.delayMsMax,
  );
}

/** For the many runs that simplify a program's stall. A slow recovery misses this limit, too. */
export function withShortLimit(plan: Plan): Plan {
  const withinMs = shortLimitMs(plan);
  const savesTime = withinMs < (plan.heal.withinMs ?? 0) / 2;
  return savesTime && !isSteered(plan) ? { ...plan, heal: { ...plan.heal, withinMs } } : plan;
}

function cutLimit(plan: Plan, statusIntervals: number): Plan {
  if (plan.heal.withinMs === undefined) return { ...plan, heal: { ...plan.heal, isHasty: true } };
  const leastMs = Math.max(statusIntervals * plan.settings.statusIntervalMs, BRIEF.intervals * plan.network.delayMsMax);
  const withinMs = Math.max(BRIEF.share * plan.heal.withinMs, leastMs);
  return isSteered(plan) || withinMs > plan.heal.withinMs / 2 ? plan : { ...plan, heal: { ...plan.heal, withinMs } };
}
