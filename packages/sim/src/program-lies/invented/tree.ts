import { isObject, mapFields } from "@bft/core";
import { escaped, type WrappedField } from "../../program/invention.ts";
import { changedAt } from "../../program/json.ts";
import type { Json } from "../../program/lines.ts";

/** One part of a message's tree. `name` is its path as a lie writes it, such as `Block.QC.Signatures.0`. */
export type TreeField = Readonly<{ name: string; path: readonly string[]; key: string; value: Json }>;

/** Lies don't reach further into a tree. The fields near its root come first. */
export const FIELDS_MAX = 2_000;

/** Leaves out the fields that begin with `$`, in which an adapter keeps its own notes. */
export function fieldsOf(tree: Json): readonly TreeField[] {
  const fields: TreeField[] = [{ name: "", path: [], key: "", value: tree }];
  for (const { name, path, key, value } of fields) {
    if (!isObject(value) && !Array.isArray(value)) continue;
    for (const [step, part] of Object.entries(value)) {
      if (step.startsWith("$") || fields.length > FIELDS_MAX) continue;
      const inner = name === "" ? escaped(step) : `${name}.${escaped(step)}`;
      fields.push({ name: inner, path: [...path, step], key: Array.isArray(value) ? `${key}[]` : step, value: part });
    }
  }
  return fields.slice(1);
}

export function fieldNamed(tree: Json, name: string | undefined): TreeField | undefined {
  return fieldsOf(tree).find((field) => field.name === name);
}

export function isWithin(field: TreeField, outer: TreeField): boolean {
  return `${field.name}.`.startsWith(`${outer.name}.`);
}

/** Gives each of these fields a new value. No field may be within another. */
export function withValues(tree: Json, fields: readonly TreeField[], valueFor: (field: TreeField) => Json): Json {
  return fields.reduce((changed, field) => changedAt(changed, field.path, valueFor(field)), tree);
}

/** A tree shows bytes as `0x` and hexadecimal digits. The name of a block can be written with or without that. */
export function digitsOf(hash: string): string {
  return hash.replace(/^0x/, "");
}

/** Replaces hashes everywhere. The map has only their digits. */
export function renamed(tree: Json, hashes: ReadonlyMap<string, string>): Json {
  if (Array.isArray(tree)) return tree.map((part) => renamed(part, hashes));
  if (isObject(tree)) return mapFields(tree, (part) => renamed(part, hashes));
  if (typeof tree !== "string") return tree;
  const other = hashes.get(digitsOf(tree));
  return other === undefined ? tree : `${tree.startsWith("0x") ? "0x" : ""}${other}`;
}

export function renaming(from: string, to: string): ReadonlyMap<string, string> {
  return new Map([[digitsOf(from), digitsOf(to)]]);
}

/** An integer above 2^53, or of a type without a limit, such as Go's `*big.Int`. */
export const LARGE = /^-?\d{1,100}$/;

/** Null unless the value is a whole number, or the digits of one. */
function integerIn(value: Json | undefined): bigint | null {
  if (typeof value === "number") return Number.isInteger(value) ? BigInt(value) : null;
  return typeof value === "string" && LARGE.test(value) ? BigInt(value) : null;
}

/** The fields that say which round the tree is about. Lower rounds belong to the proofs in it. */
export function roundFieldsOf(tree: Json): readonly TreeField[] {
  const named = fieldsOf(tree).filter(({ key }) => /view|round|slot/i.test(key));
  const numbers = named.filter(({ value }) => typeof value === "number");
  // Beside a plain number, a string of digits is more likely an id.
  const rounds = numbers.length > 0 ? numbers : named.filter(({ value }) => integerIn(value) !== null);
  const highest = Math.max(...rounds.map(({ value }) => Number(value)));
  return rounds.filter(({ value }) => Number(value) === highest);
}

export function shifted(tree: Json, rounds: number): Json {
  const later = ({ value }: TreeField) =>
    typeof value === "string" ? String(BigInt(value) + BigInt(rounds)) : Number(value) + rounds;
  return withValues(tree, roundFieldsOf(tree), later);
}

/** Sets these fields to a round. A large integer stays a string. */
export function withRound(tree: Json, fields: readonly TreeField[], round: number): Json {
  return withValues(tree, fields, ({ value }) => (typeof value === "string" ? String(round) : round));
}

/** The numbers that have moved the other way than a lie wanted, because they have left the range of their type. */
export function wrappedIn(truth: Json, wanted: Json, sent: Json): readonly WrappedField[] {
  const valuesIn = (tree: Json) => new Map(fieldsOf(tree).map(({ name, value }) => [name, value]));
  const [before, after] = [valuesIn(truth), valuesIn(sent)];
  return fieldsOf(wanted).flatMap(({ name, value }) => {
    if (value === after.get(name)) return [];
    const [from, aim, to] = [integerIn(before.get(name)), integerIn(value), integerIn(after.get(name))];
    const hasWrapped = from !== null && aim !== null && to !== null && (aim - from) * (to - from) < 0n;
    return hasWrapped ? { field: name, value: String(to) } : [];
  });
}
