import { statSync } from "node:fs";
import { type RingSegment, ringSegments } from "../disk/ring.js";
import { jsonOf } from "../text.js";
import { eventOf, firstTimeIn, headerIn, type SegmentHeader } from "./format.js";
import { beginningOf, isPacked } from "./packing.js";

/** Enough for the header and the `started` event. */
const BEGINNING_BYTES = 4096;

type Position = Readonly<{ view: number; lastExecuted: number }>;

export interface Segment extends RingSegment {
  readonly bytes: number;
  readonly header: SegmentHeader | null;
  /** The replica's position when the segment began. Null if it can't be read. */
  readonly position: Position | null;
  /** The time of the first event. Null if it can't be read. */
  readonly beginsAt: number | null;
}

/**
 * Reads only the beginning of each segment. Returns an empty list if there is no folder. Packed segments lack the events that no checker needs,
 * so in a chart, their messages would look lost. Include them only for the checkers.
 */
export function traceSegments(folder: string, includesPacked = false, shiftMs = 0): readonly Segment[] {
  const segments = ringSegments(folder).filter(({ path }) => includesPacked || !isPacked(path));
  return segments.map((segment) => {
    try {
      const text = beginningOf(segment.path, BEGINNING_BYTES);
      const header = headerIn(text);
      const { size } = statSync(segment.path);
      const first = firstTimeIn(text);
      const beginsAt = first === null ? null : first + shiftMs;
      return { ...segment, bytes: size, header, position: positionIn(text, header), beginsAt };
    } catch {
      // The segment has just been deleted.
      return { ...segment, bytes: 0, header: null, position: null, beginsAt: null };
    }
  });
}

/**
 * Returns the segments of one cluster. A replica's folder can also contain segments of earlier and later clusters (docs/adr/0077).
 * `isWhole` is true if no segment of the cluster is missing.
 */
export function segmentsOf(clusterId: string, all: readonly Segment[]): { segments: readonly Segment[]; isWhole: boolean } {
  const isOwn = ({ header }: Segment) => header?.clusterId === clusterId;
  const first = all.findIndex(isOwn);
  // A segment without a header is empty. Its process was killed before it could write the header.
  const segments = all.slice(Math.max(0, first)).filter((segment) => segment.header === null || isOwn(segment));
  const from = first > 0 ? (all[first]?.number ?? 0) : 0;
  return { segments, isWhole: first >= 0 && segments.every(({ number }, i) => number === from + i) };
}

/** If a new process began the segment, its `started` event contains the position. */
function positionIn(text: string, header: SegmentHeader | null): Position | null {
  if (header === null || !header.begins) return header?.standing ?? null;
  const events = text.split("\n").map((line) => eventOf(jsonOf(line), { replica: header.replica }));
  return events.find((event) => event?.kind === "started") ?? null;
}

/**
 * Selects the part of a trace to read, because reading a whole trace takes a long time. Earlier events that show the replica's
 * state at the beginning of this part are also included.
 */
export type TraceWindow =
  /** Everything except packed segments. */
  | { readonly kind: "all" }
  /** The events that the checkers need, even from packed segments. Segments that end before `from` are left out. */
  | { readonly kind: "judged"; readonly from: number }
  /**
   * Messages about batch `seq` can appear in the trace before the batch is executed, but only after the replica has executed
   * batch `seq - ahead`.
   */
  | { readonly kind: "seq"; readonly seq: number; readonly ahead: number }
  | { readonly kind: "view"; readonly view: number }
  /** Approximately the last `bytes` of the trace. */
  | { readonly kind: "end"; readonly bytes: number };

export function segmentsIn(window: TraceWindow, segments: readonly Segment[]): readonly Segment[] {
  switch (window.kind) {
    case "all":
      return segments;
    case "judged":
      return segments.filter((_, index) => (segments[index + 1]?.beginsAt ?? Number.POSITIVE_INFINITY) > window.from);
    case "end": {
      let after = 0;
      const first = segments.findLastIndex(({ bytes }) => {
        after += bytes;
        return after >= window.bytes;
      });
      return segments.slice(Math.max(0, first));
    }
    case "seq": {
      const { seq, ahead } = window;
      return segmentsBetween(segments, (from, to) => from.lastExecuted <= seq && to.lastExecuted + ahead >= seq);
    }
    case "view":
      // Other replicas can send messages about this view while this replica is still in an earlier view. These messages can be in
      // the previous segment, so include that segment too.
      return segmentsBetween(segments, (from, to) => from.view <= window.view && to.view >= window.view, 1);
  }
}

const END: Position = { view: Number.POSITIVE_INFINITY, lastExecuted: Number.POSITIVE_INFINITY };

function segmentsBetween(
  segments: readonly Segment[],
  isIn: (from: Position, to: Position) => boolean,
  before = 0,
): readonly Segment[] {
  const isNeeded = ({ position }: Segment, index: number) =>
    position === null || isIn(position, segments[index + 1]?.position ?? END);
  const first = segments.findIndex(isNeeded);
  return first < 0 ? [] : segments.slice(Math.max(0, first - before), segments.findLastIndex(isNeeded) + 1);
}

/**
 * Number of extra characters to read before and after the lines that mention a sequence number. The requests come before these
 * lines, and the replies come after them.
 */
const AROUND = 256 << 10;
const VIEW_CHARACTERS = 1 << 20;

/** Matches the events that change the replica's state. Text inside a JSON string can't match, because the quotes in it are escaped. */
const STATE_EVENTS =
  /"kind":"(?:started|crashed|disk-lost|behaves|broke|view-change-started|view-entered|abstaining|votes-again|state-installed|link-fault)"/g;

/** Returns the lines in the window, without the header. The result begins with the earlier events that change the replica's state. */
export function linesIn(window: TraceWindow, text: string): readonly string[] {
  const [from, to] = rangeIn(window, text);
  const start = from <= 0 ? 0 : text.indexOf("\n", from) + 1;
  const end = to >= text.length ? text.length : text.indexOf("\n", to) + 1 || text.length;
  // The last part is empty, or a line that a killed process did not finish.
  const lines = text.slice(start, end).split("\n").slice(0, -1);
  if (start === 0) return lines.slice(1);
  const states = [...text.slice(0, start).matchAll(STATE_EVENTS)];
  return [...states.map(({ index }) => text.slice(text.lastIndexOf("\n", index) + 1, text.indexOf("\n", index))), ...lines];
}

function rangeIn(window: TraceWindow, text: string): readonly [from: number, to: number] {
  if (window.kind === "all" || window.kind === "judged") return [0, text.length];
  if (window.kind === "end") return [text.length - window.bytes, text.length];
  const names =
    window.kind === "seq"
      ? [`"seq":${window.seq},`, `"seq":${window.seq}}`]
      : [`"view":${window.view},`, `"newView":${window.view},`];
  const mentions = names.map((name) => text.indexOf(name)).filter((at) => at >= 0);
  // If this segment doesn't mention the sequence number or view, the next segment might begin with it. So read the end of this
  // segment, which contains the events just before.
  if (mentions.length === 0) return [text.length - AROUND, text.length];
  const first = Math.min(...mentions);
  const last = Math.max(...names.map((name) => text.lastIndexOf(name)));
  return [first - AROUND, window.kind === "seq" ? last + AROUND : first + VIEW_CHARACTERS];
}
