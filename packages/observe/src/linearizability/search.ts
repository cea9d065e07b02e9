import { distinct, getOrCreate, sameEntries } from "@bft/core";
import { type Budget, COSTS } from "./budget.ts";
import type { ServiceFacts } from "./facts.ts";
import type { Answered, History, HistoryOperation } from "./history.ts";
import type { Model, State } from "./model.ts";
import { groupsBy } from "./partition.ts";
import { type RunOfMoves, runsTo } from "./runs.ts";
import { prunerOf, timelineOf } from "./timeline.ts";

export type Found =
  | { readonly kind: "order"; readonly state: State }
  /** `furthest` is null unless the caller asked for an explanation. */
  | { readonly kind: "no-order"; readonly furthest: Furthest | null };

export interface Furthest {
  /** An order in which all answers are correct. It can include pending requests. */
  readonly ordered: readonly HistoryOperation[];
  readonly state: State;
  /** The remaining request with the earliest answer. It must come next, but its answer is wrong here. */
  readonly stuck: Answered;
}

/**
 * A pending (unanswered) request has just been ordered.
 * The next request must reveal it, that is, behave differently because of it.
 */
interface Unobserved {
  readonly kind: number;
  readonly before: State;
  /** How many pending requests were ordered in a row, and which groups of keys they touch. */
  readonly length: number;
  readonly groups: readonly string[];
}

interface Position {
  readonly state: State;
  readonly unobserved: Unobserved | null;
}

interface Step extends Position {
  /**
   * The moves of this step: the chosen ones, and then all requests without an effect whose answers were correct after
   * them.
   */
  readonly made: readonly number[];
  /** The highest move of an answered request so far, or -1. */
  readonly highest: number;
  moves: readonly number[];
  tried: number;
  /** Sequences of pending requests, which only a guess tries (runs.ts). */
  runs: Iterator<RunOfMoves, undefined> | null;
}

/**
 * A `guess` uses the answers to choose which pending requests took effect.
 * It can find an order where a complete search would take forever, but a failed guess proves nothing.
 * An `explanation` takes longer than a `verdict`, because nothing is pruned.
 */
type Purpose = "verdict" | "guess" | "explanation";

/**
 * Looks for an order of requests that explains every answer (Wing & Gong '93), and remembers dead ends (Lowe '17).
 * To save steps:
 *
 * - A request without an effect is ordered as soon as its answer is correct.
 * - A pending request is ordered only if the next request reveals the pending request's effect.
 * - If several pending requests are identical, the oldest one is ordered first.
 * - At first, the search never orders two pending requests in a row.
 *   If that fails, it allows two, then three, and so on.
 *
 * Call it inside `budget.within`.
 */
