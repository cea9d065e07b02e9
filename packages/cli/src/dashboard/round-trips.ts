import { open, readdir } from "node:fs/promises";
import { join } from "node:path";
import { getOrCreate, jsonIn } from "@bft/core";

/** The newest lines of a history are enough to compute a median. */
const READ_BYTES_MAX = 64 << 10;
const HISTORY = /^client-\d+\.jsonl$/;
const WAITING_MAX = 2000;

/**
 * Follows the histories of the clients on this machine (docs/history-format.md). Each call of the returned function
 * gives the milliseconds that newly answered requests took. It skips what it cannot read.
 */
export function roundTripsIn(folder: string): () => Promise<readonly number[]> {
  /** `waiting` maps the timestamp of each unanswered request to the time of its submission. */
  const readings = new Map<string, { offset: number; readonly waiting: Map<number, number> }>();
  let isFirst = true;
  let isBusy = false;

  async function read(name: string): Promise<readonly number[]> {
    await using file = await open(join(folder, name));
    const { size } = await file.stat();
    const reading = getOrCreate(readings, name, () => ({ offset: isFirst ? size : 0, waiting: new Map() }));
    if (reading.offset === size) return [];
    const from = Math.max(reading.offset > size ? 0 : reading.offset, size - READ_BYTES_MAX);
    const { buffer } = await file.read(Buffer.alloc(size - from), 0, size - from, from);
    // Leave an incomplete last line for the next call. An incomplete first line is not JSON, so it is ignored.
    const end = buffer.lastIndexOf("\n") + 1;
    reading.offset = from + end;
    const lines = buffer.toString("utf8", 0, end).split("\n");
    return lines.flatMap((line) => answered(reading.waiting, line));
  }

  return async () => {
    if (isBusy) return [];
    isBusy = true;
    const names = await readdir(folder).catch(() => []);
    const took: number[] = [];
    for (const name of names) if (HISTORY.test(name)) took.push(...(await read(name).catch(() => [])));
    isFirst = false;
    isBusy = false;
    return took;
  };
}

function answered(waiting: Map<number, number>, line: string): readonly number[] {
  const { at, kind, timestamp, from } = Object(jsonIn(line)) as Readonly<Record<string, unknown>>;
  if (typeof at !== "number" || typeof timestamp !== "number") return [];
  if (kind === "invoked") waiting.set(timestamp, at);
  // If a fast read gets too few matching answers, the client submits it again. Measure from the first attempt.
  if (kind === "fell-back" && typeof from === "number") waiting.set(timestamp, waiting.get(from) ?? at);
  const [oldest] = waiting.keys();
  if (waiting.size > WAITING_MAX && oldest !== undefined) waiting.delete(oldest);
  if (kind !== "answered") return [];
  const since = waiting.get(timestamp);
  waiting.delete(timestamp);
  return since === undefined || at < since ? [] : [at - since];
}
