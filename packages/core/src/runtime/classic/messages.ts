import { ascending, distinct, isObject, range, without } from "../../base/collections.ts";
import type { Classic, ClassicFields, ClassicTable, Signature, Value } from "./interface.ts";
import { choicesFor, shown } from "./misuse.ts";
import type { ClassicMessage, FieldValue, Opening, Told } from "./run.ts";
import {
  distinctSignatures,
  hasSignatures,
  holdsSignatures,
  includesSignature,
  isAbout,
  type Statement,
  scopePartsOf,
  signaturesIn,
  statementIn,
} from "./signatures.ts";

/** What limits the content of a field. */
interface Context {
  readonly values: readonly Value[];
  readonly replicas: number;
  readonly message: Readonly<Record<string, unknown>>;
  readonly type: string;
}

interface FieldType {
  /** The canonical form, or undefined if the content is not of this type. */
  read(content: unknown, context: Context): FieldValue | undefined;
  expected(context: Context): string;
  /** Each content that `read` can return, for somebody who has these signatures. */
  all(context: Context, signatures: readonly Signature[]): Iterable<FieldValue>;
}

function oneOf(all: (context: Context) => readonly FieldValue[]): FieldType {
  return {
    read: (content, context) => all(context).find((each) => each === content),
    expected: (context) => `one of ${all(context).map(shown).join(", ")}`,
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
    read(content, { replicas, message, type }) {
      if (!Array.isArray(content)) return undefined;
      const statement = statementIn(message, type);
      const signers = Array.from(content, (each) => (isObject(each) && isAbout(each, statement) ? each.from : null));
      if (!signers.every((id) => isReplica(id, replicas))) return undefined;
      return ascending(distinct(signers)).map((from) => ({ from, ...statement }));
    },
    expected({ message, type }) {
      const { value, scope } = statementIn(message, type);
      if (scope === undefined) return `a list of signatures on its value, ${shown(value)}`;
      return `a list of signatures from sign(${[value, ...scope].map(shown).join(", ")})`;
    },
    all({ message, type }, signatures) {
      const statement = statementIn(message, type);
      return subsets(distinctSignatures(signatures.filter((each) => isAbout(each, statement))));
    },
  },
};

function fieldTypeOf(type: keyof ClassicFields): FieldType {
  return TYPES[type] ?? TYPES.signatures;
}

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
  const fields: Record<string, FieldValue> = { kind };
  for (const name in row) {
    if (mayLack && !(name in given)) continue;
    const context = { values, replicas, message: given, type: row[name] as keyof ClassicFields };
    const type = fieldTypeOf(context.type);
    const content = type.read(given[name], context);
    if (content === undefined) return `${kind}.${name} must be ${type.expected(context)}, not ${shown(given[name])}`;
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

/** The liars sign anything, share their keys, and overhear all that correct replicas tell. */
export function signaturesOfLiars(
  classic: Classic,
  { replicas, liars }: Pick<Opening, "replicas" | "liars">,
  told: readonly Pick<Told, "message">[],
): readonly Signature[] {
  if (!hasSignatures(classic)) return [];
  const own = possibleStatements(classic, replicas).flatMap((statement) => liars.map((from) => ({ from, ...statement })));
  return distinctSignatures([...own, ...told.flatMap(({ message }) => signaturesIn(message))]);
}

/** All that the signatures in a message can be about. Some can come twice. */
export function possibleStatements({ messages, values }: Classic, replicas: number): readonly Statement[] {
  function statementsOf(row: ClassicTable[string], type: string): readonly Statement[] {
    let parts: Context["message"][] = [{}];
    for (const [name, other] of Object.entries(row)) {
      if (name !== "value" && !scopePartsOf(type).includes(name)) continue;
      const contents = [...fieldTypeOf(other).all({ values, replicas, message: {}, type: other }, [])];
      parts = parts.flatMap((part) => contents.map((content) => ({ ...part, [name]: content })));
    }
    return parts.map((part) => statementIn(part, type));
  }
  return Object.values(messages).flatMap((row) =>
    Object.values(row).flatMap((type) => (holdsSignatures(type) ? statementsOf(row, type) : [])),
  );
}

/** Each message with the fields of a canonical `pattern` that somebody with these signatures can send. */
export function* possibleMessages(
  classic: Classic,
  replicas: number,
  signatures: readonly Signature[],
  pattern: ClassicMessage,
): Generator<ClassicMessage> {
  const open = Object.entries(classic.messages[pattern.kind] ?? {}).filter(([name]) => !(name in pattern));
  // The signatures depend on other fields.
  const next = open.find(([name]) => name === "value") ?? open.find(([, type]) => scopePartsOf(type).length === 0) ?? open[0];
  if (next !== undefined) {
    const [name, type] = next;
    for (const content of fieldTypeOf(type).all({ values: classic.values, replicas, message: pattern, type }, signatures))
      yield* possibleMessages(classic, replicas, signatures, { ...pattern, [name]: content });
    return;
  }
  const message = readMessage(classic, replicas, pattern);
  if (typeof message !== "string" && signaturesIn(message).every((each) => includesSignature(signatures, each))) yield message;
}

/** A message, and who has sent it. */
export type Heard = Pick<Told, "from" | "message">;

/** Returns what the others have sent with these fields. Unless `needsAll`, each one's first by `messageKey` will do. */
export type Inbox = (pattern: ClassicMessage, needsAll: boolean) => readonly Heard[];

export function inboxOf(heard: readonly Heard[]): Inbox {
  return (pattern) => heard.filter(({ message }) => matches(message, pattern));
}
