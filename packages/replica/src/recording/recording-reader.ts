import { readFileSync, statSync } from "node:fs";
import { ringSegments } from "../disk/ring.js";
import { orNull } from "../errors.js";
import { readJson } from "../text.js";
import { type RecordedBase, readBase } from "./base.js";
import {
  decodeInput,
  headerSchema,
  ITEM,
  itemAt,
  RECORDING_BOUNDS,
  type RecordedInput,
  type RecordedMessage,
  type RecordingHeader,
} from "./format.js";

export type RecordingOf = Readonly<{ folder: string; clusterId: string; replica: number }>;

export type RecordingPart =
  /** A run of the process begins. If `base` is null, the run can't be replayed, and `missing` gives the reason. */
  | ({ readonly kind: "life"; readonly life: number; readonly header: RecordingHeader } & (
      | { readonly base: RecordedBase; readonly missing: null }
      | { readonly base: null; readonly missing: "deleted" | "too-large" | "damaged" }
    ))
  /** `number` starts at 1 in each run. */
  | { readonly kind: "input"; readonly life: number; readonly number: number; readonly recorded: RecordedInput }
  /** The rest of this segment can't be used. Either it is incomplete or damaged, or earlier inputs of this run are missing. */
  | { readonly kind: "torn"; readonly life: number; readonly segment: number; readonly bytes: number }
  /** The beginning of this segment is damaged, so we don't know which run the segment belongs to. */
  | { readonly kind: "unreadable"; readonly segment: number };

/** Skips the rest of a damaged run, and continues with the next run. */
export function* readRecording({ folder, clusterId, replica }: RecordingOf): Generator<RecordingPart> {
  let life: number | null = null;
  /** Number of inputs in this run up to this point. Null after a gap in the inputs. */
  let inputs: number | null = null;
  for (const { number: segment, path } of ringSegments(folder)) {
    const bytes = segmentBytes(path);
    // Skip a segment that has just been deleted, or that is still empty.
    if (bytes === null || bytes.length === 0) continue;
    const first = itemAt(bytes, 0);
    const header = first?.kind === ITEM.header ? readJson(headerSchema, first.body.toString()) : null;
    if (first === null || header === null) {
      yield { kind: "unreadable", segment };
      continue;
    }
    if (header.clusterId !== clusterId || header.replica !== replica) continue;
    let at = first.next;
    if (header.life !== life) {
      life = header.life;
      const begun = beginLife(header, bytes, at);
      at = begun.at;
      inputs = header.inputsBefore;
      yield begun.part;
    }
    // Some inputs before this segment are missing.
    if (inputs !== header.inputsBefore) inputs = null;
    for (let item = itemAt(bytes, at); item !== null && inputs !== null; item = itemAt(bytes, at)) {
      const recorded = item.kind === ITEM.input ? decodeInput(item.body) : null;
      if (recorded === null) break;
      at = item.next;
      inputs += 1;
      yield { kind: "input", life, number: inputs, recorded };
    }
    if (at < bytes.length) yield { kind: "torn", life, segment, bytes: bytes.length - at };
  }
}

/** The replica has already checked the signatures. */
export function* recordedMessages(of: RecordingOf): Generator<RecordedMessage & { readonly at: number }> {
  for (const part of readRecording(of))
    if (part.kind === "input" && part.recorded.input.kind === "message") yield { at: part.recorded.at, ...part.recorded.input };
}

/** Only the first segment of a run can contain a base, right after its header. That segment might have been deleted. */
function beginLife(
  header: RecordingHeader,
  bytes: Buffer,
  from: number,
): { readonly part: Extract<RecordingPart, { kind: "life" }>; readonly at: number } {
  const life = { kind: "life", life: header.life, header } as const;
  if (header.base !== "here")
    return { part: { ...life, base: null, missing: header.base === "earlier" ? "deleted" : "too-large" }, at: from };
  const read = readBase(bytes, from);
  if (read !== null) return { part: { ...life, base: read.base, missing: null }, at: read.next };
  // The base is damaged, but the messages after it are still useful as evidence. If possible, skip the items of the base to reach
  // these messages.
  let at = from;
  for (let item = itemAt(bytes, at); item !== null && item.kind !== ITEM.input; item = itemAt(bytes, at)) at = item.next;
  return { part: { ...life, base: null, missing: "damaged" }, at };
}

/**
 * Returns null if the segment has just been deleted. If the file is too large, returns one invalid byte, so that the segment
 * counts as unreadable.
 */
function segmentBytes(path: string): Buffer | null {
  return orNull(() => (statSync(path).size > RECORDING_BOUNDS.totalBytesMax ? Buffer.from([0]) : readFileSync(path)));
}
