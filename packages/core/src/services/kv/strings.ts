import type { OperationResult } from "../../machine.js";
import { refused, succeeded } from "../../service.js";
import type { Store } from "../../store/store.js";
import { valueBytes, valueText } from "./bytes.js";
import { type Operation, operation } from "./operation.js";

const INTEGER = /^(?:0|-?[1-9]\d{0,18})$/;
const INTEGER_MIN = -(2n ** 63n);
const INTEGER_MAX = 2n ** 63n - 1n;
const DECIMAL = /^([+-]?)(\d*)\.?(\d*)(?:[eE]([+-]?\d{1,2}))?$/;
const DECIMAL_LENGTH_MAX = 60;
const DECIMALS = 17;
/** The limit for `overwrite` and `append`. The base64 form of such a value still fits into the store. */
const BYTES_MAX = 49_000;

const NO_INTEGER = refused("value is not an integer or out of range");
const NO_FLOAT = refused("value is not a valid float");

export const STRINGS: readonly Operation[] = [
  operation("incr <key> <by>", (store, [key = "", by = ""]) => {
    const text = store.get(key) ?? "0";
    if (!isInteger(text) || !isInteger(by)) return NO_INTEGER;
    const sum = BigInt(text) + BigInt(by);
    if (sum < INTEGER_MIN || sum > INTEGER_MAX) return refused("increment or decrement would overflow");
    return stored(store, key, String(sum));
  }),
  operation("add <key> <value>", (store, [key = "", by = ""]) => {
    const [before, amount] = [decimalOf(store.get(key) ?? "0"), decimalOf(by)];
    if (before === "no number" || amount === "no number") return NO_FLOAT;
    if (before === "too fine" || amount === "too fine") return refused(`value has more than ${DECIMALS} decimals`);
    return stored(store, key, decimalText(before + amount));
  }),
  // Like `add`, but accepts every number that a double can hold, and rounds to 17 decimals as Redis does.
  operation("sum <key> <value>", (store, [key = "", by = ""]) => {
    const [before, amount] = [roundedOf(store.get(key) ?? "0"), roundedOf(by)];
    if (before === "no number" || amount === "no number") return NO_FLOAT;
    if (before === "infinite" || amount === "infinite") return refused("increment would produce NaN or Infinity");
    return stored(store, key, decimalText(before + amount));
  }),
  operation("append <key> <value>", (store, [key = "", value = ""]) => write(store, key, "end", valueBytes(value))),
  operation("length <key>", (store, [key = ""]) => {
    const text = store.get(key);
    return succeeded(text === undefined ? null : String(valueBytes(text).length));
  }),
  operation("range <key> <start> <end>", (store, [key = "", start = "", end = ""]) => {
    if (!isInteger(start) || !isInteger(end)) return NO_INTEGER;
    const bytes = valueBytes(store.get(key) ?? "");
    // A negative position counts from the end. The range includes the byte at `end`.
    const place = (at: number) => (at < 0 ? Math.max(0, bytes.length + at) : at);
    const [from, to] = [Number(start), Number(end)];
    const isEmpty = place(from) > place(to) || (from < 0 && to < 0 && from > to);
    return succeeded(isEmpty ? "" : valueText(bytes.subarray(place(from), place(to) + 1)));
  }),
  operation("overwrite <key> <offset> <value>", (store, [key = "", offset = "", value = ""]) => {
    if (!isInteger(offset)) return NO_INTEGER;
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

/** Converts a number such as `-1.5` or `2e3` to units of 10^-17, so that sums are exact. */
function decimalOf(text: string): bigint | "no number" | "too fine" {
  // Check the length first, because `DECIMAL` takes quadratic time on a long text.
  if (text.length > DECIMAL_LENGTH_MAX) return "no number";
  const [, sign = "", whole = "", fraction = "", exponent = "0"] = DECIMAL.exec(text) ?? [];
  if (whole + fraction === "") return "no number";
  const digits = BigInt(`${sign === "-" ? "-" : ""}${whole}${fraction}`);
  const shift = DECIMALS - fraction.length + Number(exponent);
  const unit = 10n ** BigInt(Math.abs(shift));
  if (shift >= 0) return digits * unit;
  return digits % unit === 0n ? digits / unit : "too fine";
}

/** Numbers in Redis have at most this many characters, and are below 10^4932. */
const NUMBER = { lengthMax: 5119, exponentMax: 4931 } as const;
const FLOAT = /^([+-]?)(?:(\d+)(?:\.(\d*))?|\.(\d+))(?:e([+-]?\d+))?$/i;

/** Rounds a number such as `-1.5` or `2e300` to units of 10^-17. */
function roundedOf(text: string): bigint | "no number" | "infinite" {
  if (/^[+-]?inf(?:inity)?$/i.test(text)) return "infinite";
  const found = text.length > NUMBER.lengthMax ? null : FLOAT.exec(text);
  if (found === null) return "no number";
  const [, sign, whole = "", after = "", alone = "", exponent = "0"] = found;
  const fraction = after + alone;
  const digits = (whole + fraction).replace(/^0+/, "");
  const shift = DECIMALS - fraction.length + Number(exponent);
  if (digits === "" || digits.length + shift < 0) return 0n;
  if (digits.length + shift - DECIMALS > NUMBER.exponentMax + 1) return "no number";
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

function isInteger(text: string): boolean {
  return INTEGER.test(text) && BigInt(text) >= INTEGER_MIN && BigInt(text) <= INTEGER_MAX;
}
