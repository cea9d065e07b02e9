import { readSync } from "node:fs";
import { openFile, sizeOfFile } from "@bft/basics/files";
import { oneLine } from "./answers.ts";

const PIECE_BYTES = 4 << 20;
const LAST_PIECES_MAX = 64;
/** The rest of a longer line is ignored. */
const LINE_MAX = 4096;

/** Follows what a program prints from now on, or from an offset. */
export class LogReader {
  readonly file: string;
  readonly firstOffset: number;
  /** The latest line that is not indented like a stack trace. */
  lastLine = "";
  /** What follows the last line break. */
  unfinished = "";
  /** Gets each complete line that is read. */
  onLine: (line: string) => void = () => undefined;
  /** `onLine` can add a line here, which `find` then passes over. */
  readonly harmless = new Set<string>();
  #offset: number;

  constructor(file: string, offset = sizeOfFile(file)) {
    this.file = file;
    this.firstOffset = offset;
    this.#offset = offset;
  }

  /** Like `find`, but reads more than one piece, because a panic is at the end of what a talkative node has printed. */
  findInRest(pattern: RegExp | undefined): string | null {
    const size = sizeOfFile(this.file);
    this.#offset = Math.max(this.#offset, size - LAST_PIECES_MAX * PIECE_BYTES);
    let found = this.find(pattern);
    for (let count = 1; count < LAST_PIECES_MAX && found === null && this.#offset < size; count++) found = this.find(pattern);
    return found;
  }

  /** Reads on, and returns the text from the first match of `pattern` to the end of its line. */
  find(pattern: RegExp | undefined): string | null {
    const lines = [...this.read(), this.unfinished].filter((line) => !this.harmless.delete(line));
    this.lastLine = oneLine(lines.findLast((line) => /^\S/.test(line)) ?? this.lastLine);
    if (pattern === undefined) return null;
    const found = lines.find((line) => line.search(pattern) >= 0);
    return found === undefined ? null : gistOf(found.slice(found.search(pattern)));
  }

  /** Reads the next piece, and returns its complete lines. */
  read(): readonly string[] {
    const size = sizeOfFile(this.file);
    // Somebody has emptied the log.
    if (size < this.#offset) this.#offset = 0;
    if (size === this.#offset) return [];
    using file = openFile(this.file);
    const piece = Buffer.alloc(Math.min(size - this.#offset, PIECE_BYTES));
    this.#offset += readSync(file.fd, piece, { position: this.#offset });
    const lines = `${this.unfinished}${piece}`.split("\n").map((line) => line.slice(0, LINE_MAX));
    this.unfinished = lines.pop() ?? "";
    for (const line of lines) this.onLine(line);
    return lines;
  }
}

/** Shortens hashes, and drops the stack trace that Go's loggers put into the line. */
function gistOf(line: string): string {
  return oneLine(line.replace(/ stack=.*/, "").replace(/\b([0-9a-f]{8})[0-9a-f]{24,}/gi, "$1…"));
}
