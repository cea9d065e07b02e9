import { distinct } from "@bft/core";
import { inWords, type Move, type Plan, smallerClustersOf } from "@bft/sim";
import { type Confirmation, type Finding, findingIn } from "../../driver/finding.ts";
import { breaking } from "../../driver/invariants.ts";
import { type Ending, type History, type Snapshot, type Step, stepsOf } from "./cluster.ts";
import { textOf } from "./envelopes.ts";
import { cellOf } from "./features.ts";
import { type Replayed, replayed, shortened } from "./replay.ts";
import { scriptOf, timelyScriptOf } from "./script.ts";
import { LassoShrinker } from "./timely/lasso.ts";
import type { Loop } from "./timely/loop.ts";
import { isUnfinished, lookOf, recoveryFrom } from "./timely/recovery.ts";
import type { Synchrony } from "./timely/synchrony.ts";

// The search only suspects. These functions let the ordinary simulator decide, and return null if it finds nothing.

/** The simulator tries this many beginnings of a run that stalls. */
const BEGINNINGS_MAX = 3;

export function replayedTo({ roles, nodes, history }: Snapshot, steps: readonly Step[] = stepsOf(history)): Replayed {
  return replayed({ roles, firsts: nodes.map(({ first }) => first ?? 0), steps });
}

/**
 * The run in one piece, if that still `shows` the suspicion. The search forgets the protocol's plain variables between
 * two tries. If that has made the difference, a real replica must restart there.
 */
function repeated(end: Snapshot, shows: (run: Replayed) => boolean): Replayed | null {
  const whole = replayedTo(end);
  if (shows(whole)) return whole;
  const restarts = end.roles.correct.flatMap((to) => (["restart", "requests"] as const).map((kind) => ({ kind, to, at: 0 })));
  const restarting = replayedTo(
    end,
    prefixesOf(end.history).flatMap(({ steps }) => [...steps, ...restarts]),
  );
  return shows(restarting) ? restarting : null;
}

/**
 * Between two tries, the search keeps only what is in `remember()` and what has arrived. If a protocol has more, the
 * same inputs lead elsewhere in one piece.
 */
export function hasHiddenState(end: Snapshot): boolean {
  // A variable that only decides when a message is repeated is harmless.
  const gistOf = ({ nodes, log, roles: { correct } }: Snapshot) => {
    const said = log.filter(({ author }) => correct.includes(author)).map(({ envelope }) => envelope.content);
    return textOf([correct.map((id) => nodes[id]?.executed), distinct(said).sort()]);
  };
  return gistOf(replayedTo(end).end) !== gistOf(end);
}

function* simulated(scriptWith: (stepMs: number) => Plan): Confirmation {
  // The times of the first script are easier to read, but a short timer might fire in between.
  return (yield* findingIn(scriptWith(1))) ?? (yield* findingIn(scriptWith(0)));
}

/**
 * A stall of eleven replicas takes many times as long to confirm as one of six, and is harder to read. So the simulator
 * first tries the same attack on smaller clusters. Those that recover end early, and cost little.
 * Null unless one of them stalls.
 */
function* stallOfSmallerCluster(plan: Plan): Confirmation {
  for (const smaller of plan.faults > 1 ? smallerClustersOf(inWords(plan)) : []) {
    const found = (yield* stallOfSmallerCluster(smaller)) ?? (yield* findingIn(smaller));
    if (found?.violation.checker === "liveness") return found;
  }
  return null;
}

/** For the script of a suspected stall. */
export function* confirmOnSmallest(plan: Plan): Confirmation {
  return (yield* stallOfSmallerCluster(plan)) ?? (yield* findingIn(plan));
}

/** For a run in which correct replicas have executed different batches, or in which the rules have thrown. */
export function* confirmEnding(end: Snapshot, ending: Ending): Confirmation {
  const shows = (run: Replayed) => run.ending === ending;
  const whole = repeated(end, shows);
  if (whole === null) return null;
  const short = shortened(whole, shows);
  return (
    (yield* simulated((stepMs) => scriptOf(short, [], stepMs))) ?? (yield* simulated((stepMs) => scriptOf(whole, [], stepMs)))
  );
}

