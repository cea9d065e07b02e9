import { appendFileSync } from "node:fs";
import { writingTo } from "@bft/basics/cli-error";
import { printableLines } from "@bft/basics/format";
import { sum } from "@bft/core";
import { type TestResult, ungraded } from "@bft/grader";
import { csvText } from "../terminal/table.js";

/** `unusable` says why the program could not be graded at all. */
export interface Grade {
  readonly program: string;
  readonly unusable: string | null;
  readonly results: readonly TestResult[];
  readonly seconds: number;
}

export function pointsOf({ results }: Grade): number {
  return sum(results, ({ points }) => points);
}

function testNameOf({ stage, test }: TestResult): string {
  return `${stage}.${test}`;
}

export function gradesCsv(grades: readonly Grade[]): string {
  const tests = ungraded({ stage: null, test: null, world: null, seed: 1 }, "").map(testNameOf);
  const rows = grades.map((grade) => {
    const points = new Map(grade.results.map((result) => [testNameOf(result), result.points]));
    const first = grade.results.find(({ failed }) => failed !== null);
    const note = grade.unusable ?? (first === undefined ? "" : `${testNameOf(first)} ${first.title}: ${first.failed?.because}`);
    return [grade.program, pointsOf(grade), ...tests.map((test) => points.get(test) ?? ""), printableLines(note)];
  });
  // A spreadsheet would execute a text that begins like a formula.
  const safe = (cell: string | number) => (typeof cell === "string" && /^[=+\-@\t\r]/.test(cell) ? `'${cell}` : cell);
  return csvText([["program", "points", ...tests, "first problem"], ...rows.map((row) => row.map(safe))]);
}

/** The file `results.json` of a Gradescope autograder. */
export function gradescopeJson(grade: Grade): string {
  const tests = grade.results.map(({ stage, title, points, maximum, failed }) => ({
    name: `Stage ${stage}: ${title}`,
    score: points,
    max_score: maximum,
    status: failed === null ? "passed" : "failed",
    output: printableLines(failed?.because ?? ""),
  }));
  const output = grade.unusable === null ? {} : { output: printableLines(grade.unusable) };
  return `${JSON.stringify({ score: pointsOf(grade), execution_time: Math.round(grade.seconds), ...output, tests }, null, 2)}\n`;
}

/** What GitHub Classroom's autograding reporter reads from the output of a step. */
export function classroomLine(grade: Grade): string {
  const tests = grade.results.map(({ stage, title, points, failed }) => ({
    name: `Stage ${stage}: ${title}`,
    status: failed === null ? "pass" : "fail",
    score: points,
    message: printableLines(failed?.because ?? ""),
    // With any other value, the reporter adds a line number to the name.
    line_no: 0,
  }));
  const hasPassed = grade.results.every(({ failed }) => failed === null);
  const maximum = sum(grade.results, (each) => each.maximum);
  const result = { version: 1, status: hasPassed ? "pass" : "fail", max_score: maximum, tests };
  return `result=${Buffer.from(JSON.stringify(result)).toString("base64")}\n`;
}

export function reportToClassroom(grade: Grade): void {
  const file = process.env["GITHUB_OUTPUT"];
  if (file === undefined) process.stdout.write(classroomLine(grade));
  else writingTo(file, "GITHUB_OUTPUT", () => appendFileSync(file, classroomLine(grade)));
}
