import { isObject } from "../../../base/collections.ts";
import { jsonIn, splitOnce } from "../../../base/wire/text.ts";
import { type OperationContext, type OperationResult, refused, type Service, succeeded } from "../../service.ts";
import { type Store, StoreError } from "../../store/store.ts";
import { DEADLINES, expireAt, visibleFrom } from "./deadlines.ts";
import { type Operation, operation, wrongUse } from "./operation.ts";
import { STRINGS } from "./strings.ts";
import { WATCH } from "./watches.ts";

/** Stored logs depend on this number. `keys` has pages instead. */
export const SCANNED_MAX = 100;
const PAGE = 16;
/** `keys` and `clear` stop once only this many steps are left, so that the request's other operations can still run. */
const STEPS_LEFT = 500_000;
/**
 * Approximate limits: the total length of the names that `keys` returns, and the number of keys that `clear` deletes.
 */
const NAMES_LENGTH_MAX = 30_000;
const CLEARED_MAX = 500;

/** The next page begins after the key `next`. Null means that there are no more keys. */
export type KeysPage = Readonly<{ keys: readonly string[]; next: string | null }>;

const ALL_KEYS: readonly Operation[] = [
  {
    usage: "keys <limit> <after>",
    run(store, rest, { steps }) {
      const [limit = "", after] = splitOnce(rest);
      const most = Number(limit);
      if (!/^[1-9]\d{0,8}$/.test(limit)) return wrongUse("keys <limit> <after>", rest);
      const names: string[] = [];
      let length = 0;
      const nextPage = (count: number) => visibleFrom(store, behind(names.at(-1) ?? after), count);
      while (names.length < most && length < NAMES_LENGTH_MAX) {
        if (names.length > 0 && steps.left < STEPS_LEFT) break;
        const page = nextPage(Math.min(PAGE, most - names.length));
        if (page.length === 0) break;
        for (const [key] of page) length += key.length;
        names.push(...page.map(([key]) => key));
      }
      const next = nextPage(1).length === 0 ? null : names.at(-1);
      return succeeded(JSON.stringify({ keys: names, next }));
    },
  },
  {
    usage: "clear <after>",
    run(store, rest, { steps }) {
      let last = rest === "" ? undefined : rest;
      for (let cleared = 0; cleared < CLEARED_MAX && (cleared === 0 || steps.left > STEPS_LEFT); cleared += PAGE) {
        const page = visibleFrom(store, behind(last), PAGE);
        if (page.length === 0) return succeeded(null);
        for (const [key] of page) expireAt(store, key, "0");
        last = page.at(-1)?.[0];
      }
      return succeeded(last ?? null);
    },
  },
  {
    // Deletes all keys, or none if the request runs out of steps.
    usage: "empty",
    run(store) {
      for (let page = visibleFrom(store, "", PAGE); page.length > 0; page = visibleFrom(store, "", PAGE))
        for (const [key] of page) expireAt(store, key, "0");
      return succeeded("ok");
    },
  },
];

function behind(key: string | undefined): string {
  return key === undefined ? "" : `${key}\0`;
}

/** With `incr`, these are the operations for people. A refusal lists them, so this list must never change. */
const BASIC: readonly Operation[] = [
  operation("get <key>", (store, key) => succeeded(store.get(key) ?? null)),
  operation("set <key> <value>", (store, key, value) => {
    store.put(key, value);
    expireAt(store, key, "never");
    return succeeded("ok");
  }),
  operation("del <key>", (store, key) => {
    if (!store.delete(key)) return succeeded(null);
    expireAt(store, key, "never");
    return succeeded("deleted");
  }),
  operation("cas <key> <old> <new>", (store, key, expected, next) => {
    if (store.get(key) !== expected) return succeeded("no");
    store.put(key, next);
    return succeeded("yes");
  }),
  {
    usage: "scan <prefix>",
    run(store, prefix, _, given) {
      if (/\s/.test(prefix)) return wrongUse("scan <prefix>", given);
      const entries = visibleFrom(store, prefix, SCANNED_MAX).filter(([key]) => key.startsWith(prefix));
      return succeeded(entries.map(([key, value]) => `${key}=${value}`).join("\n"));
    },
  },
];
const ALL = [...BASIC, ...STRINGS, ...DEADLINES, ...ALL_KEYS, { usage: "multi <operations>", run: multi }, WATCH];
const BY_NAME: ReadonlyMap<string, Operation> = new Map(ALL.map((each) => [splitOnce(each.usage)[0], each]));
const usageOf = (operations: readonly Operation[]) => operations.map(({ usage }) => usage).join(" | ");

/** A value is the rest of the line, so it can contain spaces. Keys and the arguments of `cas` can't. */
export const kv: Service = { name: "kv", usage: usageOf(ALL), execute };

/** Never reword an error: the linearizability checker compares the results in older histories with today's results. */
function execute(store: Store, text: string, context: OperationContext): OperationResult {
  const [name, rest = ""] = splitOnce(text);
  const found = BY_NAME.get(name);
  if (found === undefined) return refused(`kv has no operation "${name.slice(0, 40)}"; it knows: ${usageOf(BASIC)}`);
  return found.run(store, rest, context, BASIC.includes(found) ? text : rest);
}

/** The extra cost of each operation, because one `multi` can contain thousands of tiny operations. */
const OPERATION_STEPS = 10;

/** The operations take effect together, but only if every key in `if` has the given value (null: no such key). */
export type Multi = Readonly<{ if?: Readonly<Record<string, string | null>>; do: readonly string[] }>;

/** One result for each operation. If a key had an unexpected value, `multi` returns null instead. */
export type MultiResults = readonly (string | null | { readonly refused: string | null })[];

export function multiText(operations: Multi): string {
  return `multi ${JSON.stringify(operations)}`;
}

export function readMulti(operation: string): Multi | null {
  return operation.startsWith("multi ") ? parse(operation.slice("multi ".length)) : null;
}

/** True if the operation does less when its request has few steps left, instead of failing. */
export function dependsOnStepsLeft(operation: string): boolean {
  return readMulti(operation)?.do.some(dependsOnStepsLeft) ?? /^(?:keys|clear|sweep)(?: |$)/.test(operation);
}

/** If one operation fails, the other operations still take effect. If the request runs out of steps, none does. */
function multi(store: Store, rest: string, context: OperationContext): OperationResult {
  const read = parse(rest);
  if (read === null) return wrongUse('multi {"if": {"<key>": "<value>"}, "do": ["<operation>"]}', rest);
  const { if: expected = {}, do: operations } = read;
  if (Object.entries(expected).some(([key, value]) => (store.get(key) ?? null) !== value)) return succeeded(null);
  const results: MultiResults = operations.map((operation) => {
    const { ok, value } = orRefused(() => execute(store, operation, context));
    context.steps.spend(OPERATION_STEPS + (value?.length ?? 0));
    return ok ? value : { refused: value };
  });
  return succeeded(JSON.stringify(results));
}

/**
 * A StoreError fails only this operation. There is nothing to undo, because operations fail before their first write.
 */
function orRefused(work: () => OperationResult): OperationResult {
  try {
    return work();
  } catch (error) {
    if (error instanceof StoreError) return refused(error.message);
    throw error;
  }
}

function parse(text: string): Multi | null {
  const json = jsonIn(text);
  if (!isObject(json)) return null;
  const { if: expected = {}, do: operations } = json;
  if (typeof expected !== "object" || expected === null || !Array.isArray(operations)) return null;
  if (Object.values(expected).some((value) => value !== null && typeof value !== "string")) return null;
  return operations.every((each) => typeof each === "string") ? (json as Multi) : null;
}
