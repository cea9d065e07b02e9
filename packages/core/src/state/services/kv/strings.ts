import { type OperationResult, refused, succeeded } from "../../service.ts";
import type { Store } from "../../store/store.ts";
import { valueBytes, valueText } from "./bytes.ts";
import { type Operation, operation } from "./operation.ts";

const DECIMALS = 17;
/** The limit for `overwrite` and `append`. The base64 form of such a value still fits into the store. */
const BYTES_MAX = 49_000;

const NO_INTEGER = refused("value is not an integer or out of range");
const NO_FLOAT = refused("value is not a valid float");

export const STRINGS: readonly Operation[] = [
  operation("incr <key> <by>", (store, key, by) => {
    const text = store.get(key) ?? "0";
    if (!isInt64(text) || !isInt64(by)) return NO_INTEGER;
    const sum = BigInt(text) + BigInt(by);
    if (!fitsInt64(sum)) return refused("increment or decrement would overflow");
    return stored(store, key, String(sum));
  }),
  operation("add <key> <value>", adding(exactOf)),
  // Like `add`, but accepts every number that a double can hold, and rounds to 17 decimals as Redis does.
  operation("sum <key> <value>", adding(roundedOf)),
  operation("append <key> <value>", (store, key, value) => write(store, key, "end", valueBytes(value))),
  operation("length <key>", (store, key) => {
    const text = store.get(key);
    return succeeded(text === undefined ? null : String(valueBytes(text).length));
  }),
  operation("range <key> <start> <end>", (store, key, start, end) => {
    if (!isInt64(start) || !isInt64(end)) return NO_INTEGER;
    const bytes = valueBytes(store.get(key) ?? "");
    // A negative position counts from the end. The range includes the byte at `end`.
    const place = (at: number) => (at < 0 ? Math.max(0, bytes.length + at) : at);
    const [from, to] = [Number(start), Number(end)];
    const isEmpty = place(from) > place(to) || (from < 0 && to < 0 && from > to);
    return succeeded(isEmpty ? "" : valueText(bytes.subarray(place(from), place(to) + 1)));
  }),
  operation("overwrite <key> <offset> <value>", (store, key, offset, value) => {
    if (!isInt64(offset)) return NO_INTEGER;
    if (offset.startsWith("-")) return refused("offset is out of range");
    const bytes = valueBytes(value);
    if (bytes.length === 0) return succeeded(String(valueBytes(store.get(key) ?? "").length));
    return write(store, key, Number(offset), bytes);
  }),
];

function stored(store: Store, key: string, value: string): OperationResult {
  store.put(key, value);
  return succeeded(value);
}

/** A number in units of 10^-17, so that sums are exact; or the reason why a text cannot be added. */
type Decimal = bigint | OperationResult;

function adding(read: (text: string) => Decimal) {
  return (store: Store, key: string, by: string) => {
    const [before, amount] = [read(store.get(key) ?? "0"), read(by)];
    // As in Redis, this refusal comes before the others.
    if (amount === NO_FLOAT) return amount;
    if (typeof before !== "bigint") return before;
    if (typeof amount !== "bigint") return amount;
    return stored(store, key, decimalText(before + amount));
  };
}

function exactOf(text: string): Decimal {
  return text.length > 60 || /e[+-]?\d{3}/i.test(text) ? NO_FLOAT : decimalOf(text, "exact");
}

function roundedOf(text: string): Decimal {
  return /^[+-]?inf(?:inity)?$/i.test(text) ? refused("increment would produce NaN or Infinity") : decimalOf(text, "rounded");
}

/** Numbers in Redis have at most this many characters, and are below 10^4932. */
const NUMBER = { lengthMax: 5119, exponentMax: 4931 } as const;
const FLOAT = /^([+-]?)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i;

function decimalOf(text: string, mode: "exact" | "rounded"): Decimal {
  if (text.length > NUMBER.lengthMax) return NO_FLOAT;
  const [, sign, whole = "", fraction = "", exponent = "0"] = FLOAT.exec(text) ?? [];
  if (whole + fraction === "") return NO_FLOAT;
  const digits = (whole + fraction).replace(/^0+/, "");
  const shift = DECIMALS - fraction.length + Number(exponent);
  if (mode === "exact" && shift < 0 && /[1-9]/.test(digits.slice(shift)))
    return refused(`value has more than ${DECIMALS} decimals`);
  if (digits === "" || digits.length + shift < 0) return 0n;
  if (digits.length + shift - DECIMALS > NUMBER.exponentMax + 1) return NO_FLOAT;
  const unit = 10n ** BigInt(Math.abs(shift));
  const size = shift >= 0 ? BigInt(digits) * unit : (BigInt(digits) + unit / 2n) / unit;
  return sign === "-" ? -size : size;
}

function decimalText(value: bigint): string {
  const digits = String(value < 0n ? -value : value).padStart(DECIMALS + 1, "0");
  const fraction = digits.slice(-DECIMALS).replace(/0+$/, "");
  return `${value < 0n ? "-" : ""}${digits.slice(0, -DECIMALS)}${fraction === "" ? "" : "."}${fraction}`;
}

/** Fills any gap before `bytes` with zeros. Returns the new length of the value. */
function write(store: Store, key: string, at: number | "end", bytes: Uint8Array): OperationResult {
  const before = valueBytes(store.get(key) ?? "");
  const offset = at === "end" ? before.length : at;
  const length = Math.max(before.length, offset + bytes.length);
  if (length > BYTES_MAX) return refused(`string exceeds maximum allowed size (${BYTES_MAX} bytes)`);
  const after = new Uint8Array(length);
  after.set(before);
  after.set(bytes, offset);
  store.put(key, valueText(after));
  return succeeded(String(length));
}

export function isInt64(text: string): boolean {
  return /^(?:0|-?[1-9]\d{0,18})$/.test(text) && fitsInt64(BigInt(text));
}

export function fitsInt64(value: bigint): boolean {
  return BigInt.asIntN(64, value) === value;
}
