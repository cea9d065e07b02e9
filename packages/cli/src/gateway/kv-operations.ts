import { readMulti } from "@bft/core";

/** The kv operations that change nothing. */
const READING = new Set(["get", "length", "range", "deadline", "keys", "scan"]);
/** The kv operations that write a single key. */
const WRITING = new Set(["set", "put", "del", "cas", "incr", "add", "sum", "append", "overwrite", "expire", "prolong"]);

export function canWrite(operation: string): boolean {
  const [word = ""] = operation.split(" ", 1);
  return readMulti(operation)?.do.some(canWrite) ?? !READING.has(word);
}

/** Returns null if the operation writes no key, or several. */
export function writtenKey(operation: string): string | null {
  const [word = "", key = ""] = operation.split(" ", 2);
  return WRITING.has(word) ? key : null;
}
