import type { Signature } from "./interface.ts";
import { ClassicMisuse, isPlain, shown } from "./misuse.ts";
import { findSignature } from "./signatures.ts";

const DEPTH_MAX = 32;

/**
 * A deep copy. The search takes two memories with the same JSON for the same, so this refuses what JSON would lose.
 * @throws ClassicMisuse
 */
export function copyOf<Data>(data: Data, field = "", depth = 0): Data {
  if (data === null || typeof data === "string" || typeof data === "boolean") return data;
  // The sum turns -0 into 0.
  if (typeof data === "number" && Number.isFinite(data)) return (data + 0) as Data;
  if (depth > DEPTH_MAX) throw new ClassicMisuse(`the memory's ${field} contains itself, or is over ${DEPTH_MAX} levels deep`);
  if (typeof data !== "object" || !isPlain(data)) {
    const allowed = "numbers, texts, booleans, null, lists and plain objects";
    throw new ClassicMisuse(`the memory's ${field} has ${shown(data)}, but a replica can remember only ${allowed}`);
  }
  if (Array.isArray(data)) return [...data].map((item) => copyOf(item, field, depth + 1)) as Data;
  const copy = { ...data };
  for (const name in copy) copy[name] = copyOf(copy[name], field || name, depth + 1);
  return copy;
}

/** Those of the `known` signatures that occur in the memory. */
export function signaturesKept(memory: unknown, known: readonly Signature[]): readonly Signature[] {
  if (known.length === 0 || memory === null || typeof memory !== "object") return [];
  const signature = findSignature(known, memory as Signature);
  const inner = Object.values(memory).flatMap((each) => signaturesKept(each, known));
  return signature === undefined ? inner : [signature, ...inner];
}
