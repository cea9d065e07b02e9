import { viewInEpoch } from "@bft/core";
import type { Violation } from "@bft/observe";
import { lyingReplicas, type Plan, type Step, simulate, type World } from "@bft/sim";
import { keyOf } from "../recording/recording.ts";
import { turnIn } from "../report/stalls/lasso.ts";

// The simulator watches a stall for a hundred views or timeouts, but the board draws only its beginning.

export const VIEWS_MAX = 24;

/** The result of a whole run. `seq` is the number that its violation is about. */
export type BoardJudgement = Readonly<{ violation: Violation | null; seq: number; unconfirmed?: string | undefined }>;

/** How far a run goes after the faults, if the correct replicas execute no request. */
export interface Reach {
  readonly views: number;
  /** Steps in a row in which no correct replica says anything new. */
  readonly idleSteps: number;
  /** The run goes on at least until a correct replica has reached this number, and then ends beyond this view. */
  readonly seq?: number;
  readonly lastView?: number;
}

/** Enough for a first picture, while the verdict is open. */
const GLANCE: Reach = { views: 8, idleSteps: 1_000 };
/** A dead end has a few hundred idle steps. A run with more than this can go on for minutes. */
const SLOW_IDLE_STEPS = 20_000;

/** Null if the picture needs the whole run. */
export function reachFor(plan: Plan, judgement: BoardJudgement | undefined): Reach | null {
  if (judgement === undefined) return GLANCE;
  const { violation, seq } = judgement;
  if (violation?.checker !== "liveness") return null;
  const reach = { views: VIEWS_MAX + 1, idleSteps: GLANCE.idleSteps, seq };
  if (violation.witness?.kind !== "loop" || violation.witness.views === 0) return reach;
  const { first, length } = turnIn(plan, violation.witness);
  // Messages of one turn can still be on their way in the next one.
  return { ...reach, lastView: first + 2 * length };
}

/** Watches a run, and ends it once it is beyond its reach. Such a run has no verdict. */
export class Cutoff {
  /** Null unless this has ended the run. */
  reason: "views" | "idle" | null = null;
  readonly #reach: Reach;
  readonly #liars: readonly number[];
  readonly #views = new Set<number>();
  readonly #said = new Set<string>();
  #world: World | null = null;
  #idleSteps = 0;
  #executed = 0;

  constructor(plan: Plan, reach: Reach) {
    this.#reach = reach;
    this.#liars = lyingReplicas(plan);
  }

  readonly onWorld = (world: World): void => {
    this.#world = world;
  };

  readonly onStep = (step: Step): void => {
    const world = this.#world;
    if (world === null || world.hasEnded || this.#liars.includes(step.replica)) return;
    const { view, lastExecuted } = step.machine.inspect();
    const { views, idleSteps, seq = 1, lastView = Number.POSITIVE_INFINITY } = this.#reach;
    this.#executed = Math.max(this.#executed, lastExecuted);
    this.#note(step);
    if (world.scheduler.now < world.plan.heal.at || this.#executed < seq - 1) {
      this.#idleSteps = 0;
      return;
    }
    this.#views.add(view);
    const isPastTurn = lastExecuted === seq - 1 && viewInEpoch(view) > lastView;
    if (this.#views.size > views || isPastTurn) this.reason = "views";
    else if (this.#idleSteps > idleSteps) this.reason = "idle";
    if (this.reason !== null) world.end();
  };

  #note({ honest }: Step): void {
    this.#idleSteps += 1;
    for (const effect of honest) {
      if (effect.kind === "executed" && effect.requests.length > 0) this.#views.clear();
      if ((effect.kind !== "send" && effect.kind !== "broadcast") || effect.signed.kind !== "own") continue;
      const key = keyOf(effect.signed);
      if (!this.#said.has(key)) this.#idleSteps = 0;
      this.#said.add(key);
    }
  }
}

/**
 * True if the replicas only repeat their messages after the faults, for very long.
 * @throws RangeError as `simulate` does
 */
export function isSlowToJudge(plan: Plan): boolean {
  const cutoff = new Cutoff(plan, { ...GLANCE, idleSteps: SLOW_IDLE_STEPS });
  simulate(plan, null, [], cutoff);
  return cutoff.reason === "idle";
}
