import { type FieldType, type RecordType, withoutNull } from "@bft/core";
import { Batch } from "@bft/core/pbft";
import { Certificate, type Message } from "./envelopes.ts";

/** The type of a field that has always been null. */
const UNKNOWN: FieldType = { is: "nullable", of: { is: "simple", name: "integer" } };
/** After this many messages of a kind, further ones rarely show anything new. */
const EXAMPLES_MAX = 2_000;

/** For a protocol that declares no messages: the table that its messages so far would fit. */
export class ObservedTable {
  readonly table = new Map<string, RecordType>();
  readonly #examples = new Map<string, number>();

  observe(message: Message): void {
    const examples = this.#examples.get(message.kind) ?? 0;
    if (examples >= EXAMPLES_MAX) return;
    this.#examples.set(message.kind, examples + 1);
    const { kind, ...fields } = message;
    this.table.set(kind, widened(this.table.get(kind), kind, fields) as RecordType);
  }
}

/** A type for `value`, and for all that `known` allows. */
function widened(known: FieldType | undefined, name: string, value: unknown): FieldType {
  if (value === null || value === undefined)
    return known === undefined || known === UNKNOWN ? UNKNOWN : { is: "nullable", of: withoutNull(known) };
  const type = typeOf(known && withoutNull(known), name, value);
  return known?.is === "nullable" ? { is: "nullable", of: type } : type;
}

function typeOf(known: FieldType | undefined, name: string, value: NonNullable<unknown>): FieldType {
  if (value instanceof Batch) return { is: "batch", name: "batch" };
  if (value instanceof Certificate) return { is: "certificate", name: Certificate.tallyOf(value).name };
  if (typeof value === "boolean") return { is: "simple", name: "boolean" };
  if (typeof value === "number") return { is: "simple", name: "integer" };
  if (typeof value !== "object") return { is: "simple", name: "digest" };
  if (Array.isArray(value)) {
    let of = known?.is === "list" && known.of !== UNKNOWN ? known.of : undefined;
    for (const item of value) of = widened(of, name, item);
    return { is: "list", of: of ?? UNKNOWN, max: "window" };
  }
  const fields = new Map(known?.is === "record" ? known.fields : []);
  for (const [field, part] of Object.entries(value)) fields.set(field, widened(fields.get(field), field, part));
  return { is: "record", name, fields };
}
