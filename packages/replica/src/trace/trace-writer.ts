import type { ReplicaHappening } from "@bft/core";
import { traceNow } from "../disk/machine-clock.js";
import { type RingBounds, RingWriter, ringSegments } from "../disk/ring.js";
import { orNull } from "../errors.js";
import { headerIn, lineOf, type SegmentHeader, TRACE_BOUNDS, TRACE_VERSION, UNPACKED_BYTES_MAX } from "./format.js";
import { textOf } from "./packing.js";
import { SegmentPacker } from "./segment-packer.js";

export interface TraceWriterOptions {
  readonly folder: string;
  readonly clusterId: string;
  readonly replica: number;
  /** The ids of earlier clusters of which this replica was a member. Another replica with the same id might have used the folder, too. */
  readonly before?: readonly string[];
  /** The file with the replica's latest saved state. */
  readonly state?: string;
  readonly traced: boolean;
  readonly engine?: string;
  readonly boot: string | null;
  readonly bounds?: RingBounds;
  readonly unpackedBytesMax?: number;
  readonly onStopped: (error: unknown) => void;
}

/** Writes an event only after all earlier log records are durable. So a trace never shows anything that a crash could undo. */
export class TraceWriter extends RingWriter {
  readonly #state: SegmentHeader["standing"];
  readonly #packer: SegmentPacker;

  constructor(options: TraceWriterOptions) {
    const { folder, clusterId, replica, traced, engine, boot, onStopped } = options;
    const { bounds = TRACE_BOUNDS, unpackedBytesMax = UNPACKED_BYTES_MAX, before = [], state } = options;
    const packer = new SegmentPacker(folder, unpackedBytesMax, state);
    const standing = { view: 0, lastExecuted: 0, lowWaterMark: 0, abstaining: false, lied: false };
    super({
      folder,
      extension: "jsonl",
      bounds,
      header: (segment, begins) => {
        if (begins) standing.lied = everLied(folder, [clusterId, ...before]);
        void packer.run();
        const process = { clusterId, boot, replica, traced, ...(engine && { engine }) };
        const header: SegmentHeader = { version: TRACE_VERSION, ...process, segment, begins, standing };
        return [Buffer.from(lineOf(header))];
      },
      onStopped,
    });
    this.#state = standing;
    this.#packer = packer;
  }

  override close(): Promise<void> {
    this.#packer.close();
    return super.close();
  }

  add(event: ReplicaHappening): void {
    this.#write(traceNow(), event);
  }

  /**
   * Calls `tell` a little later, and adds the event that it returns.
   * @param bytes how much memory can be freed only after `tell` has been called
   */
  addLater(bytes: number, tell: () => ReplicaHappening | null): void {
    const at = traceNow();
    this.later(bytes, () => {
      const event = tell();
      if (event !== null) this.#write(at, event);
    });
  }

  #write(at: number, event: ReplicaHappening): void {
    this.#writeLine({ at, ...event });
    Object.assign(this.#state, stateAfter(this.#state, event));
  }

  /** @param counts the messages dropped since the process started, by reason */
  addDropped(counts: Readonly<Record<string, number>>): void {
    this.#writeLine({ dropped: counts });
  }

  #writeLine(value: object): void {
    const line = lineOf(value);
    this.write(UTF8_BYTES_MAX * line.length, (buffer, at) => at + buffer.write(line, at));
  }
}

/** UTF-8 needs at most this many bytes for each UTF-16 code unit. */
const UTF8_BYTES_MAX = 3;

/**
 * The latest header says whether the replica lied before that segment began. Each later lie has its own event. Text inside a JSON
 * string can't match, because the quotes in it are escaped.
 */
function everLied(folder: string, clusters: readonly string[]): boolean {
  for (const { path } of ringSegments(folder).toReversed()) {
    // Skip a damaged segment, because an error would stop the writer.
    const text = orNull(() => textOf(path)) ?? "";
    const header = headerIn(text);
    if (header !== null && !clusters.includes(header.clusterId)) return false;
    if (/"kind":"behaves",[^{}\n]*"behaviour":"/.test(text)) return true;
    if (header !== null) return header.standing.lied;
  }
  return false;
}

function stateAfter(state: SegmentHeader["standing"], event: ReplicaHappening): SegmentHeader["standing"] {
  switch (event.kind) {
    case "started": {
      const { view, lastExecuted, lowWaterMark, abstaining } = event;
      return { ...state, view, lastExecuted, lowWaterMark, abstaining };
    }
    case "behaves":
      return { ...state, lied: state.lied || event.behaviour !== null };
    case "executed":
      return { ...state, lastExecuted: event.seq };
    case "checkpoint-stable":
      return { ...state, lowWaterMark: event.seq };
    case "state-installed":
      return { ...state, lastExecuted: event.seq, lowWaterMark: Math.max(state.lowWaterMark, event.seq) };
    case "view-change-started":
    case "view-entered":
      return { ...state, view: event.view };
    case "abstaining":
    case "votes-again":
      return { ...state, abstaining: event.kind === "abstaining" };
    default:
      return state;
  }
}
