import { EVERY_KIND } from "@bft/basics/faults";
import type { ProtocolWords, Statement } from "@bft/core";

/**
 * True if a link certainly drops the message that makes this statement. `drops` is from the sender's latest
 * `link-fault` event for that link. False if the trace doesn't tell which kind of message has made the statement.
 */
export function isDroppedBy(drops: readonly string[] | undefined, statement: Statement, words: ProtocolWords): boolean {
  const kind = statement.kind === "other" ? statement.message : words.kinds[statement.kind];
  return drops?.some((each) => each === EVERY_KIND || each === kind) ?? false;
}
