import { ascending, isObject } from "@bft/core";

const DEPTH_MAX = 2;
const ITEMS_MAX = 7;
const TEXT_MAX = 40;

/** Gives the short name of a digest, or of anything else that has one. Null for all other values. */
export type Namer = (value: unknown) => string | null;

/** A value of a protocol's code, such as `{round: 1, digest: a, signed by 0,1,3}`. It is always short. */
export function valueText(value: unknown, nameFor: Namer, depth = 0): string {
  const name = nameFor(value);
  if (name !== null) return name;
  if (typeof value === "string") return JSON.stringify(value.length > TEXT_MAX ? `${value.slice(0, TEXT_MAX)}…` : value);
  if (typeof value === "function") return "a function";
  if (typeof value !== "object" || value === null) return String(value);
  if ("commands" in value && "digest" in value) return valueText(value.digest, nameFor, depth);
  if (depth > DEPTH_MAX) return "…";
  const inner = (part: unknown) => valueText(part, nameFor, depth + 1);
  if (Array.isArray(value) || value instanceof Set) return `[${someOf([...value], inner)}]`;
  const signers = signersOf(value);
  const fields: readonly (readonly [unknown, unknown])[] = value instanceof Map ? [...value] : Object.entries(value);
  return `{${someOf(fields, ([field, part]) => (field === "votes" && signers ? `signed by ${signers}` : `${String(field)}: ${inner(part)}`))}}`;
}

/** Null unless the value is a certificate. */
function signersOf(value: unknown): readonly number[] | null {
  const votes = isObject(value) ? value["votes"] : null;
  const areSigned = Array.isArray(votes) && votes.length > 0 && votes.every((each) => typeof each?.from === "number");
  return areSigned ? ascending(votes.map(({ from }) => from)) : null;
}

function someOf<T>(items: readonly T[], textOf: (item: T) => string): string {
  return [...items.slice(0, ITEMS_MAX).map(textOf), ...(items.length > ITEMS_MAX ? ["…"] : [])].join(", ");
}
