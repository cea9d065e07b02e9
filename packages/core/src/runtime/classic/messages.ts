import { ascending, distinct, isObject, range, without } from "../../base/collections.js";
import type { Classic, ClassicFields, Signature, Value } from "./interface.js";
import { choicesFor, shown } from "./misuse.js";
import type { ClassicMessage, FieldValue, Told } from "./run.js";

/** What limits the content of a field. `value` is that of its message. */
interface Scope {
  readonly values: readonly Value[];
  readonly replicas: number;
  readonly value: unknown;
}

interface FieldType {
  /** The canonical form, or undefined if the content is not of this type. */
  read(content: unknown, scope: Scope): FieldValue | undefined;
  expected(scope: Scope): string;
  /** Each content that `read` can return, for somebody who has these signatures. */
  all(scope: Scope, signatures: readonly Signature[]): Iterable<FieldValue>;
}

function oneOf(all: (scope: Scope) => readonly FieldValue[]): FieldType {
  return {
    read: (content, scope) => all(scope).find((each) => each === content),
    expected: (scope) => `one of ${all(scope).map(shown).join(", ")}`,
    all,
  };
}

const TYPES: Readonly<Record<keyof ClassicFields, FieldType>> = {
  value: oneOf(({ values }) => values),
  "value | null": oneOf(({ values }) => [...values, null]),
  boolean: oneOf(() => [false, true]),
  replica: oneOf(({ replicas }) => range(replicas)),
  replicas: {
    read(content, { replicas }) {
      if (!Array.isArray(content)) return undefined;
      const ids = distinct(content).filter((id) => isReplica(id, replicas));
      return ids.length === content.length ? ids : undefined;
    },
    expected: ({ replicas }) => `a list of different replicas from 0 to ${replicas - 1}`,
    all: ({ replicas }) => arrangements(range(replicas)),
  },
  signatures: {
    read(content, { replicas, value }) {
      if (!Array.isArray(content)) return undefined;
      const signers = Array.from(content, (each) => (isObject(each) && each.value === value ? each.from : null));
      if (!signers.every((id) => isReplica(id, replicas))) return undefined;
      return ascending(distinct(signers)).map((from) => ({ from, value: value as Value }));
    },
    expected: ({ value }) => `a list of signatures on its value, ${shown(value)}`,
    all: ({ value }, signatures) => subsets(distinctSignatures(signatures).filter((each) => each.value === value)),
  },
};

export const FIELD_TYPES = Object.keys(TYPES);

export function isReplica(id: unknown, replicas: number): id is number {
  return typeof id === "number" && Number.isInteger(id) && id >= 0 && id < replicas;
}

/** Each subset keeps the order of the items. The empty one comes first. */
export function* subsets<Item>(items: readonly Item[]): Generator<readonly Item[]> {
  yield [];
  for (const [index, item] of items.entries()) for (const before of subsets(items.slice(0, index))) yield [...before, item];
}

function* arrangements(ids: readonly number[]): Generator<readonly number[]> {
  yield [];
  for (const id of ids) for (const rest of arrangements(without(ids, id))) yield [id, ...rest];
}

/** The canonical form of a message, or why the table doesn't allow it. */
export function readMessage(classic: Classic, replicas: number, message: unknown): ClassicMessage | string {
  return readFields(classic, replicas, message, false);
}

/** Like `readMessage`, but each field except `kind` can be missing. */
export function readPattern(classic: Classic, replicas: number, pattern: unknown): ClassicMessage | string {
  return readFields(classic, replicas, pattern, true);
}

