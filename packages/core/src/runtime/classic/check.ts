import { distinct, isObject } from "../../base/collections.ts";
import type { Classic, ClassicSize, Problem } from "./interface.ts";
import { FIELD_TYPES } from "./messages.ts";
import { ClassicMisuse, choicesFor, shown } from "./misuse.ts";
import { SENDER, type Timing } from "./run.ts";
import { fixedWordIn, holdsSignatures, SCOPE_MAX, scopePartsOf } from "./signatures.ts";

/** No instance has more rounds. A replica with asynchronous rounds gives up then, which breaks no promise. */
export const MAX_ROUNDS = 1_000;
const VALUES_MAX = 8;
const NAMES_MAX = 16;
const WORD = /^[a-z][\w-]{0,19}$/i;

const PROBLEMS: readonly Problem[] = ["agreement", "broadcast", "reliable broadcast", "consistent broadcast"];
const PARTS: readonly (keyof Classic)[] = [
  "title",
  "problem",
  "values",
  "replicas",
  "rounds",
  "waitsFor",
  "waitsForKind",
  "messages",
  "start",
];
const EXAMPLES = {
  replicas: "(faults) => 3 * faults + 1",
  rounds: "({ faults }) => faults + 1",
  waitsFor: "({ replicas, faults }) => replicas - faults",
  waitsForKind: '(round) => (round === 1 ? "vote" : "propose")',
};

/**
 * Whether a module's default export is meant as a classic, even if it has a mistake. A protocol with a log can have a
 * stray field such as `problem`, but its table can have the type `value` only if it declares such a record.
 */
export function isClassic(exported: unknown): boolean {
  if (!isObject(exported) || "records" in exported || "certificates" in exported) return false;
  const { problem, values, rounds, messages } = exported;
  const types = Object.values(messages ?? {}).flatMap((row) => Object.values(row ?? {}));
  if (types.includes("value") && (problem ?? values) !== undefined) return true;
  return PROBLEMS.some((each) => each === problem) && (Array.isArray(values) || typeof rounds === "function");
}

/** @throws ClassicMisuse */
export function checkedClassic(exported: unknown): Classic {
  const mistake = isObject(exported) ? mistakeIn(exported) : `the default export must be an object, not ${shown(exported)}`;
  if (mistake !== null) throw new ClassicMisuse(mistake);
  return exported as Classic;
}

export function unknownPartIn(classic: object): Readonly<{ path: readonly string[]; why: string }> | null {
  for (const name in classic)
    if (!PARTS.some((part) => part === name))
      return { path: [name], why: `a single-shot protocol has no ${shown(name)}; ${choicesFor(name, PARTS)}` };
  return null;
}

function mistakeIn(classic: Readonly<Record<string, unknown>>): string | null {
  const { title = "", problem, values, messages, rounds, waitsFor, waitsForKind, start } = classic;
  const unknown = unknownPartIn(classic);
  if (unknown !== null) return unknown.why;
  if (!PROBLEMS.some((each) => each === problem)) return `problem can't be ${shown(problem)}; ${choicesFor(problem, PROBLEMS)}`;
  if (typeof title !== "string") return `title must be a string, not ${shown(title)}`;
  if (!areValues(values))
    return `values must list 2 to ${VALUES_MAX} different whole numbers or words, such as [0, 1], not ${shown(values)}`;
  for (const [name, example] of Object.entries(EXAMPLES)) {
    const part = classic[name];
    if (part !== undefined && typeof part !== "function")
      return `${name} must be a function, such as ${example}, not ${shown(part)}`;
  }
  if (waitsFor !== undefined && rounds === undefined) return "waitsFor needs the rounds of one phase, such as rounds: () => 2";
  if (waitsForKind !== undefined && waitsFor === undefined)
    return `waitsForKind needs a number, such as waitsFor: ${EXAMPLES.waitsFor}`;
  if (typeof start !== "function") return `start must be a function that returns the rules, not ${shown(start)}`;
  const rows = isObject(messages) ? Object.entries(messages) : [];
  if (rows.length === 0 || rows.length > NAMES_MAX)
    return `messages must declare 1 to ${NAMES_MAX} kinds, such as { echo: { value: "value" } }, not ${shown(messages)}`;
  return rows.flatMap(([kind, row]) => mistakeInRow(kind, row, waitsFor === undefined) ?? [])[0] ?? null;
}

