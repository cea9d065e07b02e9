import { isObject } from "../../../base/collections.ts";
import { nearest } from "../../../base/nearest.ts";
import { declaresMessages } from "../fields.ts";
import type { CertificateRule, Protocol, Row } from "../interface.ts";

// A protocol's declaration of its messages, read once. The check of each message (check.ts), the largest size of each
// kind (sizes.ts) and the values that simulated liars invent all follow from it.

/** The types without parts. */
export const SIMPLE_TYPES = ["number", "integer", "boolean", "digest", "text"] as const;
export type SimpleType = (typeof SIMPLE_TYPES)[number];

/** The most characters in a `text`, and in the name of a kind or certificate. */
export const TEXT_MAX = 100;

/** The most items in a list: a number, or one for each replica, or one for each sequence number in the window. */
export type ListMax = number | "replicas" | "window";

/** What a field can contain. */
export type FieldType =
  | RecordType
  | Readonly<{ is: "simple"; name: SimpleType }>
  | Readonly<{ is: "batch"; name: "batch" }>
  | Readonly<{ is: "certificate"; name: string }>
  | Readonly<{ is: "nullable"; of: FieldType }>
  | Readonly<{ is: "list"; of: FieldType; max: ListMax }>;

/** A kind of message, or an object inside one. `fields` has the order of the declaration. */
export type RecordType = Readonly<{ is: "record"; name: string; fields: ReadonlyMap<string, FieldType> }>;

/** The fields of each kind of message. */
export type MessageTable = ReadonlyMap<string, RecordType>;

const NUMBER: FieldType = { is: "simple", name: "number" };

/** The built-in record that names another message (`Link` in declared.ts). */
export const LINK: RecordType = {
  is: "record",
  name: "link",
  fields: new Map<string, FieldType>([
    ["round", NUMBER],
    ["from", NUMBER],
    ["id", { is: "simple", name: "digest" }],
  ]),
};

function hasLinks(type: FieldType): boolean {
  if (type.is === "record") return type === LINK || [...type.fields.values()].some(hasLinks);
  return "of" in type && hasLinks(type.of);
}

/** The kinds of messages that are blocks of a DAG. */
export function linkedKindsOf(table: MessageTable | null): ReadonlySet<string> {
  return new Set([...(table?.values() ?? [])].filter(hasLinks).map(({ name }) => name));
}

export function withoutNull(type: FieldType): FieldType {
  return type.is === "nullable" ? type.of : type;
}

/** True if the votes of this certificate have no fields besides their common ones, so that all are the same bytes. */
export function isUniform(table: MessageTable, { of, same }: Pick<CertificateRule, "of" | "same">): boolean {
  return [...(table.get(of)?.fields.keys() ?? [])].every((field) => same.includes(field));
}

/**
 * Null if the protocol declares no messages. Its rows must have no options (duties/expand.ts).
 * @throws RangeError if the declaration is invalid
 */
