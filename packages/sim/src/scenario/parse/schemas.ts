import { wholeNumberIn } from "@bft/basics/numbers";
import { accept, type Parsed, refuse } from "@bft/basics/parsed";
import { isCustomModule, isObject, SERVICES } from "@bft/core";
import { noLogText } from "@bft/core/classics";
import { ALL_PROTOCOL_NAMES, classicNamed } from "@bft/core/protocols";
import * as v from "valibot";
import { expected, notOneOf, quoted } from "./mistakes.ts";

export const PROTOCOL = v.pipe(
  reads((name) => (typeof name === "string" && isClassic(name) ? refuse(noLogText(name)) : accept(name))),
  oneOf("a protocol", ALL_PROTOCOL_NAMES, isCustomModule),
);
export const SERVICE = v.optional(oneOf("a service", [...SERVICES.keys()], isCustomModule), "kv");

/** A module that cannot be loaded is reported when it is about to run. */
function isClassic(protocol: string): boolean {
  try {
    return classicNamed(protocol) !== null;
  } catch {
    return false;
  }
}

export function reads<T>(parse: (value: unknown) => Parsed<T>): v.GenericSchema<unknown, T> {
  return v.pipe(
    v.unknown(),
    v.rawTransform(({ dataset, addIssue, NEVER }) => {
      const parsed = parse(dataset.value);
      if (parsed.ok) return parsed.value;
      addIssue({ message: parsed.error });
      return NEVER;
    }),
  );
}

export function text(what: string, lengthMax = 4000) {
  return reads((value) => {
    if (typeof value !== "string" || value.trim() === "") return expected(what, value);
    if (value.length <= lengthMax) return accept(value.trim());
    return refuse(`${what} can have at most ${lengthMax} characters, but this has ${value.length}`);
  });
}

export function whole(what: string, min: number, max: number) {
  return reads((value) => {
    const number = typeof value === "string" ? wholeNumberIn(value) : Number.NaN;
    return number >= min && number <= max ? accept(number) : expected(`${what}, a whole number from ${min} to ${max}`, value);
  });
}

export function identifier(what: string) {
  return v.pipe(text(what, 40), isIdentifier(what));
}

export function isIdentifier(what: string) {
  return v.regex<string, (issue: v.RegexIssue<string>) => string>(/^\p{L}[\p{L}\p{M}\p{N} -]*$/u, ({ input }) => {
    return `${what} must begin with a letter and contain only letters, digits, spaces and dashes, got ${quoted(input)}`;
  });
}

export function oneOf<const T extends string>(a: string, known: readonly T[], isOther: (word: string) => boolean = () => false) {
  return reads((value) => {
    if (typeof value !== "string") return expected(a, value);
    return known.includes(value as T) || isOther(value) ? accept(value as T) : refuse(notOneOf(value, a, known));
  });
}

export function listOf<T>(item: v.GenericSchema<unknown, T>, what: string, max: number) {
  return v.pipe(
    reads((value) => {
      const items: readonly unknown[] = Array.isArray(value) ? value : [value];
      if (items.length === 0) return refuse(`expected ${what}, got an empty list`);
      return items.length <= max ? accept([...items]) : refuse(`expected ${what}, at most ${max}, got ${items.length}`);
    }),
    v.array(item),
  );
}

/** For error messages, `what` names the whole object, and `a` names any one field, such as "a field of a scenario". */
export function fields<E extends v.ObjectEntries>(what: string, a: string, entries: E) {
  return v.pipe(
    reads((value) => (isObject(value) ? accept(value) : expected(what, value))),
    v.strictObject(entries, ({ expected: wanted, path }) => {
      const key = String(path?.at(-1)?.key);
      return wanted === "never" ? notOneOf(key, a, Object.keys(entries)) : `${key} is missing; add ${key}:`;
    }),
  );
}
