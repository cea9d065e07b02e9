import { jsonIn } from "@bft/core";
import { at, judge, kill, lying, type ProgramProtocol, restart, type Trouble, worldOf } from "@bft/sim/program";
import type { TestResult } from "./grade.ts";

// A test gives points only if a client gets an answer in one of its worlds. A program that does nothing, such as the
// starter, breaks no rule of safety, so it would have to play nearly all worlds to get no points.

/** These stages are always played, because they tell a beginner what to write first. */
export const STAGES_PLAYED = 2;

export const LEFT_OUT = {
  world: null,
  because:
    "Not played: with 1, 4 and 7 replicas, the program has answered each line with an empty list, so no client can get an answer.",
  isLeftOut: true,
} as const;

const EVERY_KIND_OF_LINE: Trouble = { clients: 3, requests: 24, happens: [...at(500, kill(0)), ...at(800, restart(0))] };
/** Each size of cluster that the stages use. */
const TRIALS: readonly Trouble[] = [
  { ...EVERY_KIND_OF_LINE, faults: 0 },
  { ...EVERY_KIND_OF_LINE, faults: 1 },
  { ...EVERY_KIND_OF_LINE, faults: 2, ...lying(1, "garbage") },
];

/** Whether the stages after these results can be left out. One action of any kind is enough to play them all. */
export function doesNothing(protocol: ProgramProtocol, results: readonly TestResult[]): boolean {
  if (results.some(({ failed }) => failed === null || failed.isUnfinished)) return false;
  return TRIALS.every((trouble) => {
    const { all, run } = judge(worldOf(protocol.core.name, 1, trouble), {});
    // A crash ends the world before the other replicas have shown what they do.
    return all("broke").length === 0 && run.journal.answers.every(({ answer }) => isEmptyList(jsonIn(answer)));
  });
}

const isEmptyList = (value: unknown) => Array.isArray(value) && value.length === 0;
