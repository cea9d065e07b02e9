// The lines of a protocol that have led to a step. This is dynamic slicing (Korel and Laski, 1988): from the statement
// that acts, follow what it has read and the conditions under which it ran. A field of the memory leads to the line
// that has last written it, however many steps before. The nearest statements are visited first, and only so many.
import { getOrCreate } from "@bft/core";
import type { SourceQuestion } from "../drafts.ts";
import type { Evaluation } from "../evaluations.ts";

/** The length of each link in a slice. These are whole numbers. */
const LINKS = { input: 1, condition: 1, guard: 2, test: 2, caller: 3, writer: 2 };
const DISTANCE_MAX = 12;
const VISITS_MAX = 300;

/** A statement of a slice. */
export interface Reached {
  readonly evaluation: Evaluation;
  readonly distance: number;
  /** If the way to the statement leads through the memory, the last field on that way. */
  readonly field: string | null;
  /** The last link of that way. Null for the statement that acts. */
  readonly link: keyof typeof LINKS | null;
  /** The statement from which that link leads here. */
  readonly from: Reached | null;
}

export function sliceOf(starts: readonly Evaluation[], question: SourceQuestion, followsWrites: boolean): readonly Reached[] {
  const reached = new Map<Evaluation, Reached>();
  const queue = new Map<number, Reached[]>([
    [0, starts.map((evaluation) => ({ evaluation, distance: 0, field: null, link: null, from: null }))],
  ]);
  for (let distance = 0; distance <= DISTANCE_MAX; distance++)
    for (const each of queue.get(distance) ?? []) {
      if (reached.has(each.evaluation) || reached.size >= VISITS_MAX) continue;
      reached.set(each.evaluation, each);
      for (const next of neighboursOf(each, question, followsWrites)) getOrCreate(queue, next.distance, () => []).push(next);
    }
  // If a statement has run in the step itself, its value in an earlier one would mislead.
  const all = [...reached.values()];
  const direct = new Set(all.flatMap(({ evaluation, field }) => (field === null ? evaluation.index : [])));
  return all.filter(({ evaluation, field }) => field === null || !direct.has(evaluation.index));
}

function neighboursOf(from: Reached, { did }: SourceQuestion, followsWrites: boolean): readonly Reached[] {
  const { evaluation, distance, field } = from;
  const { inputs, conditions, guards, tests, caller, writers } = evaluation;
  const by = (link: keyof typeof LINKS, some: readonly Evaluation[], through = field): readonly Reached[] =>
    some.map((each) => ({ evaluation: each, distance: distance + LINKS[link], field: through, link, from }));
  // An early return that was not taken holds no replica back.
  const isObstacle = did === "skip" && field === null;
  const writes = [...writers].flatMap(([name, writer]) => by("writer", [writer], name));
  return [
    ...by("input", inputs),
    ...by("condition", conditions),
    ...by("guard", did === "skip" ? [] : guards),
    // A function that returns nothing has only its conditions to explain that.
    ...by("test", isObstacle && evaluation.value === undefined && distance < LINKS.caller ? tests : []),
    ...by("caller", caller === undefined ? [] : [caller]),
    ...(followsWrites ? writes : []),
  ];
}
