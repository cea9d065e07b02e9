import { isObject, mapFields } from "@bft/core";

/** Counters are carried forward by this many times the distance that they have moved. */
const LEAP = 1_000_000;

type Memory = Readonly<Record<string, unknown>>;

/** The remembered fields that have changed, with the values that their numbers would have much later. */
export function carriedForward(earlier: Memory, later: Memory): Memory {
  const changed = Object.entries(later).filter(([name, value]) => value !== earlier[name]);
  return Object.fromEntries(changed.map(([name, value]) => [name, muchLater(earlier[name], value)]));
}

function muchLater(earlier: unknown, later: unknown): unknown {
  if (earlier === later) return later;
  if (typeof earlier === "number" && typeof later === "number") return later + LEAP * (later - earlier);
  if (Array.isArray(earlier) && Array.isArray(later)) return later.map((item, index) => muchLater(earlier[index], item));
  // Batches and certificates are no counters, and a copy of one would be invalid.
  const isPlain = isObject(later) && Object.getPrototypeOf(later) === Object.prototype && !("digest" in later);
  return isPlain && isObject(earlier) ? mapFields(later, (value, name) => muchLater(earlier[name], value)) : later;
}