export function search(model: Model, history: History, facts: ServiceFacts, budget: Budget, purpose: Purpose = "verdict"): Found {
  budget.spend(history.length);
  const timeline = timelineOf(history, facts);
  const { requests, originals, invoked, returned, effectless, pending } = timeline;
  const groupsOf = groupsBy(requests.slice(invoked.length), facts);
  /** How many times each move was made. For an answered request, this is at most 1. */
  const made = requests.map(() => 0);
  const pruner = purpose === "explanation" ? null : prunerOf(model, timeline, facts, made);
  /**
   * The remaining answered requests in order of invocation, as a ring (Lowe '17).
   * `end` is between the last and the first.
   */
  const end = invoked.length;
  const next = Int32Array.from({ length: end + 1 }, (_, i) => (i + 1) % (end + 1));
  const previous = Int32Array.from({ length: end + 1 }, (_, i) => (i + end) % (end + 1));
  let ordered = 0;
  const path: Step[] = [];
  /** Positions from which no order leads to the end. */
  const dead = new Map<string, Position[]>();
  /** The maximum number of consecutive pending requests, and whether the search needed more. */
  let lengthMax = 1;
  let wantedMore = false;
  let furthest: Furthest | null = null;
  let furthestOrdered = -1;

  if (pruner?.mustFail() === true) return { kind: "no-order", furthest };
  enter(model.initial, null, []);
  for (;;) {
    const step = path.at(-1);
    if (next[end] === end) return { kind: "order", state: step?.state ?? model.initial };
    if (step !== undefined) advance(step);
    else if (!wantedMore) return { kind: "no-order", furthest };
    else {
      lengthMax += 1;
      wantedMore = false;
      dead.clear();
      enter(model.initial, null, []);
    }
  }

  function advance(step: Step): void {
    const { state, unobserved, highest } = step;
    const move = step.moves[step.tried++];
    if (move !== undefined) return tryMove(step, move);
    if (purpose === "guess") step.runs ??= runsFrom(state);
    const run = step.runs?.next().value;
    if (run !== undefined) {
      for (const each of run.moves) make(each);
      return enter(run.state, null, run.moves);
    }
    if (purpose === "explanation") remember(state);
    getOrCreate(dead, keyFor(highest), () => []).push({ state, unobserved });
    leave(step);
  }

  function tryMove(step: Step, move: number): void {
    const state = apply(step.state, move);
    if (state === "illegal") return;
    if (step.unobserved !== null && !reveals(step.unobserved, move, state)) return;
    const isPending = move >= end;
    const unobserved = isPending ? unobservedAfter(step, move, state) : null;
    if (isPending && unobserved === null) return;
    make(move);
    if (pruner?.mustFailAfter(move, step.state, state) === true) undo(move);
    else enter(state, unobserved, [move]);
  }

  /** Returns what the next request must reveal, or null if this pending request is useless here. */
  function unobservedAfter({ state, unobserved }: Step, kind: number, after: State): Unobserved | null {
    if (sameEntries(state, after)) return null;
    const own = groupsOf(requests[kind] as HistoryOperation) ?? [];
    const groups = distinct([...own, ...(unobserved?.groups ?? [])]);
    const isConcerned = (request: number) => {
      const touched = groupsOf(requests[request] as HistoryOperation);
      return touched === null || groups.every((group) => touched.includes(group));
    };
    if (!open().some(isConcerned)) return null;
    const length = (unobserved?.length ?? 0) + 1;
    if (length > lengthMax) wantedMore = true;
    return length > lengthMax ? null : { kind, before: state, length, groups };
  }

  function reveals({ kind, before }: Unobserved, move: number, after: State): boolean {
    const without = apply(before, move);
    if (without === "illegal") return true;
    if (sameEntries(without, after)) return false;
    // If both orders have the same effect, try only the one in which the lower move goes first.
    if (move >= kind) return true;
    const swapped = apply(without, kind);
    return swapped === "illegal" || !sameEntries(swapped, after);
  }

  function enter(state: State, last: Unobserved | null, chosen: readonly number[]): void {
    const taken = takeEffectless(state);
    // A request in `taken` had a wrong answer before the pending request `last`.
    // So it has revealed the effect of `last`.
    const unobserved = taken.length > 0 ? null : last;
    const all = [...chosen, ...taken];
    // Only answered requests count. They have the numbers below `end`.
    const highest = all.reduce((a, b) => (b < end ? Math.max(a, b) : a), path.at(-1)?.highest ?? -1);
    const step: Step = { state, unobserved, made: all, highest, moves: [], tried: 0, runs: null };
    path.push(step);
    const others = dead.size === 0 ? [] : (dead.get(keyFor(highest)) ?? []);
    budget.spend(COSTS.comparedState * others.length + COSTS.listedRequest * pending.length);
    const isDead = others.some((other) => sameEntries(other.state, state) && covers(other.unobserved, unobserved));
    if (isDead) leave(step);
    else step.moves = moves();
  }

  function takeEffectless(state: State): readonly number[] {
    const taken: number[] = [];
    for (let before = -1; before !== taken.length;) {
      before = taken.length;
      for (const request of open()) {
        if (!effectless[request] || apply(state, request) === "illegal") continue;
        make(request);
        taken.push(request);
      }
    }
    return taken;
  }

  /** The answered requests that can come next: those invoked before the earliest remaining answer. */
  function open(): number[] {
    const found: number[] = [];
    let firstAnswer = Number.POSITIVE_INFINITY;
    for (let at = next[end] as number; at !== end; at = next[at] as number) {
      if ((invoked[at] as number) > firstAnswer) break;
      found.push(at);
      firstAnswer = Math.min(firstAnswer, returned[at] as number);
    }
    budget.spend(COSTS.listedRequest * found.length);
    return found;
  }

  /** A guess tries runs instead of pending requests. */
  function moves(): readonly number[] {
    const ready = open().sort((a, b) => (returned[a] as number) - (returned[b] as number));
    const chosen = ready.filter((request) => !effectless[request]);
    if (purpose === "guess") return chosen;
    const firstAnswer = returned[ready[0] ?? -1] ?? Number.POSITIVE_INFINITY;
    const kinds = pending.flatMap((all, kind) => {
      const oldest = all[made[end + kind] as number];
      return oldest !== undefined && oldest.invoked <= firstAnswer ? [end + kind] : [];
    });
    return [...chosen, ...kinds];
  }

  function* runsFrom(state: State): Generator<RunOfMoves, undefined> {
    const ready = open();
    const firstAnswer = ready.reduce((first, request) => Math.min(first, returned[request] as number), Infinity);
    const kinds = pending.map((all, kind) => {
      const possible = all.filter(({ invoked: at }, i) => i >= (made[end + kind] as number) && at <= firstAnswer);
      return { move: end + kind, request: requests[end + kind] as HistoryOperation, count: possible.length };
    });
    const left = kinds.filter(({ count }) => count > 0);
    for (const request of ready)
      if (apply(state, request) === "illegal") yield* runsTo(requests[request] as Answered, state, left, model);
  }

  function leave({ made: moves }: Step): void {
    path.pop();
    for (const move of moves.toReversed()) undo(move);
  }

  function make(move: number): void {
    made[move] = (made[move] as number) + 1;
    if (move >= end) return;
    ordered += 1;
    next[previous[move] as number] = next[move] as number;
    previous[next[move] as number] = previous[move] as number;
  }

  /** `move` must be the latest move. */
  function undo(move: number): void {
    made[move] = (made[move] as number) - 1;
    pruner?.undone(move);
    if (move >= end) return;
    ordered -= 1;
    next[previous[move] as number] = move;
    previous[next[move] as number] = move;
  }

  /**
   * Identifies the set of moves made so far.
   * To stay short, the key lists `highest` and the lower moves that were not made.
   */
  function keyFor(highest: number): string {
    let key = String(highest);
    for (let at = next[end] as number; at < highest; at = next[at] as number) key += `,${at}`;
    for (let move = end; move < made.length; move++) if (made[move] !== 0) key += `;${move}:${made[move]}`;
    return key;
  }

  function remember(state: State): void {
    if (ordered <= furthestOrdered) return;
    budget.spend(COSTS.listedRequest * ordered);
    furthestOrdered = ordered;
    const stuck = open().reduce((a, b) => ((returned[b] as number) < (returned[a] as number) ? b : a));
    const left = pending.map((all) => all.values());
    const originalOf = (move: number) => (move < end ? originals[move] : left[move - end]?.next().value) as HistoryOperation;
    furthest = { ordered: path.flatMap((step) => step.made).map(originalOf), state, stuck: originals[stuck] as Answered };
  }

  function apply(state: State, move: number): State | "illegal" {
    return model.step(state, requests[move] as HistoryOperation);
  }
}

/**
 * True if the dead end `dead` allowed every move that `now` allows.
 * If both have the same state, `now` is a dead end, too.
 */
function covers(dead: Unobserved | null, now: Unobserved | null): boolean {
  if (dead === null) return true;
  // `now` allows fewer moves if it has more pending requests in a row, or if they touch more groups of keys.
  if (now === null || dead.kind !== now.kind || dead.length > now.length) return false;
  return dead.groups.every((group) => now.groups.includes(group)) && sameEntries(dead.before, now.before);
}
