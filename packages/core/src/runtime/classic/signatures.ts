import { isObject } from "../../base/collections.ts";
import type { Classic, Signature, SignatureScope, Value } from "./interface.ts";
import { shown } from "./misuse.ts";
import type { ClassicMessage } from "./run.ts";

const SCOPED = "signatures for ";
/** The most parts of a scope. */
export const SCOPE_MAX = 3;

export function holdsSignatures(type: unknown): type is string {
  return type === "signatures" || (typeof type === "string" && type.startsWith(SCOPED));
}

export function hasSignatures({ messages }: Classic): boolean {
  for (const kind in messages) for (const name in messages[kind]) if (holdsSignatures(messages[kind][name])) return true;
  return false;
}

export function hasScopes({ messages }: Classic): boolean {
  return Object.values(messages).some((row) => Object.values(row).some((type) => type.startsWith(SCOPED)));
}

/** The names of fields, and the words in quotes, that a type such as `signatures for 'echo' origin` lists. */
export function scopePartsOf(type: string): readonly string[] {
  return type.startsWith(SCOPED) ? type.slice(SCOPED.length).split(" ") : [];
}

/** Null if this part of a scope names a field. */
export function fixedWordIn(part: string): string | null {
  return /^'(.*)'$/.exec(part)?.[1] ?? null;
}

/** What a signature is about. */
export type Statement = Omit<Signature, "from">;

export function statementOf(value: Value, scope: SignatureScope = []): Statement {
  return scope.length === 0 ? { value } : { value, scope };
}

/** What the signatures in a field of this type must be about. */
export function statementIn(message: Readonly<Record<string, unknown>>, type: string): Statement {
  const scope = scopePartsOf(type).map((part) => fixedWordIn(part) ?? message[part]);
  return statementOf(message["value"] as Value, scope as SignatureScope);
}

/** `given` can come from a liar, or from the rules. */
export function isAbout(given: Readonly<{ value?: unknown; scope?: unknown }>, { value, scope }: Statement): boolean {
  const parts = Array.isArray(given.scope) ? given.scope : null;
  if (given.value !== value) return false;
  if (scope === undefined) return parts === null;
  return parts?.length === scope.length && scope.every((part, index) => part === parts[index]);
}

/** Identifies a statement. No value begins with a bracket. */
export function statementKey({ value, scope }: Statement): Value {
  return scope === undefined ? value : JSON.stringify([value, ...scope]);
}

/** Such as ` for "echo", 2`. Empty without a scope. */
export function scopeText({ scope }: Statement): string {
  return scope === undefined ? "" : ` for ${scope.map(shown).join(", ")}`;
}

export function signaturesIn(message: ClassicMessage): Signature[] {
  const signatures: Signature[] = [];
  for (const content of Object.values(message)) if (Array.isArray(content) && isObject(content[0])) signatures.push(...content);
  return signatures;
}

export function findSignature(signatures: readonly Signature[], wanted: Signature): Signature | undefined {
  return signatures.find((each) => each.from === wanted.from && isAbout(wanted, each));
}

export function includesSignature(signatures: readonly Signature[], wanted: Signature): boolean {
  return findSignature(signatures, wanted) !== undefined;
}

/** Sorted by signer, and then by statement. */
export function distinctSignatures(signatures: readonly Signature[]): Signature[] {
  const once: Signature[] = [];
  for (const each of signatures) if (!includesSignature(once, each)) once.push(each);
  return once.sort((a, b) => a.from - b.from || (String(statementKey(a)) < String(statementKey(b)) ? -1 : 1));
}
