import { isObject, objectOf } from "../../../base/collections.ts";
import { isNatural } from "../../../base/ids.ts";
import { type Fields, isDigest } from "../json.ts";
import { type FieldType, type ListMax, type RecordType, type SimpleType, TEXT_MAX } from "./table.ts";

/** What the check must know besides the table. */
export interface Reading {
  lengthOf(max: ListMax): number;
  /** Batches and certificates are objects in a protocol's code, but references on the wire. */
  isPart(type: Extract<FieldType, { readonly is: "batch" | "certificate" }>, value: unknown): boolean;
}

/** How a value differs from its type. `path` leads to the field, as in `.proofs[2].batch`. */
export interface Mismatch {
  readonly path: string;
  readonly what: string;
  readonly isTooLong?: true;
}

const SIMPLE: Readonly<Record<SimpleType, { readonly what: string; readonly is: (value: unknown) => boolean }>> = {
  number: { what: "a whole number from 0", is: isNatural },
  integer: { what: "a whole number", is: Number.isSafeInteger },
  boolean: { what: "true or false", is: (value) => typeof value === "boolean" },
  digest: { what: "a digest", is: isDigest },
  text: {
    what: `a text of at most ${TEXT_MAX} characters`,
    is: (value) => typeof value === "string" && value.length <= TEXT_MAX,
  },
};

/** Null if the message has exactly the declared fields, besides `kind`. Checks no signatures. */
export function mismatchIn(type: RecordType, message: Fields, reading: Reading): Mismatch | null {
  return inRecord(type, message, reading, "kind");
}

function inRecord({ fields }: RecordType, value: Fields, reading: Reading, ignored: string | null): Mismatch | null {
  for (const field of Object.keys(value))
    if (!fields.has(field) && field !== ignored) return { path: `.${field}`, what: "is not declared" };
  for (const [field, type] of fields) {
    const part = Object.hasOwn(value, field) ? value[field] : undefined;
    const wrong = part === undefined ? { path: "", what: "is missing" } : inValue(type, part, reading);
    if (wrong !== null) return { ...wrong, path: `.${field}${wrong.path}` };
  }
  return null;
}

function inValue(type: FieldType, value: unknown, reading: Reading): Mismatch | null {
  switch (type.is) {
    case "simple":
      return SIMPLE[type.name].is(value) ? null : mustBe(SIMPLE[type.name].what);
    case "batch":
      return reading.isPart(type, value) ? null : mustBe("a batch");
    case "certificate":
      return reading.isPart(type, value) ? null : mustBe(`a certificate "${type.name}"`);
    case "nullable":
      return value === null ? null : inValue(type.of, value, reading);
    case "record":
      return isObject(value) ? inRecord(type, value, reading, null) : mustBe(`a ${type.name}`);
    case "list":
      return Array.isArray(value) ? inList(type.of, reading.lengthOf(type.max), value, reading) : mustBe("a list");
  }
}

function inList(type: FieldType, most: number, items: readonly unknown[], reading: Reading): Mismatch | null {
  if (items.length > most)
    return { path: "", what: `has ${items.length} items, but at most ${most} are declared`, isTooLong: true };
  for (const [index, item] of items.entries()) {
    const wrong = inValue(type, item, reading);
    if (wrong !== null) return { ...wrong, path: `[${index}]${wrong.path}` };
  }
  return null;
}

function mustBe(what: string): Mismatch {
  return { path: "", what: `must be ${what}` };
}

/** Whether the declared fields come first, in the order of their declaration. */
export function isInOrder({ fields }: RecordType, message: Fields): boolean {
  const names = Object.keys(message).filter((name) => name !== "kind");
  return [...fields.keys()].every((name, index) => names[index] === name);
}

/** The same message, with its fields in the order of their declaration. Equal votes then have equal bytes. */
export function inOrder<M extends Fields>(type: RecordType | undefined, message: M): M {
  if (type === undefined || isInOrder(type, message)) return message;
  const declared = [...type.fields.keys()].filter((name) => name in message);
  return { ...objectOf(declared, (name) => message[name]), ...message };
}

/** The value without its undeclared fields. A field that can be null, and is missing, becomes null. */
export function trimmed(type: FieldType, value: unknown): unknown {
  if (type.is === "nullable") return value === undefined || value === null ? null : trimmed(type.of, value);
  if (type.is === "list" && Array.isArray(value)) return value.map((item) => trimmed(type.of, item));
  if (type.is !== "record" || !isObject(value)) return value;
  const own = (name: string) => (Object.hasOwn(value, name) ? value[name] : undefined);
  return Object.fromEntries([...type.fields].map(([name, of]) => [name, trimmed(of, own(name))]));
}
