import type { TraceEvent } from "@bft/core";
import { finished, type Pausable, type Plan, type SimulationPause, type SimulationReport, simulating } from "@bft/sim";
import { CutShort, limited, type WorkLimit } from "@bft/sim/work";

// A search looks for violations, so its methods return a finding or null. But a run can also end without a verdict: the
// stall judge gives up, or the budget cuts the run short. Null would pass such a run off as harmless. So the searches
// play their runs through this file, which tells the referee about each run that has no verdict.

/** A run without a verdict. `why` is the reason of the stall judge, or else the limit that has ended the run. */
export interface UnjudgedRun {
  /** This can repeat the steps of the search. */
  script(): Plan;
  readonly isStall: boolean;
  readonly why: string | CutShort;
}

/** Watches the runs of a search. The runner of `bft test` is one. */
export interface Referee {
  /** The limit for a run that begins at this moment. It also holds after the run's pauses. */
  limitOfRun(): WorkLimit;
  /** If a cut ends several runs within each other, the innermost one comes first. */
  onUnjudged(run: UnjudgedRun): void;
}

let referee: Referee | null = null;

/** Lets `watching` see all runs within one step of a search. */
export function refereed<T>(watching: Referee, step: () => T): T {
  const outer = referee;
  referee = watching;
  try {
    return step();
  } finally {
    referee = outer;
  }
}

export function leaveUnjudged(run: UnjudgedRun): void {
  referee?.onUnjudged(run);
}

/** Does some `work` on a run, and tells the referee if that work is cut short. */
export function workingOn<T>(run: Omit<UnjudgedRun, "why">, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (error instanceof CutShort) referee?.onUnjudged({ ...run, why: error });
    throw error;
  }
}

/** `simulating`, for a search. */
export function* judging(
  plan: Plan,
  onEvent: ((event: TraceEvent) => void) | null = null,
): Pausable<SimulationReport, SimulationPause> {
  const script = () => plan;
  const limit = referee?.limitOfRun() ?? (() => null);
  const run = simulating(plan, onEvent);
  const advance = (isStall: boolean) => workingOn({ script, isStall }, () => limited(limit, () => run.next()));
  let piece = advance(false);
  while (piece.done !== true) {
    yield piece.value;
    piece = advance(piece.value.isStalling);
  }
  const { unconfirmed, undecided } = piece.value;
  if (unconfirmed !== undefined) referee?.onUnjudged({ script, isStall: !undecided, why: unconfirmed });
  return piece.value;
}

/** `simulate`, for a search. */
export function judged(...run: Parameters<typeof judging>): SimulationReport {
  return finished(judging(...run));
}
