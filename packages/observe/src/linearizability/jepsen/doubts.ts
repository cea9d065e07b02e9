import { distinct } from "@bft/core";
import { type Edn, ednText, isAtom, mapIn, NIL, pairIn, shown, typeOf } from "../notation/values.ts";
import type { RegisterStep } from "./accesses.ts";
import { type Call, orderedBy, valueField } from "./calls.ts";
import type { Format } from "./entries.ts";
import { hasPair, isRead, KNOWN_MODELS, valuesOfField, type Workload } from "./workload.ts";

/** One way to understand a file. */
export interface Reading {
  readonly calls: readonly Call[];
  readonly workload: Workload;
}

/** Another way to understand the file. If it changes the verdict, the file is refused with `why`. */
export interface Alternative extends Reading {
  readonly why: string;
}

/**
 * A correct history of another model looks like a wrong one of registers.
 * Returns the first sign that a violation is only that, or null.
 */
export function signOfOtherModel(steps: readonly RegisterStep[], format: Format, initial: string): string | null {
  const reads = steps.filter(({ kind, call }) => kind === "read" && call.ok !== null);
  const writes = steps.filter(({ kind }) => kind !== "read");
  return (
    readOfOtherType(reads, writes, initial) ??
    readOfMergedValue(reads, writes, initial) ??
    keyInValue(writes) ??
    errorInOk(writes) ??
    readWithoutValue(reads) ??
    readWithArgument(reads) ??
    writeOfUnknownValue(writes) ??
    (format === "log" ? keyNotInLog(steps) : null)
  );
}

function whereOf({ call }: RegisterStep): string {
  return (call.ok ?? call.invocation).where;
}

function writtenBy({ kind, value }: RegisterStep): Edn {
  return kind === "cas" ? (pairIn(value)?.[1] as Edn) : value;
}

/** Sets, lists and banks also name their calls :read and :write, but their reads return another type. */
function readOfOtherType(reads: readonly RegisterStep[], writes: readonly RegisterStep[], initial: string): string | null {
  const written = writes.map(writtenBy).filter((value) => value !== NIL);
  const types = new Set(written.map(typeOf));
  // A register that returns "1" for 1 is still a register, and a wrong one.
  const bare = (value: Edn) => ednText(value).replaceAll('"', "");
  const known = new Set([NIL, initial, ...written].map(bare));
  const isOdd = (value: Edn) => !types.has(typeOf(value)) && !known.has(bare(value)) && (types.size > 0 || !isAtom(value));
  const odd = reads.find(({ value }) => isOdd(value));
  if (odd === undefined) return null;
  const sign = `${whereOf(odd)} reads ${shown(odd.value)}, and no call writes a ${typeOf(odd.value)}`;
  return `${sign}, so this looks like another model; ${KNOWN_MODELS}`;
}

/** In some models, a write of {:a 1} changes only a part, and a read returns the whole. */
function readOfMergedValue(reads: readonly RegisterStep[], writes: readonly RegisterStep[], initial: string): string | null {
  const written = new Set([initial, ...writes.map((write) => ednText(writtenBy(write)))]);
  const isCollection = (value: Edn) => ["list", "set", "map"].includes(typeOf(value));
  const odd = reads.find(({ value }) => isCollection(value) && !written.has(ednText(value)));
  if (odd === undefined) return null;
  return `${whereOf(odd)} reads ${shown(odd.value)}, which no call writes as a whole, so writes might be merged; ${KNOWN_MODELS}`;
}

function keyInValue(writes: readonly RegisterStep[]): string | null {
  const odd = writes.find(({ key, value }) => key === "" && [":key", '"key"'].some((name) => mapIn(value)?.fields.has(name)));
  if (odd === undefined) return null;
  return `${whereOf(odd)} has a :key inside its :value; if it names a register, put it beside the :value`;
}

/** Some clients end a cas with :ok even if it has found another value. */
function errorInOk(writes: readonly RegisterStep[]): string | null {
  const odd = writes.find(({ kind, call }) => kind === "cas" && (call.ok?.fields.get("error") ?? NIL) !== NIL);
  return odd === undefined ? null : `${whereOf(odd)} is an :ok with an :error; if the call had no effect, make it a :fail`;
}

