import { cut, fit, printable, widthOf } from "@bft/basics/format";
import { ascending, range, sum } from "@bft/core";
import type { Grid, Tone, Words } from "@bft/counterexamples";
import { type Line, type Tone as LineTone, lineWidth, paragraph, type Span, span } from "../terminal/line.ts";
import { wrapped } from "../terminal/rows.ts";

export const TONES: Readonly<Record<Tone, LineTone>> = {
  plain: "plain",
  aside: "dim",
  lie: "lying",
  fault: "warn",
  decision: "strong",
  fatal: "bad",
  rule: "primary",
};

const GAP = 2;
const CELL_MIN = 4;
const SHARERS_MIN = 3;

/** A row of a diagram. Its label and each of its cells can have several lines. */
export type DiagramRow = Readonly<{ label: readonly Span[]; cells: readonly (readonly Span[])[] }>;

/** Chooses the widths that suit all `rows`. `draw` then returns the lines of one of them. */
export function diagramLayout(rows: readonly DiagramRow[], width: number, gap = GAP) {
  const widestOf = (spans: readonly Span[]) => Math.max(0, ...spans.map(({ text }) => widthOf(text)));
  const indent = widestOf(rows.flatMap(({ label }) => label)) + gap;
  const columns = Math.max(...rows.map(({ cells }) => cells.length));
  const wanted = range(columns).map((column) => widestOf(rows.flatMap(({ cells }) => cells[column] ?? [])));
  const widths = narrowed(wanted, width - indent - gap * (columns - 1));

  function draw({ label, cells }: DiagramRow): readonly Line[] {
    const spans = cells.map((cell, column) =>
      cell.flatMap(({ text, tone }) => cellRows(text, widths[column] ?? 0).map((row) => span(row, tone))),
    );
    return range(Math.max(...[label, ...spans].map(({ length }) => length))).map((row) => {
      const last = spans.findLastIndex((cell) => cell[row] !== undefined);
      const padded = spans.slice(0, last + 1).flatMap((cell, column) => {
        const words = cell[row] ?? span("");
        if (column === last) return words;
        // The padding has no tone, because a tone can have a background.
        const text = fit(words.text, (widths[column] ?? 0) + gap);
        const shown = text.trimEnd();
        return [span(shown, words.tone), span(text.slice(shown.length))];
      });
      const start = label[row] ?? span("");
      return [start, span(" ".repeat(indent - widthOf(start.text))), ...padded];
    });
  }
  const isNarrowed = sum(widths, Number) < sum(wanted, Number);
  return { indent, widths, width: indent + sum(widths, Number) + gap * (columns - 1), isNarrowed, draw };
}

/** The lines of the heading, and then those of each row. */
export function gridLines({ columns, rows }: Grid, width: number): readonly (readonly Line[])[] {
  const rowOf = (label: string, cells: readonly (readonly Words[])[]): DiagramRow => ({
    label: label === "" ? [] : [span(label, "strong")],
    cells: cells.map((cell) => cell.map(({ text, tone }) => span(text, TONES[tone]))),
  });
  const heading = rowOf(
    "",
    columns.map(({ title, lies }) => [{ text: title, tone: lies ? "lie" : "decision" }]),
  );
  // The label of several views stands before a sentence, which can begin later.
  const drawn = rows.flatMap(({ label, cells }) => (cells === null ? [] : rowOf(label, cells)));
  const { indent, widths, draw } = diagramLayout([heading, ...drawn], width);

  /** If many replicas do the same, and that is too long for their columns, they share one line. */
  function sharedLine(label: string, cells: readonly (readonly Words[])[], level: number): Line | null {
    const doers = cells.flatMap((cell, column) => (cell[level] === undefined ? [] : { ...cell[level], column }));
    const [first] = doers;
    if (first === undefined || doers.length < SHARERS_MIN || doers.some(({ text }) => text !== first.text)) return null;
    if (doers.every(({ column }) => widthOf(first.text) <= (widths[column] ?? 0))) return null;
    const replicas = ascending(doers.flatMap(({ column }) => columns[column]?.replicas ?? []));
    const text = printable(`each of ${replicas.join()}: ${first.text}`);
    const line = [
      span(fit(label, indent), "strong"),
      span(text, TONES[doers.findLast(({ tone }) => tone === "lie")?.tone ?? first.tone]),
    ];
    return lineWidth(line) <= width ? line : null;
  }

  function cellLines(label: string, cells: readonly (readonly Words[])[]): readonly Line[] {
    const height = Math.max(...cells.map(({ length }) => length));
    for (const level of range(height)) {
      const shared = sharedLine(level === 0 ? label : "", cells, level);
      if (shared === null) continue;
      const [above, below] = [cells.map((cell) => cell.slice(0, level)), cells.map((cell) => cell.slice(level + 1))];
      return [...(level === 0 ? [] : draw(rowOf(label, above))), shared, ...(level + 1 === height ? [] : cellLines("", below))];
    }
    return draw(rowOf(label, cells));
  }

  const body = rows.map(({ label, cells, text, tone }, index) => {
    const shown = label === rows[index - 1]?.label ? "" : label;
    if (cells !== null) return cellLines(shown, cells);
    return paragraph(
      text,
      width,
      TONES[tone],
      span(label === "" ? "" : fit(shown, Math.max(indent, widthOf(shown) + GAP)), "strong"),
    );
  });
  return [draw(heading), ...body];
}

/** Takes from the widest columns until all fit. */
function narrowed(wanted: readonly number[], room: number): readonly number[] {
  const widths = [...wanted];
  while (sum(widths, Number) > room && Math.max(...widths) > CELL_MIN) {
    const widest = widths.indexOf(Math.max(...widths));
    widths[widest] = (widths[widest] ?? 0) - 1;
  }
  return widths;
}

/** The further rows of a text are indented, so that they don't look like texts of their own. */
function cellRows(text: string, width: number): readonly string[] {
  const safe = printable(text);
  if (widthOf(safe) <= width) return [safe];
  const rows = wrapped(safe, width - 1).flatMap((row, index) => piecesWithin(row, index === 0 ? width : width - 1));
  return rows.map((row, index) => (index === 0 ? row : ` ${row}`));
}

/** A word that is wider than its column would reach into the next one. */
function piecesWithin(word: string, width: number): readonly string[] {
  if (widthOf(word) <= width) return [word];
  const head = cut(word, Math.max(2, width - 1));
  const piece = head.includes(",") ? head.slice(0, head.lastIndexOf(",") + 1) : head;
  return [piece, ...piecesWithin(word.slice(piece.length), Math.max(2, width - 1))].filter((each) => each !== "");
}

export function legendLines({ legend }: Grid, width: number): readonly Line[] {
  const rows: string[] = [];
  for (const item of legend.map(printable)) {
    const longer = `${rows.at(-1)}   ${item}`;
    if (rows.length > 0 && widthOf(longer) <= width) rows[rows.length - 1] = longer;
    else rows.push(...wrapped(item, width));
  }
  return rows.map((row) => [span(row, "dim")]);
}
