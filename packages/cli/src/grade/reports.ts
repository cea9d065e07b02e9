import { appendFileSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { misuse, writingTo } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { orNull } from "@bft/basics/errors";
import { counted, printableLines } from "@bft/basics/format";
import { jsonIn, sum } from "@bft/core";
import type { Choice, TestResult } from "@bft/grader";
import { saveFile } from "../command-line/output.ts";
import type { Submission } from "./submissions.ts";

/** `unusable` says why the program could not be graded at all. */
export interface Grade {
  readonly submission: Pick<Submission, "name" | "typed" | "typedAtHome" | "aliases" | "replaces">;
  readonly choice: Choice;
  readonly unusable: string | null;
  readonly results: readonly TestResult[];
  readonly seconds: number;
}

export function pointsOf({ results }: Pick<Grade, "results">): number {
  return sum(results, ({ points }) => points);
}

/** Null if every test has a result, so that the points are final. */
export function whyUnfinished({ results }: Pick<Grade, "results">): string | null {
  const open = results.filter(({ failed }) => failed?.isUnfinished).length;
  return open === 0 ? null : `no result in ${open} of ${counted(results.length, "test")}`;
}

/**
 * The command that repeats a failure. If no single world has failed, that is the whole test, and somebody who has just
 * run the whole test gets its first world to look at.
 */
export function commandAgain(
  typed: string,
  { stage, test, failed }: Pick<TestResult, "stage" | "test" | "failed">,
  choice: Choice,
): string {
  const world = failed?.world ?? (choice.test === null || failed?.isUnfinished ? null : 1);
  const flags = [`--stage ${stage} --test ${test}`, world === null ? [] : `--world ${world}`];
  return [bft`grade`, typed, ...flags.flat(), ...(choice.seed === 1 ? [] : [`--seed ${choice.seed}`])].join(" ");
}

/** The object of `--json`. */
export function gradeObject(grade: Grade): object {
  const { submission, choice, unusable, results } = grade;
  const tests = results.map((result) => ({
    ...result,
    failed: result.failed && { ...result.failed, command: commandAgain(submission.typed, result, choice) },
  }));
  return { program: submission.name, points: pointsOf(grade), isUnfinished: whyUnfinished(grade) !== null, unusable, tests };
}

/** What a student reads about a test on a grading service. */
function feedbackOn(result: TestResult, { submission, choice }: Grade): string {
  if (result.failed === null) return "";
  return printableLines(`${result.failed.because}\nsee it: ${commandAgain(submission.typedAtHome, result, choice)}`);
}

/**
 * If the user has forgotten a report's name, the shell makes the first submission the value of the flag.
 * So a report replaces only a report of its kind, or an empty file with the extension of `example`.
 */
export function refuseOtherFile(file: string, flag: string, example: string, isReport: (text: string) => boolean): void {
  const found = orNull(() => statSync(file));
  if (found === null) return;
  const text = found.isFile() ? orNull(() => readFileSync(file, "utf8")) : null;
  if (text !== null && (text === "" ? path.extname(file) === path.extname(example) : isReport(text))) return;
  throw misuse(`${flag} would overwrite ${file}, which ${anotherFile(file, flag, example)}`);
}

/** Completes "would overwrite the file, which". */
export function anotherFile(file: string, flag: string, example: string): string {
  const name = path.basename(file) === example ? `new-${example}` : example;
  return `is not as bft grade writes it; name a new file after the flag, such as: ${flag} ${name}`;
}

/** Returns the function that writes a grade to the file. */
export function openGradescope(file: string): (grade: Grade) => void {
  const isReport = (text: string) => ["score", "tests", "output"].some((field) => field in Object(jsonIn(text)));
  refuseOtherFile(file, "--gradescope", "results.json", isReport);
  return (grade) => saveFile(file, "--gradescope", gradescopeJson(grade));
}

/** The file `results.json` of a Gradescope autograder. */
export function gradescopeJson(grade: Grade): string {
  const tests = grade.results.map((result) => ({
    name: `Stage ${result.stage}: ${result.title}${result.failed?.isUnfinished ? " (not graded)" : ""}`,
    score: result.points,
    max_score: result.maximum,
    status: result.failed === null ? "passed" : "failed",
    output: feedbackOn(result, grade),
  }));
  const unfinished = whyUnfinished(grade);
  const note = unfinished === null ? grade.unusable : `The grading is unfinished, so this score is not final: ${unfinished}.`;
  const output = note === null ? {} : { output: printableLines(note) };
  return `${JSON.stringify({ score: pointsOf(grade), execution_time: Math.round(grade.seconds), ...output, tests }, null, 2)}\n`;
}

/** What GitHub Classroom's autograding reporter reads from the output of a step. */
export function classroomLine(grade: Grade): string {
  const statusOf = (results: readonly TestResult[]) => {
    if (whyUnfinished({ results }) !== null) return "error";
    return results.every(({ failed }) => failed === null) ? "pass" : "fail";
  };
  const tests = grade.results.map((result) => ({
    name: `Stage ${result.stage}: ${result.title}`,
    status: statusOf([result]),
    score: result.points,
    message: feedbackOn(result, grade),
    // With any other value, the reporter adds a line number to the name.
    line_no: 0,
  }));
  const maximum = sum(grade.results, (each) => each.maximum);
  const result = { version: 1, status: statusOf(grade.results), max_score: maximum, tests };
  return `result=${Buffer.from(JSON.stringify(result)).toString("base64")}\n`;
}

export function reportToClassroom(grade: Grade): void {
  const file = process.env["GITHUB_OUTPUT"];
  if (file === undefined) process.stdout.write(classroomLine(grade));
  else writingTo(file, "GITHUB_OUTPUT", () => appendFileSync(file, classroomLine(grade)));
}
