import type { Random } from "@bft/basics/random";
import { type FieldType, getOrCreate, INTEGER_MAX, isObject, type MessageTable, range, withoutNull } from "@bft/core";
import type { Fields, Said } from "./said.ts";

/** What a liar has at hand. It can't invent a certificate, or a batch that clients have signed. */
export interface Stock {
  /** The messages of this kind that the liar has heard or said. Those of another liar need not be as declared. */
  heardOf(kind: string): readonly Said[];
  certificatesNamed(name: string): readonly unknown[];
  /** A valid batch that differs from `truth`, if possible. */
  batchBesides(truth: unknown): unknown;
  /** Digests that the liar can name although no message has them. */
  readonly digests?: readonly string[];
  /** If true, a number or digest can come from any field of its type, and not only from one of the same name. */
  readonly mixesFields?: boolean;
  /** Changes whenever `heardOf` does. Without it, the messages are searched again for each value. */
  revision?(): number;
}

/** Draws values that a protocol's table allows. It knows nothing else about the protocol. */
export class Inventor {
  readonly #table: MessageTable;
  readonly #stock: Stock;
  readonly #random: Random;
  readonly #found = new Map<string, readonly unknown[]>();

  constructor(table: MessageTable, stock: Stock, random: Random) {
    this.#table = table;
    this.#stock = stock;
    this.#random = random;
  }

  /** A whole message of this kind. Null if it needs something that the liar doesn't have. */
  message(kind: string): Said | null {
    const type = this.#table.get(kind);
    const fields = type && this.value(type, "", this.#stock.heardOf(kind).at(-1));
    return isObject(fields) ? { ...fields, kind } : null;
  }

  /** A value for `field` instead of `truth`. Undefined if the liar knows none. */
  value(type: FieldType, field: string, truth: unknown): unknown {
    const random = this.#random;
    switch (type.is) {
      case "nullable":
        return truth !== null && random.chance(0.4) ? null : (this.value(type.of, field, truth) ?? null);
      case "certificate":
        return random.pick(this.#stock.certificatesNamed(type.name));
      case "batch":
        return random.pick([...this.#seen(type, field), this.#stock.batchBesides(truth)]);
      case "list": {
        const kept = (Array.isArray(truth) ? truth : []).filter(() => random.chance(0.5));
        const added = range(random.below(3)).map(() => this.value(type.of, field, undefined));
        return [...kept, ...added.filter((item) => item !== undefined)];
      }
      case "record":
        return this.#record(type, random.pick([truth, random.pick(this.#seen(type, field))]));
      case "simple":
        return this.#simple(type, field, truth);
    }
  }

  /** Changes one field of `model`, and fills those that it lacks. */
  #record({ fields }: Extract<FieldType, { is: "record" }>, model: unknown): Fields | undefined {
    const like: Fields = isObject(model) ? model : {};
    const changed = this.#random.pick([...fields.keys()]);
    const entries = [...fields].map(([name, type]) => [
      name,
      name in like && name !== changed ? like[name] : this.value(type, name, like[name]),
    ]);
    return entries.some(([, value]) => value === undefined) ? undefined : Object.fromEntries(entries);
  }

  #simple(type: Extract<FieldType, { is: "simple" }>, field: string, truth: unknown): unknown {
    if (type.name === "boolean") return !truth;
    if (type.name === "digest") return this.#random.pick([...this.#seen(type, field), ...(this.#stock.digests ?? [])]);
    const known = this.#random.pick(this.#seen(type, field));
    if (type.name === "text") return known ?? "a lie";
    const least = type.name === "number" ? 0 : -1;
    const near = typeof truth === "number" ? truth : Number(known ?? 0);
    return this.#random.pick([least, known ?? least, Math.max(least, near - 1), Math.min(near + 1, INTEGER_MAX), INTEGER_MAX]);
  }

  /** The values of this type in the messages that the liar has heard. */
  #seen(wanted: FieldType & { readonly name: string }, field: string): readonly unknown[] {
    const revision = this.#stock.revision?.();
    if (revision === undefined) return this.#search(wanted, field);
    return getOrCreate(this.#found, `${revision} ${wanted.name} ${field}`, () => this.#search(wanted, field));
  }

  #search(wanted: FieldType & { readonly name: string }, field: string): readonly unknown[] {
    const found: unknown[] = [];
    const search = (outer: FieldType, name: string, value: unknown): void => {
      const type = withoutNull(outer);
      if (value === null || value === undefined) return;
      if (type.is === "list" && Array.isArray(value)) for (const item of value) search(type.of, name, item);
      if (type.is === "record" && isObject(value)) for (const [part, of] of type.fields) search(of, part, value[part]);
      const isSameType = type.is === wanted.is && "name" in type && type.name === wanted.name;
      if (isSameType && (type.is !== "simple" || name === field || this.#stock.mixesFields)) found.push(value);
    };
    for (const [kind, type] of this.#table) for (const said of this.#stock.heardOf(kind)) search(type, "", said);
    return found;
  }
}
