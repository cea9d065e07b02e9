import { viewName } from "@bft/core";
import type { Incident } from "./picture.ts";
import type { StateAfterStep } from "./record.ts";
import type { BoardRun } from "./run.ts";

/** An incident, with its view and its step. `sends` is the kind of message of that view which it causes. */
export type Happened = Incident & Readonly<{ view: number; tick: number; sends: string | null }>;

/** The timeouts, crashes and restarts of the correct replicas that concern the board's number. */
export function incidentsOf(run: BoardRun): readonly Happened[] {
  return run.correct.flatMap((replica) => {
    const states = run.recording.statesOf(replica).filter(({ tick }) => tick <= run.end);
    const steps = states.flatMap((after, index) => {
      const before = states[index - 1];
      return (before && incidentAt(run, replica, before, after)) ?? [];
    });
    return [...steps, ...crashesOf(run, replica)].sort((a, b) => a.tick - b.tick);
  });
}

function incidentAt(run: BoardRun, replica: number, before: StateAfterStep, after: StateAfterStep): Happened | null {
  const { tick, fired } = after;
  const common = { replica, tick, view: before.view, sends: null, timer: fired, seconds: after.at / 1_000 };
  const named = (view: number) => `${run.protocol.words.view} ${viewName(view)}`;
  if (after.started === tick) return isInPicture(run, before, tick) ? { ...common, kind: "restart", text: "restarts" } : null;
  const hasLeft = after.view > before.view && after.executed === before.executed;
  if (fired === null && !hasLeft) return null;
  const sent = run.shown.find(({ letter }) => letter.from === replica && letter.tick === tick);
  if (sent === undefined && !(hasLeft && before.executed === run.seq - 1)) return null;
  if (fired === null) return { ...common, kind: "follows", text: `follows the others to ${named(after.view)}` };
  if (sent === undefined || sent.row > before.view)
    return { ...common, kind: "timeout", text: `gives up on ${named(before.view)}` };
  return { ...common, kind: "timeout", view: sent.row, sends: sent.saying.kind, text: `sends its ${sent.saying.kind}` };
}

/** Whether the replica has reached the board's number, and either it or the picture is not yet past that number. */
function isInPicture({ seq, shown }: BoardRun, { executed }: Pick<StateAfterStep, "executed">, tick: number): boolean {
  return executed === seq - 1 || (executed >= seq && tick < (shown.at(-1)?.letter.tick ?? 0));
}

function crashesOf(run: BoardRun, replica: number): readonly Happened[] {
  const { recording, end } = run;
  return recording.run.events.flatMap((event): readonly Happened[] => {
    if ((event.kind !== "crashed" && event.kind !== "broke") || event.replica !== replica || event.tick > end) return [];
    const { view = 0, executed = 0 } = recording.stateAt(replica, event.tick) ?? {};
    const common = { replica, view, tick: event.tick, sends: null, timer: null, seconds: event.at / 1_000 };
    return isInPicture(run, { executed }, event.tick) ? [{ ...common, kind: "crash", text: "crashes" }] : [];
  });
}

export function isDown({ recording, index }: BoardRun, replica: number, tick: number): boolean {
  // A replica reports its start only after the step in which it starts.
  const hasStarted = recording.stateAt(replica, tick)?.started === tick;
  return index.isDown(replica, tick - 1) && !hasStarted;
}
