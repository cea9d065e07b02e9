import { manualPage } from "@bft/basics/manual";
import { distinct } from "@bft/core";
import { type Edn, ednText, HistoryError, itemsIn, NIL, nameIn, pairIn, shown } from "../notation/values.ts";
import { type Call, valueField } from "./calls.ts";
import type { Entry } from "./entries.ts";
import type { Access } from "./registers.ts";

/**
 * How the calls of a history name their registers. A file doesn't say so.
 * `pairs` is from jepsen.independent, which turns each value into [key value]. With `field`, a field has the key.
 */
export type Workload = Readonly<{ kind: "register" | "pairs" | "transactions" } | { kind: "field"; name: string }>;

export const KINDS: ReadonlyMap<string | null, Access["kind"]> = new Map([
  ["read", "read"],
  ["get", "read"],
  ["r", "read"],
  ["write", "write"],
  ["put", "write"],
  ["w", "write"],
  ["cas", "cas"],
  ["append", "append"],
] as const);

const OTHER_MODELS = new Map([
  ["acquire", "a lock"],
  ["release", "a lock"],
  ["enqueue", "a queue"],
  ["dequeue", "a queue"],
  ["add", "a set or a counter"],
  ["transfer", "a bank"],
]);

/** Fields that very likely name a register, although no model of Knossos or Porcupine reads them. */
const LIKE_KEY = ["k", "keys", "register", "reg", "object", "obj", "variable", "var", "address", "addr", "path", "account"];

export const KNOWN_MODELS = `bft check knows only registers and key-value stores (${manualPage("history-format")})`;

export function otherModel({ where }: Entry, what: string, model = "another model"): HistoryError {
  return new HistoryError(`${where} has ${what}, which belongs to ${model}; ${KNOWN_MODELS}`);
}

/** @throws HistoryError if the calls are of another model, or of more than one */
export function workloadOf(calls: readonly Call[]): Workload {
  const invocations = calls.map(({ invocation }) => invocation);
  const other = invocations.find(({ f }) => f !== "txn" && !KINDS.has(f));
  if (other !== undefined) throw otherModel(other, `:${other.f}`, OTHER_MODELS.get(other.f));
  // Jepsen's long-fork names its transactions :read and :write. It asks for less than strict serializability.
  const disguised = invocations.find((entry) => entry.f !== "txn" && hasTransaction(valueField(entry)));
  if (disguised !== undefined) throw otherModel(disguised, `a transaction named :${disguised.f}`, "a workload such as long-fork");
  if (isTrueOfAll(invocations, "a transaction", ({ f }) => f === "txn")) return { kind: "transactions" };
  if (isTrueOfAll(invocations, "a :key", ({ fields }) => fields.has("key"))) return { kind: "field", name: "key" };
  requireNoOtherKey(invocations);
  const reads = invocations.filter(isRead);
  const isKeyed = reads.some((read) => pairIn(valueField(read))?.[1] === NIL)
    ? isTrueOfAll(invocations, "[key value] as its value", hasPair)
    : invocations.length > 0 && invocations.every(hasPair);
  return { kind: isKeyed ? "pairs" : "register" };
}

export function isRead({ f }: Entry): boolean {
  return KINDS.get(f) === "read";
}

export function hasPair(entry: Entry): boolean {
  const [key = NIL, value] = pairIn(valueField(entry)) ?? [];
  return key !== NIL && (entry.f !== "cas" || pairIn(value) !== null);
}

function hasTransaction(value: Edn): boolean {
  const isPart = (part: Edn) => itemsIn(part)?.length === 3 && KINDS.has(nameIn(itemsIn(part)?.[0]));
  const isTransaction = (each: Edn | undefined) => itemsIn(each)?.some(isPart) === true;
  return isTransaction(value) || isTransaction(pairIn(value)?.[1]);
}

/** False if it is true of none. @throws HistoryError if it is true of only some */
function isTrueOfAll(entries: readonly Entry[], what: string, test: (entry: Entry) => boolean): boolean {
  const [some, other] = [entries.find(test), entries.find((entry) => !test(entry))];
  if (some === undefined || other === undefined) return some !== undefined;
  const has = `:${other.f} ${shown(valueField(other))}`;
  throw new HistoryError(`${some.where} has ${what}, but ${other.where}, with ${has}, does not; so the model is not clear`);
}

/** The different values of a field. */
export function valuesOfField(name: string, entries: readonly Entry[]): readonly string[] {
  return distinct(entries.map(({ fields }) => ednText(fields.get(name) ?? NIL)));
}

function requireNoOtherKey(invocations: readonly Entry[]): void {
  for (const name of LIKE_KEY) {
    const first = invocations.find(({ fields }) => fields.has(name));
    if (first !== undefined && valuesOfField(name, invocations).length > 1)
      throw new HistoryError(`${first.where} has the field :${name}; if it names a register, call it :key, or else remove it`);
  }
}

export function workloadText(workload: Workload): string {
  if (workload.kind === "field") return `a register for each :${workload.name}`;
  if (workload.kind === "pairs") return "a register for each key in [key value]";
  return workload.kind === "register" ? "one register" : "strictly serializable transactions on registers";
}
