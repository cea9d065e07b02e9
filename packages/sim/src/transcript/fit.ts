import type { Plan } from "../plan/plan.ts";
import { simulate } from "../run/simulate.ts";
import type { World } from "../world/world.ts";
import { writeUntimedAction } from "./actions.ts";
import { ignoredFieldIn, type Misfit, misfitIn, missedLines, type Observed } from "./misfit.ts";
import { observe } from "./replay.ts";
import { type Transcript, tracedRun } from "./transcript.ts";

/**
 * The transcript of a changed run that has no violation. A replay would call it stale because of the lines that the
 * change has left without effect, so those are left out. The replicas never act on such a line, but leaving out a
 * refused lie can shift random delays. If that causes a violation, the line stays. A lie that lacks a field can have
 * an effect, so it gets the value that the run has guessed.
 */
export function passingTranscript(purpose: string, changed: Plan): Transcript {
  const transcriptOf = (plan: Plan): Transcript => ({ purpose, plan, violated: null, trace: null });
  let observed = observe(changed);
  for (;;) {
    const misfit = misfitIn(transcriptOf(observed.report.plan), observed);
    const mended = misfit && mendedPlan(observed, misfit);
    const next = mended && observe(mended);
    if (next === null || next.report.violation !== null) break;
    observed = next;
  }
  const { plan } = observed.report;
  // In a file without a trace, a replay takes a field that the protocol lacks for a typing error.
  return { ...transcriptOf(plan), trace: ignoredFieldIn(observed) && tracedRun(plan, simulate).trace };
}

/** Null if no change helps. */
function mendedPlan(observed: Observed, misfit: Misfit): Plan | null {
  const { plan } = observed.report;
  const { incomplete } = (observed.watcher.world as World).scripted;
  const line = plan.actions[misfit.action];
  if (line !== undefined && line === incomplete?.action) {
    const completed = { ...incomplete.completed, at: line.at };
    const isSame = writeUntimedAction(completed) === writeUntimedAction(line);
    return isSame ? null : { ...plan, actions: plan.actions.with(misfit.action, completed) };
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
