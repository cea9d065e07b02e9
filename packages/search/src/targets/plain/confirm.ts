import { ascending, distinct } from "@bft/core";
import { HEALED_WITHIN_MS, type Plan, simulating } from "@bft/sim";
import type { Confirmation, Finding } from "../../driver/finding.js";
import { breaking } from "../../driver/invariants.js";
import { TIMERS_MAX } from "../../driver/plan.js";
import { TUNING } from "../../tuning/table.js";
import { type Ending, executedIn, type History, type Snapshot, type Step, type Synchrony, stepsOf } from "./cluster.js";
import { textOf } from "./envelopes.js";
import { fingerprintOf, repeats } from "./fingerprint.js";
import type { NodeState } from "./node-state.js";
import { type Replayed, replayed, shortened } from "./replay.js";
import { type Recovery, scriptOf, timelyScriptOf } from "./script.js";
import type { Roles } from "./setting.js";
import { afterGst, GST_MS, SynchronousView } from "./synchronous.js";

// The search only suspects. These functions let the ordinary simulator decide, and return null if it finds nothing.

/** A stall of few views must outlast its time limit by this many views, each with two of the longest timers. */
const STALL_FACTOR = 64;
/** The simulator tries this many beginnings of a run that stalls. */
const BEGINNINGS_MAX = 3;

export function stallViews({ setting }: Roles): number {
  return TUNING.synchrony.turnsMax * setting.plan.replicas;
}

export function replayedTo({ roles, nodes, history }: Snapshot, steps: readonly Step[] = stepsOf(history)): Replayed {
  return replayed({ roles, firsts: nodes.map(({ first }) => first ?? 0), steps });
}

/**
 * The run in one piece, if that still `shows` the suspicion. The search forgets the protocol's plain variables between
 * two views. If that has made the difference, a real replica must restart there.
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
 * Between two views, the search keeps only what is in `remember()` and what has arrived. If a protocol has more, the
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

/** Whether each correct replica still lacks a request. */
export function isUnfinished({ roles: { correct, setting }, nodes }: Snapshot): boolean {
  return correct.every((id) => !setting.hasAllRequests(nodes[id]?.executed ?? []));
}

/** Whether they have also executed the same number of batches. */
export function isOpen(snapshot: Snapshot): boolean {
  const { least, most } = executedIn(snapshot);
  return least === most && isUnfinished(snapshot);
}

/** Goes on without faults. `stalled` is where that has ended, if the replicas have not executed all requests. */
export function runWithoutFaults(
  from: Snapshot,
  down: readonly number[],
): { readonly stalled: Snapshot | null; readonly views: number } {
  let snapshot = afterGst(from, down);
  let answeredIn = 0;
  for (let views = 1; ; views++) {
    const view = new SynchronousView(snapshot, null);
    const { next, ending } = view.play();
    if (ending !== "stuck" && ending !== "stalled") return { stalled: null, views };
    if (view.hasAnswered) answeredIn = views;
    // A replica that no proof has helped would get its batches from witnesses, which nodes don't imitate.
    if (ending === "stuck" || views - answeredIn >= stallViews(from.roles)) return { stalled: view.isEven ? next : null, views };
    snapshot = next;
  }
}

/** A rough picture of a stall: whether its views go on, and else what the correct replicas have said last. */
export function lookOf({ roles, log, synchrony }: Snapshot): string {
  if ((synchrony?.ends.length ?? 0) >= roles.setting.plan.replicas) return "views go on";
  const running = roles.correct.filter((id) => synchrony?.down.includes(id) !== true);
  const kinds = running.map((id) => log.findLast(({ author }) => author === id)?.envelope.message.kind);
  return distinct(kinds).sort().join();
}

function recoveryOf({ nodes, synchrony }: Snapshot, down: readonly number[] = []): Recovery {
  const longest = Math.max(0, ...nodes.flatMap(({ timers }) => timers.map(({ ms }) => ms)));
  const needed = synchrony === null ? TIMERS_MAX * longest : synchrony.now + 2 * longest;
  return { down, withinMs: Math.max(HEALED_WITHIN_MS, needed) };
}

/** A timer that starts after the faults can be longer than the time limit. So a stall of few views must last. */
function* lasting(run: Replayed, recovery: Recovery, stepMs: number): Confirmation {
  let longestMs = 0;
  const { plan, violation, fruitlessViews } = yield* simulating(scriptOf(run, recovery, stepMs), null, [], {
    onStep({ honest }) {
      for (const effect of honest) {
        if (effect.kind === "start-timer") longestMs = Math.max(longestMs, effect.delayMs);
      }
    },
  });
  const found = violation && { plan, violation, cycle: null };
  if (violation?.checker !== "liveness" || fruitlessViews >= stallViews(run.run.roles) - 1) return found;
  const longer = { ...recovery, withinMs: STALL_FACTOR * Math.min(recovery.withinMs, 2 * longestMs) + recovery.withinMs };
  const later = yield* simulating(scriptOf(run, longer, stepMs));
  return later.violation && found;
}

function* simulated(run: Replayed, recovery: Recovery): Confirmation {
  // The times of the first script are easier to read, but a short timer might fire in between.
  return (yield* lasting(run, recovery, 1)) ?? (yield* lasting(run, recovery, 0));
}

/** For a run in which correct replicas have executed different batches, or in which the rules have thrown. */
export function* confirmEnding(end: Snapshot, ending: Ending): Confirmation {
  const shows = (run: Replayed) => run.ending === ending;
  const whole = repeated(end, shows);
  if (whole === null) return null;
  const short = shortened(whole, shows);
  return (yield* simulated(short, recoveryOf(short.end))) ?? (yield* simulated(whole, recoveryOf(whole.end)));
}

