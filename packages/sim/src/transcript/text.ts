import { quoted } from "@bft/core";

/** The parser catches this error, and adds the line number. */
export class Unreadable extends Error {
  override readonly name = "Unreadable";
}

export function counted(count: number, thing: string): string {
  return `${count} ${thing}${count === 1 ? "" : "s"}`;
}

export function idList(ids: readonly number[]): string {
  return ids.length === 0 ? "none" : ids.join(", ");
}

export function readIds(text: string): number[] {
  if (text === "none") return [];
  return text.split(",").map((id) => readWhole(id.trim(), "an id"));
}

export function readWhole(text: string, what: string): number {
  const value = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (!Number.isSafeInteger(value)) throw new Unreadable(`${what} must be a whole number such as 3, got "${clipped(text)}"`);
  return value;
}

export function readNumber(text: string, what: string): number {
  const value = /^\d+(\.\d+)?(e[+-]\d+)?$/.test(text) ? Number(text) : Number.NaN;
  if (!Number.isFinite(value)) throw new Unreadable(`${what} must be a number such as 20 or 0.5, got "${clipped(text)}"`);
  return value;
}

export function readQuoted(text: string): string[] {
  const one = /"(?:[^"\\]|\\.)*"/y;
  const found: string[] = [];
  for (let at = 0; ; at += 2) {
    one.lastIndex = at;
    const match = one.exec(text)?.[0];
    if (match === undefined) throw new Unreadable(`an operation must be in quotes, such as "set x 1"`);
    found.push(unquoted(match));
    at += match.length;
    if (at === text.length) return found;
    if (text.slice(at, at + 2) !== ", ") throw new Unreadable("operations must be separated by a comma and a space");
  }
}

function unquoted(text: string): string {
  try {
    return String(JSON.parse(text));
  } catch {
    throw new Unreadable(`${clipped(text)} is not a valid JSON string; write a quotation mark inside it as \\"`);
  }
}

/** Shortens and escapes untrusted text for an error message. */
export function clipped(text: string): string {
  return quoted(text.length > 60 ? `${text.slice(0, 60)}…` : text).slice(1, -1);
}
