import { openSync, writeFileSync } from "node:fs";
import path from "node:path";
import { type Line, painter, span, wantsColour } from "../terminal/line.js";
import { printable, rowsFor, wantsAscii } from "../terminal/text.js";
import { CliError, reasonOf } from "./errors.js";

/**
 * Writes the answer to stdout, and notes to stderr. With `--json`, only `object` writes an answer. Otherwise, only `lines` and
 * `values` do.
 */
export class Output {
  readonly json: boolean;
  readonly #onStdout = painterFor(process.stdout);
  readonly #onStderr = painterFor(process.stderr);

  constructor(json: boolean) {
    this.json = json;
  }

  lines(lines: readonly Line[]): void {
    if (!this.json && lines.length > 0)
      process.stdout.write(`${lines.map((line) => this.#onStdout(line).trimEnd()).join("\n")}\n`);
  }

  /** Escapes unprintable characters only in a terminal, so that programs get every byte unchanged. */
  values(values: readonly string[]): void {
    const shown = process.stdout.isTTY ? values.map(printable) : values;
    if (!this.json) process.stdout.write(`${shown.join("\n")}\n`);
  }

  object(value: unknown): void {
    if (this.json) writeRows(`${JSON.stringify(value)}\n`);
  }

  /** Prints `value` with `--json`, and `lines` without it. */
  answer(value: unknown, lines: string | readonly Line[]): void {
    this.object(value);
    this.lines(typeof lines === "string" ? [[span(lines)]] : lines);
  }

  note(...line: Line): void {
    process.stderr.write(`${this.#onStderr(line)}\n`);
  }

  readonly progress = (doing: string): void => {
    if (process.stderr.isTTY) this.note(span(`${doing} ...`, "dim"));
  };
}

function painterFor(stream: NodeJS.WriteStream) {
  const paint = painter(wantsColour(stream, process.env) ? "colour" : "text", wantsAscii(process.env));
  return (line: Line) => paint(line.map(({ text, tone }) => span(asTyped(text), tone)));
}

export function outputWidth(otherwise: number): number {
  return process.stdout.isTTY ? process.stdout.columns : otherwise;
}

export function writeRows(text: string): void {
  process.stdout.write(rowsFor(process.stdout, text));
}

/** Returns the path relative to the current folder, or unchanged if the file is outside this folder. */
export function fromHere(file: string): string {
  const near = path.relative(process.cwd(), file);
  return near.startsWith("..") ? file : near;
}

/** @param flag the flag that the user can set to write somewhere else @throws CliError if `act` throws an error */
export function writingTo<T>(where: string, flag: string, act: () => T): T {
  try {
    return act();
  } catch (error) {
    throw new CliError("not-written", `${where} cannot be written: ${reasonOf(error)}; choose another place with ${flag}`);
  }
}

/** Text is written in pieces of about this size. A million separate writes would take too long. */
const PIECE_CHARACTERS = 1 << 16;

/** Writes lines to a file, or to stdout if `path` is null. The constructor and the methods throw a CliError if the file cannot be written. */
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

const { BFT_PROGRAM: launcher = "", npm_lifecycle_event: npm } = process.env;
/** The command with which the user runs bft: for example `./bft` in a clone, or `npx bft` in a project that has installed it. */
const program = (/[\s()&;]/.test(launcher) ? `'${launcher}'` : launcher) || (npm === "npx" ? "npx bft" : "bft");

/** Replaces `bft` with `program` in a text such as `restart it with: bft restart 0`, so that people can copy the command. */
export function asTyped(text: string): string {
  return text.replace(/(^|: |, then |mean )bft (?=[a-z-])/g, (_, before: string) => `${before}${program} `);
}
