// The classes into which a slicer sorts values, so that runs with other views and batches can be compared.

export function classOf(value: unknown): string {
  if (Array.isArray(value)) return value.length === 0 ? "empty" : "true";
  return String(Boolean(value));
}

/** How the left side of a comparison relates to the right one. */
export function relationOf(left: unknown, right: unknown): string {
  if (left === right) return "equal";
  if (typeof left !== "number" || typeof right !== "number") return "different";
  return left < right ? "less" : "greater";
}

/** Whether a write lowers a number, drops items of a list, or clears another value. */
export function isErasure(before: unknown, after: unknown): boolean {
  if (typeof before === "number" && typeof after === "number") return after < before;
  if (Array.isArray(before) && Array.isArray(after)) return before.length > 0 && !after.includes(before.at(-1));
  return Boolean(before) && after === null;
}