function readFields({ messages, values }: Classic, replicas: number, given: unknown, mayLack: boolean): ClassicMessage | string {
  if (!isObject(given) || typeof given.kind !== "string")
    return `expected an object with a kind, such as { kind: "${Object.keys(messages)[0]}" }, not ${shown(given)}`;
  const { kind } = given;
  const row = Object.hasOwn(messages, kind) ? messages[kind] : undefined;
  if (row === undefined) return `messages has no kind ${shown(kind)}; ${choicesFor(kind, Object.keys(messages))}`;
  for (const name in given) {
    if (name !== "kind" && !Object.hasOwn(row, name)) return `messages.${kind} has no field ${shown(name)}`;
  }
  const scope = { values, replicas, value: given.value };
  const fields: Record<string, FieldValue> = { kind };
  for (const name in row) {
    if (mayLack && !(name in given)) continue;
    const type = TYPES[row[name] as keyof ClassicFields];
    const content = type.read(given[name], scope);
    if (content === undefined) return `${kind}.${name} must be ${type.expected(scope)}, not ${shown(given[name])}`;
    fields[name] = content;
  }
  return fields as ClassicMessage;
}

/** Identifies a canonical message. */
export function messageKey(message: ClassicMessage): string {
  return JSON.stringify(message);
}

export function matches(message: ClassicMessage, pattern: ClassicMessage): boolean {
  for (const name in pattern) {
    const wanted = pattern[name];
    if (message[name] === wanted) continue;
    if (!Array.isArray(wanted) || JSON.stringify(message[name]) !== JSON.stringify(wanted)) return false;
  }
  return true;
}

export function signaturesIn(message: ClassicMessage): Signature[] {
  const signatures: Signature[] = [];
  for (const content of Object.values(message)) if (Array.isArray(content) && isObject(content[0])) signatures.push(...content);
  return signatures;
}

export function hasSignatures({ messages }: Classic): boolean {
  for (const kind in messages) for (const name in messages[kind]) if (messages[kind][name] === "signatures") return true;
  return false;
}

export function includesSignature(signatures: readonly Signature[], { from, value }: Signature): boolean {
  return signatures.some((each) => each.from === from && each.value === value);
}

/** Sorted by signer, and then by value. */
export function distinctSignatures(signatures: readonly Signature[]): Signature[] {
  const once: Signature[] = [];
  for (const each of signatures) if (!includesSignature(once, each)) once.push(each);
  return once.sort((a, b) => a.from - b.from || (String(a.value) < String(b.value) ? -1 : 1));
}

/** The liars sign anything, share their keys, and overhear all that correct replicas tell. */
export function signaturesOfLiars(classic: Classic, liars: readonly number[], told: readonly Pick<Told, "message">[]) {
  if (!hasSignatures(classic)) return [];
  const own = liars.flatMap((from) => classic.values.map((value) => ({ from, value })));
  return distinctSignatures([...own, ...told.flatMap(({ message }) => signaturesIn(message))]);
}

/** Each message with the fields of a canonical `pattern` that somebody with these signatures can send. */
export function* possibleMessages(
  classic: Classic,
  replicas: number,
  signatures: readonly Signature[],
  pattern: ClassicMessage,
): Generator<ClassicMessage> {
  const open = Object.entries(classic.messages[pattern.kind] ?? {}).filter(([name]) => !(name in pattern));
  // The signatures depend on the value.
  const next = open.find(([name]) => name === "value") ?? open[0];
  if (next !== undefined) {
    const [name, type] = next;
    for (const content of TYPES[type].all({ values: classic.values, replicas, value: pattern.value }, signatures))
      yield* possibleMessages(classic, replicas, signatures, { ...pattern, [name]: content });
    return;
  }
  const message = readMessage(classic, replicas, pattern);
  if (typeof message !== "string" && signaturesIn(message).every((each) => includesSignature(signatures, each))) yield message;
}

/** A message, and who has sent it. */
export type Heard = Pick<Told, "from" | "message">;

/** Returns what other replicas have sent with these fields: all of it, or at least each one's first by `messageKey`. */
export type Inbox = (pattern: ClassicMessage) => readonly Heard[];

export function inboxOf(heard: readonly Heard[]): Inbox {
  return (pattern) => heard.filter(({ message }) => matches(message, pattern));
}
