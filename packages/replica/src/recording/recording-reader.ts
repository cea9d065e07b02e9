import { readFileSync, statSync } from "node:fs";
import { ringSegments } from "../disk/ring.js";
import { orNull } from "../errors.js";
import { readJson } from "../text.js";
import { type RecordedBase, readBase } from "./base.js";
import type { RecordedInput, RecordedMessage, RecordingHeader } from "./format.js";
import { decodeInput, headerSchema, ITEM, itemAt, RECORDING_BOUNDS } from "./format.js";

export type RecordingOf = Readonly<{ folder: string; clusterId: string; replica: number }>;

export type RecordingPart =
  /** A run of the process begins. `base` can be the reason why the run can't be replayed. */
  | { readonly kind: "life"; readonly life: number; readonly header: RecordingHeader; readonly base: RecordedBase | NoBase }
  /** `number` starts at 1 in each run. */
  | { readonly kind: "input"; readonly life: number; readonly number: number; readonly recorded: RecordedInput }
  /** The rest of a segment is incomplete or damaged, or earlier inputs are missing. */
  | { readonly kind: "torn"; readonly life: number; readonly bytes: number }
  /** The header is damaged, so the segment's run is unknown. */
  | { readonly kind: "unreadable" };

export type NoBase = "beginning-gone" | "base-too-large" | "damaged";

/** Skips the rest of a damaged run, and continues with the next run. */
export function* readRecording({ folder, clusterId, replica }: RecordingOf): Generator<RecordingPart> {
  let life: number | null = null;
  /** The number of inputs in this run so far. Null after a gap. */
  let inputs: number | null = null;
  for (const { path } of ringSegments(folder)) {
    // One invalid byte stands for a file that is too large.
    const bytes = orNull(() => (statSync(path).size > RECORDING_BOUNDS.totalBytesMax ? Buffer.from([0]) : readFileSync(path)));
    // The segment has just been deleted, or is still empty.
    if (bytes === null || bytes.length === 0) continue;
    const first = itemAt(bytes, 0);
    const header = first?.kind === ITEM.header ? readJson(headerSchema, first.body.toString()) : null;
    if (first === null || header === null) {
      yield { kind: "unreadable" };
      continue;
    }
    if (header.clusterId !== clusterId || header.replica !== replica) continue;
    let at = first.next;
    if (header.life !== life) {
      life = header.life;
      const { base, next } = baseOf(header, bytes, at);
      at = next;
      inputs = header.inputsBefore;
      yield { kind: "life", life, header, base };
    }
    if (inputs !== header.inputsBefore) inputs = null;
    for (let item = itemAt(bytes, at); item !== null && inputs !== null; item = itemAt(bytes, at)) {
      const recorded = item.kind === ITEM.input ? decodeInput(item.body) : null;
      if (recorded === null) break;
      at = item.next;
      inputs += 1;
      yield { kind: "input", life, number: inputs, recorded };
    }
    if (at < bytes.length) yield { kind: "torn", life, bytes: bytes.length - at };
  }
}

/** The replica has already checked the signatures. */
export function* recordedMessages(of: RecordingOf): Generator<RecordedMessage & { readonly at: number }> {
  for (const part of readRecording(of))
    if (part.kind === "input" && part.recorded.input.kind === "message") yield { at: part.recorded.at, ...part.recorded.input };
}

function baseOf(header: RecordingHeader, bytes: Buffer, from: number): Readonly<{ base: RecordedBase | NoBase; next: number }> {
  if (header.base !== "here") return { base: header.base === "earlier" ? "beginning-gone" : "base-too-large", next: from };
  const read = readBase(bytes, from);
  if (read !== null) return read;
  // Skip the damaged base, because the messages after it are still useful as evidence.
  let next = from;
  for (let item = itemAt(bytes, next); item !== null && item.kind !== ITEM.input; item = itemAt(bytes, next)) next = item.next;
  return { base: "damaged", next };
}
