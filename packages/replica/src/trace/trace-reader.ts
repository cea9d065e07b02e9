import { basename } from "node:path";
import { textIfThere } from "@bft/basics/files";
import { jsonIn, type TraceEvent } from "@bft/core";
import * as v from "valibot";
import { ENGINE } from "../processes/process-file.ts";
import { droppedSchema, eventOf, type SegmentHeader, TRACE_BOUNDS, UNJUDGED } from "./format.ts";
import { isPacked, textOf } from "./packing.ts";
import { linesIn, type Segment, segmentsIn, segmentsOf, type TracePlace, type TraceWindow } from "./segments.ts";

export interface TraceReaderOptions extends TracePlace {
  readonly replica: number;
  readonly until: number;
}

export type TraceSummary = Readonly<TraceReader["summary"]>;

/** Limits a whole trace, because another host can send segments that unpack to a huge size. */
const LENGTH_MAX = 32 * TRACE_BOUNDS.totalBytesMax;

export class TraceReader {
  /** Covers only the window, and is complete only after `events` has ended. */
  readonly summary;
  /** True if the replica has begun to lie at a moment that `events` lacks. */
  readonly hasLiedUnseen: boolean;
  readonly #options: TraceReaderOptions;
  readonly #window: TraceWindow;
  readonly #segments: readonly Segment[];

  constructor(options: TraceReaderOptions, window: TraceWindow = { kind: "all" }) {
    const { boot, replica } = options;
    const { all, present, isWhole } = segmentsOf(options, window.kind === "judged");
    const segments = segmentsIn(window, present);
    const isCut = window.kind === "judged" && segments.length < present.length;
    const isTraced = all.every(({ header }) => header === null || (header.boot === boot && header.traced));
    this.#options = options;
    this.#window = window;
    this.#segments = segments;
    // A lie shows in the header of each later segment.
    const afterLie = all.findIndex(({ header }) => header?.standing.lied);
    const withLie = all[afterLie - 1];
    const isRead = withLie !== undefined && segments.includes(withLie) && all[afterLie]?.number === withLie.number + 1;
    this.hasLiedUnseen = afterLie >= 0 && !isRead;
    this.summary = {
      replica,
      events: 0,
      firstSeq: null as number | null,
      /** The time since which no segment is missing. */
      since: null as number | null,
      fromTheBeginning: !isCut && isWhole && isTraced,
      /** False if one of the replica's processes ran with `--trace off`. */
      traced: segments.every(({ header }) => header?.traced !== false),
      /** The latest JavaScript engine other than ours that ran the user's code. Its results can differ from ours. */
      otherEngine: segments.findLast(({ header }) => (header?.engine ?? ENGINE) !== ENGINE)?.header?.engine ?? null,
      lastExecuted: 0,
      lied: afterLie >= 0,
      damage: null as string | null,
    };
  }

  /**
   * Where segments are missing, adds a `started` event. Before every start except the first, adds a `crashed` event.
   */
  *events(): Generator<TraceEvent> {
    let before: SegmentHeader | null = null;
    let length = 0;
    for (const { path, header } of this.#segments) {
      const text = this.#textOf(path);
      length += text?.length ?? 0;
      if (length > LENGTH_MAX) this.summary.damage = "it is longer than a trace can be";
      if (this.summary.damage !== null) return;
      if (text === null || header?.replica !== this.#options.replica) continue;
      let isGap = header.begins || before?.segment !== header.segment - 1;
      for (const event of this.#eventsIn(basename(path), linesIn(this.#window, text))) {
        if (isGap) yield* this.#transition(event, before, header);
        isGap = false;
        yield this.#counted(event);
      }
      before = header;
      if (this.summary.damage !== null) return;
    }
  }

  *#eventsIn(file: string, lines: readonly string[]): Generator<TraceEvent> {
    const { replica, until, shiftMs = 0 } = this.#options;
    const isJudged = this.#window.kind === "judged";
    for (const [index, line] of lines.entries()) {
      if (isJudged && UNJUDGED.test(line)) continue;
      const value = jsonIn(line);
      const read = eventOf(value, { replica });
      const event = read === null || shiftMs === 0 ? read : { ...read, at: read.at + shiftMs };
      if (event !== null) {
        if (event.at <= until) yield event;
      } else if (!v.is(droppedSchema, value)) {
        const isWhole = (this.#window.kind === "all" || isJudged) && !isPacked(file);
        const place = isWhole ? `line ${index + 2}` : "a line";
        this.summary.damage = `${place} of ${file} cannot be read`;
        return;
      }
    }
  }

  #textOf(path: string): string | null {
    try {
      return this.#window.kind === "judged" ? textOf(path) : textIfThere(path);
    } catch (error) {
      this.summary.damage = `${basename(path)} cannot be read: ${(error as Error).message}`;
      return null;
    }
  }

  *#transition({ at }: TraceEvent, before: SegmentHeader | null, header: SegmentHeader): Generator<TraceEvent> {
    const { replica } = this.#options;
    const { begins, standing, segment } = header;
    if (before?.segment !== segment - 1) this.summary.since = at;
    if (before !== null) yield { at, kind: "crashed", replica };
    if (begins) return;
    const { lied: _, behaviour, ...state } = standing;
    this.summary.lastExecuted = state.lastExecuted;
    yield { at, kind: "started", replica, ...state };
    if (behaviour !== undefined) yield { at, kind: "behaves", replica, behaviour };
  }

  #counted(event: TraceEvent): TraceEvent {
    const { summary } = this;
    summary.events += 1;
    if (event.kind === "executed") summary.firstSeq ??= event.seq;
    if (event.kind === "behaves" && event.behaviour !== null) summary.lied = true;
    if (event.kind === "executed" || event.kind === "state-installed") summary.lastExecuted = event.seq;
    if (event.kind === "started") summary.lastExecuted = event.lastExecuted;
    return event;
  }
}
