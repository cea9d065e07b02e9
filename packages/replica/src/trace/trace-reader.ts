import { basename } from "node:path";
import type { TraceEvent } from "@bft/core";
import * as v from "valibot";
import { ENGINE } from "../processes/process-file.js";
import { jsonOf, textIfThere } from "../text.js";
import { droppedSchema, eventOf, type SegmentHeader, TRACE_BOUNDS, UNJUDGED } from "./format.js";
import { isPacked, textOf } from "./packing.js";
import { linesIn, type Segment, segmentsIn, segmentsOf, type TraceWindow, traceSegments } from "./segments.js";

export interface TraceReaderOptions {
  readonly folder: string;
  readonly clusterId: string;
  readonly replica: number;
  /** Segments from other boots are omitted, because their times can't be compared. */
  readonly boot: string | null;
  readonly until: number;
  /** Added to all times, if the trace comes from another machine. */
  readonly shiftMs?: number;
}

export type TraceSummary = Readonly<ReturnType<typeof emptySummary>>;

function emptySummary(replica: number, segments: readonly Segment[], fromTheBeginning: boolean, lied: boolean) {
  return {
    replica,
    events: 0,
    firstSeq: null as number | null,
    /** The time since which no segment is missing. */
    since: null as number | null,
    fromTheBeginning,
    /** False if one of the replica's processes ran with `--trace off`. */
    traced: segments.every(({ header }) => header?.traced !== false),
    /** Set if the user's code ran on another JavaScript engine than ours, which can give other results. Names the latest such engine. */
    otherEngine: segments.findLast(({ header }) => (header?.engine ?? ENGINE) !== ENGINE)?.header?.engine ?? null,
    lastExecuted: 0,
    lied,
    damage: null as string | null,
  };
}

/** Limits a whole trace, because another machine can send segments that unpack to a huge size. */
const LENGTH_MAX = 32 * TRACE_BOUNDS.totalBytesMax;

export class TraceReader {
  #length = 0;
  readonly #options: TraceReaderOptions;
  readonly #window: TraceWindow;
  readonly #segments: readonly Segment[];
  readonly #summary: ReturnType<typeof emptySummary>;

  constructor(options: TraceReaderOptions, window: TraceWindow = { kind: "all" }) {
    const { folder, clusterId, boot, replica, shiftMs = 0 } = options;
    const { segments: all, isWhole } = segmentsOf(clusterId, traceSegments(folder, window.kind === "judged", shiftMs));
    const present = all.filter(({ header }) => header?.boot === boot);
    this.#options = options;
    this.#window = window;
    this.#segments = segmentsIn(window, present);
    const isCut = window.kind === "judged" && this.#segments.length < present.length;
    const isTraced = all.every(({ header }) => header === null || (header.boot === boot && header.traced));
    const lied = all.some(({ header }) => header?.standing.lied === true);
    this.#summary = emptySummary(replica, this.#segments, !isCut && isWhole && isTraced, lied);
  }

  /** Where segments are missing, adds a `started` event. Before every start except the first, adds a `crashed` event. */
  *events(): Generator<TraceEvent> {
    const { clusterId, replica } = this.#options;
    let before: SegmentHeader | null = null;
    for (const { path, header } of this.#segments) {
      const text = this.#textOf(path);
      this.#length += text?.length ?? 0;
      if (this.#length > LENGTH_MAX) this.#summary.damage = "it is longer than a trace can be";
      if (this.#summary.damage !== null) return;
      if (text === null || header === null || header.clusterId !== clusterId || header.replica !== replica) continue;
      let isGap = header.begins || before?.segment !== header.segment - 1;
      for (const event of this.#eventsIn(basename(path), linesIn(this.#window, text))) {
        if (isGap) yield* this.#transition(event, before, header);
        isGap = false;
        yield this.#counted(event);
      }
      before = header;
      if (this.#summary.damage !== null) return;
    }
  }

  /** Covers only the window, and is complete only after `events` has ended. */
  summary(): TraceSummary {
    return this.#summary;
  }

  *#eventsIn(file: string, lines: readonly string[]): Generator<TraceEvent> {
    const { replica, until, shiftMs = 0 } = this.#options;
    const isJudged = this.#window.kind === "judged";
    for (const [index, line] of lines.entries()) {
      if (isJudged && UNJUDGED.test(line)) continue;
      const value = jsonOf(line);
      const read = eventOf(value, { replica });
      const event = read === null || shiftMs === 0 ? read : { ...read, at: read.at + shiftMs };
      if (event !== null) {
        if (event.at <= until) yield event;
      } else if (!v.is(droppedSchema, value)) {
        const isWhole = (this.#window.kind === "all" || isJudged) && !isPacked(file);
        const place = isWhole ? `line ${index + 2}` : "a line";
        this.#summary.damage = `${place} of ${file} cannot be read`;
        return;
      }
    }
  }

  #textOf(path: string): string | null {
    try {
      return this.#window.kind === "judged" ? textOf(path) : textIfThere(path);
    } catch (error) {
      this.#summary.damage = `${basename(path)} cannot be read: ${(error as Error).message}`;
      return null;
    }
  }

  *#transition({ at }: TraceEvent, before: SegmentHeader | null, header: SegmentHeader): Generator<TraceEvent> {
    const { replica } = this.#options;
    const { begins, standing, segment } = header;
    if (before?.segment !== segment - 1) this.#summary.since = at;
    if (before !== null) yield { at, kind: "crashed", replica };
    if (begins) return;
    const { lied: _, ...state } = standing;
    this.#summary.lastExecuted = state.lastExecuted;
    yield { at, kind: "started", replica, ...state };
  }

  #counted(event: TraceEvent): TraceEvent {
    const summary = this.#summary;
    summary.events += 1;
    if (event.kind === "executed") summary.firstSeq ??= event.seq;
    if (event.kind === "behaves" && event.behaviour !== null) summary.lied = true;
    if (event.kind === "executed" || event.kind === "state-installed") summary.lastExecuted = event.seq;
    if (event.kind === "started") summary.lastExecuted = event.lastExecuted;
    return event;
  }
}
