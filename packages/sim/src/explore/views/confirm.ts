import { ascending } from "@bft/core";
import { HEALED_WITHIN_MS } from "../../random-plans/random-plan.js";
import { simulate } from "../../run/simulate.js";
import { type Finding, failing } from "../finding.js";
import { TIMERS_MAX } from "../plan.js";
import type { ActorState } from "./actor-state.js";
import { CALM_FROM_MS, CalmView, calmed } from "./calm.js";
import { textOf } from "./envelopes.js";
import { portraitOf, repeats } from "./likeness.js";
import { type Retraced, retraced, shortened } from "./retrace.js";
import { type Calm, type Ending, type Situation, type Step, stepsOf, type Trail } from "./scene.js";
import { type Aftermath, scriptOf, timelyScriptOf } from "./script.js";
import type { Cast } from "./setting.js";
import { tensionOf } from "./tension.js";

// The search only suspects. These functions let the ordinary simulator decide, and return null if it finds nothing.

/** A timely cluster must decide before each replica has had this many turns as the leader. */
const TURNS_MAX = 4;
/** A stall must also last this many times as long. */
const STALL_FACTOR = 64;
/** The simulator tries this many beginnings of a run that stalls. */
const BEGINNINGS_MAX = 3;

export function stallViews({ setting }: Cast): number {
  return TURNS_MAX * setting.plan.replicas;
}

export function retracedTo({ cast, actors, trail }: Situation, steps: readonly Step[] = stepsOf(trail)): Retraced {
  return retraced({ cast, firsts: actors.map(({ first }) => first ?? 0), steps });
}

/**
 * Between two views, the search keeps only what is in `remember()` and what has arrived. If a protocol has more, the
 * same inputs lead elsewhere in one piece.
 */
export function hasHiddenState(end: Situation): boolean {
  const gistOf = ({ actors }: Situation) =>
    end.cast.correct.map((id) => textOf([actors[id]?.executed, actors[id]?.told.map(({ envelope }) => envelope.message)])).join();
  return gistOf(retracedTo(end).end) !== gistOf(end);
}

/** Whether all correct replicas have executed the same number of batches, and a request still waits. */
export function isOpen({ cast: { correct, setting }, actors }: Situation): boolean {
  const [first = [], ...others] = correct.map((id) => (actors[id] as ActorState).executed);
  const isWaiting = setting.requests.some((_, i) => !first.some((batch) => batch === setting.batches[i]));
  return isWaiting && others.every(({ length }) => length === first.length);
}

/** Goes on without faults. `stalled` is where that has ended, if there was no decision. */
export function leftAlone(
  from: Situation,
  down: readonly number[],
): { readonly stalled: Situation | null; readonly views: number } {
  let situation = calmed(from, down);
  for (let views = 1; ; views++) {
    const { next, ending } = new CalmView(situation, null).play();
    if (ending !== "stuck" && ending !== "stalled") return { stalled: null, views };
    if (ending === "stuck" || views >= stallViews(from.cast)) return { stalled: next, views };
    situation = next;
  }
}

function aftermathOf({ actors, calm }: Situation, down: readonly number[] = []): Aftermath {
  const longest = Math.max(0, ...actors.flatMap(({ timers }) => timers.map(({ ms }) => ms)));
  const needed = calm === null ? TIMERS_MAX * longest : calm.now + 2 * longest;
  return { down, withinMs: Math.max(HEALED_WITHIN_MS, needed) };
}

/** A timer that starts after the faults can be longer than the time limit. So a stall of few views must last. */
function lasting(run: Retraced, aftermath: Aftermath, stepMs: number): Finding | null {
  const { plan, violation, fruitlessViews } = simulate(scriptOf(run, aftermath, stepMs));
  const found = violation && { plan, violation, cycle: null };
  if (violation?.checker !== "liveness" || fruitlessViews >= stallViews(run.run.cast) - 1) return found;
  const longer = { ...aftermath, withinMs: STALL_FACTOR * aftermath.withinMs };
  return failing(scriptOf(run, longer, stepMs)) && found;
}

function simulated(run: Retraced, aftermath: Aftermath): Finding | null {
  // The times of the first script are easier to read, but a short timer might fire in between.
  return lasting(run, aftermath, 1) ?? lasting(run, aftermath, 0);
}

/** For a run in which correct replicas have executed different batches, or in which the rules have thrown. */
export function confirmEnding(end: Situation, ending: Ending): Finding | null {
  const shows = (run: Retraced) => run.ending === ending;
  const whole = retracedTo(end);
  if (!shows(whole)) return null;
  const short = shortened(whole, shows);
  return simulated(short, aftermathOf(short.end));
}

