import { type FieldType, LINK, type MessageTable, withoutNull } from "@bft/core";
import type { MessageField } from "../../../driver/field-counts.ts";
import { isPlain } from "../envelopes.ts";

/** A field that a table declares. `path` has the names of the records around it, and then its own. */
export type DeclaredField = MessageField & Readonly<{ path: readonly string[]; type: FieldType }>;

/** The fields of these kinds at any depth. A certificate, a batch or a link counts as one field. */
export function declaredFields(table: MessageTable, kinds: Iterable<string>): readonly DeclaredField[] {
  function within(kind: string, declared: FieldType | undefined, outer: readonly string[]): readonly DeclaredField[] {
    const record = declared && withoutNull(declared);
    if (record?.is === "list") return within(kind, record.of, outer);
    if (record?.is !== "record" || record === LINK) return [];
    return [...record.fields].flatMap(([name, type]) => {
      const path = [...outer, name];
      return [{ kind, field: path.join("."), path, type }, ...within(kind, type, path)];
    });
  }
  return [...kinds].flatMap((kind) => within(kind, table.get(kind), []));
}

/** One value for each element of the lists on the way. There is none if a record on the way is null. */
export function valuesAt(value: unknown, path: readonly string[]): readonly unknown[] {
  const [name, ...rest] = path;
  if (name === undefined) return [value];
  if (Array.isArray(value)) return value.flatMap((item) => valuesAt(item, path));
  return isPlain(value) ? valuesAt(value[name], rest) : [];
}