/** For a run that has broken a user's invariant. */
export function confirmInvariant(end: Snapshot, checker: string): Finding | null {
  const shows = (run: Replayed) => run.end.brokenInvariants.includes(checker);
  const whole = repeated(end, shows);
  if (whole === null) return null;
  const short = shortened(whole, shows);
  const confirm = (stepMs: number) => breaking(scriptOf(short, recoveryOf(short.end), stepMs), checker);
  return confirm(1) ?? confirm(0);
}

/** For a snapshot from which the cluster doesn't decide, even if nobody disturbs it. Its run keeps the `look`. */
export function* confirmStall(from: Snapshot, down: readonly number[], look?: string): Confirmation {
  const stallOf = ({ end, ending }: Replayed) =>
    ending === null && isUnfinished(end) ? runWithoutFaults(end, down).stalled : null;
  function* confirm(run: Replayed): Confirmation {
    const stalled = stallOf(run);
    const found = stalled && (yield* simulated(run, recoveryOf(stalled, down)));
    return found && { ...found, cycle: cycleIn(stalled) };
  }
  const whole = repeated(from, (run) => stallOf(run) !== null);
  const stall = whole && stallOf(whole);
  if (whole === null || stall === null) return null;
  const testSteps = stepsOf(stall.history, whole.end.history).length / 2;
  const stalls = (run: Replayed) => {
    const stalled = stallOf(run);
    return stalled !== null && (look === undefined || lookOf(stalled) === look);
  };
  const shortest = yield* confirm(shortened(whole, stalls, testSteps));
  if (shortest !== null) return shortest;
  // The shortest run can depend on the times at which lost messages are repeated. So keep what the replicas remember.
  const beginnings = prefixesOf(from.history).map((history) => replayedTo(from, stepsOf(history)));
  // Last, the script also dictates the timely views, in case the stall needs their order of events.
  for (const run of [...beginnings.slice(0, -1).filter(stalls).slice(0, BEGINNINGS_MAX), whole, replayedTo(stall)]) {
    const found = yield* confirm(run);
    const { shape } = fingerprintOf(run.end);
    const isAlike = (each: Replayed) => fingerprintOf(each.end).shape === shape && stalls(each);
    if (found !== null) return (yield* confirm(shortened(run, isAlike, testSteps))) ?? found;
  }
  return null;
}

/** The history after each of its views. */
function prefixesOf(history: History | null): readonly History[] {
  return history === null ? [] : [...prefixesOf(history.before), history];
}

/** For a timely run in which an adversary has prevented a decision in view after view, or in one endless view. */
export function* confirmLivelock(end: Snapshot): Confirmation {
  const { after, now, down } = end.synchrony as Synchrony;
  const beforeGst = replayedTo(end, stepsOf(after)).run.steps.length;
  const { phases = [] } = end.roles.setting.module;
  const votes = end.log.filter(
    ({ envelope, author }) => end.roles.correct.includes(author) && phases.includes(envelope.message.kind),
  );
  let reached = 0;
  const plan = timelyScriptOf(replayedTo(end), beforeGst, { down, withinMs: now - GST_MS });
  const { violation } = yield* simulating(plan, (event) => {
    if (event.kind === "sent" && "view" in event.statement && end.roles.correct.includes(event.replica))
      reached = Math.max(reached, event.statement.view ?? 0);
  });
  // The time limit ends with the script. It proves nothing unless the real replicas have gone through these views.
  const hasFollowed = votes.every(({ envelope }) => envelope.view <= reached + 1);
  return violation !== null && hasFollowed ? { plan, violation, cycle: cycleIn(end) } : null;
}

/** The whole run, for people who want to see why it was not confirmed. */
export function unconfirmedScriptOf(end: Snapshot, down: readonly number[] = []): Plan {
  return scriptOf(replayedTo(end), recoveryOf(end, down), 0);
}

/** For any snapshot: the checkers see the run to it, and the cluster must recover. */
export function inspect(snapshot: Snapshot): Confirmation {
  return lasting(replayedTo(snapshot), recoveryOf(snapshot), 0);
}

/** Two views of the timely run that each replica enters with the same memory, apart from the numbers of views. */
function cycleIn(end: Snapshot): Finding["cycle"] {
  const { after } = end.synchrony as Synchrony;
  const { replicas } = end.roles.setting.plan;
  /** For each replica, its state whenever it has entered another view. */
  const entries = end.nodes.map((): Readonly<NodeState>[] => []);
  replayed(replayedTo(end).run, (node) => {
    const own = entries[node.index] ?? [];
    if (own.at(-1)?.view !== node.view) own.push({ ...node.snapshot() });
  });
  const latestIn = ({ nodes }: Snapshot) => Math.max(...end.roles.correct.map((id) => nodes[id]?.view ?? 0));
  const first = latestIn(replayedTo(end, stepsOf(after)).end) + 1;
  const views = ascending(new Set(entries.flat().map(({ view }) => view))).filter(
    (view) => view >= first && view < latestIn(end),
  );
  const fingerprints = views.map((view) => {
    const nodes = end.nodes.map((state, id) => entries[id]?.findLast((entry) => entry.view <= view) ?? state);
    return { view, fingerprint: fingerprintOf({ ...end, nodes }) };
  });
  for (const { view: to, fingerprint } of fingerprints)
    for (const { view: from, fingerprint: earlier } of fingerprints)
      if (from < to && (to - from) % replicas === 0 && repeats(earlier, fingerprint, to - from)) return { from, to };
  return null;
}
