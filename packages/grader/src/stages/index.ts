import { range } from "@bft/core";
import { ALL_COME_BACK } from "./all-come-back.ts";
import { FOUR_AGREE, ONE_LIES, ONE_MISSING, ONE_REPLICA } from "./first-view.ts";
import { LYING_PRIMARY } from "./lying-primary.ts";
import { PRIMARY_DIES } from "./primary-dies.ts";
import { rule, rules, type StageTest, test } from "./script.ts";
import { absence, falseHelp, neededAgain } from "./situations.ts";

const WITHOUT_POINTS = [
  test("who was away catches up", { points: 0 }, [
    rule("Whoever was cut off executes what it has missed.", absence, 1, false),
    rule("So does a replica that was dead.", absence, 1, true),
    rule("It does not believe a single replica.", falseHelp, true),
    rule("With seven replicas, too.", absence, 2, true),
    rule("Whoever was away can vote again when the others need it.", neededAgain, true),
  ]),
  test("anything can happen", { points: 0, isRandom: true }, [rules("All guarantees hold.", range(50), {})]),
];

/**
 * The stages that students build, in order. Each stage can be graded by itself.
 * A stage without points runs only on request.
 * Add a new rule at the end of its test, because a world's seed follows from its position.
 */
export const STAGES: readonly Readonly<{ title: string; tests: readonly StageTest[] }>[] = [
  { title: "One replica answers", tests: ONE_REPLICA },
  { title: "Four replicas agree", tests: FOUR_AGREE },
  { title: "One may be missing, two may not", tests: ONE_MISSING },
  { title: "One lies, and nobody falls for it", tests: ONE_LIES },
  { title: "The primary dies", tests: PRIMARY_DIES },
  { title: "All are killed and come back", tests: ALL_COME_BACK },
  { title: "PBFT: a lying primary is replaced", tests: LYING_PRIMARY },
  { title: "Random worlds, without points", tests: WITHOUT_POINTS },
];
