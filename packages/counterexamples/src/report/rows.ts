import type { Beat } from "./counterexample.js";

export type RowPiece = Pick<Beat, "text" | "tone">;

/** An operation in quotation marks counts as one word. */
const WORDS = /(?:"[^"]{0,40}"|\S)+/g;

/** Breaks sentences into rows. A sentence begins a new row, unless all of it fits into the current one. */
export function rowsOf(sentences: readonly RowPiece[], columns: number): readonly (readonly RowPiece[])[] {
  const rows: RowPiece[][] = [];
  let room = 0;
  for (const { text, tone } of sentences) {
    const row = rows.at(-1);
    if (row !== undefined && tone !== "rule" && text.length < room) {
      row.push({ text, tone });
      room -= text.length + 1;
      continue;
    }
    const lines = wrapped(text, columns);
    rows.push(...lines.map((line) => [{ text: line, tone }]));
    room = tone === "rule" ? 0 : columns - (lines.at(-1)?.length ?? 0);
  }
  return rows;
}

function wrapped(text: string, columns: number): readonly string[] {
  const lines: string[] = [];
  for (const word of text.match(WORDS) ?? []) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + word.length < columns) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(lines.length === 0 ? word : `  ${word}`);
  }
  return lines;
}
