import { Random } from "@bft/basics/random";
import { distinct, range } from "@bft/core";
import type { Move, Pausable } from "@bft/sim";
import { TUNING } from "../../../tuning/table.ts";
import { type Snapshot, type Step, stepsOf } from "../cluster.ts";
import { type Run, replayed } from "../replay.ts";
import { type Loop, loopIn } from "./loop.ts";
import { TimelyNetwork } from "./network.ts";
import { NO_DARING, Spoiler } from "./spoiler.ts";
import { afterGst, type Synchrony } from "./synchrony.ts";
import { sameAs, type Tactic } from "./tactic.ts";

/** A livelock: the steps before GST, the tactics of the views that lead into the loop, and those that repeat. */
interface Lasso {
  readonly run: Run;
  readonly lead: readonly Tactic[];
  readonly loop: readonly Tactic[];
}

/** A lasso as the steps and lines of a transcript. */
export type Scripted = Readonly<{ run: Run; moves: readonly Move[] }>;

/** This is about a second of work. The simulator can shrink the rest later. */
const STEPS_MAX = 30_000;
const STEPS_PER_PAUSE = 2_000;

/** Takes out the steps and moves that a livelock doesn't need. That is far quicker here than in the simulator. */
export class LassoShrinker {
  /** The smallest so far. */
  best: Scripted;
  readonly #down: readonly number[];
  readonly #period: number;
  #lasso: Lasso;
  #steps = 0;
  #pauseAt = 0;

  constructor(end: Snapshot, { moves, first, length }: Loop, period: number) {
    const { after, down, plays } = end.synchrony as Synchrony;
    const run = { roles: end.roles, firsts: end.nodes.map((node) => node.first ?? 0), steps: stepsOf(after) };
    const tactics = plays.map(sameAs);
    this.#down = down;
    this.#period = period;
    this.#lasso = { run, lead: tactics.slice(0, first), loop: tactics.slice(first, first + length) };
    this.best = { run, moves };
  }

  *shrink(): Pausable<Scripted, null> {
    yield* this.#fewerViews();
    yield* this.#fewerMoves("loop");
    yield* this.#fewerViews();
    yield* this.#fewerMoves("lead");
    yield* this.#fewerSteps();
    return this.best;
  }

  /** Many loops need no way in, and many need the same moves in each view. */
  *#fewerViews(): Pausable<void, null> {
    for (const tactic of this.#lasso.loop.length > 1 ? this.#lasso.loop.filter(hasMoves) : [])
      if (yield* this.#accepts({ loop: [tactic] })) break;
    const { run, loop } = this.#lasso;
    const bare = { ...run, steps: run.steps.filter(isFixed) };
    for (const start of bare.steps.length < run.steps.length ? [bare, run] : [run])
      for (const by of this.#lasso.lead.length > 0 || start === bare ? range(loop.length) : [])
        if (yield* this.#accepts({ run: start, lead: [], loop: [...loop.slice(by), ...loop.slice(0, by)] })) return;
  }

  *#fewerMoves(part: "lead" | "loop"): Pausable<void, null> {
    for (const index of this.#lasso[part].keys()) {
      const tactic = () => this.#lasso[part][index] as Tactic;
      const change = (fields: Partial<Tactic>) =>
        this.#accepts({ [part]: this.#lasso[part].with(index, { ...tactic(), ...fields }) });
      if (!hasMoves(tactic()) || (yield* change({ told: [], slowed: [] }))) continue;
      for (const kind of distinct(tactic().slowed.map((each) => each.kind)))
        yield* change({ slowed: tactic().slowed.filter((each) => each.kind !== kind) });
      for (const lie of tactic().told.toReversed()) yield* change({ told: tactic().told.filter((each) => each !== lie) });
    }
  }

  *#fewerSteps(): Pausable<void, null> {
    for (const size of [32, 8, 3, 1])
      for (let end = this.#lasso.run.steps.length; end > 0; end = Math.min(end - size, this.#lasso.run.steps.length)) {
        const { run } = this.#lasso;
        const steps = run.steps.filter((step, i) => i < end - size || i >= end || isFixed(step));
        if (steps.length < run.steps.length) yield* this.#accepts({ run: { ...run, steps } });
      }
  }

  /** Keeps the change if the run still ends in a loop. */
  *#accepts(change: Partial<Lasso>): Pausable<boolean, null> {
    if (this.#steps > STEPS_MAX) return false;
    if (this.#steps > this.#pauseAt) {
      this.#pauseAt = this.#steps + STEPS_PER_PAUSE;
      yield null;
    }
    const { lead, loop, run: wanted } = { ...this.#lasso, ...change };
    const { run, end, ending } = replayed(wanted);
    this.#steps += run.steps.length;
    let snapshot = afterGst(end, this.#down);
    for (
      let index = 0;
      ending === null && index < lead.length + TUNING.timely.turnsMax * Math.max(this.#period, loop.length);
      index++
    ) {
      const network = new TimelyNetwork(snapshot, false);
      const tactic = lead[index] ?? (loop[(index - lead.length) % loop.length] as Tactic);
      const played = network.play(new Spoiler(network, new Random(0), TUNING, tactic, NO_DARING));
      this.#steps += network.cluster.steps.length;
      if (played.ending !== "failed") return false;
      snapshot = played.next;
      const found = index < lead.length ? null : loopIn(snapshot, this.#period);
      if (found === null) continue;
      if (found.moves.length > this.best.moves.length + Math.max(0, this.best.run.steps.length - run.steps.length)) return false;
      this.#lasso = { run, lead, loop };
      this.best = { run, moves: found.moves };
      return true;
    }
    return false;
  }
}

const hasMoves = ({ told, slowed }: Tactic) => told.length + slowed.length > 0;
const isFixed = ({ kind }: Step) => kind === "start" || kind === "requests";
