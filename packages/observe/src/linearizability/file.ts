import { distinct, isObject, jsonIn, type OperationResult } from "@bft/core";
import { clipped, flawOf, type History, type HistoryOperation } from "./history.ts";
import { compareDecimals, type Decimal, decimalIn } from "./notation/decimal.ts";
import { Reader } from "./notation/reader.ts";
import { type EdnMap, HistoryError, itemsIn, mapIn } from "./notation/values.ts";

/** A history file (docs/reference/history-format.md). */
export interface HistoryFile {
  readonly service: string;
  readonly history: History;
  /** The line in which each request begins. */
  readonly lines: readonly number[];
}

type ParsedHistory = { readonly ok: true; readonly file: HistoryFile } | { readonly ok: false; readonly error: string };

const VERSION = 1;
const FIELDS = ["client", "id", "operations", "readOnly", "invoked", "returned", "results"];
/** In UTF-16 code units. */
export const TEXT_LENGTH_MAX = 64 * 1024 * 1024;
export const ENTRIES_MAX = 200_000;
const OPERATIONS_MAX = 10_000;

/** The text is untrusted. Never throws. */
export function parseHistory(text: string): ParsedHistory {
  try {
    return { ok: true, file: readFile(text) };
  } catch (error) {
    if (error instanceof HistoryError) return { ok: false, error: error.message };
    throw error;
  }
}

function readFile(text: string): HistoryFile {
  if (text.length > TEXT_LENGTH_MAX)
    throw new HistoryError(`the file has ${text.length} characters, but a history can have at most ${TEXT_LENGTH_MAX}`);
  const json = jsonIn(text);
  if (json === undefined) throw new HistoryError("the file is not JSON");
  const { version, service, operations } = fieldsOf(json, "the file", ["version", "service", "operations"]);
  if (version !== VERSION) throw expected("version", `${VERSION}, the only supported version`, version);
  const listed = listOf(operations, "operations", ENTRIES_MAX, (each) => each);
  // JSON.parse rounds large numbers, knows no lines, and hides a field that appears twice. So read the text again.
  const written = itemsIn(mapIn(new Reader(text, "json").value())?.fields.get('"operations"'))?.map(mapIn) ?? [];
  const hasLines = text.trim().includes("\n");
  const at = (i: number) => `operation ${i}${written[i] && hasLines ? ` (line ${written[i].line})` : ""}`;
  const rounded = listed.map((each, i) => readOperation(each, at(i)));
  const maps = written as readonly EdnMap[];
  const history = withExactTimes(rounded, maps, at);
  const flaw = flawOf(history);
  if (flaw !== null) throw new HistoryError(`${at(flaw.index)}: ${flaw.what}`);
  return { service: textOf(service, "service"), history, lines: maps.map(({ line }) => line) };
}

/**
 * A number of JavaScript can't tell nanoseconds since 1970 apart.
 * If two different times have become the same number, each time is replaced by its rank, as only their order counts.
 */
function withExactTimes(history: History, written: readonly EdnMap[], at: (index: number) => string): History {
  const times = written.map(({ fields }, i) => {
    const [invoked, returned] = [fields.get('"invoked"'), fields.get('"returned"')] as [string, string];
    const [from, to] = [decimalIn(invoked) as Decimal, decimalIn(returned)];
    if (to !== null && compareDecimals(to, from) < 0)
      throw new HistoryError(`${at(i)}: returned: ${clipped(returned, 60)} is earlier than invoked, ${clipped(invoked, 60)}`);
    return to === null ? [invoked] : [invoked, returned];
  });
  const texts = distinct(times.flat());
  if (distinct(texts.map(Number)).length === texts.length) return history;
  const sorted = texts
    .map((text) => ({ text, time: decimalIn(text) as Decimal }))
    .sort((a, b) => compareDecimals(a.time, b.time));
  const ranks = new Map(sorted.map(({ text }, rank) => [text, rank]));
  return history.map((request, i) => {
    const [invoked, returned = null] = (times[i] as string[]).map((text) => ranks.get(text));
    return { ...request, invoked: invoked as number, returned };
  });
}

function readOperation(value: unknown, at: string): HistoryOperation {
  const { client, id, operations, readOnly, invoked, returned, results } = fieldsOf(value, at, FIELDS);
  return {
    client: wholeOf(client, `${at}: client`),
    id: wholeOf(id, `${at}: id`),
    operations: listOf(operations, `${at}: operations`, OPERATIONS_MAX, textOf),
    readOnly: flagOf(readOnly, `${at}: readOnly`),
    invoked: timeOf(invoked, `${at}: invoked`),
    returned: returned === null ? null : timeOf(returned, `${at}: returned`),
    results: results === null ? null : listOf(results, `${at}: results`, OPERATIONS_MAX, readResult),
  };
}

function readResult(from: unknown, at: string): OperationResult {
  const { ok, value } = fieldsOf(from, at, ["ok", "value"]);
  return { ok: flagOf(ok, `${at}: ok`), value: value === null ? null : textOf(value, `${at}: value`) };
}

function fieldsOf(value: unknown, at: string, names: readonly string[]): Readonly<Record<string, unknown>> {
  if (!isObject(value)) throw expected(at, "an object", value);
  const unknown = Object.keys(value).find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new HistoryError(`${at} has an unknown field ${shown(unknown)}; the fields are ${names.join(", ")}`);
  const missing = names.find((name) => !Object.hasOwn(value, name));
  if (missing !== undefined) throw new HistoryError(`${at} has no field ${missing}`);
  return value;
}

function listOf<T>(value: unknown, at: string, countMax: number, read: (value: unknown, at: string) => T): T[] {
  if (!Array.isArray(value)) throw expected(at, "a list", value);
  if (value.length > countMax) throw new HistoryError(`${at}: expected at most ${countMax} entries, got ${value.length}`);
  return value.map((each, i) => read(each, `${at}[${i}]`));
}

const textOf = reading<string>("a string", (value) => typeof value === "string");
const flagOf = reading<boolean>("true or false", (value) => typeof value === "boolean");
const wholeOf = reading<number>("a whole number >= 0", (value) => Number.isSafeInteger(value) && Number(value) >= 0);
// JSON has no infinity, but JSON.parse reads 1e999 as Infinity.
const timeOf = reading<number>("a finite number", Number.isFinite);

function reading<T>(what: string, isValid: (value: unknown) => boolean) {
  return (value: unknown, at: string): T => {
    if (isValid(value)) return value as T;
    throw expected(at, what, value);
  };
}

function expected(at: string, what: string, got: unknown): HistoryError {
  return new HistoryError(`${at}: expected ${what}, got ${shown(got)}`);
}

function shown(value: unknown): string {
  if (Array.isArray(value)) return "a list";
  if (isObject(value)) return "an object";
  return clipped(JSON.stringify(value), 60);
}
