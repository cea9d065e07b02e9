import { widthOf } from "@bft/basics/format";
import { groupBy, replicaList } from "@bft/core";
import type { DiagramRow } from "../../sim/grid.ts";
import { folded, type Line, paragraph, type Span, span } from "../../terminal/line.ts";

// A narrow terminal has no room for a column for each replica. A diagram then lists the cells below each label.

/** Whether columns of these widths have room for each word. A wrapped text is indented by one column. */
export function fitsColumns(rows: readonly DiagramRow[], widths: readonly number[]): boolean {
  const fits = ({ text }: Span, room: number) => widthOf(text) <= room || text.split(" ").every((word) => widthOf(word) < room);
  return rows.every(({ cells }) => cells.every((cell, column) => cell.every((part) => fits(part, widths[column] ?? 0))));
}

/** The label, and then one line for all replicas that have the same cell. */
export function listedLines({ label, cells }: DiagramRow, liars: readonly number[], width: number): readonly Line[] {
  const filled = cells.flatMap((parts, id) => (parts.length === 0 ? [] : { id, parts }));
  const groups = groupBy(filled, ({ id, parts }) => JSON.stringify([liars.includes(id) && id, parts]));
  const entries = [...groups.values()].flatMap((alike) => {
    const [{ id, parts }] = alike;
    const who = liars.includes(id) ? span(`liar ${id}:`, "lying") : span(`${replicaList(alike.map((each) => each.id))}:`);
    const joined = parts.flatMap((part, index) => [span(index === 0 ? " " : "; "), part]);
    return folded([span("  "), who, ...joined], width);
  });
  return [...paragraph(label.map(({ text }) => text.trim()).join(", "), width, "strong"), ...entries];
}
