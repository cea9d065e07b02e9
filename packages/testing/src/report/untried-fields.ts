import type { FieldCount } from "@bft/search/field-counts";

/** An engine can have hundreds of fields. */
const NAMES_MAX = 8;

/** Names the fields about which no correct replica has received a lie. Null if there is none. */
export function untriedFieldsText(fields: readonly FieldCount[]): string | null {
  const names = fields.filter(({ received }) => received === 0).map(({ kind, field }) => `${kind}.${field}`);
  if (names.length === 0) return null;
  const rest = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more (see --json)` : "";
  return `lies aimed at ${names.slice(0, NAMES_MAX).join(", ")}${rest}`;
}
