import type { Plan, Telling } from "../plan/plan.ts";
import { simulate } from "../run/simulate.ts";
import type { World } from "../world/world.ts";
import { writeUntimedAction } from "./actions.ts";
import { ignoredFieldIn, type Misfit, misfitIn, missedLines, type Observed } from "./misfit.ts";
import { observe } from "./replay.ts";
import { type Transcript, tracedRun } from "./transcript.ts";

/**
 * The transcript of a changed run that has no violation. A replay would call it stale because of the lines that the
 * change has left without effect, so those are left out, and a lie that lacks a field gets the value that the run has
 * guessed. Leaving out a refused lie can shift random delays, or take a name from a later line. If the run then has a
 * violation or executes other batches, the line stays.
 */
export function passingTranscript(purpose: string, changed: Plan): Transcript {
  const transcriptOf = (plan: Plan): Transcript => ({ purpose, plan, violated: null, trace: null });
  let observed = observe(changed);
  let executions: string | undefined;
  for (;;) {
    const misfit = misfitIn(transcriptOf(observed.report.plan), observed);
    const mended = misfit && mendedPlan(observed, misfit);
    const next = mended && observe(mended);
    if (next === null || next.report.violation !== null) break;
    executions ??= executionsIn(changed);
    if (executionsIn(next.report.plan) !== executions) break;
    observed = next;
  }
  const { plan } = observed.report;
  // In a file without a trace, a replay takes a field that the protocol lacks for a typing error.
  return { ...transcriptOf(plan), trace: ignoredFieldIn(observed) && tracedRun(plan, simulate).trace };
}

/** What each replica executes, whenever it does. */
function executionsIn(plan: Plan): string {
  const executions = new Set<string>();
  simulate(plan, (event) => {
    if (event.kind === "executed") executions.add(`${event.replica} ${event.seq} ${event.digest}`);
  });
  return [...executions].sort().join();
}

/** Null if no change helps. */
function mendedPlan(observed: Observed, misfit: Misfit): Plan | null {
  const { plan } = observed.report;
  const { incomplete } = (observed.watcher.world as World).scripted;
  const line = plan.actions[misfit.action];
  if (line !== undefined && line === incomplete?.action) {
    const { action, completed } = incomplete;
    const wordsOf = (lie: Telling) => writeUntimedAction({ ...lie, receiver: action.receiver });
    if (wordsOf(completed) === wordsOf(action)) return null;
    // The run has made the same guess for all receivers of this lie.
    const actions = plan.actions.map((each) =>
      each.kind === "tell" && wordsOf(each) === wordsOf(action) ? { ...completed, receiver: each.receiver, at: each.at } : each,
    );
    return { ...plan, actions };
  }
  const idle = [misfit, ...missedLines(observed)].map(({ action }) => action);
  const shorter = withoutLines(plan, new Set(idle));
  return linesIn(shorter) < linesIn(plan) ? shorter : null;
}

function linesIn({ actions, heal }: Plan): number {
  return actions.length + (heal.moves?.length ?? 0);
}

/** @param lines counted as in `Misfit` */
function withoutLines(plan: Plan, lines: ReadonlySet<number>): Plan {
  const { moves: all = [], ...heal } = plan.heal;
  const actions = plan.actions.filter((_, index) => !lines.has(index));
  const moves = all.filter((_, index) => !lines.has(plan.actions.length + 1 + index));
  return { ...plan, actions, heal: moves.length === 0 ? heal : { ...heal, moves } };
}
