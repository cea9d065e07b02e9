import { sha256 } from "@bft/lies";
import type { Violation } from "@bft/observe";
import { shortLimitMs, withShortLimit } from "../plan/brief-limit.ts";
import { outlastsFaults, type Plan } from "../plan/plan.ts";
import { isStallOfProgram } from "../protocols/registry.ts";
import { allPasses, isWithinFaults } from "./passes.ts";
import { hasRandomNetwork, isCarry, scriptedPlans } from "./scripted.ts";
import { viewStartsOf } from "./views.ts";

export interface ShrinkStep {
  readonly candidate: Plan;
  readonly best: Plan;
  /** Smaller than `best`, but so far only stuck for a part of its time limit. */
  readonly unproven?: Plan;
  readonly runs: number;
}

export interface Shrunk {
  readonly plan: Plan;
  readonly violation: Violation;
  readonly runs: number;
  /** False if the search ran out of runs while smaller plans were still untried. */
  readonly minimal: boolean;
}

/** What a search can learn about a plan by running it itself. */
export interface Probes {
  /** Turns the random delays and losses of a plan into lines of its script. */
  readonly scripted: typeof scriptedPlans;
  readonly viewStarts: typeof viewStartsOf;
}

export const PROBES: Probes = { scripted: scriptedPlans, viewStarts: viewStartsOf };

type Search = Generator<ShrinkStep, Shrunk, Violation | null>;

/** If more scripted messages than this remain, they explain no more than the seed did. */
const CARRIED_MAX = 60;
/**
 * The time limit with which a stall is shrunk at first: a share of the real one, but at least so many delays. A stall
 * without a deadline gets fewer views and ticks instead. The result must also fail with the full limits.
 */
const HASTY_SHARE = 1 / 12;
const HASTY_DELAYS = 100;
/** The share of the runs that is kept for the script, as long as the network is random. */
const FOR_SCRIPT = 0.5;

/**
 * Searches for the smallest plan that breaks the same rule.
 * The caller runs each candidate, and gives its violation to `next`.
 * @param probes without them, the search neither scripts the network nor removes whole views
 */
export function* shrinkSteps(plan: Plan, violation: Violation, runsMax: number, probes?: Probes): Search {
  const whole = { plan, violation, runs: 0, minimal: false };
  if (probes === undefined) return yield* reduce(whole, runsMax);
  // The time limit of a livelock ends with its script, so a shorter one would prove nothing.
  if (violation.checker !== "liveness" || outlastsFaults(plan)) return yield* reduceAndScript(whole, runsMax, probes);
  return yield* reduceStall(whole, runsMax, probes);
}

/** After so many improvements with the shortest limit, the best plan is tried with the next longer one. */
const IMPROVEMENTS_PER_CHECK = 5;

/**
 * Each plan that is still stuck runs until its time is up. So this searches with a shorter limit, and tries the real
 * one only on the result. If a plan recovers with more time, the search has slipped from the stall to a slow recovery.
 * It then goes back along its trail, and continues with the next longer limit.
 */
function* reduceStall(whole: Shrunk, runsMax: number, probes: Probes): Search {
  const { plan, violation } = whole;
  /** The best plans of the latest search, in their order. */
  let trail: Plan[] = [];
  let runs = 0;
  /** One run is kept for the real limit. */
  const hasRuns = () => runs < runsMax - 1;

  function* stallIn(candidate: Plan, unproven?: Plan): Generator<ShrinkStep, Violation | null, Violation | null> {
    const found = yield { candidate, best: plan, ...(unproven && { unproven }), runs: runs++ };
    return found !== null && isSameViolation(violation, found) ? found : null;
  }

  /** Returns the start of the next search. A plan that recovers ends early, so the failed tries are cheap. */
  function* backAlongTrail(limited: Plan): Search {
    for (let index = trail.length >> 1; index > 0 && hasRuns(); index >>= 1) {
      const candidate = withLimitOf(limited, trail[index] as Plan);
      const found = yield* stallIn(candidate);
      if (found !== null) return { ...whole, plan: candidate, violation: found, runs };
    }
    return { ...whole, plan: limited, runs };
  }

  /** Null if a check with the `longer` limit has shown a slip. */
  function* reduceWith(limited: Plan, longer: Plan | undefined): Generator<ShrinkStep, Shrunk | null, Violation | null> {
    const start = yield* backAlongTrail(limited);
    const search = reduceAndScript(start, runsMax - 1, probes);
    trail = [start.plan];
    let step = search.next();
    while (step.done !== true) {
      const { best, candidate } = step.value;
      const unproven = best === limited ? undefined : withLimitOf(plan, best);
      const isNew = best !== trail.at(-1);
      if (isNew) trail.push(best);
      const isDue = isNew && trail.length % IMPROVEMENTS_PER_CHECK === 0 && longer !== undefined && hasRuns();
      if (isDue && (yield* stallIn(withLimitOf(longer, best), unproven)) === null) return null;
      if (!hasRuns()) return { ...whole, plan: best };
      step = search.next(yield* stallIn(candidate, unproven));
    }
    return step.value;
  }

  const limits = shorterLimits(whole);
  for (const [index, limited] of limits.entries()) {
    const small = hasRuns() ? yield* reduceWith(limited, limits[index + 1]) : null;
    if (small === null) continue;
    const candidate = withLimitOf(plan, small.plan);
    const found = yield* stallIn(candidate, candidate);
    if (found !== null) return { ...small, plan: candidate, violation: found, runs };
  }
  return yield* reduceAndScript(yield* backAlongTrail(plan), runsMax, probes);
}

