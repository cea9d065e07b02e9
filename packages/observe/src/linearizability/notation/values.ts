import { clipped } from "../history.ts";
import { decimalIn, decimalText } from "./decimal.ts";

/**
 * A value in the Extensible Data Notation of Clojure (github.com/edn-format/edn), or in JSON.
 * An atom is its own text, such as `nil`, `:read`, `12` or `"x"` with its quotes. Equal atoms have the same text.
 */
export type Edn = string | EdnMap | Readonly<EdnItems | EdnTagged | EdnOpaque>;

/** A map. Its keys are texts from `ednText`. */
export type EdnMap = Readonly<{ kind: "map"; line: number; fields: ReadonlyMap<string, Edn> }>;
/** Lists and vectors are both of the kind `list`, because they are equal if their items are. */
type EdnItems = { kind: "list" | "set"; items: readonly Edn[] };
type EdnTagged = { kind: "tagged"; tag: string; value: Edn };
/** Something that Clojure prints, but whose text doesn't tell what it is equal to, such as `#object[…]`. */
type EdnOpaque = { kind: "opaque"; text: string };

/** The file is no history that we can judge. The message says where and why. */
export class HistoryError extends Error {}

export const NIL = "nil";

/** Such as `number` or `list`. */
export function typeOf(value: Edn): string {
  if (typeof value !== "string") return value.kind === "tagged" ? `#${value.tag}` : value.kind;
  if (value === "true" || value === "false") return "boolean";
  if (value.startsWith('"')) return "string";
  if (value.startsWith(":")) return "keyword";
  return /^(?:-?\d|##)/.test(value) ? "number" : "symbol";
}

export function isAtom(value: Edn): boolean {
  return typeof value === "string";
}

/** The items of a list or a vector, or null for any other value. */
export function itemsIn(value: Edn | undefined): readonly Edn[] | null {
  return typeof value === "object" && value.kind === "list" ? value.items : null;
}

export function pairIn(value: Edn | undefined): readonly [Edn, Edn] | null {
  const items = itemsIn(value);
  return items?.length === 2 ? (items as [Edn, Edn]) : null;
}

/** The map of a map or a record, or null for any other value. */
export function mapIn(value: Edn | undefined): EdnMap | null {
  const inner = typeof value === "object" && value.kind === "tagged" ? value.value : value;
  return typeof inner === "object" && inner.kind === "map" ? inner : null;
}

/** The name in `:read`, or in `"read"`, as JSON has it. Null for any other value. */
export function nameIn(value: Edn | undefined): string | null {
  if (typeof value !== "string") return null;
  if (value.startsWith('"')) return value.slice(value[1] === ":" ? 2 : 1, -1);
  return value.startsWith(":") ? value.slice(1) : null;
}

/**
 * Equal values get the same text.
 * @param opaque is told of each part that can't be compared
 */
export function ednText(value: Edn, opaque?: (text: string) => void): string {
  if (typeof value === "string") return value;
  const inner = (each: Edn) => ednText(each, opaque);
  switch (value.kind) {
    case "list":
      return `[${value.items.map(inner).join(" ")}]`;
    case "set":
      return `#{${value.items.map(inner).sort().join(" ")}}`;
    case "map": {
      const fields = [...value.fields].map(([key, field]) => `${key} ${inner(field)}`);
      return `{${fields.sort().join(", ")}}`;
    }
    case "tagged":
      return `#${value.tag} ${inner(value.value)}`;
    case "opaque":
      opaque?.(value.text);
      return value.text;
  }
}

export function shown(value: Edn): string {
  return clipped(ednText(value), 60);
}

/** A number, a keyword or a symbol. Numbers are equal as in Clojure: 1 is 1N, but neither 1.0 nor 1M. */
export function ednAtom(word: string): Edn {
  // Clojure prints `...` and `#` for the parts beyond *print-length* and *print-level*.
  if (word === "..." || word === "#" || word === "##NaN") return { kind: "opaque", text: word };
  if (!/^[-+]?\d/.test(word)) return word.toWellFormed();
  if (/^(?:0|-?[1-9]\d*(?:\/[1-9]\d*)?)$/.test(word)) return word;
  if (/^0x[\da-f]{1,64}$/i.test(word)) return String(BigInt(word));
  // EDN forbids a zero in front, and Clojure would read the number as octal.
  const decimal = /^[-+]?0\d/.test(word) ? null : decimalIn(word.replace(/^([-+]?\d+)N$/, "$1").replace(/M$/, ""));
  if (decimal === null) return { kind: "opaque", text: word };
  if (word.endsWith("M")) return `${decimalText(decimal)}M`;
  if (!/[.eE]/.test(word)) return decimal.sign === 0 ? "0" : word.replace(/^\+|N$/g, "");
  return String(Number(word))
    .replace(/^-?\d+$/, "$&.0")
    .replace(/^(-?)Infinity$/, "##$1Inf");
}

/** JSON has only one kind of number, so 1 is 1.0. Returns null if JSON has no such word. */
export function jsonAtom(word: string): Edn | null {
  if (word === "null") return NIL;
  if (word === "true" || word === "false") return word;
  const decimal = decimalIn(word);
  return decimal === null ? null : decimalText(decimal);
}

const CHARACTER_NAMES: Readonly<Record<string, string>> = {
  "\n": "newline",
  "\r": "return",
  " ": "space",
  "\t": "tab",
  "\b": "backspace",
  "\f": "formfeed",
};

/** @param name what follows the backslash */
export function characterAtom(name: string): string {
  const character = /^u[\da-fA-F]{4}$/.test(name) ? String.fromCharCode(Number.parseInt(name.slice(1), 16)) : name;
  if (character.length > 1) return `\\${character.toWellFormed()}`;
  return `\\${CHARACTER_NAMES[character] ?? (character.isWellFormed() ? character : `u${character.charCodeAt(0).toString(16)}`)}`;
}

/** The two built-in tags have several texts for one value. */
export function taggedValue(tag: string, value: Edn): Edn {
  if (tag === "object") return { kind: "opaque", text: `#object${ednText(value)}` };
  if (typeof value === "string" && tag === "uuid") return { kind: "tagged", tag, value: value.toLowerCase() };
  if (typeof value === "string" && tag === "inst") return instantOf(value);
  return { kind: "tagged", tag, value };
}

/** Clojure prints instants in UTC. We don't convert others. */
function instantOf(quoted: string): Edn {
  const [, seconds, fraction = ""] = /^"([\d-]{10}T[\d:]{8})(?:\.(\d{1,30}))?(?:Z|[-+]00:00)"$/.exec(quoted) ?? [];
  if (seconds === undefined) return { kind: "opaque", text: `#inst ${quoted}` };
  return { kind: "tagged", tag: "inst", value: `"${seconds}${`.${fraction}`.replace(/\.?0*$/, "")}Z"` };
}
