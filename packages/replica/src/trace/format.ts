import { natural, readJson } from "@bft/basics/decode";
import { isTraceEvent, type TraceEvent } from "@bft/core";
import * as v from "valibot";
import type { RingBounds } from "../disk/ring.ts";

/** Traces and client histories contain JSON lines, and start with a header (docs/reference/trace-format.md). */
export const TRACE_VERSION = 2;

/** Enough for about 30 minutes with 200 batches per second. */
export const TRACE_BOUNDS: RingBounds = { segmentBytesMax: 8 << 20, totalBytesMax: 128 << 20, segmentsMax: 2048 };

/** Matches the lines that no checker needs. They are almost half of a trace. */
export const UNJUDGED = /^\{"at":[\d.]+,"kind":"(?:took|relayed|timer-fired)"/;

const common = { version: v.literal(TRACE_VERSION), clusterId: v.string(), boot: v.nullable(v.string()) };

const segmentHeaderSchema = v.object({
  ...common,
  replica: natural,
  /** Counts from 0. Old segments are deleted. */
  segment: natural,
  /** True if a new process began this segment. False if the previous segment was full. */
  begins: v.boolean(),
  /** False with `--trace off`. The trace then shows little more than when the replica started and lied. */
  traced: v.boolean(),
  /** The JavaScript engine that ran the user's code. Missing if there is no such code, and in earlier releases. */
  engine: v.optional(v.string()),
  /** The replica's state when the segment began, for readers that skip the earlier segments. */
  standing: v.object({
    view: natural,
    lastExecuted: natural,
    lowWaterMark: natural,
    abstaining: v.boolean(),
    /** True if the replica has ever lied. */
    lied: v.boolean(),
    /** The lie that the replica is set to tell. Missing if it is honest, and in earlier releases. */
    behaviour: v.optional(v.string()),
  }),
});
export type SegmentHeader = v.InferOutput<typeof segmentHeaderSchema>;

export function lineOf(value: object): string {
  return `${JSON.stringify(value)}\n`;
}

/** Returns null if the process was killed before it wrote a header. */
export function headerIn(text: string): SegmentHeader | null {
  return readJson(segmentHeaderSchema, text.split("\n", 1)[0] ?? "");
}

/** Several processes can act as the same client, one after another. Each writes this line before its events. */
const historyHeaderSchema = v.object({
  ...common,
  client: natural,
  /** The number of earlier files of this history, including deleted ones. */
  part: v.optional(natural, 0),
});
export type HistoryHeader = v.InferOutput<typeof historyHeaderSchema>;

export function historyHeaderOf(line: string): HistoryHeader | null {
  return line.startsWith('{"version":') ? readJson(historyHeaderSchema, line) : null;
}

/** A line that is not an event. It counts the dropped messages since the process started, by reason. */
export const droppedSchema = v.object({ dropped: v.record(v.string(), natural) });

/**
 * Only older versions of bft wrote this line.
 * The client recorded nothing after this time, but might have sent more requests.
 */
export const endedSchema = v.object({ ended: v.number() });

export function firstTimeIn(text: string): number | null {
  const at = /\n\{"at":([\d.]+),/.exec(text)?.[1];
  return at === undefined ? null : Number(at);
}

/** Doesn't check the items of lists in the event. */
export function eventOf(value: unknown, author: Readonly<Record<string, number>> = {}): TraceEvent | null {
  if (!isTraceEvent(value)) return null;
  for (const role in author) if (value[role as keyof TraceEvent] !== author[role]) return null;
  return value;
}
