import { groupBy, runsOf } from "@bft/core";
import { type Action, type Crossing, type Gated, isGated, type Scheduler, type UntimedAction, type World } from "@bft/sim";

/** A crash destroys up to so many records that no message has made safe yet. That is more than a step writes. */
export const TORN_RECORDS = 9;

type Line = Action & Gated;

/** Carries out the adversary's actions, and writes them down so that the ordinary simulator repeats the run exactly. */
export class Script {
  readonly #onAction: (action: UntimedAction) => void;
  readonly #world: World;
  readonly #actions: Action[] = [];
  /** Tasks from the time in which the replicas start, before the plan's own actions have their turns. */
  readonly #early: Parameters<Scheduler["at"]>[] = [];
  #schedule: Scheduler["at"] = (...task) => void this.#early.push(task);

  constructor(world: World, onAction: (action: UntimedAction) => void) {
    this.#onAction = onAction;
    this.#world = world;
  }

  /** Starts the replicas, as `World.run` does. */
  begin(): void {
    const world = this.#world;
    world.begin();
    this.#schedule = world.scheduler.reserve();
    for (const action of world.plan.actions) this.#schedule(action.at, () => world.carryOut(action));
    for (const task of this.#early) this.#schedule(...task);
  }

  /** Calls `run` at a moment at which a plan's action could happen. Only there may it call `carryOut`. */
  after(ms: number, run: () => void): void {
    this.#schedule(Math.floor(this.#world.scheduler.now) + Math.max(1, Math.ceil(ms)), run);
  }

  carryOut(action: UntimedAction): void {
    this.#onAction(action);
    this.#actions.push({ at: this.#world.scheduler.now, ...action });
    this.#world.carryOut(action);
  }

  /** For a line that holds from the beginning. */
  note(action: UntimedAction): void {
    this.#actions.push({ at: 0, ...action });
  }

  /** All actions so far, with one line for similar messages. */
  actions(lost: readonly Crossing[]): readonly Action[] {
    const misses = lost.map((crossing) => ({ at: 0, ...lineFor("miss", crossing) }));
    const bySender = [...groupBy(misses, (line) => allBut("to", line)).values()].map((lines) => joined("to", lines));
    const byReceivers = [...groupBy(bySender, (line) => allBut("from", line)).values()].map((lines) => joined("from", lines));
    // Arrivals keep their order, so only neighbours are joined.
    const timed = joinNeighbours("from", joinNeighbours("to", this.#actions));
    return [...this.#world.plan.actions, ...byReceivers, ...timed].sort((a, b) => a.at - b.at);
  }
}

export function lineFor(kind: Gated["kind"], { from, to, nth, topic: { type, height, round } }: Crossing): Gated {
  return { kind, message: type, height, round, ...(nth > 1 && { nth }), from: [from], to: [to] };
}

function allBut(end: "from" | "to", line: Action): string {
  return JSON.stringify({ ...line, [end]: null });
}

function joined(end: "from" | "to", lines: readonly [Line, ...Line[]]): Line {
  return { ...lines[0], [end]: lines.flatMap((line) => line[end]) };
}

function joinNeighbours(end: "from" | "to", actions: readonly Action[]): readonly Action[] {
  const runs = runsOf(actions, ([first], each) => isGated(first) && allBut(end, first) === allBut(end, each));
  return runs.map(([first, ...rest]) => (isGated(first) ? joined(end, [first, ...rest.filter(isGated)]) : first));
}
