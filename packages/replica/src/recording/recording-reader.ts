import { readFileSync, statSync } from "node:fs";
import { ringSegments } from "../disk/ring.js";
import { orNull } from "../errors.js";
import { readJson } from "../text.js";
import { type RecordedBase, readBase } from "./base.js";
import type { RecordedInput, RecordedMessage, RecordingHeader } from "./format.js";
import { decodeInput, headerSchema, ITEM, itemsIn, RECORDING_BOUNDS } from "./format.js";

export type RecordingOf = Readonly<{ folder: string; clusterId: string; replica: number }>;

export type RecordingPart =
  /** A run of the process begins. */
  | { readonly kind: "life"; readonly life: number; readonly header: RecordingHeader; readonly base: RecordedBase | NoBase }
  /** `number` starts at 1 in each run. */
  | { readonly kind: "input"; readonly life: number; readonly number: number; readonly recorded: RecordedInput }
  /** The rest of a segment is incomplete or damaged, or earlier inputs are missing. */
  | { readonly kind: "torn"; readonly life: number; readonly bytes: number }
  /** The header is damaged, so the segment's run is unknown. */
  | { readonly kind: "unreadable" };

/** If a run's base can't be read, the `base` field in the run's oldest remaining header tells why. */
const NO_BASE = { here: "damaged", earlier: "beginning-gone", "too-large": "base-too-large" } as const;
export type NoBase = (typeof NO_BASE)[RecordingHeader["base"]];

/** After a gap in a run's inputs, skips the rest of that run. Yields inputs even if the base is missing, because they can be evidence. */
export function* readRecording({ folder, clusterId, replica }: RecordingOf): Generator<RecordingPart> {
  let life: number | null = null;
  /** The number of inputs in this run so far. Null after a gap. */
  let inputs: number | null = null;
  for (const { path } of ringSegments(folder)) {
    // Replace a file that is too large with one invalid byte, so that it counts as unreadable.
    const bytes = orNull(() => (statSync(path).size > RECORDING_BOUNDS.totalBytesMax ? Buffer.from([0]) : readFileSync(path)));
    // The segment has just been deleted, or is still empty.
    if (bytes === null || bytes.length === 0) continue;
    const [first, ...items] = itemsIn(bytes);
    const header = first?.kind === ITEM.header ? readJson(headerSchema, first.body.toString()) : null;
    if (first === undefined || header === null) {
      yield { kind: "unreadable" };
      continue;
    }
    if (header.clusterId !== clusterId || header.replica !== replica) continue;
    const firstInput = items.findIndex(({ kind }) => kind === ITEM.input);
    const baseItems = items.splice(0, firstInput < 0 ? items.length : firstInput);
    let { end } = baseItems.at(-1) ?? first;
    if (header.life !== life) {
      life = header.life;
      inputs = header.inputsBefore;
      yield { kind: "life", life, header, base: readBase(baseItems) ?? NO_BASE[header.base] };
    }
    if (inputs !== header.inputsBefore) inputs = null;
    for (const item of items) {
      const recorded = item.kind === ITEM.input ? decodeInput(item.body) : null;
      if (recorded === null || inputs === null) break;
      end = item.end;
      inputs += 1;
      yield { kind: "input", life, number: inputs, recorded };
    }
    if (end < bytes.length) yield { kind: "torn", life, bytes: bytes.length - end };
  }
}

export function* recordedMessages(of: RecordingOf): Generator<RecordedMessage & { readonly at: number }> {
  for (const part of readRecording(of))
    if (part.kind === "input" && part.recorded.input.kind === "message") yield { at: part.recorded.at, ...part.recorded.input };
}
