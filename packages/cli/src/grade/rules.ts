import { STAGES } from "@bft/grader";

/** A rule of the course, with the worlds that test it. The numbers are those of `--stage`, `--test` and `--world`. */
export interface CourseRule {
  readonly stage: number;
  readonly test: number;
  readonly rule: string;
  readonly worlds: readonly number[];
}

/** Leaves out random worlds, because they aim at no single rule. */
export function courseRules(): readonly CourseRule[] {
  return STAGES.flatMap(({ tests }, stage) =>
    tests.flatMap(({ worlds, isRandom }, test) => {
      if (isRandom) return [];
      const rules = new Set(worlds.map(({ rule }) => rule));
      const numbersOf = (rule: string) => worlds.flatMap((world, index) => (world.rule === rule ? [index + 1] : []));
      return Array.from(rules, (rule) => ({ stage: stage + 1, test: test + 1, rule, worlds: numbersOf(rule) }));
    }),
  );
}

export function courseRuleText({ stage, test, rule, worlds }: CourseRule): string {
  return `${stage}.${test}  ${rule} (${worlds.length === 1 ? "world" : "worlds"} ${worlds.join(", ")})`;
}