export function tableOf(protocol: Protocol): MessageTable | null {
  if (!declaresMessages(protocol)) return null;
  const { messages = {}, records = {}, certificates = {}, window } = protocol;
  for (const [name, rows] of Object.entries({ messages, records }))
    if (!isRows(rows)) throw new RangeError(`${name} must look like this: { vote: { view: "number" } }`);
  /** These types can stand only in a field of the same name. */
  const places = ["batch", ...Object.keys(certificates), ...(window === true ? ["stable"] : [])];
  const names = [...SIMPLE_TYPES, ...places, ...Object.keys(records)];
  const twice = names.find((name, i) => names.indexOf(name) < i);
  if (twice !== undefined) throw new RangeError(`two types have the name "${twice}"; rename the certificate or the record`);

  /** @param outer the records that contain this one */
  function recordOf(name: string, row: Row, outer: readonly string[]): RecordType {
    const fields = Object.entries(row).map(([field, text]) => {
      const where = `${name}.${field}`;
      if (field === "kind" || !/^[a-z]\w*$/i.test(field)) throw new RangeError(`${where}: a field can't have this name`);
      if (typeof text !== "string")
        throw new RangeError(`${where} needs a type in quotes, such as "number"; objects go into records`);
      const type = typeOf(text, { where, field, outer });
      const inner = withoutNull(type);
      if (places.includes(field) && !("name" in inner && inner.name === field))
        throw new RangeError(`${where} must have the type "${field}" or "${field} | null", or another name`);
      return [field, type] as const;
    });
    return { is: "record", name, fields: new Map(fields) };
  }

  function typeOf(text: string, place: Readonly<{ where: string; field: string | null; outer: readonly string[] }>): FieldType {
    const { where, field, outer } = place;
    const [, nullable] = /^(.+) \| null$/.exec(text) ?? [];
    if (nullable !== undefined) return { is: "nullable", of: withoutNull(typeOf(nullable, place)) };
    const [, item, max] = /^(.+)\[(\d{1,9}|replicas|window)\]$/.exec(text) ?? [];
    if (item !== undefined) {
      const of = typeOf(item, { ...place, field: null });
      return { is: "list", of, max: max === "replicas" || max === "window" ? max : Number(max) };
    }
    if (text.endsWith("]")) throw new RangeError(`${where}: a list needs a limit: [8], [replicas] or [window]`);
    // A module of an earlier release can have its own record of this name.
    if (text === LINK.name && !names.includes(text)) return LINK;
    if (!names.includes(text)) throw unknown(`${where} has the unknown type`, text, names);
    const simple = SIMPLE_TYPES.find((name) => name === text);
    if (simple !== undefined) return { is: "simple", name: simple };
    if (places.includes(text) && field !== text)
      throw new RangeError(`${where}: only a field "${text}" can contain a ${text}; put that field into a record`);
    if (places.includes(text)) return text === "batch" ? { is: "batch", name: text } : { is: "certificate", name: text };
    if (outer.includes(text)) throw new RangeError(`${where}: a ${text} can't contain itself`);
    return recordOf(text, records[text] ?? {}, [...outer, text]);
  }

  const table = new Map(Object.entries(messages).map(([kind, row]) => [kind, recordOf(kind, row as Row, [])]));
  checkNames(table, protocol);
  checkBlocks(table, protocol);
  return table;
}

function isRows(rows: unknown): boolean {
  return isObject(rows) && Object.values(rows).every((row) => isObject(row));
}

/** @throws RangeError unless the phases and certificates refer to declared kinds and fields */
function checkNames(table: MessageTable, { certificates = {}, phases = [] }: Protocol): void {
  for (const name of [...table.keys(), ...Object.keys(certificates)])
    if (!/^[\w-]+$/.test(name) || name.length > TEXT_MAX)
      throw new RangeError(`"${name.slice(0, 40)}" can't be a name; use letters, digits and hyphens`);
  for (const kind of phases) if (!table.has(kind)) throw unknown("phases names the unknown kind", kind, [...table.keys()]);
  for (const [name, { of, same }] of Object.entries(certificates)) {
    const vote = table.get(of);
    if (vote === undefined)
      throw unknown(`the certificate "${name}" consists of the unknown kind`, String(of), [...table.keys()]);
    if (!Array.isArray(same)) throw new RangeError(`the certificate "${name}" needs a list "same", such as ["view"]`);
    for (const field of same) {
      const type = vote.fields.get(field);
      if (type === undefined) throw unknown(`the certificate "${name}": a ${of} has no field`, field, [...vote.fields.keys()]);
      if (withoutNull(type).is !== "simple" || field === "votes")
        throw new RangeError(
          `the certificate "${name}" can't compare ${of}.${field}; only numbers, digests, strings and booleans can be the same`,
        );
    }
  }
}

/** @throws RangeError unless each message with links can be a block of a DAG */
function checkBlocks(table: MessageTable, { messages, certificates = {}, window }: Protocol): void {
  for (const kind of linkedKindsOf(table)) {
    if ((messages?.[kind] as Row | undefined)?.["round"] !== "number")
      throw new RangeError(`${kind} has links, so it needs the field round: "number"`);
    if (window === true) throw new RangeError(`${kind} has links, so the protocol can't have a window`);
    if (Object.values(certificates).some(({ of }) => of === kind))
      throw new RangeError(`${kind} is a vote, so it can't have links; name the block by its id, which is a digest`);
  }
}

function unknown(what: string, name: string, known: readonly string[]): RangeError {
  const meant = nearest(name, known);
  return new RangeError(`${what} "${name}"; ${meant === null ? `there are ${known.join(", ")}` : `did you mean "${meant}"?`}`);
}
