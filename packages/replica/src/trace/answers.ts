import { getOrCreate, type RequestName, requestText, type TraceEvent } from "@bft/core";

/** A request that a client knows to be executed at `seq`. */
export interface Acknowledged extends RequestName {
  readonly seq: number;
  /** The highest sequence number that any client had been told before this request was sent. */
  readonly after: number;
}

/**
 * Leaves out refusals, and fast reads, which have no sequence number of their own.
 * @param events of clients with the same clock, in chronological order
 */
export function acknowledgedIn(events: readonly TraceEvent[]): readonly Acknowledged[] {
  const found: Acknowledged[] = [];
  const sentAfter = new Map<string, number>();
  let highest = 0;
  for (const event of events) {
    // When the members change, a client notes its open requests again.
    if (event.kind === "invoked" && !event.readOnly) getOrCreate(sentAfter, requestText(event), () => highest);
    if (event.kind !== "answered" || !event.results.some(({ ok }) => ok)) continue;
    const { client, timestamp, seq } = event;
    const after = sentAfter.get(requestText(event));
    if (after === undefined) continue;
    sentAfter.delete(requestText(event));
    found.push({ client, timestamp, seq, after });
    highest = Math.max(highest, seq);
  }
  return found;
}
