import { LANGUAGE_GLOBALS, LANGUAGE_MEMBERS, namesIn } from "./language.ts";

// What a protocol or a lie can use of Node.js without an import. As in language.ts, a list keeps out whatever a later
// Node.js adds. Some listed names are refused for their own reasons: the simulator can't run promises and timers, and
// `differences/unrepeatable.ts` knows the calls of `Date` and `crypto` that don't repeat.

const GLOBALS = LANGUAGE_GLOBALS.union(
  namesIn(`Date Intl Temporal Iterator Float16Array DisposableStack SuppressedError SharedArrayBuffer Atomics WebAssembly Promise
    global process performance crypto Buffer TextEncoder TextDecoder URL URLSearchParams URLPattern structuredClone atob btoa
    DOMException EventTarget AbortController require module exports __dirname __filename
    setTimeout setInterval setImmediate queueMicrotask clearTimeout clearInterval clearImmediate`),
);

const MEMBERS = new Map([
  ...[...LANGUAGE_MEMBERS].filter(([owner]) => GLOBALS.has(owner) && owner !== "console"),
  ["Date", namesIn("parse UTC")],
  ["Iterator", namesIn("concat from")],
  ["performance", namesIn("")],
  ["Temporal", namesIn("Duration Instant PlainDate PlainDateTime PlainMonthDay PlainTime PlainYearMonth ZonedDateTime")],
  [
    "Intl",
    namesIn(`Collator DisplayNames DurationFormat ListFormat Locale NumberFormat PluralRules RelativeTimeFormat Segmenter
      getCanonicalLocales supportedValuesOf`),
  ],
  [
    "process",
    namesIn(`abort addListener arch argv cwd emitWarning env execPath exit exitCode getBuiltinModule kill nextTick off on once pid
      platform removeListener stderr stdout version versions`),
  ],
]);

/** Those of these globals that protocols and lies must not use. */
export function unlistedAmong(globals: readonly string[]): ReadonlySet<string> {
  return new Set(globals).difference(GLOBALS);
}

/** Whether this Node.js has a member of a listed global, such as `Math.sumPrecise`, that the list lacks. */
export function isUnlistedMember(name: string): boolean {
  const [owner = "", member = "", ...deeper] = name.split(".");
  const listed = MEMBERS.get(owner);
  if (listed === undefined || deeper.length > 0 || listed.has(member) || member === "prototype" || member in Function.prototype)
    return false;
  const object: unknown = Reflect.get(globalThis, owner);
  // A constructor inherits only from another one, which has its own row.
  return typeof object === "function" ? Object.hasOwn(object, member) : member in Object(object);
}

/** Why a module that uses this global or member is refused. */
export function unlistedText(name: string): string {
  return `${name} is not available in a protocol or a lie, because bft allows only globals that are known to repeat in a replay; use variables, replica.waited, replica.hash or liar.random`;
}
