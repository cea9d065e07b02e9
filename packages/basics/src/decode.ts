import { isUtf8 } from "node:buffer";
import { jsonIn } from "@bft/core";
import * as v from "valibot";

/** `message` names the line and the column of the mistake. */
export class TextError extends Error {
  override readonly name = "TextError";
}

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;

/**
 * Decodes UTF-8, or UTF-16 with a byte-order mark. Throws TextError for other encodings, which cannot be told apart.
 */
export function decodeText(bytes: Buffer, linesBefore = 0): string {
  const utf16 = linesBefore === 0 ? utf16Of(bytes) : null;
  if (utf16 !== null) return withLineFeeds(new TextDecoder(utf16).decode(bytes));
  requireUtf8(bytes, linesBefore);
  const text = new TextDecoder().decode(bytes);
  // In UTF-16 without a byte-order mark, every other byte of an ASCII text is zero.
  const zero = text.indexOf("\0");
  if (zero !== -1) throw problemAt(text.slice(0, zero), linesBefore, "contains a zero byte, so this is not UTF-8");
  return withLineFeeds(text);
}

export function requireUtf8(bytes: Buffer, linesBefore = 0): void {
  if (isUtf8(bytes)) return;
  const text = bytes.toString();
  let at = text.indexOf("\ufffd");
  // Skip each U+FFFD that the input really contains.
  const isReal = () => bytes.subarray(Buffer.byteLength(text.slice(0, at))).indexOf("\ufffd") === 0;
  while (isReal()) at = text.indexOf("\ufffd", at + 1);
  throw problemAt(text.slice(0, at), linesBefore, "is not UTF-8");
}

function problemAt(before: string, linesBefore: number, what: string): TextError {
  const lines = withLineFeeds(before).split("\n");
  const column = [...(lines.at(-1) ?? "")].length + 1;
  return new TextError(`line ${linesBefore + lines.length}, column ${column} ${what}; save or send the text as UTF-8`);
}

/** Old Mac programs end lines with a carriage return alone. */
function withLineFeeds(text: string): string {
  return text.includes("\n") ? text : text.replaceAll("\r", "\n");
}

function utf16Of(bytes: Buffer): "utf-16le" | "utf-16be" | null {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return "utf-16le";
  return bytes[0] === 0xfe && bytes[1] === 0xff ? "utf-16be" : null;
}

/** Splits pieces of bytes into lines. Each byte is copied a fixed number of times, however long its line is. */
export class LineDecoder {
  #rest: Buffer[] = [];
  #restBytes = 0;
  #lineBytes = 0;
  #count = 0;

  get restBytes(): number {
    return this.#restBytes;
  }

  /** The size of the unfinished line. The rest can be longer, because some encodings are split only at the end. */
  get lineBytes(): number {
    return this.#lineBytes;
  }

  /** How many lines were returned. */
  get count(): number {
    return this.#count;
  }

  add(piece: Buffer): readonly string[] {
    this.#rest.push(piece);
    this.#restBytes += piece.length;
    const lineFeed = piece.lastIndexOf(LINE_FEED);
    const lineEnd = Math.max(lineFeed, piece.lastIndexOf(CARRIAGE_RETURN));
    this.#lineBytes = lineEnd < 0 ? this.#lineBytes + piece.length : piece.length - lineEnd - 1;
    // In UTF-16, the byte of a line feed can belong to another character, so wait for the end of the input.
    const mustWait = lineFeed < 0 || (this.#count === 0 && utf16Of(Buffer.concat(this.#rest.slice(0, 2), 2)) !== null);
    if (!mustWait) return this.#take(this.#restBytes - piece.length + lineFeed + 1);
    // The caller might reuse its buffer.
    this.#rest[this.#rest.length - 1] = Buffer.from(piece);
    return [];
  }

  end(): readonly string[] {
    return this.#take(this.#restBytes);
  }

  #take(length: number): readonly string[] {
    if (length === 0) return [];
    const bytes = Buffer.concat(this.#rest);
    const text = decodeText(bytes.subarray(0, length), this.#count);
    const lines = text.split(text.includes("\r") ? /\r?\n/ : "\n");
    this.#rest = [bytes.subarray(length)];
    this.#restBytes -= length;
    if (lines.at(-1) === "") lines.pop();
    this.#count += lines.length;
    return lines;
  }
}

export const natural = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

export function readAs<Schema extends v.GenericSchema>(schema: Schema, value: unknown): v.InferOutput<Schema> | null {
  const read = v.safeParse(schema, value);
  return read.success ? read.output : null;
}

export function readJson<Schema extends v.GenericSchema>(schema: Schema, text: string): v.InferOutput<Schema> | null {
  return readAs(schema, jsonIn(text));
}

/** Returns a clause such as `line 12, column 3: unexpected "}"`, or null if the text is JSON. */
export async function jsonProblem(text: string): Promise<string | null> {
  if (text.trim() === "") return "it is empty";
  const mistake = thrownBy(() => JSON.parse(text));
  if (mistake === null) return null;
  // Load a second parser, because JSON.parse does not always say where a mistake is.
  const { parse } = await import("@humanwhocodes/momoa");
  const { message = "", offset, line, column } = thrownBy(() => parse(text)) ?? {};
  if (offset === undefined) return `it is not JSON: ${mistake.message}`;
  const isAtEnd = message.startsWith("Unexpected end of input") || /^[,:{[]\s*$/.test(text.slice(offset));
  return isAtEnd ? "the text ends too early" : `line ${line}, column ${column}: unexpected ${signAt(text, offset)}`;
}

function thrownBy(parse: () => unknown): (Error & Partial<Record<"offset" | "line" | "column", number>>) | null {
  try {
    parse();
    return null;
  } catch (error) {
    return error as Error;
  }
}

function signAt(text: string, offset: number): string {
  const sign = String.fromCodePoint(text.codePointAt(offset) ?? 0);
  const isAfterComma = (sign === "}" || sign === "]") && text.slice(0, offset).trimEnd().endsWith(",");
  return `${JSON.stringify(sign)}${isAfterComma ? " after a comma" : ""}`;
}
