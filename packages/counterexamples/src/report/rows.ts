import { widthOf, wrappedRows } from "@bft/basics/format";
import type { Beat } from "./counterexample.ts";

export type RowPiece = Pick<Beat, "text" | "tone">;

/** An operation in quotation marks counts as one word. */
const WORDS = /(?:"[^"]{0,40}"|\S)+/g;

/** Breaks sentences into rows. A sentence begins a new row, unless all of it fits into the current one. */
export function rowsOf(sentences: readonly RowPiece[], columns: number): readonly (readonly RowPiece[])[] {
  const rows: RowPiece[][] = [];
  let room = 0;
  for (const { text, tone } of sentences) {
    const row = rows.at(-1);
    if (row !== undefined && tone !== "rule" && widthOf(text) < room) {
      row.push({ text, tone });
      room -= widthOf(text) + 1;
      continue;
    }
    const lines = wrapped(text, columns);
    rows.push(...lines.map((line) => [{ text: line, tone }]));
    room = tone === "rule" ? 0 : columns - widthOf(lines.at(-1) ?? "");
  }
  return rows;
}

function wrapped(text: string, columns: number): readonly string[] {
  const words = (text.match(WORDS) ?? []).map((piece, index) => ({ gap: index === 0 ? "" : " ", piece }));
  return wrappedRows(words, columns, () => 2).map((row) => " ".repeat(row.indent) + row.text);
}
