import { range } from "@bft/core";
import { type Action, lyingReplicas, type Plan } from "../plan/plan.ts";
import { viewIn } from "../run/fruitless-views.ts";
import { simulate } from "../run/simulate.ts";
import { endingAt, isByRound } from "./rounds.ts";

// A script names times, views and sequence numbers. So whole views can only go if all three move together.

/** The moment at which the first correct replica has reached a view. */
export interface ViewStart {
  readonly view: number;
  readonly at: number;
  /** The highest sequence number that a correct replica had executed by then. */
  readonly seq: number;
  /** The requests that were first executed in this view, by `keyOf`. */
  readonly executed: string[];
}

/** For each length, a pass tries to cut at so many places. */
const PLACES_MAX = 12;

const keyOf = (operations: readonly string[]) => JSON.stringify(operations);

/** Runs the plan, and returns the views that begin during its faults. */
export function viewStartsOf(plan: Plan): readonly ViewStart[] {
  const liars = lyingReplicas(plan);
  const starts: ViewStart[] = [];
  let seq = 0;
  // The recovery of a program can take far longer than its faults.
  const heal = plan.actions.some(isByRound) ? { ...plan.heal, core: [] } : plan.heal;
  simulate({ ...plan, heal }, (event) => {
    if (!("replica" in event) || liars.includes(event.replica) || event.at > plan.heal.at) return;
    if (event.kind === "executed" && event.seq > seq) {
      seq = event.seq;
      starts.at(-1)?.executed.push(...event.requests.map(({ operations }) => keyOf(operations)));
    }
    const view = viewIn(event) ?? -1;
    if (view > (starts.at(-1)?.view ?? -1)) starts.push({ view, at: Math.floor(event.at), seq, executed: [] });
  });
  return starts;
}

/** Changes that cut out whole turns of the leaders, the longest first, so that each later view keeps its leader. */
export function* fewerViews(best: { readonly plan: Plan }, startsOf: typeof viewStartsOf): Iterable<Partial<Plan>> {
  // Such a script names its messages by their bytes, which contain the views.
  if (best.plan.actions.some(({ kind }) => kind === "deliver" || kind === "tell")) return;
  for (let before: Plan | null = null; before !== best.plan;) {
    before = best.plan;
    for (const [from, to, between] of cutsIn(startsOf(before), before.replicas)) {
      yield withoutViews(before, from, to, between);
      if (best.plan !== before) break;
    }
  }
}

/**
 * Ends the faults just after a view has begun, the earliest first. A stall often needs them to end while the replicas
 * are in different views. A binary search misses those moments, and its late ends make the longest runs.
 */
export function* endsInViews(best: { readonly plan: Plan }, startsOf: typeof viewStartsOf): Iterable<Partial<Plan>> {
  const before = best.plan;
  for (const { at, view } of startsOf(before).slice(1, 1 + PLACES_MAX)) {
    const endsAt = at + 1 + Math.ceil(before.network.delayMsMax);
    if (endsAt >= before.heal.at || best.plan !== before) return;
    const { actions, heal } = endingAt(before, endsAt);
    yield { heal, actions: actions.filter((action) => (roundIn(action) ?? view) <= view) };
  }
}

function roundIn(action: Action): number | undefined {
  return isByRound(action) && action.kind !== "hold" ? action.round : undefined;
}

function* cutsIn(starts: readonly ViewStart[], replicas: number): Iterable<[ViewStart, ViewStart, readonly ViewStart[]]> {
  const span = (starts.at(-1)?.view ?? 0) - (starts[0]?.view ?? 0);
  for (let turns = Math.floor(span / replicas); turns >= 1; turns = Math.floor(turns * 0.75)) {
    const cuts = starts.flatMap((from, first) => {
      const last = starts.findIndex(({ view }) => view === from.view + turns * replicas);
      return last < 0 ? [] : [[from, starts[last], starts.slice(first, last)] as [ViewStart, ViewStart, ViewStart[]]];
    });
    const count = Math.min(cuts.length, PLACES_MAX);
    for (const place of range(count)) yield* cuts.slice(Math.floor((place * cuts.length) / count)).slice(0, 1);
  }
}

/** The plan goes on at `from` as it did at `to`, without the requests that were executed in between. */
function withoutViews({ actions, heal }: Plan, from: ViewStart, to: ViewStart, between: readonly ViewStart[]): Partial<Plan> {
  const moved = (value: number, start: number, end: number) => Math.min(value, start) + Math.max(0, value - end);
  const done = between.flatMap(({ executed }) => executed);
  const kept = actions.flatMap((action): Action[] => {
    const at = moved(action.at, from.at, to.at);
    if (action.kind === "submit" && action.at <= to.at && done.includes(keyOf(action.operations))) {
      done.splice(done.indexOf(keyOf(action.operations)), 1);
      return [];
    }
    if (action.kind === "isolate")
      return action.seq > from.seq && action.seq <= to.seq ? [] : [{ ...action, at, seq: moved(action.seq, from.seq, to.seq) }];
    if (isByRound(action) && action.kind !== "hold") {
      const isCut = action.round >= from.view && action.round < to.view;
      return isCut ? [] : [{ ...action, at, round: moved(action.round, from.view, to.view) }];
    }
    if (!("view" in action) || action.view === undefined) return [{ ...action, at }];
    return action.view >= from.view && action.view < to.view
      ? []
      : [{ ...action, at, view: moved(action.view, from.view, to.view) }];
  });
  return { actions: kept, heal: { ...heal, at: moved(heal.at, from.at, to.at) } };
}
