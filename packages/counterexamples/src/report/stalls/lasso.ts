import { epochOf, isObject, range, VIEWS_PER_EPOCH } from "@bft/core";
import type { Violation, Witness } from "@bft/observe";
import { lyingReplicas, type Move, type Plan, situationOf } from "@bft/sim";
import { memoryIn } from "../../recording/memory-in.ts";
import type { Restart, ToldMove } from "../../recording/notes.ts";
import type { RunRecording } from "../../recording/recording.ts";

// Which part of a run is one turn of its loop. The witness says when the memory repeats, and the plan when the
// moves do.

/** A turn through the views from `first` to before `next`. The run has so many `turns` from there on. */
export interface Lap {
  readonly kind: "views";
  readonly first: number;
  readonly next: number;
  readonly turns: number;
  readonly moves: readonly ToldMove[];
  /** The report needs nothing after this time. */
  readonly endsAt: number;
}

/** A turn within one view. It takes `ms`, and begins with the first of its `restarts`. */
export interface Standstill {
  readonly kind: "timer";
  readonly restarts: readonly [Restart, ...Restart[]];
  readonly ms: number;
  /** Whether the timer of that restart fires in any turn. */
  readonly hasFired: boolean;
  readonly turns: number;
  readonly moves: readonly ToldMove[];
  readonly endsAt: number;
}

export type Lasso = Lap | Standstill;

type LoopWitness = Extract<Witness, { kind: "loop" }>;

/** Null unless the violation has a loop as its witness. */
export function lassoOf(plan: Plan, recording: RunRecording, { witness }: Violation): Lasso | null {
  if (witness?.kind !== "loop") return null;
  return witness.views === 0 ? standstillOf(plan, recording) : lapOf(plan, recording, witness);
}

function viewsOf(move: Move) {
  return move.kind === "lie" ? move.occasion.view : move.view;
}

/** The first views in which the memory and all moves repeat, counted within the epoch. */
export function turnIn(
  { heal: { moves = [] } }: Plan,
  { from, views, turns }: LoopWitness,
): Readonly<{ first: number; length: number }> {
  const [rising, single] = [true, false].map((rises) => moves.map(viewsOf).filter(({ step }) => step > 0 === rises));
  const multiples = range(turns, 1).map((times) => times * views);
  const length = multiples.find((each) => rising?.every(({ step }) => each % step === 0)) ?? views;
  const begins = [...(rising ?? []).map(({ first, step }) => first - step + 1), ...(single ?? []).map(({ first }) => first + 1)];
  // A line can be meant for views that the run never reaches.
  const first = Math.max(from, ...begins.filter((view) => view + length <= from + turns * views));
  return { first, length };
}

function lapOf(plan: Plan, { reactions, executions, events, moves }: RunRecording, witness: LoopWitness): Lap {
  const liars = lyingReplicas(plan);
  const isCorrect = ({ replica }: { readonly replica: number }) => !liars.includes(replica);
  // Some protocols count their views anew for each number.
  const began = Math.max(executions.findLast(isCorrect)?.tick ?? 0, events.findLast(({ kind }) => kind === "healed")?.tick ?? 0);
  const steps = reactions.filter((each) => each.tick > began && isCorrect(each));
  const { first: inEpoch, length } = turnIn(plan, witness);
  const first = epochOf(steps.at(-1)?.place?.view ?? 0) * VIEWS_PER_EPOCH + inEpoch;
  // Messages of this turn can still be on their way in the next one.
  const beyond = steps.find(({ place }) => (place?.view ?? 0) > first + 2 * length);
  const turns = Math.floor((witness.from + witness.turns * witness.views - inEpoch) / length);
  return { kind: "views", first, next: first + length, turns, moves, endsAt: beyond?.at ?? Number.POSITIVE_INFINITY };
}

function standstillOf(plan: Plan, { letters, reactions, restarts: all, moves }: RunRecording): Standstill | null {
  const liars = lyingReplicas(plan);
  const core = plan.heal.core.filter((id) => !liars.includes(id));
  const news = letters.filter(({ from }) => core.includes(from)).flatMap(({ tick, taken }) => [tick, ...taken.values()]);
  const quietSince = news.reduce((latest, tick) => Math.max(latest, tick), 0);
  // The first turn of a line starts from what the way in has left.
  const openedAt = moves.findLast(({ turn }) => turn === 0)?.at ?? -1;
  const restarts = all.filter(({ replica, tick, at }) => core.includes(replica) && tick > quietSince && at > openedAt);
  const moveOf = ({ tick }: Restart) => moves.find((each) => each.tick === tick)?.move;
  const memoryAt = ({ tick }: Restart) => {
    const memories = core.map((id) => memoryIn(reactions, id, tick));
    return JSON.stringify(situationOf(0, null, memories.filter(isObject)));
  };
  for (const first of restarts) {
    const isAgain = (each: Restart) =>
      each.at > first.at && each.replica === first.replica && each.timer === first.timer && moveOf(each) === moveOf(first);
    const later = restarts.filter((each) => isAgain(each) && memoryAt(each) === memoryAt(first));
    const [next] = later;
    if (next === undefined) continue;
    const isInTurn = ({ at }: Restart | ToldMove) => at >= first.at && at < next.at;
    const others = restarts.filter((each) => each !== first && isInTurn(each));
    return {
      kind: "timer",
      restarts: [first, ...others],
      ms: next.at - first.at,
      turns: later.length,
      hasFired: later.some(({ firings }) => firings > first.firings),
      moves: moves.filter(isInTurn),
      endsAt: next.at,
    };
  }
  return null;
}
