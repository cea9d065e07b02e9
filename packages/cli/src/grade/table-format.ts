import { getOrCreate } from "@bft/core";
import { STAGES, type TestResult } from "@bft/grader";
import { CsvError, parse } from "csv-parse/sync";
import { stringify } from "csv-stringify/sync";
import { nameCell, pointsCell, textCell } from "./cells.ts";

/** The cells of one program, by column. */
export type Row = Readonly<Record<string, string>>;

/** Excel needs the byte-order mark to recognise UTF-8, but programs stumble over it. So a file keeps what it has. */
export type Table = Readonly<{ rows: readonly Row[]; hasByteOrderMark: boolean }>;

/** Why a table must stay as it is. The message continues "--csv would overwrite grades.csv, which". */
export class TableError extends Error {
  override readonly name = "TableError";
}

export const [PROBLEM, SEE_IT] = ["first problem", "see it"];
export const TESTS = STAGES.flatMap(({ tests }, stage) => tests.map((_, test) => columnOf({ stage: stage + 1, test: test + 1 })));
const COLUMNS = ["program", "points", ...TESTS, PROBLEM, SEE_IT, "seed"];
/** Tables of earlier releases lack some of the other columns. */
const NEEDED = ["program", "points", PROBLEM];
/** The name of a column that is a whole cell. */
const HEAD = /(?:^|[,;\t])[\uFEFF" ]{0,3}(?:program|first problem)[" ]{0,3}[,;\t]/i;
const BYTE_ORDER_MARK = "\uFEFF";

export function columnOf({ stage, test }: Pick<TestResult, "stage" | "test">): string {
  return `${stage}.${test}`;
}

/**
 * Null if the file is something else, because none of its lines names the columns of a table of grades.
 * @throws TableError if writing the table again would lose a part of it
 */
export function tableIn(bytes: Uint8Array): Table | null {
  const text = decoded(bytes);
  const hasByteOrderMark = text.startsWith(BYTE_ORDER_MARK);
  if (text.trim() === "") return { rows: [], hasByteOrderMark };
  const headLine = text.split(/[\r\n]/).find((line) => HEAD.test(line));
  if (headLine === undefined) return null;
  // No name of a column has one of these characters.
  const [separator = ","] = /[,;\t]/.exec(headLine) ?? [];
  const [titles = [], ...records] = recordsIn(text, separator).filter((cells) => cells.some((cell) => cell.trim() !== ""));
  const head = titles.map((title) => title.trim().toLowerCase());
  refuseOtherColumns(head);
  return { rows: records.map((cells) => rowOf(head, cells)), hasByteOrderMark };
}

function decoded(bytes: Uint8Array): string {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw new TableError('is not encoded in UTF-8, so names could change; in your spreadsheet, save it as "CSV UTF-8"');
  }
}

function recordsIn(text: string, delimiter: string): string[][] {
  try {
    return parse(text.replace(/\r\n?/g, "\n"), { bom: true, delimiter, record_delimiter: "\n", relax_column_count: true });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    throw new TableError(`has a quotation mark out of place, in line ${error["lines"]} or before; correct that line`);
  }
}

function refuseOtherColumns(head: readonly string[]): void {
  if (!NEEDED.some((name) => head.includes(name)))
    throw new TableError('does not begin with the columns "program", "points" and so on; delete the rows above their names');
  const missing = NEEDED.find((name) => !head.includes(name));
  if (missing !== undefined) throw new TableError(`lacks the column "${missing}"; add that name to its first row again`);
  const other = head.find((name) => name !== "" && !COLUMNS.includes(name));
  if (other !== undefined)
    throw new TableError(
      `has the column "${other}" that bft doesn't write; keep your own columns in a copy, and if a spreadsheet has changed a name such as 1.1, change it back`,
    );
  const twice = head.find((name, index) => name !== "" && head.indexOf(name) !== index);
  if (twice !== undefined) throw new TableError(`has the column "${twice}" twice; delete one of them`);
}

/** Spreadsheets add and omit empty cells at the end of a line. */
function rowOf(head: readonly string[], cells: readonly string[]): Row {
  const [first = "", ...others] = cells;
  const stray = cells.find((cell, index) => cell.trim() !== "" && !head[index]);
  if (stray !== undefined)
    throw new TableError(`has "${stray}" outside its columns, in the row of ${first}; keep your own cells in a copy`);
  if (/[,;\t]/.test(first) && others.every((cell) => cell === ""))
    throw new TableError(`has a whole row in one cell: ${first}; let your spreadsheet split the file at its separator`);
  const row = Object.fromEntries(head.flatMap((name, index) => (name === "" ? [] : [[name, cellOf(name, cells[index] ?? "")]])));
  return { seed: earlierSeedOf(row), ...row };
}

function cellOf(column: string, text: string): string {
  if (column === "program") return nameCell(text);
  if (column === PROBLEM) return textCell(text);
  return column === SEE_IT ? textCell(text.trim()) : pointsCell(text);
}

/** A table of 0.14.0 has the seed only in the command for a problem, which omits the default. */
function earlierSeedOf(row: Row): string {
  const command = row[SEE_IT] ?? "";
  return command === "" ? "" : (/ --seed (\d+)$/.exec(command)?.[1] ?? "1");
}

/** A table is written after each result, but only one of its rows has changed. */
const lines = new WeakMap<Row, string>();

/** Always with commas, whichever separator the file had. */
export function textOf({ rows, hasByteOrderMark }: Table): string {
  const lineOf = (cells: readonly string[]) => stringify([[...cells]], { quoted_match: /[;\t]/ });
  const rowLine = (row: Row) => getOrCreate(lines, row, () => lineOf(COLUMNS.map((name) => row[name] ?? "")));
  return [hasByteOrderMark ? BYTE_ORDER_MARK : "", lineOf(COLUMNS), ...rows.map(rowLine)].join("");
}
