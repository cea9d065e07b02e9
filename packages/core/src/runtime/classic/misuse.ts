import { nearest } from "../../base/nearest.ts";

/** A use of the interface of classics that it doesn't allow. */
export class ClassicMisuse extends TypeError {}

/** The loader of modules wraps what a rule throws, to add its place. */
export function isMisuse(error: unknown): boolean {
  return error instanceof ClassicMisuse || (error instanceof Error && error.cause instanceof ClassicMisuse);
}

const SHOWN_MAX = 60;

/** Any value, for a sentence about it. */
export function shown(value: unknown): string {
  if (typeof value === "function") return "a function";
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value !== "object" && typeof value !== "string") return String(value);
  if (value !== null && typeof value === "object" && !isPlain(value)) return `a ${value.constructor?.name}`;
  try {
    const text = JSON.stringify(value);
    return text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}…` : text;
  } catch {
    return "an object";
  }
}

/** Whether this is a list, or an object without a class. */
export function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return Array.isArray(value) || prototype === null || prototype === Object.prototype;
}

/** The end of a sentence about a word that is none of the `known` ones. */
export function choicesFor(word: unknown, known: readonly string[]): string {
  const meant = typeof word === "string" ? nearest(word.slice(0, SHOWN_MAX), known) : null;
  return meant === null ? `use one of ${known.map(shown).join(", ")}` : `did you mean "${meant}"?`;
}
