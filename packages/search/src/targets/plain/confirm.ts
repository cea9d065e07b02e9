import { ascending, distinct } from "@bft/core";
import { HEALED_WITHIN_MS, simulate } from "@bft/sim";
import { type Finding, failing } from "../../driver/finding.js";
import { breaking } from "../../driver/invariants.js";
import { TIMERS_MAX } from "../../driver/plan.js";
import { TUNING } from "../../tuning/table.js";
import { type Ending, type History, type Snapshot, type Step, type Synchrony, stepsOf } from "./cluster.js";
import { textOf } from "./envelopes.js";
import { fingerprintOf, repeats } from "./fingerprint.js";
import type { NodeState } from "./node-state.js";
import { type Replayed, replayed, shortened } from "./replay.js";
import { type Recovery, scriptOf, timelyScriptOf } from "./script.js";
import type { Roles } from "./setting.js";
import { afterGst, GST_MS, SynchronousView } from "./synchronous.js";

// The search only suspects. These functions let the ordinary simulator decide, and return null if it finds nothing.

/** A stall of few views must last this many times as long as its time limit. */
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
 * Between two views, the search keeps only what is in `remember()` and what has arrived. If a protocol has more, the
 * same inputs lead elsewhere in one piece.
 */
export function hasHiddenState(end: Snapshot): boolean {
  const gistOf = ({ nodes }: Snapshot) =>
    end.roles.correct.map((id) => textOf([nodes[id]?.executed, nodes[id]?.told.map(({ envelope }) => envelope.message)])).join();
  return gistOf(replayedTo(end).end) !== gistOf(end);
}

/** Whether all correct replicas have executed the same number of batches, and a request still waits. */
export function isOpen({ roles: { correct, setting }, nodes }: Snapshot): boolean {
  const [first = [], ...others] = correct.map((id) => (nodes[id] as NodeState).executed);
  const isWaiting = setting.requests.some((_, i) => !first.some((batch) => batch === setting.batches[i]));
  return isWaiting && others.every(({ length }) => length === first.length);
}

/** Goes on without faults. `stalled` is where that has ended, if there was no decision. */
export function runWithoutFaults(
  from: Snapshot,
  down: readonly number[],
): { readonly stalled: Snapshot | null; readonly views: number } {
  let snapshot = afterGst(from, down);
  for (let views = 1; ; views++) {
    const { next, ending } = new SynchronousView(snapshot, null).play();
    if (ending !== "stuck" && ending !== "stalled") return { stalled: null, views };
    if (ending === "stuck" || views >= stallViews(from.roles)) return { stalled: next, views };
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
function lasting(run: Replayed, recovery: Recovery, stepMs: number): Finding | null {
  const { plan, violation, fruitlessViews } = simulate(scriptOf(run, recovery, stepMs));
  const found = violation && { plan, violation, cycle: null };
  if (violation?.checker !== "liveness" || fruitlessViews >= stallViews(run.run.roles) - 1) return found;
  const longer = { ...recovery, withinMs: STALL_FACTOR * recovery.withinMs };
  return failing(scriptOf(run, longer, stepMs)) && found;
}

function simulated(run: Replayed, recovery: Recovery): Finding | null {
  // The times of the first script are easier to read, but a short timer might fire in between.
  return lasting(run, recovery, 1) ?? lasting(run, recovery, 0);
}

/** For a run in which correct replicas have executed different batches, or in which the rules have thrown. */
export function confirmEnding(end: Snapshot, ending: Ending): Finding | null {
  const shows = (run: Replayed) => run.ending === ending;
  const whole = replayedTo(end);
  if (!shows(whole)) return null;
  const short = shortened(whole, shows);
  return simulated(short, recoveryOf(short.end));
}

/** For a run that has broken a user's invariant. */
export function confirmInvariant(end: Snapshot, checker: string): Finding | null {
  const shows = (run: Replayed) => run.end.brokenInvariants.includes(checker);
  const whole = replayedTo(end);
  if (!shows(whole)) return null;
  const short = shortened(whole, shows);
  const confirm = (stepMs: number) => breaking(scriptOf(short, recoveryOf(short.end), stepMs), checker);
  return confirm(1) ?? confirm(0);
}

/** For a snapshot from which the cluster doesn't decide, even if nobody disturbs it. Its run keeps the `look`. */
export function confirmStall(from: Snapshot, down: readonly number[], look?: string): Finding | null {
  const stallOf = ({ end, ending }: Replayed) => (ending === null && isOpen(end) ? runWithoutFaults(end, down).stalled : null);
  const confirm = (run: Replayed) => {
    const stalled = stallOf(run);
    const found = stalled && simulated(run, recoveryOf(stalled, down));
    return found && { ...found, cycle: cycleIn(stalled) };
  };
  const whole = replayedTo(from);
  if (stallOf(whole) === null) return null;
  const stalls = (run: Replayed) => {
    const stalled = stallOf(run);
    return stalled !== null && (look === undefined || lookOf(stalled) === look);
  };
  const shortest = confirm(shortened(whole, stalls));
  if (shortest !== null) return shortest;
  // The shortest run can depend on the times at which lost messages are repeated. So keep what the replicas remember.
  const beginnings = prefixesOf(from.history).map((history) => replayedTo(from, stepsOf(history)));
  for (const run of [...beginnings.slice(0, -1).filter(stalls).slice(0, BEGINNINGS_MAX), whole]) {
    const found = confirm(run);
    const { shape } = fingerprintOf(run.end);
    if (found !== null)
      return confirm(shortened(run, (each) => fingerprintOf(each.end).shape === shape && stalls(each))) ?? found;
  }
  return null;
}

/** The history after each of its views. */
function prefixesOf(history: History | null): readonly History[] {
  return history === null ? [] : [...prefixesOf(history.before), history];
}

/** For a timely run in which an adversary has prevented a decision in view after view, or in one endless view. */
export function confirmLivelock(end: Snapshot): Finding | null {
  const { after, now, down } = end.synchrony as Synchrony;
  const beforeGst = replayedTo(end, stepsOf(after)).run.steps.length;
  const { phases = [] } = end.roles.setting.module;
  const votes = end.log.filter(
    ({ envelope, author }) => end.roles.correct.includes(author) && phases.includes(envelope.message.kind),
  );
  let reached = 0;
  const found = failing(timelyScriptOf(replayedTo(end), beforeGst, { down, withinMs: now - GST_MS }), (event) => {
    if (event.kind === "sent" && "view" in event.statement && end.roles.correct.includes(event.replica))
      reached = Math.max(reached, event.statement.view ?? 0);
  });
  // The time limit ends with the script. It proves nothing unless the real replicas have gone through these views.
  const hasFollowed = votes.every(({ envelope }) => envelope.view <= reached + 1);
  return found !== null && hasFollowed ? { ...found, cycle: cycleIn(end) } : null;
}

/** For any snapshot: the checkers see the run to it, and the cluster must recover. */
export function inspect(snapshot: Snapshot): Finding | null {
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
