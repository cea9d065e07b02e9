import { readFileSync, realpathSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { CliError, writingTo } from "@bft/basics/cli-error";
import { orNull } from "@bft/basics/errors";
import { updateFile } from "@bft/basics/files";
import { printableLines } from "@bft/basics/format";
import { sum } from "@bft/core";
import { type Choice, STAGES, type TestResult, ungraded } from "@bft/grader";
import { csvRows, csvText } from "../terminal/table.js";
import { commandAgain, type Grade, refuseOtherFile } from "./reports.js";

// The table of `--csv` outlives a grading: teachers grade late students, or one stage, into the same file. So a grade
// replaces only the cells of its own row and its own tests, and the row's total is computed from the cells. When a
// program's turn comes, its cells say "unfinished" until they have a result. The total says so from the start of the
// command. A grading can therefore be cut off at any moment.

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

/** With "waiting", the programs' turn has not come, so they keep their earlier results. */
type Turn = "waiting" | "begun";

/** Empty if the file is no table of grades. */
export function programsIn(file: string): readonly string[] {
  const text = orNull(() => (statSync(file).isFile() ? readFileSync(file, "utf8") : null));
  return (rowsIn(text ?? "") ?? []).map(({ program = "" }) => program);
}

/**
 * Returns the function that writes grades to the table, which several commands can do at the same time.
 * @throws CliError if the file exists, and is no table of grades
 */
export function openTable(file: string): (grades: readonly Grade[], turn: Turn) => void {
  refuseOtherFile(file, "--csv", "grades.csv", (text) => rowsIn(text) !== null);
  const writing = <T>(act: () => T) => writingTo(file, "--csv", act);
  // A new file gets the usual permissions in this way, and a link stays a link.
  writing(() => writeFileSync(file, "", { flag: "a" }));
  const [real, { mode }] = [realpathSync(file), statSync(file)];
  return (grades, turn) => writing(() => updateFile(real, (text) => tableWith(text ?? "", grades, turn), mode));
}

/** Null if the text has a column or a cell that bft doesn't write. */
function rowsIn(text: string): Row[] | null {
  // Spreadsheets add a byte-order mark.
  const [head = COLUMNS, ...rows] = csvRows(text.replace(/^\uFEFF/, "")) ?? [[]];
  const isOurs = NEEDED.every((name) => head.includes(name)) && head.every((name) => COLUMNS.includes(name));
  if (!isOurs || rows.some(({ length }) => length > head.length)) return null;
  return rows.map((cells) => Object.fromEntries(head.map((name, index) => [name, cells[index] ?? ""])));
}

export function tableWith(text: string, grades: readonly Grade[], turn: Turn): string {
  const rows = rowsIn(text);
  if (rows === null) throw new CliError("not-written", "another program has changed it");
  const placeOf = (name: string) => path.resolve(harmless(name));
  const rowOf = (name: string) => rows.findIndex(({ program = "" }) => placeOf(program) === placeOf(name));
  // No two programs of one command share a row.
  const taken = new Set(grades.map(({ submission }) => rowOf(submission.name)));
  const freeRowOf = (names: readonly string[]) => names.map(rowOf).find((index) => index >= 0 && !taken.has(index));
  for (const grade of grades) {
    const { name, aliases, replaces } = grade.submission;
    const own = rowOf(name) >= 0 ? rowOf(name) : freeRowOf(aliases);
    const index = own ?? freeRowOf(replaces) ?? rows.length;
    taken.add(index);
    const isKept = own !== undefined || turn === "waiting";
    const earlier = (isKept ? rows[index] : undefined) ?? { program: harmless(name) };
    rows[index] = rowWith(earlier, grade, turn);
  }
  return csvText([COLUMNS, ...rows.map((row) => COLUMNS.map((name) => row[name] ?? ""))]);
}

function harmless(text: string): string {
  return FORMULA.test(text) ? `'${text}` : text;
}

function rowWith(earlier: Row, whole: Grade, turn: Turn): Row {
  const isWaiting = turn === "waiting";
  const grade = isWaiting ? { ...whole, results: whole.results.filter((test) => !earlier[nameOf(test)]) } : whole;
  const row: Record<string, string> = { ...earlier };
  // A program that tolerates only crashes has no result in the tests with liars.
  if (!isWaiting) for (const test of ungraded(grade.choice, "")) row[nameOf(test)] = "";
  for (const result of grade.results) row[nameOf(result)] = cellOf(result, earlier[nameOf(result)] ?? "");
  const cells = TESTS.map((test) => row[test] ?? "");
  const scores = cells.filter((cell) => cell !== "" && Number.isFinite(Number(cell)));
  const total = scores.length === 0 ? "" : String(sum(scores, Number));
  const points = isWaiting || cells.some(isUnfinished) ? unfinishedAfter(earlier["points"] ?? "") : total;
  const first = TESTS.find((test) => isProblem(row[test] ?? ""));
  const [problem, again] = first === undefined ? ["", ""] : problemIn(first, earlier, grade);
  return { ...row, points, [PROBLEM]: harmless(printableLines(problem)), [SEE_IT]: again };
}

const isUnfinished = (cell: string) => cell.startsWith(UNFINISHED);
const isProblem = (cell: string) => cell === "0" || cell === "failed" || isUnfinished(cell);

/** A cell without a result keeps its earlier points in sight, so that an interrupted second grading loses nothing. */
function unfinishedAfter(earlier: string): string {
  if (earlier === "") return UNFINISHED;
  return isUnfinished(earlier) ? earlier : `${UNFINISHED} (was ${earlier})`;
}

function cellOf({ points, maximum, failed }: TestResult, earlier: string): string {
  if (failed?.isUnfinished) return unfinishedAfter(earlier);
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
