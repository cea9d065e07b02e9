import { openSync, writeFileSync } from "node:fs";
import { writingTo } from "@bft/basics/cli-error";
import { printable, printableLines } from "@bft/basics/format";
import { folded, type Line, lineText, painter, type Span, span, wantsColour } from "../terminal/line.ts";
import { columnsOf, escapedFor, inLocale, rowsFor, wantsAscii } from "../terminal/rows.ts";

/**
 * Writes the answer to stdout, and notes to stderr.
 * `object` writes only with `--json`; `lines` and `values` write only without it.
 */
export class Output {
  readonly json: boolean;
  readonly #onStdout = painterFor(process.stdout);
  readonly #onStderr = painterFor(process.stderr);

  constructor(json: boolean) {
    this.json = json;
  }

  lines(lines: readonly (Line | string)[]): void {
    if (this.json || lines.length === 0) return;
    const texts = lines.map((line) => this.#onStdout([line].flat()).trimEnd());
    process.stdout.write(`${texts.join("\n")}\n`);
  }

  /** Escapes control characters only if the output is a terminal. */
  values(values: readonly string[]): void {
    const shown = process.stdout.isTTY ? values.map(printable) : values;
    if (!this.json) process.stdout.write(escapedFor(process.stdout, `${shown.join("\n")}\n`));
  }

  object(value: unknown): void {
    if (this.json) writeRows(escapedFor(process.stdout, `${JSON.stringify(value)}\n`));
  }

  answer(value: unknown, lines: string | readonly (Line | string)[]): void {
    this.object(value);
    this.lines([lines].flat());
  }

  note(...parts: readonly (Span | string)[]): void {
    process.stderr.write(`${this.#onStderr(parts)}\n`);
  }

  warn(...texts: readonly (string | null)[]): void {
    for (const text of texts) if (text !== null) this.note(span(text, "warn"));
  }

  hint(text: string): void {
    this.note(span(text, "dim"));
  }

  readonly progress = (doing: string): void => {
    if (process.stderr.isTTY) this.hint(`${doing} ...`);
  };
}

function painterFor(stream: NodeJS.WriteStream) {
  const paint = painter(wantsColour(stream, process.env) ? "colour" : "text", wantsAscii(process.env));
  const escaped = (part: Span | string): Span =>
    typeof part === "string" ? escaped(span(part)) : span(printable(part.text), part.tone);
  return (parts: readonly (Span | string)[]) => folded(parts.map(escaped), widthOfStream(stream)).map(paint).join("\n");
}

/** Without a known width, the output has whole lines. */
function widthOfStream(stream: NodeJS.WriteStream, otherwise = Number.POSITIVE_INFINITY): number {
  return columnsOf(stream, process.env) ?? otherwise;
}

export function outputWidth(otherwise: number): number {
  return widthOfStream(process.stdout, otherwise);
}

/** An error can quote a program's log. A pipe gets it escaped too, because people read it in a pager or a CI log. */
export function writeError(message: string): void {
  const lines = rowsFor(process.stderr, `error: ${printableLines(inLocale(message))}`).split("\n");
  const rows = lines.flatMap((line) => folded([span(line)], widthOfStream(process.stderr)));
  process.stderr.write(`${rows.map(lineText).join("\n")}\n`);
}

export function writeRows(text: string): void {
  process.stdout.write(rowsFor(process.stdout, text));
}

export function saveFile(file: string, flag: string, content: string | Uint8Array): void {
  writingTo(file, flag, () => writeFileSync(file, content));
}

/** Lines are written in pieces, because a million separate writes are slow. */
const PIECE_CHARACTERS = 1 << 16;

export class LineWriter {
  bytes = 0;
  #text = "";
  #write: (text: string) => void = writeRows;

  constructor(path: string | null, flag: string) {
    if (path === null) return;
    const file = writingTo(path, flag, () => openSync(path, "w"));
    this.#write = (text) => writingTo(path, flag, () => writeFileSync(file, text));
  }

  write(line: string): void {
    this.#text += `${line}\n`;
    if (this.#text.length >= PIECE_CHARACTERS) this.flush();
  }

  flush(): void {
    this.#write(this.#text);
    this.bytes += Buffer.byteLength(this.#text);
    this.#text = "";
  }
}
