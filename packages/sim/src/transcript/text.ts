import { jsonIn, quoted } from "@bft/core";

/** The parser catches this error, and adds the line number. */
export class Unreadable extends Error {}

export function refuse(expected: string, text: string): never {
  throw new Unreadable(`${expected}, got "${clipped(text)}"`);
}

export function readIds(text: string): number[] {
  if (text === "none") return [];
  return text.split(",").map((id) => readWhole(id.trim(), "an id"));
}

export function readWhole(text: string, what: string): number {
  const isWhole = /^\d+$/.test(text) && Number.isSafeInteger(Number(text));
  return isWhole ? Number(text) : refuse(`${what} must be a whole number such as 3`, text);
}

export function readNumber(text: string, what: string): number {
  const isNumber = /^\d+(\.\d+)?(e[+-]\d+)?$/.test(text) && Number.isFinite(Number(text));
  return isNumber ? Number(text) : refuse(`${what} must be a number such as 20 or 0.5`, text);
}

export function readOperations(text: string): string[] {
  const operations = jsonIn(`[${text}]`);
  if (Array.isArray(operations) && operations.length > 0 && operations.every((each) => typeof each === "string"))
    return operations;
  const example = `such as "set x 1", "get x"; write a quotation mark inside one as \\"`;
  throw new Unreadable(`operations must be JSON strings with commas between them, ${example}; got: ${clipped(text)}`);
}

export function clipped(text: string): string {
  return quoted(text.length > 60 ? `${text.slice(0, 60)}…` : text).slice(1, -1);
}

/** Web pages and editors put in other spaces, and invisible ones. Those in quotation marks or in a path are data. */
export function withPlainSpaces(line: string): string {
  const [, setting = line, path = ""] = /^((?:protocol|service):\s*)(.*)$/.exec(line) ?? [];
  let isQuoted = false;
  const plain = setting.replace(/\\.|"|([\u200b\u2060\ufeff])|([^\S ])/g, (found, invisible?: string, space?: string) => {
    if (found === '"') isQuoted = !isQuoted;
    if (isQuoted || (invisible ?? space) === undefined) return found;
    return invisible === undefined ? " " : "";
  });
  return plain + path;
}

/** An input of a classic, or a side of its coin. */
export function readValue(text: string): number | string {
  if (/^-?\d{1,16}$/.test(text)) return Number(text);
  return /^[a-z][\w-]{0,19}$/i.test(text) ? text : refuse("a value must be a whole number or a word", text);
}
