import { getOrCreate, type Signed, viewInEpoch } from "@bft/core";
import { type Delay, inTurn, type Move, type Occasion, type TimedLie, turnAt } from "../plan/moves.ts";
import type { Telling } from "../plan/plan.ts";
import type { Step } from "./environment.ts";
import type { Scheduler } from "./scheduler.ts";
import type { SimReplica } from "./sim-replica.ts";

/** How far a line has got. `missed` is the first reason for which one of its lies could not be made. */
export interface LineState {
  nextTurn: number;
  /** How often its occasion has come, or it has delayed a message. */
  uses: number;
  missed: string | null;
  /** The lies of its first turn. */
  readonly told: Telling[];
}

/** What the adversary needs of the world. */
interface Stage {
  readonly executed: number;
  readonly replicas: readonly SimReplica[];
  readonly scheduler: Scheduler;
  readonly scripted: { readonly missed: { get(telling: Telling): string | undefined } };
  carryOut(telling: Telling): void;
}

type LieMove = Move & TimedLie;
/** One turn of a line that lies. */
export type Due = Readonly<{ move: LieMove; turn: number }>;

/** Plays the moves of a plan after the faults have ended (plan/moves.ts). */
export class Adversary {
  readonly lines = new Map<Move, LineState>();
  /** The line and turn of each lie. `nextTurn` can't tell that: the first receiver's answer can begin the next turn. */
  readonly origins = new WeakMap<Telling, Due>();
  /** The latest view of each correct replica. */
  readonly views = new Map<number, number>();
  /** The highest view that a correct replica has reached before the first execution. */
  lastView = 0;
  readonly #executedBefore: number;
  readonly #world: Stage;
  readonly #lies: readonly LieMove[];
  readonly #delays: readonly (Move & Delay)[];

  constructor(world: Stage, moves: readonly Move[]) {
    this.#world = world;
    this.#executedBefore = world.executed;
    this.#lies = moves.filter((move) => move.kind === "lie");
    this.#delays = moves.filter((move) => move.kind === "delay");
    for (const { id, isLying, up } of world.replicas) {
      const status = up && !isLying ? world.replicas[id]?.status() : null;
      if (status) this.views.set(id, viewInEpoch(status.view));
    }
  }

  /** The lies wait until all other events of this moment have happened. */
  onStep({ replica, machine, honest }: Step): void {
    if (this.#world.replicas[replica]?.isLying !== false) return;
    const before = this.views.get(replica);
    const view = viewInEpoch(machine.inspect().view);
    this.views.set(replica, view);
    if (this.#world.executed === this.#executedBefore) this.lastView = Math.max(this.lastView, view);
    if (view !== before) this.#tellSoon(this.#dueAt(replica, view, "enters"));
    for (const effect of honest) {
      const signed = effect.kind === "told-itself" ? effect.own : "signed" in effect ? effect.signed : null;
      const kind = signed && this.#kindOf(signed);
      if (kind !== null) this.#tellSoon(this.#dueAt(replica, view, "sends", kind));
    }
  }

  /** Call this when a timer is due. A lie can restart that timer, and the next line then waits for its next time. */
  onDue(replica: number, timer: string, fire: () => void): void {
    const view = this.views.get(replica);
    if (view === undefined) return fire();
    const { scheduler, replicas } = this.#world;
    const isStillDue = () => (replicas[replica]?.timers.dueAt(timer) ?? Number.POSITIVE_INFINITY) <= scheduler.now;
    const lies = this.#dueAt(replica, view, "before-timer", timer);
    const earliest = Math.min(...lies.map(({ turn }) => turn));
    for (const due of lies) if (due.turn === earliest && isStillDue()) this.#tell(this.#taken(due));
    if (!isStillDue()) return;
    fire();
    this.#tellSoon(this.#dueAt(replica, view, "after-timer", timer));
  }

  /** How long this message takes, if a move says so. */
  delayOf(from: number, to: number, signed: Signed, namedView: () => unknown): number | null {
    const kind = this.#delays.length === 0 ? null : this.#kindOf(signed);
    const lines = this.#delays.filter((move) => move.message === kind && move.from.includes(from) && move.to.includes(to));
    if (lines.length === 0) return null;
    const named = namedView();
    const view = typeof named === "number" ? named : (this.views.get(from) ?? 0);
    const move = lines.find((each) => (each.view.step === 0 ? each.view.first === view : turnAt(each.view, view) !== null));
    if (move === undefined) return null;
    this.#stateOf(move).uses += 1;
    return move.ms;
  }

  #kindOf({ message }: Signed): string | null {
    return message.kind === "own" && "name" in message ? String(message.name) : null;
  }

  #stateOf(move: Move): LineState {
    return getOrCreate(this.lines, move, () => ({ nextTurn: 0, uses: 0, missed: null, told: [] }));
  }

  #dueAt(replica: number, view: number, kind: Occasion["kind"], name?: string): readonly Due[] {
    return this.#lies.flatMap((move) => {
      const { occasion, repeats } = move;
      if (occasion.replica !== replica || occasion.kind !== kind || ("name" in occasion && occasion.name !== name)) return [];
      const { nextTurn } = this.#stateOf(move);
      const inSameView = view === occasion.view.first ? nextTurn : null;
      const turn = occasion.view.step === 0 ? inSameView : turnAt(occasion.view, view);
      return turn === null || turn < nextTurn || (turn > 0 && !repeats) ? [] : { move, turn };
    });
  }

  #taken(due: Due): Due {
    const state = this.#stateOf(due.move);
    state.nextTurn = due.turn + 1;
    state.uses += 1;
    return due;
  }

  #tellSoon(lies: readonly Due[]): void {
    for (const due of lies.map((each) => this.#taken(each))) this.#world.scheduler.after(0, () => this.#tell(due));
  }

  #tell({ move, turn }: Due): void {
    const state = this.#stateOf(move);
    const wording = inTurn(move.wording, turn);
    for (const receiver of move.receivers)
      for (const replica of move.liars) {
        const telling: Telling = { kind: "tell", replica, receiver, wording };
        this.origins.set(telling, { move, turn });
        this.#world.carryOut(telling);
        state.missed ??= this.#world.scripted.missed.get(telling) ?? null;
        if (state.uses === 1) state.told.push(telling);
      }
  }
}
