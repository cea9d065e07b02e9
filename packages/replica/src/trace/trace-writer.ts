import { orNull } from "@bft/basics/errors";
import type { UntimedReplicaEvent } from "@bft/core";
import { traceNow } from "../disk/host-clock.ts";
import { type RingBounds, RingWriter } from "../disk/ring.ts";
import { lineOf, type SegmentHeader, TRACE_BOUNDS, TRACE_VERSION } from "./format.ts";
import { everLied } from "./lies.ts";
import { linePieces, piecesBytesMax, writePieces } from "./line-pieces.ts";
import { keepState, packSegments } from "./segment-packer.ts";

export interface TraceWriterOptions {
  readonly folder: string;
  readonly clusterId: string;
  readonly replica: number;
  /**
   * The ids of earlier clusters that had this replica as a member.
   * In the folder's other clusters, another replica had its id.
   */
  readonly before?: readonly string[];
  /** True if the replica is known to have lied, although its trace might be lost. */
  readonly hasLied?: boolean;
  /** The file with the replica's latest saved state. */
  readonly state: string;
  readonly traced: boolean;
  readonly engine?: string;
  readonly boot: string | null;
  readonly bounds?: RingBounds;
  readonly onStopped: (error: unknown) => void;
}

/** Writes an event only after all earlier log records are durable, so a crash can't undo what a trace shows. */
export class TraceWriter extends RingWriter {
  readonly #standing: SegmentHeader["standing"];
  readonly #closing: AbortController;

  constructor(options: TraceWriterOptions) {
    const { folder, clusterId, replica, traced, engine, boot, state, onStopped, bounds = TRACE_BOUNDS, before = [] } = options;
    const closing = new AbortController();
    let isPacking = false;
    const pack = async () => {
      isPacking = true;
      await packSegments(folder, closing.signal);
      isPacking = false;
    };
    const standing = { view: 0, lastExecuted: 0, lowWaterMark: 0, abstaining: false, lied: false };
    super({
      folder,
      extension: "jsonl",
      bounds,
      header: (segment, begins) => {
        if (begins) standing.lied = options.hasLied === true || everLied(folder, [clusterId, ...before]);
        // Ignore errors, because some file systems have no hard links.
        orNull(() => keepState(folder, state));
        if (!isPacking) void pack();
        const process = { clusterId, boot, replica, traced, ...(engine && { engine }) };
        const header: SegmentHeader = { version: TRACE_VERSION, ...process, segment, begins, standing };
        return [Buffer.from(lineOf(header))];
      },
      onStopped,
    });
    this.#standing = standing;
    this.#closing = closing;
  }

  override close(): Promise<void> {
    this.#closing.abort();
    return super.close();
  }

  add(event: UntimedReplicaEvent): void {
    this.#write(traceNow(), event);
  }

  /** `bytes` is the memory that `tell` holds until it is called. */
  addLater(bytes: number, tell: () => UntimedReplicaEvent | null, isRoutine = false): void {
    const at = traceNow();
    const write = () => {
      const event = tell();
      if (event !== null) this.#write(at, event);
    };
    this.later(bytes, write, isRoutine);
  }

  #write(at: number, event: UntimedReplicaEvent): void {
    this.#writePieces(linePieces({ at, ...event }));
    advance(this.#standing, event);
  }

  /** Use `add` for events, because it also updates `standing` for the header of the next segment. */
  writeLine(value: object): void {
    this.#writePieces([lineOf(value)]);
  }

  #writePieces(pieces: readonly string[]): void {
    this.write(piecesBytesMax(pieces), (buffer, at) => writePieces(buffer, at, pieces));
  }
}

function advance(standing: SegmentHeader["standing"], event: UntimedReplicaEvent): void {
  if (event.kind === "started") {
    const { view, lastExecuted, lowWaterMark, abstaining } = event;
    Object.assign(standing, { view, lastExecuted, lowWaterMark, abstaining });
  }
  if (event.kind === "behaves" && event.behaviour !== null) standing.lied = true;
  if (event.kind === "behaves") standing.behaviour = event.behaviour ?? undefined;
  if (event.kind === "executed" || event.kind === "state-installed") standing.lastExecuted = event.seq;
  if (event.kind === "checkpoint-stable") standing.lowWaterMark = event.seq;
  if (event.kind === "state-installed") standing.lowWaterMark = Math.max(standing.lowWaterMark, event.seq);
  if (event.kind === "view-change-started" || event.kind === "view-entered") standing.view = event.view;
  if (event.kind === "abstaining" || event.kind === "votes-again") standing.abstaining = event.kind === "abstaining";
}
