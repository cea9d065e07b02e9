import type { RunDifference } from "./picture.ts";
import type { BoardRun } from "./run.ts";

/** Something that a correct replica sends or executes. */
type Act = Pick<RunDifference, "view" | "message" | "replica"> & Readonly<{ tick: number; what: string; digest: string | null }>;

function actsOf(run: BoardRun): readonly Act[] {
  const sent = run.shown.flatMap(({ letter: { from: replica, tick }, saying, row: view }) =>
    run.correct.includes(replica)
      ? { replica, tick, view, message: saying.kind, what: run.says(saying), digest: saying.digest }
      : [],
  );
  const executed = run.executions.map((each) => {
    const { replica, tick, digest } = each;
    return { replica, tick, view: run.viewOf(each), message: null, what: run.batches.nameOf(digest), digest };
  });
  return [...executed, ...sent].sort((a, b) => a.tick - b.tick);
}

/** The first thing that a correct replica does in `one` but not in `other`. */
export function differenceOf(one: BoardRun, other: BoardRun): RunDifference | null {
  const keyOf = ({ replica, view, message, what }: Act) => `${replica} ${view} ${message} ${what}`;
  const others = new Set(actsOf(other).map(keyOf));
  const act = actsOf(one).find((each) => !others.has(keyOf(each)));
  if (act === undefined) return null;
  const { replica, view, message, digest } = act;
  return { replica, view, message, batch: digest === null ? null : one.batches.nameOf(digest) };
}
