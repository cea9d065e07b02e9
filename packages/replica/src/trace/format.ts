import { isTraceEvent, type TraceEvent } from "@bft/core";
import * as v from "valibot";
import type { RingBounds } from "../disk/ring.js";
import { natural, readJson } from "../text.js";

/** Format version of traces and client histories. Both contain JSON lines and start with a header (docs/trace-format.md). */
export const TRACE_VERSION = 2;

/** Should be enough for 30 minutes with 200 requests per second, even if each of them has its own batch. */
export const TRACE_BOUNDS: RingBounds = { segmentBytesMax: 8 << 20, totalBytesMax: 128 << 20, segmentsMax: 2048 };
/** The newest segments stay complete, up to this total size. Older segments are packed. */
export const UNPACKED_BYTES_MAX = 24 << 20;

/** Matches the beginning of a line if no rule needs its event. Such lines take up almost half of a trace. */
export const UNJUDGED = /^\{"at":[\d.]+,"kind":"(?:took|relayed|timer-fired)"/;

const common = { version: v.literal(TRACE_VERSION), clusterId: v.string(), boot: v.nullable(v.string()) };

const segmentHeaderSchema = v.object({
  ...common,
  replica: natural,
  /** A replica's first segment has the number 0. Old segments are deleted, so a trace can start with a higher number. */
  segment: natural,
  /** True if a new process began this segment. False if the previous segment was full. */
  begins: v.boolean(),
  /** False if the replica ran with `--trace off`. The trace then contains little more than the times at which the replica started and lied. */
  traced: v.boolean(),
  /** What ran the user's code (`ENGINE`). Missing if the cluster has no such code, and in traces of earlier releases. */
  engine: v.optional(v.string()),
  /** The replica's state at this point, for readers that start here. */
  standing: v.object({
    view: natural,
    lastExecuted: natural,
    lowWaterMark: natural,
    abstaining: v.boolean(),
    /** True if the replica has ever lied. Checkers ignore such a replica. */
    lied: v.boolean(),
  }),
});
export type SegmentHeader = v.InferOutput<typeof segmentHeaderSchema>;

export function lineOf(value: object): string {
  return `${JSON.stringify(value)}\n`;
}

/** Returns null if the process was killed before it wrote a header. */
export function headerIn(text: string): SegmentHeader | null {
  const end = text.indexOf("\n");
  return readJson(segmentHeaderSchema, end < 0 ? text : text.slice(0, end));
}

/** The first line that each process writes to a client's history. Several processes can use the same client identity, one after another. */
export const historyHeaderSchema = v.object({
  ...common,
  client: natural,
  /** The number of earlier files that belong to this history. The oldest ones might have been deleted. */
  part: v.optional(natural, 0),
});
export type HistoryHeader = v.InferOutput<typeof historyHeaderSchema>;

/** Not an event. Counts the messages that the replica has dropped since its process started, by reason. */
export const droppedSchema = v.object({ dropped: v.record(v.string(), natural) });

/** Not an event. The client records nothing after this time, but can still send requests. */
export const endedSchema = v.object({ ended: v.number() });

/** Returns the time of the first event after the header, or null. */
export function firstTimeIn(text: string): number | null {
  const at = /\n\{"at":([\d.]+),/.exec(text)?.[1];
  return at === undefined ? null : Number(at);
}

/** Returns null if `value` isn't an event from `author`. Doesn't check list items. */
export function eventOf(value: unknown, author: Readonly<Record<string, number>> = {}): TraceEvent | null {
  if (!isTraceEvent(value)) return null;
  for (const role in author) if (value[role as keyof TraceEvent] !== author[role]) return null;
  return value;
}
