import { type Parsed, refuse } from "@bft/basics/parsed";
import { isObject, nearest } from "@bft/core";

export function expected(what: string, value: unknown): Parsed<never> {
  return refuse(`expected ${what}, got ${described(value)}`);
}

function described(value: unknown): string {
  if (value === null || value === undefined) return "nothing";
  if (typeof value === "string") return quoted(value);
  return isObject(value) ? `fields (${Object.keys(value).join(", ").slice(0, 60)})` : "a list";
}

export function quoted(text: string): string {
  return `"${text.length > 60 ? `${text.slice(0, 60)}…` : text}"`;
}

export function notOneOf(word: string, a: string, known: readonly string[]): string {
  const meant = nearest(word.slice(0, 80), known);
  return `${quoted(word)} is not ${a}; expected one of: ${known.join(", ")}${meant === null ? "" : `; did you mean ${meant}?`}`;
}
