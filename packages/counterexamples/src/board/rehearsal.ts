import { getOrCreate, messageIdOf, type Signed } from "@bft/core";
import {
  type Action,
  type Flight,
  kill,
  lyingReplicas,
  type Plan,
  restart,
  type Step,
  type Telling,
  type UntimedAction,
  World,
} from "@bft/sim";
import type { MessageSlot, MoveMoment } from "./moves.ts";
import { Slots } from "./slots.ts";

/** A move comes this long after its occasion: after all else of that moment, and before the next message arrives. */
const SOON_MS = 0.25;

/**
 * At the time at which the faults end, "soon" would be too late, and a search often gives that time to all its lines.
 * A move then comes before the next line, and so do the messages that it causes. No time passes meanwhile, and a chain
 * of blocks need never rest, so only this many answers in a row arrive.
 */
const ANSWERS_MAX = 12;

/** A move that waits for its occasion. */
export type WaitingMove = Readonly<
  | { kind: "lie"; view: number; telling: Telling }
  | ({ kind: "fire"; timer: string } & MoveMoment)
  | ({ kind: "restart" } & MoveMoment)
>;

/** Notes when each waiting move gets its turn. It plays a plan until nothing waits, or until its faults end. */
export class MoveRehearsal {
  /** The lines of the plan and those of the moves, in the order in which they are carried out. */
  readonly actions: Action[] = [];
  /** The first action of each move, or why it has none. */
  readonly outcomes = new Map<WaitingMove, Action | string>();
  readonly #world: World;
  /** The lines of the plan that have not had their turn. */
  readonly #lines: Action[];
  readonly #slots: Slots;
  readonly #liars: readonly number[];
  readonly #seq: number;
  readonly #passes: ((slot: MessageSlot) => boolean) | null;
  readonly #waiting: Set<WaitingMove>;
  readonly #schedule: World["scheduler"]["at"];
  /** The ids of the messages that each replica has in each row, and of those that anybody has sent. */
  readonly #heard = new Map<string, Set<string>>();
  readonly #passed = new Set<string>();
  readonly #due: UntimedAction[] = [];
  #view = -1;
  #isScheduled = false;

  /** @param passes whether a message that the network loses must get a `deliver` line. Null if none must. */
  constructor(plan: Plan, seq: number, waiting: readonly WaitingMove[], passes: ((slot: MessageSlot) => boolean) | null) {
    // The world overhears the messages only if its script has a lie. These never get their turn.
    const lies = waiting.flatMap((each) => (each.kind === "lie" ? { ...each.telling, at: Number.MAX_SAFE_INTEGER } : []));
    const onFlight = (flight: Flight) => this.#onFlight(flight);
    this.#world = new World({ ...plan, actions: [...plan.actions, ...lies] }, () => {}, false, onFlight);
    this.#world.onStep = (step) => this.#onStep(step);
    this.#schedule = this.#world.scheduler.reserve();
    this.#lines = [...plan.actions];
    this.#slots = new Slots(plan);
    this.#liars = lyingReplicas(plan);
    this.#seq = seq;
    this.#passes = passes;
    this.#waiting = new Set(waiting);
    for (const move of waiting) this.outcomes.set(move, "its moment doesn't come before the faults end");
  }

  run(): this {
    const world = this.#world;
    const onHeal = () => {
      this.#lookAtOnce();
      world.end();
    };
    world.run(onHeal, () => this.#beforeLine());
    this.actions.push(...this.#lines);
    return this;
  }

  #beforeLine(): void {
    if (this.#world.scheduler.now >= this.#world.plan.heal.at) this.#lookAtOnce();
    this.actions.push(...this.#lines.splice(0, 1));
  }

  #lookAtOnce(): void {
    for (let answers = 0; answers < ANSWERS_MAX && this.#isScheduled; answers++) this.#look();
  }

  #onFlight({ from, to, signed, fate }: Flight): void {
    if (from.role !== "replica" || to.role !== "replica") return;
    const id = messageIdOf(signed);
    if (typeof fate !== "string" || this.#passed.has(`${to.id} ${id}`)) return;
    if (!this.#passes?.(this.#slots.slotOf(signed, to.id))) return;
    this.#passed.add(`${to.id} ${id}`);
    this.#due.push({ kind: "deliver", message: id, receiver: to.id });
    this.#lookSoon();
  }

  #onStep({ replica, machine, input, honest }: Step): void {
    if (this.#liars.includes(replica)) return;
    const { view, lastExecuted } = machine.inspect();
    if (lastExecuted >= this.#seq - 1) this.#view = Math.max(this.#view, view);
    if (input.kind === "message") this.#hear(replica, input.signed, view);
    for (const effect of honest) {
      if (effect.kind === "told-itself") this.#hear(replica, effect.own, view);
      if (effect.kind === "send" || effect.kind === "broadcast") this.#hear(replica, effect.signed, view);
    }
    this.#lookSoon();
  }

  #hear(replica: number, signed: Signed, currentView: number): void {
    const saying = this.#slots.sayingOf(signed);
    if (saying === null || (saying.seq ?? this.#seq) < this.#seq) return;
    const row = `${this.#slots.viewOf(signed) ?? currentView} ${saying.kind}`;
    for (const key of [row, `${row} ${replica}`]) getOrCreate(this.#heard, key, () => new Set()).add(messageIdOf(signed));
  }

  #lookSoon(): void {
    if (this.#isScheduled || this.#waiting.size + this.#due.length === 0) return;
    this.#isScheduled = true;
    this.#schedule(this.#world.scheduler.now + SOON_MS, () => this.#look());
  }

  #look(): void {
    this.#isScheduled = false;
    for (const action of this.#due.splice(0))
      this.#carryOut((action.kind === "deliver" && this.#world.scripted.inWords(action)) || action);
    for (const move of this.#waiting) {
      const actions = this.#actionsNow(move).map((action) => this.#carryOut(action));
      if (actions[0] === undefined) continue;
      this.outcomes.set(move, actions[0]);
      this.#waiting.delete(move);
    }
    if (this.#waiting.size === 0 && this.#passes === null) this.#world.end();
  }

  #carryOut(untimed: UntimedAction): Action {
    const action = { ...untimed, at: this.#world.scheduler.now };
    this.actions.push(action);
    this.#world.carryOut(action);
    return action;
  }

  #actionsNow(move: WaitingMove): readonly UntimedAction[] {
    if (move.kind === "lie") return move.view <= this.#view && this.#canTell(move) ? [move.telling] : [];
    const { replica, view, message, heard } = move;
    const count = this.#heard.get(heard === 0 ? `${view} ${message}` : `${view} ${message} ${replica}`)?.size ?? 0;
    if (message === null ? view > this.#view : count < Math.max(1, heard)) return [];
    if (move.kind === "restart") return [kill(replica), restart(replica)];
    // The move waits for its timer, but not beyond its view.
    const member = this.#world.replicas[replica];
    if (member?.timers.dueAt(move.timer) != null) return [{ kind: "fire", replica, timer: move.timer }];
    this.outcomes.set(move, "this timer is not running");
    if ((member?.status()?.view ?? view) > view) this.#waiting.delete(move);
    return [];
  }

  #canTell(move: WaitingMove & { kind: "lie" }): boolean {
    const { scripted } = this.#world;
    if (scripted.inWords(move.telling) !== null) return true;
    this.outcomes.set(move, scripted.missed.get(move.telling) ?? "the liar cannot sign this");
    return false;
  }
}
