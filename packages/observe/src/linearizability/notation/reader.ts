import { clipped } from "../history.ts";
import { characterAtom, type Edn, ednAtom, ednText, HistoryError, isAtom, jsonAtom, shown, taggedValue } from "./values.ts";

const DEPTH_MAX = 100;
const CLOSERS: Readonly<Record<string, string>> = { "(": ")", "[": "]", "{": "}", "#{": "}" };
const ESCAPES: Readonly<Record<string, string>> = { t: "\t", r: "\r", n: "\n", b: "\b", f: "\f", '"': '"', "\\": "\\", "/": "/" };

const WORD = { edn: /[^\s,;"\\()[\]{}]*/y, json: /[^\s,:"[\]{}]*/y };
const SPACE = { edn: /[\s,]*/y, json: /[\s,:]*/y };
const REST_OF_LINE = /[^\n]*/y;
const INSIDE_STRING = /[^"\\]*/y;
const NEXT_ENTRY = /\n[ \t[(]*\{[^\n{]*(?:$|:(?:type|process)\b)/;

/** A bracket that is open. */
interface Opening {
  readonly bracket: string;
  readonly line: number;
}

/**
 * Reads EDN, with what Clojure prints beyond it, or JSON. It rounds no integer, and knows the line of each mistake.
 * Its methods throw HistoryError.
 */
export class Reader {
  readonly #text: string;
  readonly #notation: "edn" | "json";
  #at = 0;
  #depth = 0;
  #line: number;
  /** The first line feed that `#line` doesn't count yet, or -1. */
  #lineEnd: number;

  constructor(text: string, notation: "edn" | "json", firstLine = 1) {
    this.#text = text;
    this.#notation = notation;
    this.#line = firstLine;
    this.#lineEnd = text.indexOf("\n");
  }

  /** Skips to the next value, and returns its first character, or undefined at the end of the text. */
  peek(): string | undefined {
    for (;;) {
      this.#take(SPACE[this.#notation]);
      if (this.#text[this.#at] === ";") this.#take(REST_OF_LINE);
      else if (this.#skips("#_")) this.value();
      else return this.#text[this.#at];
    }
  }

  get line(): number {
    while (this.#lineEnd !== -1 && this.#lineEnd < this.#at) {
      this.#line += 1;
      this.#lineEnd = this.#text.indexOf("\n", this.#lineEnd + 1);
    }
    return this.#line;
  }

  /** Opens the bracket that `peek` has shown. Then call `hasMore` before each of its values. */
  open(): Opening {
    const bracket = this.#text[this.#at] === "#" ? "#{" : (this.#text[this.#at] as string);
    this.#at += bracket.length;
    return { bracket, line: this.line };
  }

  /** If the bracket has no more values, this closes it. */
  hasMore({ bracket, line }: Opening): boolean {
    const next = this.peek();
    if (next === undefined)
      throw new HistoryError(`line ${line}: this ${bracket} is never closed; the text may have been cut off`);
    if (!")]}".includes(next)) return true;
    if (this.#skips(CLOSERS[bracket] as string)) return false;
    throw new HistoryError(`line ${line}: this ${bracket} is not closed before the ${next} in line ${this.line}`);
  }

  value(): Edn {
    if (++this.#depth > DEPTH_MAX) throw this.#mistake(`a value is nested more than ${DEPTH_MAX} levels deep`);
    const value = this.#next();
    this.#depth -= 1;
    return value;
  }

  #next(): Edn {
    const first = this.peek();
    if (first === undefined) throw this.#mistake("a value is missing; the text may have been cut off");
    if (")]}".includes(first)) throw this.#mistake(`unexpected ${first}`);
    if (first === '"') return JSON.stringify(this.#string());
    if (first === "{") return this.#map((key) => key);
    if (first === "[" || first === "(") return { kind: "list", items: this.#items() };
    if (this.#notation === "json") return this.#jsonWord();
    if (first === "#") return this.#dispatched();
    if (first === "\\") return this.#character();
    if (!this.#skips("^")) return ednAtom(this.#take(WORD.edn));
    // Metadata doesn't belong to the value that follows it.
    this.value();
    return this.value();
  }

  #items(): readonly Edn[] {
    const items: Edn[] = [];
    for (const opening = this.open(); this.hasMore(opening);) items.push(this.value());
    return items;
  }

  #map(qualified: (key: string) => string): Edn {
    const opening = this.open();
    const { line } = opening;
    const fields = new Map<string, Edn>();
    while (this.hasMore(opening)) {
      const keyLine = this.line;
      const key = this.value();
      // In an entry of a history, a map is never a key. So it is the next entry.
      if (!isAtom(key) && (this.#notation === "json" || (this.#depth === 1 && keyLine > line)))
        throw new HistoryError(`line ${line}: this { is not closed before line ${keyLine}`);
      const text = qualified(ednText(key));
      if (fields.has(text))
        throw new HistoryError(`line ${keyLine}: ${shown(text)} appears twice between the same braces${since(line, keyLine)}`);
      if (!this.hasMore(opening))
        throw new HistoryError(`line ${line}: this map lacks a key or a value; it ends with ${shown(key)}`);
      fields.set(text, this.value());
    }
    return { kind: "map", line, fields };
  }

  #dispatched(): Edn {
    const second = this.#text[this.#at + 1];
    if (second === "{") return { kind: "set", items: this.#items() };
    if (second === "<") return { kind: "opaque", text: this.#take(/#<[^>\n]*>*/y) };
    const word = this.#take(WORD.edn);
    if (word === "#" && second === '"') return { kind: "opaque", text: `#${this.#quoted()}` };
    if (word.startsWith("#:") && this.peek() === "{") return this.#map((key) => inNamespace(word.slice(2), key));
    return /^#\p{L}/u.test(word) ? taggedValue(word.slice(1).toWellFormed(), this.value()) : ednAtom(word);
  }

  #character(): Edn {
    const first = this.#text[this.#at + 1];
    if (first === undefined) throw this.#mistake("a character is missing; the text may have been cut off");
    this.#at += 2;
    return characterAtom(first + this.#take(WORD.edn));
  }

  #jsonWord(): Edn {
    const word = this.#take(WORD.json);
    const atom = jsonAtom(word);
    if (atom === null) throw this.#mistake(`${clipped(word, 40)} is not JSON`);
    return atom;
  }

  #string(): string {
    const { line } = this;
    return this.#quoted()
      .slice(1, -1)
      .replace(/\\(?:u([\da-fA-F]{4})|(.))/gs, (found, code?: string, letter = "") => {
        const character = code === undefined ? ESCAPES[letter] : String.fromCharCode(Number.parseInt(code, 16));
        if (character === undefined) throw new HistoryError(`line ${line}: a string has the unknown escape ${found}`);
        return character;
      });
  }

  /** A string as it is written, with its quotes. */
  #quoted(): string {
    const { line } = this;
    const start = this.#at++;
    for (this.#take(INSIDE_STRING); this.#text[this.#at] === "\\"; this.#take(INSIDE_STRING))
      this.#at = Math.min(this.#at + 2, this.#text.length);
    const inside = this.#text.slice(start, this.#at);
    // A string of EDN can have several lines. But one that goes on into the next entry would hide that entry.
    if (this.#notation === "json" ? inside.trimEnd().includes("\n") : NEXT_ENTRY.test(inside))
      throw new HistoryError(`line ${line}: a string lacks one of its quotes`);
    if (!this.#skips('"')) throw new HistoryError(`line ${line}: a string is never closed; the text may have been cut off`);
    return `${inside}"`;
  }

  /** @param pattern is sticky, and matches here */
  #take(pattern: RegExp): string {
    const start = this.#at;
    pattern.lastIndex = start;
    pattern.test(this.#text);
    this.#at = pattern.lastIndex;
    return this.#text.slice(start, this.#at);
  }

  #skips(text: string): boolean {
    const isHere = this.#text.startsWith(text, this.#at);
    if (isHere) this.#at += text.length;
    return isHere;
  }

  #mistake(what: string): HistoryError {
    return new HistoryError(`line ${this.line}: ${what}`);
  }
}

function since(opened: number, line: number): string {
  return opened === line ? "" : `, which open in line ${opened}`;
}

/** Clojure prints `{:a/b 1, :c 2}` also as `#:a{:b 1, :_/c 2}`. */
function inNamespace(namespace: string, key: string): string {
  if (key.startsWith(":_/")) return `:${key.slice(3)}`;
  return key.startsWith(":") && !key.includes("/") ? `:${namespace}/${key.slice(1)}` : key;
}

/** Returns the text of the one value in `text`, as `ednText` writes it, or null if there is not exactly one. */
export function valueText(text: string): string | null {
  const reader = new Reader(text, "edn");
  try {
    const value = reader.value();
    return reader.peek() === undefined ? ednText(value) : null;
  } catch (error) {
    if (error instanceof HistoryError) return null;
    throw error;
  }
}
