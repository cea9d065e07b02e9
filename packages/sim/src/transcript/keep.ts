import type { Violation } from "@bft/observe";
import { withShortLimit } from "../plan/brief-limit.ts";
import type { Action, Plan } from "../plan/plan.ts";
import { isStallOfProgram } from "../protocols/registry.ts";
import { simulate } from "../run/simulate.ts";
import { recover } from "../world/recovery.ts";
import { World } from "../world/world.ts";
import { CourseWatcher, endOfAttack, endOfScript } from "./course.ts";
import { type Transcript, tracedRun } from "./transcript.ts";

/** The transcript of a finding, in the form that outlasts changes to the protocol. This repeats the run. */
export function keptTranscript(purpose: string, found: Plan, violation: Violation): Transcript {
  // The script of a classic is its whole attack, in words.
  if (found.inputs !== undefined) return { purpose, plan: found, violated: violation.checker, trace: null };
  const keep = (plan: Plan) => {
    const watcher = new CourseWatcher(plan);
    const { report, trace } = tracedRun(plan, (_, onEvent) => simulate(plan, onEvent, [], watcher));
    const course = report.violation?.checker === violation.checker && watcher.courseTo(report.violation);
    // The events of a stall go on for 100 views, and its witness says more.
    const events = report.violation?.witness === undefined ? trace : null;
    return { purpose, plan, violated: violation.checker, trace: events, ...(course && { course }) };
  };
  // The course of such a stall ends with its script, so the long wait after it would only add events.
  const endsWithScript = isStallOfProgram(found, violation) && endOfAttack(found, violation) <= found.heal.at;
  const short = endsWithScript ? keep(withShortLimit(found)) : null;
  if (short?.course !== undefined) return short.plan === found ? short : { ...short, plan: found, trace: null };
  if (!found.actions.some(({ kind }) => kind === "deliver" || kind === "tell")) return keep(found);
  const worded = keep(inWords(found));
  // Words can't express every lie, such as one with a false signature inside.
  return worded.course === undefined ? keep(found) : worded;
}

/**
 * Call this before you try changes to a finding's plan. A lie in bytes keeps the votes of correct replicas inside it,
 * even if they never cast them in the changed run. A lie in words can use only votes that were sent.
 */
export function changeablePlan(found: Plan, { checker }: Violation): Plan {
  if (!found.actions.some((action) => action.kind === "tell" && "payload" in action)) return found;
  const worded = inWords(found);
  return simulate(worded).violation?.checker === checker ? worded : found;
}

/** Names the messages of the script by what they say, and leaves out the lines that name none. */
export function inWords(plan: Plan): Plan {
  const rehearsal = new World(plan, () => {}, false);
  playScript(rehearsal);
  const world = new World(plan, () => {}, false);
  world.scripted.foresee(rehearsal.scripted.told.values());
  const actions: Action[] = [];
  let played = 0;
  playScript(world, (action) => {
    const worded = action.kind === "deliver" || action.kind === "tell" ? world.scripted.inWords(action) : action;
    if (worded !== null) actions.push({ ...worded, at: action.at });
    played += 1;
  });
  return { ...plan, actions: [...actions, ...plan.actions.slice(played)] };
}

/** Runs without checkers, so that the lines after the violation get words too. */
function playScript(world: World, before?: (action: Action) => void): void {
  world.scheduler.at(endOfScript(world.plan) + 1, () => world.end());
  world.run(() => recover(world), before);
}
