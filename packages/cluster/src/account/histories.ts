import { open, readdir } from "node:fs/promises";
import { join } from "node:path";
import { isTraceEvent, jsonIn, readTraceEvent, requestText, type TraceEvent } from "@bft/core";

/** The newest lines of a history are enough for a median, and for the numbers that are shown. */
const READ_BYTES_MAX = 32 << 10;
const HISTORY = /^client-\d+\.jsonl$/;
/** If there are more clients, they take turns. */
const FILES_MAX = 16;
const WAITING_MAX = 2000;

/**
 * Follows the histories of the clients on this host (docs/reference/history-format.md).
 * Each call of the returned function gives the new events. It skips what it cannot read.
 */
export function followHistories(folder: string): () => Promise<readonly TraceEvent[]> {
  const offsets = new Map<string, number>();
  let turn = 0;
  let isBusy = false;

  async function read(name: string): Promise<readonly TraceEvent[]> {
    await using file = await open(join(folder, name));
    const { size } = await file.stat();
    const offset = offsets.get(name) ?? 0;
    if (offset === size) return [];
    const from = Math.max(offset > size ? 0 : offset, size - READ_BYTES_MAX);
    const linesAt = async (start: number, bytes: number) => {
      const { buffer } = await file.read(Buffer.alloc(bytes), 0, bytes, start);
      // Leave an incomplete last line for the next call. An incomplete first line is not JSON, so it is ignored.
      return buffer.subarray(0, buffer.lastIndexOf("\n") + 1);
    };
    // The skipped part begins with the answers to the requests that were under way. They must not look unanswered.
    const skipped = offset > 0 && from > offset ? eventsIn(await linesAt(offset, Math.min(from - offset, READ_BYTES_MAX))) : [];
    const lines = await linesAt(from, size - from);
    offsets.set(name, from + lines.length);
    return [...skipped.filter(({ kind }) => kind === "answered"), ...eventsIn(lines)];
  }

  return async () => {
    if (isBusy) return [];
    isBusy = true;
    const names = (await readdir(folder).catch(() => [])).filter((name) => HISTORY.test(name));
    turn = turn < names.length ? turn : 0;
    // A single user is nearly always client 0, even after a benchmark has left many histories.
    const chosen = new Set([...names.filter((name) => name === "client-0.jsonl"), ...names.slice(turn, turn + FILES_MAX)]);
    turn += FILES_MAX;
    const events: TraceEvent[] = [];
    for (const name of chosen) events.push(...(await read(name).catch(() => [])));
    isBusy = false;
    return events;
  };
}

function eventsIn(lines: Buffer): readonly TraceEvent[] {
  const values = lines.toString("utf8").split("\n").map(jsonIn);
  return values.flatMap((value) => (isTraceEvent(value) && !("replica" in value) ? (readTraceEvent(value) ?? []) : []));
}

/** The returned function takes new events, and says how long the requests took that they answer after `since`. */
export function roundTripsAfter(since: number): (events: readonly TraceEvent[]) => readonly number[] {
  /** When each unanswered request was submitted. */
  const waiting = new Map<string, number>();
  return (events) =>
    events.flatMap((event) => {
      if (event.kind === "invoked") waiting.set(requestText(event), event.at);
      // If a fast read gets too few matching answers, the client submits it again. Measure from the first attempt.
      if (event.kind === "fell-back")
        waiting.set(requestText(event), waiting.get(requestText({ ...event, timestamp: event.from })) ?? event.at);
      const [oldest] = waiting.keys();
      if (waiting.size > WAITING_MAX && oldest !== undefined) waiting.delete(oldest);
      if (event.kind !== "answered") return [];
      const askedAt = waiting.get(requestText(event));
      waiting.delete(requestText(event));
      return askedAt === undefined || event.at < Math.max(askedAt, since) ? [] : [event.at - askedAt];
    });
}
