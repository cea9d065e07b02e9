import { EVERY_KIND } from "@bft/basics/faults";
import type { ProtocolWords, Statement, TraceEvent } from "@bft/core";

/**
 * True if a link certainly drops the message that makes this statement. `drops` is from the sender's latest
 * `link-fault` event for that link. False if the trace doesn't tell which kind of message has made the statement.
 */
export function isDroppedBy(drops: readonly string[] | undefined, statement: Statement, words: ProtocolWords): boolean {
  const kind = statement.kind === "other" ? statement.message : words.kinds[statement.kind];
  return drops?.some((each) => each === EVERY_KIND || each === kind) ?? false;
}

/** The faults of one replica's outgoing links, by receiver. `fault` is the text for people. */
export type LinksOfReplica = ReadonlyMap<number, Readonly<{ fault: string; drops: readonly string[] }>>;

export const NO_LINK_FAULTS: LinksOfReplica = new Map();

/** The links of the event's replica afterwards. A restart clears their faults. */
export function linksAfter(before: LinksOfReplica, event: TraceEvent): LinksOfReplica {
  if (event.kind === "started") return NO_LINK_FAULTS;
  if (event.kind !== "link-fault") return before;
  const links = new Map(before);
  for (const to of event.towards) {
    if (event.fault === null) links.delete(to);
    else links.set(to, { fault: event.fault, drops: event.drops ?? dropsInText(event.fault) });
  }
  return links;
}

/** The traces of earlier releases have only the fault's text, such as `cut` or `delayMs 50, drop 1`. */
function dropsInText(fault: string): readonly string[] {
  return fault === "cut" || fault.split(", ").includes("drop 1") ? [EVERY_KIND] : [];
}