/** For a run that has broken a user's invariant. */
export function confirmInvariant(end: Snapshot, checker: string): Finding | null {
  const shows = (run: Replayed) => run.end.brokenInvariants.includes(checker);
  const whole = repeated(end, shows);
  if (whole === null) return null;
  const short = shortened(whole, shows);
  const confirm = (stepMs: number) => breaking(scriptOf(short, [], stepMs), checker);
  return confirm(1) ?? confirm(0);
}

/** For a snapshot from which the cluster doesn't decide, even if nobody disturbs it. Its run keeps the `look`. */
export function* confirmStall(from: Snapshot, down: readonly number[], look?: string): Confirmation {
  const stallOf = ({ end, ending }: Replayed) => (ending === null && isUnfinished(end) ? recoveryFrom(end, down).stalled : null);
  const confirm = (run: Replayed) => simulated((stepMs) => timelyScriptOf(run, down, stepMs));
  const whole = repeated(from, (run) => stallOf(run) !== null);
  const stall = whole && stallOf(whole);
  if (whole === null || stall === null) return null;
  const testSteps = stepsOf(stall.history, whole.end.history).length / 2;
  const stalls = (run: Replayed) => {
    const stalled = stallOf(run);
    return stalled !== null && (look === undefined || lookOf(stalled) === look);
  };
  const short = shortened(whole, stalls, testSteps);
  const isLarge = from.roles.setting.plan.faults > 1;
  const shortest = (isLarge ? yield* stallOfSmallerCluster(timelyScriptOf(short, down, 0)) : null) ?? (yield* confirm(short));
  if (shortest !== null) return shortest;
  // The shortest run can depend on the times at which lost messages are repeated. So keep what the replicas remember.
  const beginnings = prefixesOf(from.history).map((history) => replayedTo(from, stepsOf(history)));
  // Last, the script also dictates the timely views, in case the stall needs their order of events.
  for (const run of [...beginnings.slice(0, -1).filter(stalls).slice(0, BEGINNINGS_MAX), whole, replayedTo(stall)]) {
    const found = yield* confirm(run);
    const cell = cellOf(run.end);
    const isAlike = (each: Replayed) => cellOf(each.end) === cell && stalls(each);
    if (found !== null) return (yield* confirm(shortened(run, isAlike, testSteps))) ?? found;
  }
  return null;
}

/** The history after each of its tries. */
function prefixesOf(history: History | null): readonly History[] {
  return history === null ? [] : [...prefixesOf(history.before), history];
}

/** For a timely run in which an adversary has prevented a decision in view after view, or in one endless view. */
export function* confirmLoop(end: Snapshot, loop: Loop, period: number): Confirmation {
  const { run, moves } = yield* new LassoShrinker(end, loop, period).shrink();
  const short = yield* confirmOnSmallest(timelyScriptOf(replayed(run), (end.synchrony as Synchrony).down, 0, moves));
  return short ?? (moves === loop.moves ? null : yield* findingIn(loopScriptOf(end, loop.moves)));
}

export function loopScriptOf(end: Snapshot, moves: readonly Move[]): Plan {
  const { after, down } = end.synchrony as Synchrony;
  return timelyScriptOf(replayedTo(end, stepsOf(after)), down, 0, moves);
}

/** The whole run, for people who want to see why it was not confirmed. */
export function unconfirmedScriptOf(end: Snapshot, down: readonly number[] = []): Plan {
  return scriptOf(replayedTo(end), down, 0);
}

/** For any snapshot: the checkers see the run to it, and the cluster must recover. */
export function inspect(snapshot: Snapshot): Confirmation {
  return findingIn(unconfirmedScriptOf(snapshot));
}
