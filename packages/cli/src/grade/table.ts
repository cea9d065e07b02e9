import { realpathSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { CliError, writingTo } from "@bft/basics/cli-error";
import { updateFile } from "@bft/basics/files";
import { printableLines } from "@bft/basics/format";
import { sum } from "@bft/core";
import { type Choice, STAGES, type TestResult, ungraded } from "@bft/grader";
import { csvRows, csvText } from "../terminal/table.js";
import { commandAgain, type Grade, refuseOtherFile } from "./reports.js";

// The table of `--csv` outlives a grading: teachers grade late students, or one stage, into the same file. So a grade
// replaces only the cells of its own row and its own tests, and the row's total is computed from the cells. Before a
// test runs, its cell says "unfinished", and so does the total. A grading can therefore be cut off at any moment.

type Row = Readonly<Record<string, string>>;

const [PROBLEM, SEE_IT, UNFINISHED] = ["first problem", "see it", "unfinished"];
const TESTS = STAGES.flatMap(({ tests }, stage) => tests.map((_, test) => nameOf({ stage: stage + 1, test: test + 1 })));
const COLUMNS = ["program", "points", ...TESTS, PROBLEM, SEE_IT];
/** Tables of earlier releases lack some of the other columns. */
const NEEDED = ["program", "points", PROBLEM];
/** A spreadsheet would execute a text that begins like this. */
const FORMULA = /^[=+\-@\t\r]/;

function nameOf({ stage, test }: Pick<TestResult, "stage" | "test">): string {
  return `${stage}.${test}`;
}

/**
 * Returns the function that writes grades to the table, which several commands can do at the same time.
 * @throws CliError if the file exists, and is no table of grades
 */
export function openTable(file: string): (grades: readonly Grade[]) => void {
  refuseOtherFile(file, "--csv", "grades.csv", (text) => rowsIn(text) !== null);
  const writing = <T>(act: () => T) => writingTo(file, "--csv", act);
  // A new file gets the usual permissions in this way, and a link stays a link.
  writing(() => writeFileSync(file, "", { flag: "a" }));
  const [real, { mode }] = [realpathSync(file), statSync(file)];
  return (grades) => writing(() => updateFile(real, (text) => tableWith(text ?? "", grades), mode));
}

/** Null if the text has a column or a cell that bft doesn't write. */
function rowsIn(text: string): Row[] | null {
  // Spreadsheets add a byte-order mark.
  const [head = COLUMNS, ...rows] = csvRows(text.replace(/^\uFEFF/, "")) ?? [[]];
  const isOurs = NEEDED.every((name) => head.includes(name)) && head.every((name) => COLUMNS.includes(name));
  if (!isOurs || rows.some(({ length }) => length > head.length)) return null;
  return rows.map((cells) => Object.fromEntries(head.map((name, index) => [name, cells[index] ?? ""])));
}

export function tableWith(text: string, grades: readonly Grade[]): string {
  const rows = rowsIn(text);
  if (rows === null) throw new CliError("not-written", "another program has changed it");
  const placeOf = (name: string) => path.resolve(harmless(name));
  const rowOf = (name: string) => rows.findIndex(({ program = "" }) => placeOf(program) === placeOf(name));
  const graded = new Set(grades.map(({ submission }) => placeOf(submission.name)));
  for (const grade of grades) {
    const { name, aliases } = grade.submission;
    const names = [name, ...aliases.filter((alias) => !graded.has(placeOf(alias)))];
    const index = names.map(rowOf).find((each) => each >= 0) ?? rows.length;
    rows[index] = rowWith(rows[index] ?? {}, grade);
  }
  return csvText([COLUMNS, ...rows.map((row) => COLUMNS.map((name) => row[name] ?? ""))]);
}

function harmless(text: string): string {
  return FORMULA.test(text) ? `'${text}` : text;
}

function rowWith(earlier: Row, grade: Grade): Row {
  const row: Record<string, string> = { ...earlier, program: harmless(grade.submission.name) };
  // A program that tolerates only crashes has no result in the tests with liars.
  for (const test of ungraded(grade.choice, "")) row[nameOf(test)] = "";
  for (const result of grade.results) row[nameOf(result)] = cellOf(result, earlier[nameOf(result)] ?? "");
  const cells = TESTS.map((test) => row[test] ?? "");
  const scores = cells.filter((cell) => cell !== "" && Number.isFinite(Number(cell)));
  const total = scores.length === 0 ? "" : String(sum(scores, Number));
  const points = cells.some(isUnfinished) ? UNFINISHED : total;
  const first = TESTS.find((test) => isProblem(row[test] ?? ""));
  const [problem, again] = first === undefined ? ["", ""] : problemIn(first, earlier, grade);
  return { ...row, points, [PROBLEM]: harmless(printableLines(problem)), [SEE_IT]: again };
}

const isUnfinished = (cell: string) => cell.startsWith(UNFINISHED);
const isProblem = (cell: string) => cell === "0" || cell === "failed" || isUnfinished(cell);

/** A test without a result keeps its earlier points in sight, so that an interrupted second grading loses nothing. */
function cellOf({ points, maximum, failed }: TestResult, earlier: string): string {
  if (failed?.isUnfinished && earlier === "") return UNFINISHED;
  if (failed?.isUnfinished) return isUnfinished(earlier) ? earlier : `${UNFINISHED} (was ${earlier})`;
  if (maximum > 0) return String(points);
  return failed === null ? "passed" : "failed";
}

/** The reason and the command for a test without points, which can belong to an earlier grading. */
function problemIn(name: string, earlier: Row, { submission, choice, results, unusable }: Grade): readonly [string, string] {
  const result = results.find((each) => nameOf(each) === name);
  if (result !== undefined)
    return [unusable ?? `${name} ${result.title}: ${result.failed?.because}`, commandAgain(submission.typed, result, choice)];
  if (TESTS.find((test) => isProblem(earlier[test] ?? "")) === name) return [earlier[PROBLEM] ?? "", earlier[SEE_IT] ?? ""];
  const [stage = 0, test = 0] = name.split(".").map(Number);
  const alone: Choice = { ...choice, test: null };
  return [`${name} was not passed in an earlier grading`, commandAgain(submission.typed, { stage, test, failed: null }, alone)];
}