function readWithoutValue(reads: readonly RegisterStep[]): string | null {
  const odd = reads.find(({ call }) => call.ok?.fields.has("value") === false);
  return odd === undefined ? null : `${whereOf(odd)}: this read has no :value; if it has found nothing, write :value nil`;
}

/** The argument might be a key, or the time of a snapshot. */
function readWithArgument(reads: readonly RegisterStep[]): string | null {
  const odd = reads.find(({ asked, value }) => asked !== NIL && ednText(asked) !== ednText(value));
  if (odd === undefined) return null;
  return `${odd.call.invocation.where} has a read that asks for ${shown(odd.asked)}, but the read of a register asks for nil`;
}

function writeOfUnknownValue(writes: readonly RegisterStep[]): string | null {
  const changed = writes.filter(isChanged);
  const composite = changed.find((write) => write.asked !== NIL && !isAtom(writtenBy(write)));
  if (composite !== undefined)
    return `${whereOf(composite)} changes a part of ${shown(composite.asked)}, as a register with versions would; ${KNOWN_MODELS}`;
  const isChosenLater = ({ call, asked }: RegisterStep) =>
    asked === NIL && call.info !== undefined && valueField(call.info) !== NIL;
  const chosen = changed[0] ?? writes.find(isChosenLater);
  const open = writes.find(({ call }) => call.ok === null && !call.hasFailed);
  if (chosen === undefined || open === undefined) return null;
  const since = `the call of ${chosen.call.invocation.where} ends with another value than it begins with`;
  return `${whereOf(open)} has no :ok, and ${since}; so it is not known what was written`;
}

/** Whether the :ok of a write has another value than its invocation. */
export function isChanged({ kind, asked, value }: RegisterStep): boolean {
  return kind !== "read" && ednText(asked) !== ednText(value);
}

function keyNotInLog(steps: readonly RegisterStep[]): string | null {
  const odd = steps.find(({ call, key }) => key === "" && ["get", "put", "append"].includes(call.invocation.f));
  if (odd === undefined) return null;
  return `${odd.call.invocation.where} has a :${odd.call.invocation.f}, and a log leaves out its :key; check history.edn instead`;
}

/** Knossos goes by the order of the file. But a file might be the logs of several clients, one after the other. */
export function otherOrders({ calls, workload }: Reading): readonly Alternative[] {
  return (["time", "index"] as const).flatMap((field) => {
    const ordered = orderedBy(field, calls);
    if (ordered === null) return [];
    const why = `${ordered.where} has a lower :${field} than a line before it, and the verdict depends on which order is right; sort the entries by :${field}, or remove that field`;
    return [{ calls: ordered.calls, workload, why }];
  });
}

/** These fields say what a call is, or who has made it where and when. */
const NOT_A_KEY = ["type", "f", "value", "process", "time", "index", "node", "host", "server", "replica", "client", "thread"];
const FIELDS_TRIED_MAX = 4;

/** Ways in which what we take for one register might be several. */
export function otherKeys({ calls, workload }: Reading): readonly Alternative[] {
  const invocations = calls.map(({ invocation }) => invocation);
  const [first] = invocations;
  if (workload.kind !== "register" || first === undefined) return [];
  const isRepeated = (name: string) => {
    const count = valuesOfField(name, invocations).length;
    return count > 1 && count < calls.length && invocations.every(({ fields }) => fields.has(name));
  };
  const names = distinct(first.fields.keys()).filter((name) => !NOT_A_KEY.includes(name));
  const byField = names
    .slice(0, FIELDS_TRIED_MAX)
    .filter(isRepeated)
    .map((name): Alternative => {
      const why = `${first.where} has the field :${name}, and the verdict depends on whether it names a register; if so, call it :key, or else remove it`;
      return { calls, workload: { kind: "field", name }, why };
    });
  const arePairs = calls.every(({ invocation, ok }) => (isRead(invocation) ? ok === null || hasPair(ok) : hasPair(invocation)));
  const why = `${first.where}: the verdict depends on whether the values are pairs or [key value]; for keys, invoke each read with [key nil]`;
  return arePairs ? [...byField, { calls, workload: { kind: "pairs" }, why }] : byField;
}
