import { ascending, range, runsOf } from "../collections.ts";

/**
 * Whether `text` survives encoding.
 * Lone surrogates have no UTF-8 form, and `decodeWire` refuses a leading byte order mark.
 */
export function isWireText(text: string): boolean {
  return text.isWellFormed() && text.charCodeAt(0) !== 0xfeff;
}

// Node.js and browsers both have these classes, but the core is compiled without their types.
declare const TextDecoder: new (
  label: string,
  options: { readonly fatal: boolean; readonly ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };
declare const TextEncoder: new () => { encodeInto(text: string, target: Uint8Array): { read: number; written: number } };
const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export function decodeUtf8(bytes: Uint8Array): string | null {
  try {
    return decoder.decode(bytes);
  } catch {
    return null;
  }
}

/** For a shorter string, a loop is faster than a call of the platform's encoder. */
const ENCODED_LENGTH_MIN = 128;
const scratch = new Uint8Array(64 << 10);

function encodedLength(text: string): number {
  let bytes = 0;
  for (let at = 0; at < text.length;) {
    const { read, written } = encoder.encodeInto(text.slice(at), scratch);
    at += read;
    bytes += written;
  }
  return bytes;
}

export function utf8Length(text: string): number {
  // A lone surrogate counts as two bytes, but the encoder would replace it with a character of three.
  if (text.length >= ENCODED_LENGTH_MIN && text.isWellFormed()) return encodedLength(text);
  let bytes = text.length;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    // `bytes` already counts one byte per code unit. A surrogate pair takes four bytes, two per code unit.
    if (unit >= 0x800 && (unit < 0xd800 || unit > 0xdfff)) bytes += 2;
    else if (unit >= 0x80) bytes += 1;
  }
  return bytes;
}

/**
 * Characters that JSON does not escape, but that are invisible, control a terminal, or change the direction of the
 * text.
 */
const unprintable = /[\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff\ufff9-\ufffb]/g;

/** Returns `text` as a JSON string that is safe to print on one line. */
export function quoted(text: string): string {
  return JSON.stringify(text).replace(unprintable, (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** Returns text such as `1, 2 and 3`. */
export function listed(items: readonly (string | number)[]): string {
  return items.length < 2 ? items.join("") : `${items.slice(0, -1).join(", ")} and ${items.at(-1)}`;
}

/** Returns text such as `2`, `0, 1 and 3` or `0 to 6 and 9`. */
export function idRanges(ids: readonly number[]): string {
  const runs = runsOf(ascending(ids), (run, id) => run.at(-1) === id - 1);
  const names = runs.flatMap((run) => (run.length < 4 ? run.map(String) : `${run[0]} to ${run.at(-1)}`));
  return listed(names);
}

/** Returns text such as `replica 2` or `replicas 0 to 6 and 9`. */
export function replicaList(ids: readonly number[]): string {
  return `${ids.length === 1 ? "replica" : "replicas"} ${idRanges(ids)}`;
}

/** Returns text such as `replica 2 gets` or `replicas 1 and 2 get`. */
export function replicasDo(ids: readonly number[], verb: string, one = `${verb}s`): string {
  return `${replicaList(ids)} ${ids.length === 1 ? one : verb}`;
}

export function capital(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** For a shorter string, one loop is faster than a search for each of `ESCAPED`. */
export const SEARCHED_LENGTH_MIN = 2048;
/** The characters that JSON escapes in a well-formed string. The usual ones come first, to end a search early. */
const ESCAPED = [...new Set(['"', "\n", "\\", ...range(0x20).map((code) => String.fromCharCode(code))])];

/**
 * True if `text` is long, and its JSON is the same string between quotes. The platform searches many bytes at a time
 * for a single character, so these 34 searches together are several times as fast as a loop or a regular expression.
 */
export function isLongAndUnescaped(text: string): boolean {
  return text.length >= SEARCHED_LENGTH_MIN && !ESCAPED.some((sign) => text.includes(sign)) && text.isWellFormed();
}

/** The size of `JSON.stringify(text)` in UTF-8, without creating that string. */
export function quotedLength(text: string): number {
  let bytes = 2 + utf8Length(text);
  if (isLongAndUnescaped(text)) return bytes;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    // A control character takes two characters, such as \n, or six, such as \u0000.
    if (unit < 0x20) bytes += "\b\t\n\f\r".includes(text.charAt(i)) ? 1 : 5;
    else if (unit === 0x22 || unit === 0x5c) bytes += 1;
  }
  return bytes;
}

export function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function arrayIn(text: string | undefined): readonly unknown[] {
  const value = text && jsonIn(text);
  return Array.isArray(value) ? value : [];
}

export function splitOnce(text: string): readonly [string, string?] {
  const at = text.indexOf(" ");
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + 1)];
}

export function plural(word: string): string {
  return word === "index" ? "indexes" : `${word.replace(/(?<![aeiou])y$/, "ie")}s`;
}
