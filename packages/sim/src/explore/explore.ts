import { getOrCreate, range } from "@bft/core";
import type { Pins } from "../plan/option-list.js";
import type { Plan } from "../plan/plan.js";
import { simProtocolNamed } from "../protocols/registry.js";
import { planFor } from "./plan.js";
import { type Bound, Replicas } from "./replicas.js";
import { type Counts, search } from "./search.js";
import { findSteps } from "./steps.js";

/** `states` and `depth` count only the search with the latest number of views. */
export interface Progress extends Counts {
  /** Everything within this many views has been tried. */
  views: number;
  replicaStates: number;
  liars: readonly (readonly number[])[];
}

/**
 * Tries everything that can happen within one view, then within two, and so on. Returns the first run that breaks a rule, or null.
 * @throws RangeError if states of the protocol cannot be compared
 */
export function* explore(pins: Pins, bound: Bound): Generator<Readonly<Progress>, Plan | null> {
  const honest = planFor(pins, []);
  const progress: Progress = { views: 0, replicaStates: 0, liars: [], states: 0, depth: 0, unconfirmed: 0 };
  for (let views = 1; views <= bound.views; views++) {
    const replicas = new Replicas(honest, { ...bound, views });
    Object.assign(progress, { liars: choicesOfLiars(honest, views, bound.liars), states: 0, depth: 0 });
    for (const _ of findSteps(replicas)) yield Object.assign(progress, { replicaStates: replicas.states.length });
    for (const liars of progress.liars) {
      const found = yield* search(planFor(pins, liars), replicas, progress);
      if (found !== null) return found;
    }
    yield Object.assign(progress, { views });
  }
  return null;
}

/** Each choice of `liars` replicas. Replicas that lead none of the views are interchangeable, if a view's number determines its leader. */
function choicesOfLiars({ protocol, replicas }: Plan, views: number, liars: number): readonly (readonly number[])[] {
  const { leaderOf } = simProtocolNamed(protocol).core;
  const leaders = range(views).map((view) => leaderOf(view, replicas));
  const choices = new Map<string, readonly number[]>();
  for (let bits = 0; bits < 2 ** replicas; bits++) {
    const chosen = range(replicas).filter((id) => (bits >> id) & 1);
    const roles = chosen.map((id) => (leaders.includes(null) || leaders.includes(id) ? id : "follower"));
    if (chosen.length === liars) getOrCreate(choices, roles.join(), () => chosen);
  }
  return [...choices.values()];
}
