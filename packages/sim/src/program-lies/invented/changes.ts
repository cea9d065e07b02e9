// Small changes to one field, as in ByzzFuzz (Winter et al., OOPSLA 2023). Random bytes fail an engine's first check,
// whereas a message that is almost right, and signed, reaches the rules behind that check. Transcripts name the
// changes, so the meaning of a name must stay.
import { isObject, mapFields } from "@bft/core";
import type { Json, JsonObject } from "../../program/lines.ts";
import { LARGE } from "./tree.ts";

/** Returns undefined if the change doesn't fit this kind of value. */
type FieldChange = (value: Json) => Json | undefined;

const TIME = /^\d{4}-\d\d-\d\dT/;
const BYTES = /^0x[0-9a-f]*$/;
/** The fields of protobuf's `Timestamp`, and of Rust's `SystemTime`, in the order of the alphabet. */
const TIME_FIELDS = /^nanos,seconds$|^nanos_since_epoch,secs_since_epoch$/i;
const SECONDS_PER_YEAR = 365 * 24 * 3600;

const isLarge = (value: Json) => typeof value === "string" && LARGE.test(value);

function yearsLater(time: JsonObject, years: number): Json | undefined {
  const names = Object.keys(time).sort();
  const [, name = ""] = names;
  const seconds = time[name];
  if (!TIME_FIELDS.test(names.join()) || typeof seconds !== "number") return undefined;
  return { ...time, [name]: seconds + years * SECONDS_PER_YEAR };
}

/** A time moves by years. */
function adding(amount: number): FieldChange {
  return (value) => {
    if (typeof value === "number") return value + amount;
    if (isObject(value)) return yearsLater(value, amount);
    if (typeof value !== "string") return undefined;
    if (LARGE.test(value)) return String(BigInt(value) + BigInt(amount));
    return TIME.test(value) ? value.replace(/^\d{4}/, (year) => String(Number(year) + amount).padStart(4, "0")) : undefined;
  };
}

function ofBytes(change: (digits: string) => string): FieldChange {
  return (value) => (typeof value === "string" && BYTES.test(value) ? `0x${change(value.slice(2))}` : undefined);
}

function ofList(change: (list: readonly Json[], first: Json) => Json): FieldChange {
  return (value) => (Array.isArray(value) && value.length > 0 ? change(value, value[0]) : undefined);
}

function zero(value: Json): Json | undefined {
  if (typeof value === "number") return 0;
  if (isLarge(value)) return "0";
  if (Array.isArray(value)) return [];
  if (isObject(value)) return mapFields(value, (part, name) => (name.startsWith("$") ? part : null));
  return ofBytes((digits) => "0".repeat(digits.length))(value);
}

function negative(value: Json): Json | undefined {
  if (isLarge(value)) return "-1";
  return typeof value === "number" ? -1 : undefined;
}

function flip(value: Json): Json | undefined {
  if (typeof value === "boolean") return !value;
  if (typeof value !== "string" || TIME.test(value)) return undefined;
  return value === "0x" ? "0x01" : `${value.replace(/.$/su, "")}${value.endsWith("0") ? "1" : "0"}`;
}

export const FIELD_CHANGES: ReadonlyMap<string, FieldChange> = new Map<string, FieldChange>([
  ["drop", () => null],
  ["zero", zero],
  ["flip", flip],
  ["plus-1", adding(1)],
  ["minus-1", adding(-1)],
  ["plus-1000", adding(1_000)],
  ["negative", negative],
  ["truncate", ofBytes((digits) => digits.slice(0, -2))],
  ["remove-last", ofList((list) => list.slice(0, -1))],
  ["keep-first", ofList((_, first) => [first])],
  ["repeat-first", ofList((list, first) => list.map(() => first))],
  ["append-first", ofList((list, first) => [...list, first])],
  ["append-empty", (value) => (Array.isArray(value) ? [...value, null] : undefined)],
  ["reverse", ofList((list) => list.toReversed())],
]);
