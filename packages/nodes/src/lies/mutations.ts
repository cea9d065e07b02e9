import { counted, shorten } from "@bft/basics/format";
import type { Random } from "@bft/basics/random";
import { truthy } from "@bft/core";
import { encodeField } from "../abci/protobuf.ts";
import type { Falsehood } from "./lie.ts";
import { isText, type Piece, piecesOf, withField } from "./structure.ts";

/**
 * A small change of real bytes. Its text lacks only its object, as in "flipped a bit in". Null if it doesn't apply.
 * @param field see `Scene`
 */
export type Mutation = (bytes: Buffer, random: Random, field?: number) => Falsehood<Buffer> | null;

/** No schema uses this field, and most decoders of Protocol Buffers skip it. */
const UNKNOWN_FIELD = 1999;
const WORD_BYTES = 8;
const TRIES = 8;
const DIGITS_SHOWN = 24;
/** Above 8 bits, and above 16. */
const STRETCHES = [300, 70_000];

export function randomBytes(size: number, random: Random): Buffer {
  return Buffer.from(Array.from({ length: size }, () => random.below(256)));
}

/** Finds a missing check of the length. */
export const cut: Mutation = (bytes, random) => {
  if (bytes.length < 2) return null;
  const size = random.pick([1, bytes.length >> 1, bytes.length - 1]);
  return { value: bytes.subarray(0, size), text: `kept only ${counted(size, "byte")} of` };
};

/** Finds a missing check of a signature or of a hash. */
export const flipBit: Mutation = (bytes, random) => {
  if (bytes.length === 0) return null;
  const value = Buffer.from(bytes);
  const at = random.below(bytes.length);
  value.writeUInt8(value.readUInt8(at) ^ (1 << random.below(8)), at);
  return { value, text: "flipped a bit in" };
};

/** Makes the value longer, but keeps its meaning for a lenient decoder. */
export function padded(bytes: Buffer, size: number): Buffer {
  if (!isText(bytes)) return withField(bytes, encodeField(UNKNOWN_FIELD, Buffer.alloc(size, "x")));
  return Buffer.concat([bytes, Buffer.alloc(size, " ")]);
}

/** Finds a missing limit. */
export function padBy(size: number): Mutation {
  return (bytes) => ({ value: padded(bytes, size), text: `appended ${counted(size, "byte")} of padding to` });
}

/** Finds a missing limit for a name or a key, also if the format allows no padding. */
export const stretch: Mutation = (bytes, random) => {
  const letters = isText(bytes) ? [...bytes.toString("latin1").matchAll(/[a-z]/gi)] : [];
  if (letters.length === 0) return null;
  const { index, 0: letter } = random.pick(letters);
  const more = Buffer.alloc(random.pick(STRETCHES), letter);
  const value = Buffer.concat([bytes.subarray(0, index), more, bytes.subarray(index)]);
  return { value, text: `made a word ${counted(more.length, "byte")} longer in` };
};

/** Another transaction like this one, and a different one for each `count`. It is valid if the format allows that. */
export function siblingsOf(bytes: Buffer): (count: number) => Buffer {
  const withNumber = piecesOf(bytes).findLast((piece) => piece.withNumber)?.withNumber;
  return (count) => withNumber?.(BigInt(count)) ?? padded(bytes, count);
}

function fieldAmong<Item>(items: readonly Item[], random: Random, field: number | undefined): Item {
  return (field === undefined ? undefined : items[field % items.length]) ?? random.pick(items);
}

/** Finds a missing check of a range, an overflow, or a division by zero. */
function setNumber(values: readonly bigint[], byte: number): Mutation {
  return (bytes, random, field) => {
    const number = random.pick(values);
    const setters = truthy(piecesOf(bytes).map(({ withNumber }) => withNumber));
    if (setters.length > 0) return { value: fieldAmong(setters, random, field)(number), text: `set a number to ${number} in` };
    if (isText(bytes)) return null;
    // A format with fixed widths often ends with its numbers.
    const end = bytes.length - WORD_BYTES * random.below(Math.ceil(bytes.length / WORD_BYTES));
    const start = Math.max(0, end - WORD_BYTES);
    const value = Buffer.from(bytes).fill(byte, start, end);
    return { value, text: `set ${counted(end - start, "byte")} to 0x${byte.toString(16).padStart(2, "0")} in` };
  };
}

export const zeroNumber = setNumber([0n], 0x00);
export const negativeNumber = setNumber([-1n, -1_000_000n], 0x80);
export const hugeNumber = setNumber([2n ** 63n - 1n, 2n ** 64n - 1n], 0xff);

/**
 * The numbers above are outside of most valid ranges. A false number that is valid gets further, and does more harm.
 */
export const PLAUSIBLE_NUMBERS: readonly Mutation[] = [
  (number: bigint) => 1_000n * number,
  () => 1n,
  (number: bigint) => number + 1n,
  (number: bigint) => number - 1n,
  (number: bigint) => 2n * number,
].map((change) => (bytes, random, field) => {
  const numbers = piecesOf(bytes).flatMap(({ number, withNumber }) =>
    number !== undefined && withNumber ? { number, withNumber } : [],
  );
  if (numbers.length === 0) return null;
  const { number, withNumber } = fieldAmong(numbers, random, field);
  return {
    value: withNumber(change(number)),
    text: `changed the number ${shorten(`${number}`, DIGITS_SHOWN)} to ${shorten(`${change(number)}`, DIGITS_SHOWN)} in`,
  };
});

function changePiece(text: string, change: (piece: Piece) => Buffer): Mutation {
  return (bytes, random, field) => {
    const pieces = piecesOf(bytes);
    const chosen = field === undefined || pieces.length === 0 ? [] : [fieldAmong(pieces, random, field)];
    // For example, a repeated key changes nothing in JSON.
    const value = [...chosen, ...random.sample(pieces, TRIES)].map(change).find((each) => !each.equals(bytes));
    return value === undefined ? null : { value, text };
  };
}

/** These find a null pointer, an index beyond a list, or something that counts twice. */
export const omitField = changePiece("removed a field from", (piece) => piece.omitted());
const emptyField = changePiece("emptied a field of", (piece) => piece.emptied());
const repeatField = changePiece("repeated a field of", (piece) => piece.repeated());

export const SMALL_MUTATIONS: readonly Mutation[] = [
  cut,
  flipBit,
  zeroNumber,
  negativeNumber,
  hugeNumber,
  omitField,
  emptyField,
  repeatField,
];
