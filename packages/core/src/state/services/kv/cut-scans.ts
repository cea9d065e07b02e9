import { arrayIn, splitOnce } from "../../../base/wire/text.ts";
import { readMulti, SCANNED_MAX } from "./kv.ts";

/**
 * Whether this result of a kv operation has a scan that has reached its limit, so that more keys can match.
 * Stored logs depend on the replicated result, which therefore can't say so itself. Clients ask this instead.
 * It also holds if exactly `SCANNED_MAX` keys match, or if lines within values look like further keys.
 */
export function hasFullScan(operation: string, value: unknown): boolean {
  if (typeof value !== "string" || value.length < SCANNED_MAX) return false;
  const [word, prefix = ""] = splitOnce(operation);
  if (word === "scan") return value.split("\n").filter((line) => line.startsWith(prefix)).length >= SCANNED_MAX;
  if (word !== "multi" || !operation.includes("scan")) return false;
  const results = arrayIn(value);
  return readMulti(operation)?.do.some((each, i) => hasFullScan(each, results[i])) ?? false;
}
