import { printable, widthOf } from "@bft/basics/format";
import { clamp, range } from "@bft/core";
import type { Quote, Suspect } from "@bft/counterexamples";
import { type Line, lineWidth, paragraph, span } from "../terminal/line.ts";

// Suspects look like a compiler's errors: the place, the code without wrapping, its values, and the reason.

const HEADING = "Where to look. This is a guess: the flaw can also be elsewhere, or a missing rule.";
const CODE_MIN = 20;

/** A row of quoted code. `focus` is the part of it whose values the report gives. */
type CodeRow = Readonly<{ line: number; code: string; focus: Quote["focus"] }>;

export function suspectLines(suspects: readonly Suspect[], width: number): readonly Line[] {
  const blocks = suspects.map((suspect) => blockOf(suspect, width));
  return blocks.flatMap((lines, index) => [...(index === 0 ? paragraph(HEADING, width, "dim") : [[]]), ...lines]);
}

function blockOf({ file, line, why, lines }: Suspect, width: number): readonly Line[] {
  const own = lines.find(({ rank }) => rank === 0);
  const placeOf = (quote: Quote, row: number) => (quote.file === own?.file ? String(row) : `${quote.file}:${row}`);
  const digits = Math.max(...lines.map((quote) => placeOf(quote, quote.line + (quote.breaks?.length ?? 0)).length));
  const margin = (place = "", mark = " ", bar = "|") => `${mark} ${place.padStart(digits)} ${bar} `;
  const room = Math.max(CODE_MIN, width - margin().length);

  function quoteLines(quote: Quote): readonly Line[] {
    const isOwn = quote === own;
    const rows = rowsOf(quote, room).flatMap(({ line: row, code, focus }): Line[] => {
      const start = span(margin(placeOf(quote, row), isOwn && row === quote.line ? ">" : " "), isOwn ? "bad" : "dim");
      const text = [start, span(code, isOwn ? "primary" : "plain")];
      if (focus === undefined || !isOwn) return [text];
      const [indent, length] = [widthOf(code.slice(0, focus.start)), widthOf(code.slice(focus.start, focus.end))];
      return [text, [span(margin(), "dim"), span(" ".repeat(indent) + "^".repeat(length), "bad")]];
    });
    if (quote.value === null) return rows;
    const last = rows.at(-1) ?? [];
    const isUnderlined = last.at(-1)?.tone === "bad";
    // In `if (a) return false;`, a bare value could be that of either part.
    const isCondition = /^(\} else )?if \(/.test(quote.code) && /^(true|false)\b/.test(quote.value);
    const value = printable(isCondition ? `the condition is ${quote.value}` : quote.value);
    const beside = [...last, span(`${isUnderlined ? " " : "  "}→ ${value}`, isOwn ? "warn" : "dim")];
    if ((isUnderlined || !isOwn) && lineWidth(beside) <= width) return rows.with(-1, beside);
    return [...rows, ...paragraph(`→ ${value}`, width, isOwn ? "warn" : "dim", span(margin(), "dim"))];
  }

  return [
    [span(printable(`${file}:${line}`), "strong")],
    ...lines.flatMap(quoteLines),
    ...paragraph(why, width, "plain", span(margin("", " ", "="), "dim")),
  ];
}

/** A statement of several lines takes one row if that fits, and otherwise has the lines of its file. */
function rowsOf({ line, code, breaks = [], focus }: Quote, room: number): readonly CodeRow[] {
  const starts = widthOf(code) <= room ? [0] : [0, ...breaks];
  return range(starts.length).map((index) => {
    const [from, to] = [starts[index] ?? 0, (starts[index + 1] ?? code.length + 1) - 1];
    const indent = index === 0 ? "" : "  ";
    const shift = indent.length - from;
    const isInRow = focus !== undefined && focus.start >= from && focus.start < to;
    const moved = isInRow ? { start: focus.start + shift, end: Math.min(focus.end, to) + shift } : undefined;
    const text = indent + printable(code.slice(from, to).replaceAll("\t", " "));
    return fitted({ line: line + index, code: text, focus: moved }, room);
  });
}

/** Some characters take two columns. */
function fitted(row: CodeRow, room: number): CodeRow {
  for (let length = room; ; length--) {
    const short = cutAroundFocus(row, length);
    if (widthOf(short.code) <= room || length <= room / 2) return short;
  }
}

/** Keeps the beginning of the row if the focus stays visible. Without a focus, a chain of calls keeps its end. */
function cutAroundFocus(row: CodeRow, room: number): CodeRow {
  const { code, focus } = row;
  if (code.length <= room) return row;
  const [declared] = /^(const|let) .{1,24}? = /.exec(code) ?? [];
  if (focus === undefined && declared !== undefined && declared.length < room / 2)
    return { ...row, code: `${declared}…${code.slice(declared.length + 1 - room)}` };
  const isVisible = focus === undefined || focus.end < room;
  const middle = focus === undefined ? 0 : Math.min(focus.start - 1, (focus.start + focus.end - room) >> 1);
  const from = isVisible ? 0 : clamp(middle, 0, code.length - room);
  const to = from + room;
  const text = (from > 0 ? "…" : code[0]) + code.slice(from + 1, to - 1) + (to < code.length ? "…" : code[to - 1]);
  return { ...row, code: text, focus: focus && { start: focus.start - from, end: Math.min(focus.end, to) - from } };
}
