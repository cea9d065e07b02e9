import { fit, printable, widthOf } from "@bft/cluster/base/text";
import { range, sum } from "@bft/core";
import type { Grid, Tone, Words } from "@bft/sim";
import { type Line, type Tone as LineTone, paragraph, span } from "../terminal/line.js";
import { wrapped } from "../terminal/rows.js";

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

/** The lines of the heading, and then those of each row. */
export function gridLines({ columns, rows }: Grid, width: number): readonly (readonly Line[])[] {
  // The label of several views stands before a sentence, which can begin later.
  const indent = Math.max(0, ...rows.map(({ label, cells }) => (cells === null ? 0 : widthOf(label)))) + GAP;
  const titles = columns.map(({ title, lies }): readonly Words[] => [{ text: title, tone: lies ? "lie" : "decision" }]);
  const wanted = titles.map((title, i) =>
    Math.max(...[...title, ...rows.flatMap(({ cells }) => cells?.[i] ?? [])].map(({ text }) => widthOf(text))),
  );
  const widths = narrowed(wanted, width - indent - GAP * (columns.length - 1));
  const linesOf = (label: string, cells: readonly (readonly Words[])[]): readonly Line[] => {
    const spans = cells.map((cell, i) =>
      cell.flatMap(({ text, tone }) => cellRows(text, widths[i] ?? 0).map((row) => span(row, TONES[tone]))),
    );
    return range(Math.max(...spans.map(({ length }) => length))).map((row) => {
      const last = spans.findLastIndex((cell) => cell[row] !== undefined);
      const padded = spans.slice(0, last + 1).map((cell, i) => {
        const { text, tone } = cell[row] ?? span("");
        return span(i === last ? text : fit(text, (widths[i] ?? 0) + GAP), tone);
      });
      return [span(fit(row === 0 ? label : "", indent), "strong"), ...padded];
    });
  };
  const body = rows.map(({ label, cells, text, tone }, index) => {
    const shown = label === rows[index - 1]?.label ? "" : label;
    if (cells !== null) return linesOf(shown, cells);
    return paragraph(
      text,
      width,
      TONES[tone],
      span(label === "" ? "" : fit(shown, Math.max(indent, widthOf(shown) + GAP)), "strong"),
    );
  });
  return [linesOf("", titles), ...body];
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
  return widthOf(safe) <= width ? [safe] : wrapped(safe, width - 1).map((row, index) => (index === 0 ? row : ` ${row}`));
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