export function withLimitOf({ heal: { withinMs, isHasty } }: Plan, plan: Plan): Plan {
  const { isHasty: _, ...heal } = plan.heal;
  return { ...plan, heal: { ...heal, ...(withinMs !== undefined && { withinMs }), ...(isHasty && { isHasty }) } };
}

/** The plan with each limit that is worth a search of its own, the shortest first. */
function shorterLimits({ plan, violation }: Shrunk): readonly Plan[] {
  const brief = briefly(plan);
  if (brief === null) return [];
  const isMuchShorter = shortLimitMs(plan) < (brief.heal.withinMs ?? 0) / 2;
  return isMuchShorter && isStallOfProgram(plan, violation) ? [withShortLimit(plan), brief] : [brief];
}

/** Null if the plan's own limit is hardly longer. */
function briefly(plan: Plan): Plan | null {
  const { withinMs } = plan.heal;
  if (withinMs === undefined) return { ...plan, heal: { ...plan.heal, isHasty: true } };
  const shortMs = Math.max(withinMs * HASTY_SHARE, HASTY_DELAYS * plan.network.delayMsMax);
  return shortMs < withinMs / 2 ? { ...plan, heal: { ...plan.heal, withinMs: shortMs } } : null;
}

/** An interrupted search saves its `best` plan. `bestOf` replaces those that must not be saved. */
function* withBest(search: Search, bestOf: (plan: Plan) => Plan): Search {
  let step = search.next();
  while (step.done !== true) step = search.next(yield { ...step.value, best: bestOf(step.value.best) });
  return step.value;
}

function* reduceAndScript(whole: Shrunk, runsMax: number, probes: Probes): Search {
  const small = yield* reduce(whole, runsMax, probes, (best) => (hasRandomNetwork(best) ? runsMax * (1 - FOR_SCRIPT) : runsMax));
  if (!hasRandomNetwork(small.plan)) return small;
  let { runs } = small;
  for (const candidate of runs < runsMax ? probes.scripted(small.plan) : []) {
    if (runs >= runsMax) break;
    const found = yield { candidate, best: small.plan, runs: runs++ };
    if (found === null || !isSameViolation(small.violation, found)) continue;
    const search = reduce({ plan: candidate, violation: found, runs, minimal: false }, runsMax, probes);
    const isShort = ({ actions }: Plan) => actions.filter(isCarry).length <= CARRIED_MAX;
    const result = yield* withBest(search, (best) => (isShort(best) ? best : small.plan));
    if (isShort(result.plan)) return result;
    runs = result.runs;
    break;
  }
  return small.minimal ? { ...small, runs } : yield* reduce({ ...small, runs }, runsMax, probes);
}

/** @param limitFor can end the search before `runsMax` */
function* reduce(start: Shrunk, runsMax: number, probes?: Probes, limitFor = (_best: Plan) => runsMax): Search {
  const best = { plan: start.plan, violation: start.violation };
  let { runs } = start;
  // A scripted plan can have thousands of lines.
  const keyOf = (plan: Plan) => sha256(JSON.stringify(plan));
  const seen = new Set([keyOf(start.plan)]);
  // A violation with more than f faulty replicas proves nothing, unless the original plan already has that many.
  const isAllowed = isWithinFaults(start.plan) ? isWithinFaults : () => true;
  const isLivelock = outlastsFaults(start.plan) && start.violation.checker === "liveness";
  // In a livelock, timeouts grow until one view can outlast the time limit. So the views must go on failing.
  const viewsMin = isLivelock ? (start.violation.fruitlessViews ?? 0) : 0;
  for (;;) {
    const before = best.plan;
    for (const change of allPasses(best, best.violation, probes?.viewStarts)) {
      const candidate = { ...best.plan, ...change };
      const key = keyOf(candidate);
      if (seen.has(key) || !isAllowed(candidate)) continue;
      // Without its script, nothing would explain a livelock's short time limit, and a repaired protocol would miss it.
      if (isLivelock && !outlastsFaults(candidate)) continue;
      if (runs >= limitFor(best.plan)) return { ...best, runs, minimal: false };
      seen.add(key);
      const found = yield { candidate, best: best.plan, runs };
      runs += 1;
      if (found !== null && isSameViolation(best.violation, found) && (found.fruitlessViews ?? 0) >= viewsMin) {
        best.plan = candidate;
        best.violation = found;
      }
    }
    if (best.plan === before) return { ...best, runs, minimal: true };
  }
}

/**
 * The search can switch from the rule `certificates` to `agreement`, because broken agreement is easier to understand.
 */
function isSameViolation(sought: Violation, found: Violation): boolean {
  if (found.witness?.kind === "none" && sought.witness?.kind === "dead-end") return false;
  return found.checker === sought.checker || (sought.checker === "certificates" && found.checker === "agreement");
}
