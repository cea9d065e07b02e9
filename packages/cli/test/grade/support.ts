import { type Choice, type TestResult, UNTESTED } from "@bft/grader";
import type { Grade } from "../../src/grade/reports.ts";
import { type Turn, withGrades } from "../../src/grade/table.ts";
import { tableIn, textOf } from "../../src/grade/table-format.ts";

export const ALL: Choice = { stage: null, test: null, world: null, seed: 1 };

export const PASSED: TestResult = { stage: 1, test: 1, title: "it answers", points: 4, maximum: 4, failed: null };
export const FAILED: TestResult = {
  stage: 1,
  test: 2,
  title: "asked twice",
  points: 0,
  maximum: 3,
  failed: { world: 2, because: 'it said "no"' },
};
export const UNFINISHED: TestResult = { stage: 1, test: 3, title: "restarted", points: 0, maximum: 3, failed: UNTESTED };

export function gradeOf(name: string, results: readonly TestResult[], choice: Partial<Choice> = {}): Grade {
  const submission = { name, typed: name, typedAtHome: name, aliases: [], replaces: [] };
  return { submission, choice: { ...ALL, ...choice }, unusable: null, results, seconds: 12.4 };
}

/** The text of a table after these grades. */
export function tableWith(text: string, grades: readonly Grade[], turn: Turn = "begun"): string {
  const table = tableIn(Buffer.from(text));
  if (table === null) throw new Error("this is no table of grades");
  return textOf(withGrades(table, grades, turn));
}
