import { isObject, mapFields, sameItems } from "@bft/core";
import { type Fields, isPlain, type Message } from "../envelopes.ts";
import type { Setting } from "../setting.ts";

// A block's id is a hash of its fields. These functions keep such hashes right when a liar changes the fields.

/** If a field is a hash of other fields of the same record, this computes it again. */
export function rehashed<T extends Fields>(setting: Setting, record: T): T {
  let lie = record;
  for (const field in record) {
    const hashed = preimageOf(setting, record[field]);
    // A parent's header has the same fields as its child, among them this one. No message has its own hash.
    if (!isObject(hashed) || field in hashed || !Object.keys(hashed).every((name) => name in record)) continue;
    lie = { ...lie, [field]: setting.hash(mapFields(hashed, (_, name) => record[name])) };
  }
  return lie;
}

/**
 * `accepts` has computed the hash `expected`, and has then refused the message. So the protocol itself says which hash
 * it wants, however it builds that (as in Redqueen, NDSS '19). Returns the message with `expected` in each place where
 * it might belong.
 */
export function withExpectedHash(setting: Setting, message: Message, expected: string): readonly Message[] {
  const texts = textsIn(message);
  if (texts.has(expected)) return [];
  const hashed = preimageOf(setting, expected);
  const inputs = textsIn(hashed);
  const isOutdated = (text: string) => {
    const other = preimageOf(setting, text);
    return other !== undefined && !inputs.has(text) && sameItems(namesIn(other), namesIn(hashed));
  };
  return [...texts].filter(isOutdated).map((outdated) => replaced(message, outdated, expected) as Message);
}

export function preimageOf({ hashed }: Setting, value: unknown): unknown {
  return typeof value === "string" ? hashed.get(value) : undefined;
}

function namesIn(value: unknown): readonly string[] {
  return isPlain(value) ? Object.keys(value) : [];
}

/** Leaves out certificates, which a liar can't change. */
function textsIn(value: unknown, found = new Set<string>()): ReadonlySet<string> {
  if (typeof value === "string") found.add(value);
  else if (isPlain(value)) for (const field in value) textsIn(value[field], found);
  return found;
}

/** A copy with `after` in place of each `before`, except in certificates. */
export function replaced(value: unknown, before: unknown, after: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => replaced(item, before, after));
  if (isPlain(value)) return mapFields(value, (part) => replaced(part, before, after));
  return value === before ? after : value;
}