/** For a situation from which the cluster doesn't decide, even if nobody disturbs it. */
export function confirmStall(from: Situation, down: readonly number[]): Finding | null {
  const stallOf = ({ end, ending }: Retraced) => (ending === null && isOpen(end) ? leftAlone(end, down).stalled : null);
  const confirm = (run: Retraced) => {
    const stalled = stallOf(run);
    const found = stalled && simulated(run, aftermathOf(stalled, down));
    return found && { ...found, cycle: cycleIn(stalled) };
  };
  const whole = retracedTo(from);
  if (stallOf(whole) === null) return null;
  const stalls = (run: Retraced) => stallOf(run) !== null;
  const shortest = confirm(shortened(whole, stalls));
  if (shortest !== null) return shortest;
  // The shortest run can depend on the times at which lost messages are repeated. So keep what the replicas remember.
  const beginnings = trailsOf(from.trail).map((trail) => retracedTo(from, stepsOf(trail)));
  for (const run of [...beginnings.slice(0, -1).filter(stalls).slice(0, BEGINNINGS_MAX), whole]) {
    const found = confirm(run);
    const { shape } = portraitOf(run.end);
    if (found !== null) return confirm(shortened(run, (each) => portraitOf(each.end).shape === shape && stalls(each))) ?? found;
  }
  return null;
}

/** The trail after each of its views. */
function trailsOf(trail: Trail | null): readonly Trail[] {
  return trail === null ? [] : [...trailsOf(trail.before), trail];
}

/** For a timely run in which an adversary has prevented a decision in view after view. */
export function confirmLivelock(end: Situation): Finding | null {
  const { after, now, down } = end.calm as Calm;
  const rough = retracedTo(end, stepsOf(after)).run.steps.length;
  const { phases = [] } = end.cast.setting.module;
  const votes = end.log.filter(
    ({ envelope, author }) => end.cast.correct.includes(author) && phases.includes(envelope.message.kind),
  );
  let reached = 0;
  const found = failing(timelyScriptOf(retracedTo(end), rough, { down, withinMs: now - CALM_FROM_MS }), (event) => {
    if (event.kind === "sent" && "view" in event.statement && end.cast.correct.includes(event.replica))
      reached = Math.max(reached, event.statement.view ?? 0);
  });
  // The time limit ends with the script. It proves nothing unless the real replicas have gone through these views.
  const hasFollowed = votes.every(({ envelope }) => envelope.view <= reached + 1);
  return found !== null && hasFollowed ? { ...found, cycle: cycleIn(end) } : null;
}

/** For a situation whose votes seem to break a rule (`Tension`). */
export function confirmAlarm(end: Situation): Finding | null {
  const shows = (run: Retraced) => tensionOf(run.end).isAlarming;
  const confirm = (run: Retraced) => simulated(run, aftermathOf(run.end));
  const whole = retracedTo(end);
  const found = shows(whole) ? confirm(whole) : null;
  return found && (confirm(shortened(whole, shows)) ?? found);
}

/** For any situation: the checkers see the run to it, and the cluster must recover. */
export function inspect(situation: Situation): Finding | null {
  return lasting(retracedTo(situation), aftermathOf(situation), 0);
}

/** Two views of the timely run that each replica enters with the same memory, apart from the numbers of views. */
function cycleIn(end: Situation): Finding["cycle"] {
  const { after } = end.calm as Calm;
  const { replicas } = end.cast.setting.plan;
  /** For each replica, its state whenever it has entered another view. */
  const entries = end.actors.map((): Readonly<ActorState>[] => []);
  retraced(retracedTo(end).run, (actor) => {
    const own = entries[actor.index] ?? [];
    if (own.at(-1)?.view !== actor.view) own.push({ ...actor.snapshot() });
  });
  const latestIn = ({ actors }: Situation) => Math.max(...end.cast.correct.map((id) => actors[id]?.view ?? 0));
  const first = latestIn(retracedTo(end, stepsOf(after)).end) + 1;
  const views = ascending(new Set(entries.flat().map(({ view }) => view))).filter(
    (view) => view >= first && view < latestIn(end),
  );
  const portraits = views.map((view) => {
    const actors = end.actors.map((state, id) => entries[id]?.findLast((entry) => entry.view <= view) ?? state);
    return { view, portrait: portraitOf({ ...end, actors }) };
  });
  for (const { view: to, portrait } of portraits)
    for (const { view: from, portrait: earlier } of portraits)
      if (from < to && (to - from) % replicas === 0 && repeats(earlier, portrait, to - from)) return { from, to };
  return null;
}
