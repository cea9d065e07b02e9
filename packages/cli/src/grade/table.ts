import { distinct, getOrCreate, listed, sum, truthy } from "@bft/core";
import { type Choice, type TestResult, ungraded } from "@bft/grader";
import { nameCell, placeOf, textCell } from "./cells.ts";
import { commandAgain, type Grade } from "./reports.ts";
import { columnOf, PROBLEM, type Row, SEE_IT, type Table, TableError, TESTS } from "./table-format.ts";

// The table of `--csv` outlives a grading: teachers grade late students, or one stage, into the same file. So a grade
// replaces only the cells of its own row and its own tests, and the row's total is computed from the cells. When a
// program's turn comes, its cells say "unfinished" until they have a result. The total says so from the start of the
// command. A grading can therefore be cut off at any moment.

const UNFINISHED = "unfinished";

/** With "waiting", the programs' turn has not come, so they keep their earlier results. */
export type Turn = "waiting" | "begun";

/**
 * The seed with which to grade into this table, or null if neither the user nor the table names one.
 * @throws TableError if the students would get different worlds
 */
export function seedFor({ rows }: Table, asked: number | null): number | null {
  const seeds = distinct(truthy(rows.map(({ seed }) => seed)));
  const other = seeds.find((seed) => !/^[1-9]\d{0,6}$/.test(seed));
  if (other !== undefined)
    throw new TableError(`has "${other}" in the column "seed"; write the number of --seed there, in digits only`);
  if (seeds.length === 0 || seeds.includes(String(asked))) return asked;
  // Only an earlier release, or pasting rows, gives a table several seeds.
  if (seeds.length > 1) throw new TableError(`has grades for the seeds ${listed(seeds)}; choose one of them with --seed`);
  if (asked === null) return Number(seeds[0]);
  throw new TableError(`has grades for the seed ${seeds[0]}, not ${asked}; omit --seed, or name a new file for the other worlds`);
}

const places = new WeakMap<Row, string>();

/** @throws TableError if that would mix seeds, or overwrite points that a teacher has entered */
export function withGrades(table: Table, grades: readonly Grade[], turn: Turn): Table {
  for (const seed of distinct(grades.map(({ choice }) => choice.seed))) seedFor(table, seed);
  const rows = [...table.rows];
  const placeOfRow = (row: Row) => getOrCreate(places, row, () => placeOf(row["program"] ?? ""));
  // Of two rows for one program, the first counts.
  const indexes = new Map(rows.map((row, index) => [placeOfRow(row), index] as const).reverse());
  const rowOf = (name: string) => indexes.get(placeOf(nameCell(name)));
  // No two programs of one command share a row.
  const taken = new Set(grades.map(({ submission }) => rowOf(submission.name)));
  const freeRowOf = (names: readonly string[]) => names.map(rowOf).find((index) => index !== undefined && !taken.has(index));
  for (const grade of grades) {
    const { name, aliases, replaces } = grade.submission;
    const own = rowOf(name) ?? freeRowOf(aliases);
    const index = own ?? freeRowOf(replaces) ?? rows.length;
    taken.add(index);
    refuseIfEdited(rows[index] ?? {});
    const isKept = own !== undefined || turn === "waiting";
    const earlier = (isKept ? rows[index] : undefined) ?? { program: nameCell(name), seed: String(grade.choice.seed) };
    rows[index] = rowWith(earlier, grade, turn);
  }
  return { ...table, rows };
}

/** A grading computes the total from the tests, which would drop a bonus, or points that it can't read. */
function refuseIfEdited(row: Row): void {
  const { program, points = "" } = row;
  const isReadable = (cell: string) => ["", "passed", "failed"].includes(cell) || isScore(cell) || isUnfinished(cell);
  const test = TESTS.find((each) => !isReadable(row[each] ?? ""));
  if (test !== undefined)
    throw new TableError(`gives ${program} "${row[test]}" for test ${test}; write a number there, or nothing`);
  const total = totalOf(row);
  if (points === "" || points === (total || "0") || isUnfinished(points)) return;
  throw new TableError(
    `gives ${program} a total of ${points}, although the tests add up to ${total || 0}; note your change in a copy, and empty that cell`,
  );
}

function totalOf(row: Row): string {
  const scores = TESTS.map((test) => row[test] ?? "").filter(isScore);
  // A teacher can give fractions of a point.
  return scores.length === 0 ? "" : String(Number(sum(scores, Number).toFixed(2)));
}

function rowWith(earlier: Row, whole: Grade, turn: Turn): Row {
  const isWaiting = turn === "waiting";
  const grade = isWaiting ? { ...whole, results: whole.results.filter((test) => !earlier[columnOf(test)]) } : whole;
  const row: Record<string, string> = { ...earlier };
  // A program that tolerates only crashes has no result in the tests with liars.
  if (!isWaiting) for (const test of ungraded(grade.choice, "")) row[columnOf(test)] = "";
  for (const result of grade.results) row[columnOf(result)] = cellOf(result, earlier[columnOf(result)] ?? "");
  const cells = TESTS.map((test) => row[test] ?? "");
  const points = isWaiting || cells.some(isUnfinished) ? unfinishedAfter(earlier["points"] ?? "") : totalOf(row);
  const first = TESTS.find((test) => isProblem(row[test] ?? ""));
  const [problem, again] = first === undefined ? ["", ""] : problemIn(first, earlier, grade);
  const seed = isWaiting ? (earlier["seed"] ?? "") : String(grade.choice.seed);
  return { ...row, points, [PROBLEM]: textCell(problem), [SEE_IT]: textCell(again), seed };
}

const isScore = (cell: string) => cell !== "" && Number.isFinite(Number(cell));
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
  const leftOut = results.some(({ failed }) => failed?.isLeftOut) ? " It does nothing, so the later stages were not played." : "";
  const result = results.find((each) => columnOf(each) === name);
  if (result !== undefined)
    return [
      unusable ?? `${name} ${result.title}: ${result.failed?.because}${leftOut}`,
      commandAgain(submission.typed, result, choice),
    ];
  if (TESTS.find((test) => isProblem(earlier[test] ?? "")) === name) return [earlier[PROBLEM] ?? "", earlier[SEE_IT] ?? ""];
  const [stage = 0, test = 0] = name.split(".").map(Number);
  const alone: Choice = { ...choice, test: null };
  return [`${name} was not passed in an earlier grading`, commandAgain(submission.typed, { stage, test, failed: null }, alone)];
}