function areValues(values: unknown): boolean {
  if (!Array.isArray(values) || values.length < 2 || values.length > VALUES_MAX) return false;
  const isValue = (value: unknown) => (typeof value === "string" ? WORD.test(value) : Number.isSafeInteger(value));
  return distinct(values).filter(isValue).length === values.length;
}

function mistakeInRow(kind: string, row: unknown, maySign: boolean): string | null {
  if (!WORD.test(kind)) return `a kind of message must be a word of up to 20 characters, not ${shown(kind)}`;
  if (!isObject(row) || Object.keys(row).length > NAMES_MAX)
    return `messages.${kind} must declare up to ${NAMES_MAX} fields, such as { value: "value" }, not ${shown(row)}`;
  for (const [name, type] of Object.entries(row)) {
    const field = `messages.${kind}.${name}`;
    if (name === "round") return `${field} is not needed, because a message counts only in its own round; remove it`;
    if (name === "kind" || name in Object.prototype || !WORD.test(name))
      return `messages.${kind} can't have a field ${shown(name)}; choose another word`;
    if (!holdsSignatures(type) && !FIELD_TYPES.some((each) => each === type))
      return `${field} can't have the type ${shown(type)}; ${choicesFor(type, FIELD_TYPES)}`;
    if (!holdsSignatures(type)) continue;
    if (row.value !== "value") return `${field} signs the value of its message, so add the field value: "value"`;
    if (!maySign) return `${field} has signatures, which need synchronous rounds or none; remove it, or waitsFor`;
    const mistake = mistakeInScope(scopePartsOf(type), row);
    if (mistake !== null) return `${field} ${mistake}`;
  }
  return null;
}

function mistakeInScope(parts: readonly string[], row: Readonly<Record<string, unknown>>): string | null {
  const isField = (part: string) => Object.hasOwn(row, part) && row[part] !== "replicas" && !holdsSignatures(row[part]);
  const wrong = parts.find((part) => !isField(part) && !WORD.test(fixedWordIn(part) ?? ""));
  if (wrong !== undefined)
    return `can't be for ${shown(wrong)}; name fields that hold no list, or words in quotes, as in "signatures for 'echo' origin"`;
  return parts.length > SCOPE_MAX ? `can be for at most ${SCOPE_MAX} fields and words` : null;
}

export function timingOf({ rounds, waitsFor }: Classic): Timing {
  if (rounds === undefined) return "no rounds";
  return waitsFor === undefined ? "synchronous rounds" : "asynchronous rounds";
}

export function hasInput(problem: Problem, id: number): boolean {
  return problem === "agreement" || id === SENDER;
}

/** How many replicas the protocol says that it needs. A cluster has at least two. @throws ClassicMisuse */
export function replicasFor(classic: Classic, faults: number): number {
  const replicas = classic.replicas === undefined ? 3 * faults + 1 : classic.replicas(faults);
  if (Number.isSafeInteger(replicas) && replicas > faults) return Math.max(2, replicas);
  throw new ClassicMisuse(`replicas must return a whole number above f, but returns ${shown(replicas)} for f = ${faults}`);
}

/** The rounds of an instance, or of one phase of asynchronous rounds. 0 without rounds. @throws ClassicMisuse */
export function roundsOf(classic: Classic, size: ClassicSize): number {
  return classic.rounds === undefined ? 0 : countOf(classic, "rounds", size, MAX_ROUNDS);
}

/** The kind that `waitsFor` counts in a round of any phase. Null if it counts each kind. @throws ClassicMisuse */
export function kindAwaited(classic: Classic, size: ClassicSize, round: number): string | null {
  if (classic.waitsForKind === undefined) return null;
  const withinPhase = ((round - 1) % roundsOf(classic, size)) + 1;
  const kind = classic.waitsForKind(withinPhase);
  const kinds = Object.keys(classic.messages);
  if (kinds.includes(kind)) return kind;
  throw new ClassicMisuse(`waitsForKind returns ${shown(kind)} for round ${withinPhase}; ${choicesFor(kind, kinds)}`);
}

/** @throws ClassicMisuse */
export function countOf(classic: Classic, name: "rounds" | "waitsFor", { replicas, faults }: ClassicSize, max: number): number {
  const count = classic[name]?.({ replicas, faults });
  if (count !== undefined && Number.isInteger(count) && count >= 1 && count <= max) return count;
  const actual = `returns ${shown(count)} for { replicas: ${replicas}, faults: ${faults} }`;
  throw new ClassicMisuse(`${name} must return a whole number from 1 to ${max}, but ${actual}`);
}
