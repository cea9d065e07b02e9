import { fit } from "@bft/basics/format";
import { type Line, lineWidth, type Span, span } from "./line.ts";

const GAP = span("  ");

export interface Column {
  readonly title: string;
  readonly align: "left" | "right";
  readonly width: number;
  /** In a narrow terminal, the columns with the lowest priority are left out. */
  readonly priority: number;
}

export type ColumnOf<Row> = Column & { readonly cell: (row: Row) => Span };

export function column<Row>(
  title: string,
  width: number,
  priority: number,
  cell: (row: Row) => Span,
  align: Column["align"] = "right",
) {
  return { title, width: Math.max(title.length, width), priority, align, cell };
}

export function tableLines<Row>(columns: readonly ColumnOf<Row>[], rows: readonly Row[]): readonly [Line, ...Line[]] {
  const cellsOf = (row: Row) => columns.map(({ cell }) => cell(row));
  return [headLine(columns), ...rows.map((row) => rowLine(columns, cellsOf(row)))];
}

export function columnsThatFit<C extends Column>(columns: readonly C[], room: number): readonly C[] {
  let kept = columns;
  while (kept.length > 1 && lineWidth(headLine(kept)) > room) {
    const weakest = kept.reduce((a, b) => (b.priority < a.priority ? b : a));
    kept = kept.filter((each) => each !== weakest);
  }
  return kept;
}

export function headLine(columns: readonly Column[]): Line {
  const titles = columns.map(({ title }) => span(title, "dim"));
  return rowLine(columns, titles);
}

function rowLine(columns: readonly Column[], cells: readonly Span[]): Line {
  return columns.flatMap(({ width, align }, index) => {
    const { text, tone } = cells[index] ?? span("");
    return [...(index === 0 ? [] : [GAP]), span(fit(text, width, align), tone)];
  });
}
