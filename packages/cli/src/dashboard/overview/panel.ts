import { glyphs, printable } from "@bft/basics/format";
import { range } from "@bft/core";
import { fitLine, folded, type Line, lineWidth, span } from "../../terminal/line.ts";

// Panels are drawn as text, because Ink's bordered boxes need several times as much CPU time.

/** The content of a box with a title in its top edge. */
export interface Panel {
  readonly title: Line;
  /** For the right end of the top edge. The first one that fits is shown. */
  readonly remarks?: readonly Line[];
  readonly lines: readonly Line[];
}

/** The columns that the two edges and their margins take. */
export const EDGE_COLUMNS = 4;
export const EDGE_ROWS = 2;
/** A remark can shorten the title to this width. */
const TITLE_MIN = 30;

const edge = (text: string) => span(text, "dim");
const rule = (width: number) => glyphs.rule.repeat(Math.max(0, width));

/** Escapes what clients and liars wrote before it is measured, because an escape is wider than its character. */
function measurable(line: Line): Line {
  return line.map(({ text, tone }) => span(printable(text), tone));
}

/** Breaks a text of several colours into rows. `hanging` indents the rows after the first. */
export function flowed(text: Line, columns: number, hanging = 0): readonly Line[] {
  return text.length === 0 ? [] : folded(measurable(text), Math.max(1, columns), hanging);
}

/** Each sentence begins a row, if that takes at most `rows` rows, or no more than a paragraph does. */
export function sentenceLines(sentences: readonly Line[], columns: number, rows: number, hanging = 0): readonly Line[] {
  const joined = sentences.flatMap((sentence, index) => (index === 0 ? sentence : [span(" "), ...sentence]));
  const paragraph = flowed(joined, columns, hanging);
  const indent = span(" ".repeat(hanging));
  const apart = sentences.flatMap((sentence, index) => flowed(index === 0 ? sentence : [indent, ...sentence], columns, hanging));
  return apart.length <= Math.max(rows, paragraph.length) ? apart : paragraph;
}

function topEdge({ title, remarks = [] }: Panel, columns: number, [left, right]: string): Line {
  const room = columns - "╭─  ─  ─╮".length;
  const kept = Math.min(lineWidth(title), TITLE_MIN);
  const fits = (width: number) => remarks.find((each) => width + lineWidth(each) <= room);
  const remark = measurable(fits(lineWidth(title)) ?? fits(kept) ?? []);
  const end = remark.length === 0 ? [] : [span(" "), ...remark, span(" ")];
  const start = [edge(`${left}─ `), ...fitLine(measurable(title), room - lineWidth(remark)), span(" ")];
  return [...start, edge(rule(columns - lineWidth(start) - lineWidth(end) - 2)), ...end, edge(`─${right}`)];
}

function bodyLines({ lines }: Panel, columns: number, rows: number): readonly Line[] {
  const width = columns - EDGE_COLUMNS;
  return range(Math.max(0, rows)).map((row) => {
    const line = fitLine(measurable(lines[row] ?? []), width);
    return [edge("│ "), ...line, span(" ".repeat(Math.max(0, width - lineWidth(line)))), edge(" │")];
  });
}

/** A panel, and the rows between its edges. */
export type Sized = readonly [panel: Panel, rows: number];

/** Panels below each other. If `areJoined`, neighbours share an edge, which saves a row. */
export function stacked(panels: readonly Sized[], columns: number, areJoined = false): readonly Line[] {
  const bottom = [edge(`╰${rule(columns - 2)}╯`)];
  return panels.flatMap(([panel, rows], index) => [
    topEdge(panel, columns, areJoined && index > 0 ? "├┤" : "╭╮"),
    ...bodyLines(panel, columns, rows),
    ...(areJoined && index < panels.length - 1 ? [] : [bottom]),
  ]);
}

/** Two stacks of the same height. */
export function sideBySide(left: readonly Line[], right: readonly Line[]): readonly Line[] {
  return left.map((line, row) => [...line, ...(right[row] ?? [])]);
}
