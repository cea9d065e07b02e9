import { EXPIRING_KEY_LENGTH_MAX, fitsInt64, isInt64, keyText, valueText } from "@bft/core";
import { ReplyError, syntaxError } from "./reply.ts";

export type Args = readonly Buffer[];
export type Word = Buffer | undefined;

const EMPTY = Buffer.alloc(0);
/** The kv service accepts deadlines up to the year 287396. */
const DEADLINE_MAX = BigInt(Number.MAX_SAFE_INTEGER - 1);

export const asciiOf = (word: Word): string => (word ?? EMPTY).toString("latin1");
export const wordOf = (word: Word): string => asciiOf(word).toUpperCase();
export const lowerOf = (word: Word): string => asciiOf(word).toLowerCase();
export const textOf = (word: Word): string => valueText(word ?? EMPTY);

export function* optionsIn(args: Args): Generator<readonly [option: string, value: Buffer]> {
  for (let i = 0; i < args.length; i += 2) {
    const value = args[i + 1];
    if (value === undefined) throw syntaxError();
    yield [wordOf(args[i]), value];
  }
}

export function keyOf(word: Word): string {
  const text = keyText(word ?? EMPTY);
  if (text.length <= EXPIRING_KEY_LENGTH_MAX) return text;
  const limits = `${EXPIRING_KEY_LENGTH_MAX} bytes are the most, or 171 for a key with spaces or bytes that are not text`;
  throw new ReplyError(`ERR the key is too long: ${limits}`);
}

export function integerOf(word: Word): bigint {
  const text = asciiOf(word);
  if (!isInt64(text)) throw new ReplyError("ERR value is not an integer or out of range");
  return BigInt(text);
}

const EXPIRIES = {
  EX: { unit: 1000n, fromNow: true },
  PX: { unit: 1n, fromNow: true },
  EXAT: { unit: 1000n, fromNow: false },
  PXAT: { unit: 1n, fromNow: false },
} as const;
export type ExpiryOption = keyof typeof EXPIRIES;

export function isExpiryOption(word: string): word is ExpiryOption {
  return Object.hasOwn(EXPIRIES, word);
}

/** Returns milliseconds since 1970, on the cluster's clock. @throws ReplyError if that time is unknown */
export type Now = () => number;

/**
 * Returns when a key expires, in milliseconds since 1970, or 0 if that time has passed.
 * `isPositive` refuses amounts below 1.
 */
export function deadlineOf(now: Now, option: ExpiryOption, word: Word, name: string, isPositive: boolean): number {
  const { unit, fromNow } = EXPIRIES[option];
  const amount = integerOf(word);
  const deadline = amount * unit + (fromNow ? BigInt(now()) : 0n);
  const isPossible = fitsInt64(amount * unit) && fitsInt64(deadline) && (amount > 0n || !isPositive);
  if (!isPossible) throw new ReplyError(`ERR invalid expire time in '${name}' command`);
  if (deadline <= BigInt(now())) return 0;
  return deadline < DEADLINE_MAX ? Number(deadline) : Number(DEADLINE_MAX);
}
