import { setImmediate } from "node:timers/promises";
import { range } from "@bft/core";
import { judge, type ProgramProtocol } from "@bft/sim/program";
import type { Programs } from "./programs.ts";
import { STAGES } from "./stages/index.ts";
import { planOf, type StageTest } from "./stages/script.ts";

/** Selects tests by their numbers, which count from 1. Null selects all. */
export type Choice = Readonly<{ stage: number | null; test: number | null; world: number | null; seed: number }>;

export interface TestResult {
  readonly stage: number;
  readonly test: number;
  readonly title: string;
  readonly points: number;
  readonly maximum: number;
  /**
   * `world` is the first one that failed.
   * It is null if the program passed every world but did too little, or if time ran out.
   * A test `isLeftOut` if the program does nothing, so that it can't get the points.
   */
  readonly failed: Readonly<{ world: number | null; because: string; isUnfinished?: true; isLeftOut?: true }> | null;
}

export type Grading = Readonly<{ protocol: ProgramProtocol; programs: Programs; choice: Choice }>;

export function ungraded(
  { stage: onlyStage, test: onlyTest, world }: Choice,
  because: string,
  toleratesLies = true,
): readonly TestResult[] {
  return STAGES.flatMap(({ tests }, index) =>
    tests.flatMap(({ title, points, hasLiars }, place) => {
      const [stage, test] = [index + 1, place + 1];
      const isChosen = onlyStage === null ? points > 0 : onlyStage === stage;
      if (!isChosen || (onlyTest ?? test) !== test || (hasLiars && !toleratesLies)) return [];
      // With --world, only a part of the test runs, so the test gives no points.
      const maximum = world === null ? points : 0;
      return [{ stage, test, title, points: 0, maximum, failed: { world: null, because } }];
    }),
  );
}

export function testOf({ stage, test }: TestResult): StageTest {
  return STAGES[stage - 1]?.tests[test - 1] as StageTest;
}

export const NOT_LIED_TO = "No correct replica heard a lie, because the replicas say too little to each other.";
export const UNTESTED = { world: null, because: "The time was over before this test.", isUnfinished: true } as const;

export async function firstFailure({ protocol, programs, choice }: Grading, test: StageTest): Promise<TestResult["failed"]> {
  const worlds = choice.world === null ? range(test.worlds.length, 1) : [choice.world];
  let [hasHeardLie, hasAnswered] = [false, false];
  for (const [passed, world] of worlds.entries()) {
    // A world blocks the event loop. So pause between worlds, to let Node clean up the programs that have ended.
    await setImmediate();
    const plan = planOf(protocol, test, world - 1, choice.seed);
    programs.hasHung = false;
    const { failure, wasLiedTo, answered, run } = judge(plan, test);
    if (failure !== null) {
      if (programs.isTimeUp()) return unfinished(choice, passed, worlds.length);
      // Repeat a failed world to see whether the program is deterministic.
      // Skip that if the program hung, because it would take long.
      const difference = programs.hasHung ? null : run.whyDifferent(() => judge(plan, test).run);
      return { world, because: difference ?? failure.what };
    }
    hasHeardLie ||= wasLiedTo;
    hasAnswered ||= answered > 0;
  }
  if (choice.world !== null) return null;
  if (!hasAnswered) return { world: null, because: "No client got an answer in any of the worlds." };
  return test.hasLiars && !hasHeardLie ? { world: null, because: NOT_LIED_TO } : null;
}

/** Doesn't blame the program, because the machine might be busy. */
function unfinished({ stage }: Choice, passed: number, worlds: number): TestResult["failed"] {
  const progress = `after ${passed} of ${worlds} worlds, which the program had passed`;
  const when = passed === 0 ? "before this test had ended" : progress;
  const alternative = stage === null ? ", or grade one --stage at a time" : "";
  return { ...UNTESTED, because: `The time was over ${when}. Allow more with --budget${alternative}.` };
}
