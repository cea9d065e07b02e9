import { isObject } from "../../base/collections.ts";

export type Fields = Readonly<Record<string, unknown>>;

export function isDigest(value: unknown): value is string {
  return typeof value === "string" && /^[0-9a-f]{64}$/.test(value);
}

/** Decodes untrusted JSON. `replace` gets every object in `body`, and can throw to make the result null. */
export function fieldsIn(body: string, replace?: (value: Fields, name: string) => unknown): Fields | null {
  try {
    const parsed: unknown = JSON.parse(body, replace && ((name, value) => (isObject(value) ? replace(value, name) : value)));
    return isObject(parsed) ? parsed : null;
  } catch {
    return null;
  }
}
