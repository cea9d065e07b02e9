import type { OperationResult } from "../../machine.js";
import { type OperationContext, refused, type Service, succeeded } from "../../service.js";
import { type Store, StoreError } from "../../store/store.js";
import { splitOnce } from "../../wire/text.js";
import { KEYS } from "./all-keys.js";
import { DEADLINES, setDeadline, visibleFrom } from "./deadlines.js";
import { type Operation, operation, wrongUse } from "./operation.js";
import { STRINGS } from "./strings.js";

/** The operations for people. All others exist only for `bft gateway`. */
const BASIC: readonly Operation[] = [
  operation("get <key>", (store, [key = ""]) => succeeded(store.get(key) ?? null)),
  operation("set <key> <value>", (store, [key = "", value = ""]) => {
    store.put(key, value);
    setDeadline(store, key, null);
    return succeeded("ok");
  }),
  operation("del <key>", (store, [key = ""]) => {
    if (!store.delete(key)) return succeeded(null);
    setDeadline(store, key, null);
    return succeeded("deleted");
  }),
  operation("cas <key> <old> <new>", (store, [key = "", expected, next = ""]) => {
    if (store.get(key) !== expected) return succeeded("no");
    store.put(key, next);
    return succeeded("yes");
  }),
  {
    usage: "scan <prefix>",
    run(store, prefix, _, given) {
      if (/\s/.test(prefix)) return wrongUse("scan <prefix>", given);
      const entries = visibleFrom(store, prefix, 100).filter(([key]) => key.startsWith(prefix));
      return succeeded(entries.map(([key, value]) => `${key}=${value}`).join("\n"));
    },
  },
];
const ALL = [...BASIC, ...STRINGS, ...DEADLINES, ...KEYS, { usage: "multi <operations>", run: multi }];
const BY_NAME: ReadonlyMap<string, Operation> = new Map(ALL.map((each) => [splitOnce(each.usage)[0], each]));
const usageOf = (operations: readonly Operation[]) => operations.map(({ usage }) => usage).join(" | ");

/** A key-value store. A value is the rest of the line, so it can contain spaces. Keys and the arguments of `cas` can't. */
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

/** One result for each operation, or null if a key had an unexpected value. */
export type MultiResults = readonly (string | null | { readonly refused: string | null })[] | null;

export function multiText(operations: Multi): string {
  return `multi ${JSON.stringify(operations)}`;
}

export function readMulti(operation: string): Multi | null {
  return operation.startsWith("multi ") ? parse(operation.slice("multi ".length)) : null;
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

/** A StoreError fails only this operation. There is nothing to undo, because operations fail before their first write. */
function orRefused(work: () => OperationResult): OperationResult {
  try {
    return work();
  } catch (error) {
    if (error instanceof StoreError) return refused(error.message);
    throw error;
  }
}

function parse(text: string): Multi | null {
  try {
    const json = JSON.parse(text);
    const { if: expected = {}, do: operations } = json;
    const isValue = (value: unknown) => value === null || typeof value === "string";
    const isRight = typeof expected === "object" && Object.values(expected).every(isValue);
    return isRight && operations.every((each: unknown) => typeof each === "string") ? json : null;
  } catch {
    return null;
  }
}
