import { isUtf8 } from "node:buffer";
import { orNull } from "@bft/basics/errors";
import { range } from "@bft/core";
import { encodeField, fieldsOf, NO_BYTES } from "../abci/protobuf.js";

// Random bytes seldom get past a parser, but a small change that keeps the format does. So these functions guess the
// format of an application's bytes: JSON or Protocol Buffers, perhaps after a short marker, or else words. A wrong
// guess only gives a cruder lie.

const MARKER_BYTES_MAX = 32;
const DEPTH_MAX = 6;
/** Larger values are treated as plain bytes, because a lie must be quick. */
const BYTES_MAX = 1 << 16;

/** A field, an element or a word. Each function returns the whole value after one change. */
export interface Piece {
  omitted(): Buffer;
  repeated(): Buffer;
  emptied(): Buffer;
  /** Only a number has this. */
  readonly withNumber?: (value: bigint) => Buffer;
}

export function isText(bytes: Buffer): boolean {
  return isUtf8(bytes) && !/[^\P{Cc}\t\n\r]/u.test(bytes.toString());
}

/** Empty if the bytes have no format that bft knows. */
export function piecesOf(bytes: Buffer): readonly Piece[] {
  if (bytes.length > BYTES_MAX) return [];
  for (const start of range(Math.min(MARKER_BYTES_MAX, bytes.length))) {
    const pieces = piecesOfJson(bytes.subarray(start), after(bytes.subarray(0, start)));
    if (pieces.length > 0) return pieces;
  }
  if (isText(bytes)) return piecesOfText(bytes, (whole) => whole);
  // A marker can look like a field by chance, so the best guess is the one that explains most.
  const guesses = range(Math.min(MARKER_BYTES_MAX, bytes.length)).map((start) =>
    piecesOfMessage(bytes.subarray(start), after(bytes.subarray(0, start)), 0),
  );
  return guesses.toSorted((a, b) => b.length - a.length)[0] ?? [];
}

/** Puts a changed part back into all that surrounds it. */
type Wrap<Part> = (part: Part) => Buffer;

function after(marker: Buffer): Wrap<Buffer> {
  return (part) => Buffer.concat([marker, part]);
}

function piecesOfText(bytes: Buffer, wrap: Wrap<Buffer>): readonly Piece[] {
  const text = bytes.toString();
  // A word takes the separator before it along. A number can be the end of a word, as in "k5".
  return Array.from(text.matchAll(/([^\w-]?)([\w-]+)/g), ({ index, 0: whole, 1: separator = "", 2: word = "" }): Piece => {
    const replacedBy = (other: string) => wrap(Buffer.from(text.slice(0, index) + other + text.slice(index + whole.length)));
    const [before, rest] = /^(\D*?)-?\d+(\D*)$/.exec(word)?.slice(1) ?? [];
    const isNumber = before === "" || (before !== undefined && !/(?<![\w-])-?\d/.test(text));
    return {
      omitted: () => replacedBy(""),
      repeated: () => replacedBy(whole + whole),
      emptied: () => replacedBy(separator),
      ...(isNumber && { withNumber: (value) => replacedBy(`${separator}${before}${value}${rest}`) }),
    };
  });
}

function piecesOfMessage(message: Buffer, wrap: Wrap<Buffer>, depth: number): readonly Piece[] {
  const fields = depth > DEPTH_MAX ? [] : (orNull(() => fieldsOf(message)) ?? []);
  return fields.flatMap(({ number, value, raw }, index) => {
    const replacedBy = (other: Buffer) => wrap(Buffer.concat(fields.map((field, at) => (at === index ? other : field.raw))));
    const withValue = (other: bigint | Buffer) => replacedBy(encodeField(number, other));
    const piece: Piece = {
      omitted: () => replacedBy(NO_BYTES),
      repeated: () => replacedBy(Buffer.concat([raw, raw])),
      emptied: () => withValue(typeof value === "bigint" ? 0n : NO_BYTES),
    };
    if (typeof value === "bigint") return { ...piece, withNumber: (other: bigint) => withValue(BigInt.asIntN(64, other)) };
    if (value === null) return piece;
    const inner = piecesOfMessage(value, withValue, depth + 1);
    const isWords = isText(value) && (inner.length === 0 || value[0] !== 0x0a);
    return [piece, ...(isWords ? piecesOfText(value, withValue).filter(({ withNumber }) => withNumber) : inner)];
  });
}

/** JSON.stringify cannot write a number of any size, so such a number is first written as a string with this mark. */
const NUMBER_MARK = "bft-number:";

function piecesOfJson(bytes: Buffer, wrap: Wrap<Buffer>): readonly Piece[] {
  const isBracket = bytes[0] === 0x7b || bytes[0] === 0x5b;
  const root: unknown = isBracket ? orNull(() => JSON.parse(bytes.toString())) : null;
  const written = (value: unknown) => JSON.stringify(value).replace(new RegExp(`"${NUMBER_MARK}(-?\\d+)"`), "$1");
  return piecesBelow(root, (value) => wrap(Buffer.from(written(value))), 0);
}

function piecesBelow(parent: unknown, wrap: Wrap<unknown>, depth: number): readonly Piece[] {
  if (typeof parent !== "object" || parent === null || depth > DEPTH_MAX) return [];
  const entries = Object.entries(parent);
  return entries.flatMap(([key, value], index) => {
    function replacedBy(...values: readonly unknown[]): Buffer {
      const changed = entries.toSpliced(index, 1, ...values.map((each): [string, unknown] => [key, each]));
      return wrap(Array.isArray(parent) ? changed.map(([, each]) => each) : Object.fromEntries(changed));
    }
    const isNumber = typeof value === "number" || (typeof value === "string" && /^-?\d+$/.test(value));
    const mark = typeof value === "number" ? NUMBER_MARK : "";
    const piece: Piece = {
      omitted: () => replacedBy(),
      repeated: () => replacedBy(value, value),
      emptied: () => replacedBy(null),
      ...(isNumber && { withNumber: (other) => replacedBy(`${mark}${other}`) }),
    };
    return [piece, ...piecesBelow(value, replacedBy, depth + 1)];
  });
}
