import { readFileSync, statSync } from "node:fs";
import { natural, readJson } from "@bft/basics/decode";
import { orNull } from "@bft/basics/errors";
import { type Effect, type Entry, type Input, type ReplicaConfig, type SavedState, treeOf } from "@bft/core";
import * as v from "valibot";
import { bootId, traceNow } from "../disk/host-clock.ts";
import { type RingBounds, RingWriter, ringSegments } from "../disk/ring.ts";
import { entryGroups, isLonger } from "../disk/state-file.ts";
import {
  decodeInput,
  encodeInput,
  encodeItem,
  ITEM,
  type Item,
  inputBytesMax,
  itemsIn,
  jsonItem,
  RECORDING_BOUNDS,
  type RecordedInput,
  type RecordedMessage,
} from "./format.ts";

const RECORDING_VERSION = 2;

/** The first item of each segment. */
const headerSchema = v.object({
  version: v.literal(RECORDING_VERSION),
  clusterId: v.string(),
  replica: natural,
  protocol: v.string(),
  /** Times from different boots can't be compared. */
  boot: v.nullable(v.string()),
  /** Identifies a run of the process by the number of its first segment. */
  life: natural,
  /** Which segment has the run's `RecordedBase`. */
  base: v.picklist(["here", "earlier", "too-large"]),
  /** Number of this run's inputs in earlier segments. */
  inputsBefore: natural,
});
export type RecordingHeader = v.InferOutput<typeof headerSchema>;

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

/**
 * After a gap in a run's inputs, skips the rest of that run.
 * Yields inputs even if the base is missing, because they can be evidence.
 */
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

const BASE_SHARE = 0.5;

export interface RecordingOptions extends RecordingOf {
  readonly protocol: string;
  readonly base: RecordedBase;
  readonly bounds?: RingBounds;
  readonly onStopped: (error: unknown) => void;
}

/** Records every input, and a checksum of each effect, for `bft replay`. */
export class RecordingWriter extends RingWriter {
  readonly #run: { life: number; inputs: number };

  constructor({ folder, clusterId, replica, protocol, base, bounds = RECORDING_BOUNDS, onStopped }: RecordingOptions) {
    const run = { life: 0, inputs: 0, isBaseTooLarge: false };
    let unwritten: RecordedBase | null = base;
    super({
      folder,
      extension: "rec",
      bounds,
      header: (segment, isFirst) => {
        if (isFirst) run.life = segment;
        const items = unwritten === null ? [] : encodeBase(unwritten, bounds.totalBytesMax * BASE_SHARE);
        // Drop this reference, or the state with which the replica started would stay in memory.
        unwritten = null;
        if (items === null) run.isBaseTooLarge = true;
        const header: RecordingHeader = {
          version: RECORDING_VERSION,
          clusterId,
          replica,
          protocol,
          boot: bootId(),
          life: run.life,
          base: run.isBaseTooLarge ? "too-large" : isFirst ? "here" : "earlier",
          inputsBefore: run.inputs,
        };
        return [jsonItem(ITEM.header, header), ...(items ?? [])];
      },
      onStopped,
    });
    this.#run = run;
  }

  /** Call this for every input, in order. `honest` has the machine's effects, before any lie changes them. */
  add(input: Input, honest: readonly Effect[], isRoutine = false): void {
    const now = traceNow();
    const bytesMax = inputBytesMax(input, honest);
    const write = () => {
      this.write(bytesMax, (buffer, at) => encodeInput(buffer, at, now, input, honest));
      this.#run.inputs += 1;
    };
    this.later(bytesMax, write, isRoutine);
  }
}

/** What a replica started with: its configuration, and what it read from its disk. */
export type RecordedBase = Readonly<{ config: ReplicaConfig; saved: SavedState }>;

const baseSchema = v.object({
  /** Only the types are checked here. The replica's constructor checks the values. */
  config: v.record(
    v.string(),
    v.union([natural, v.boolean(), v.array(natural), v.object({ seq: natural, stateDigest: v.string() })]),
  ),
  lost: v.boolean(),
  powerFailed: v.optional(v.boolean(), false),
  /** Missing in recordings of earlier releases. */
  session: v.optional(natural),
  /** The sequence number of the state in the next items. Null for the initial state. */
  stateSeq: v.nullable(natural),
});
const entriesSchema = v.array(v.tuple([v.string(), v.string()]));

function encodeBase(base: RecordedBase, bytesMax: number): Buffer[] | null {
  // Check the size first, because encoding a large state is slow.
  if (isLonger(base.saved.state?.root ?? null, bytesMax)) return null;
  const items: Buffer[] = [];
  let bytes = 0;
  for (const item of itemsOf(base)) {
    items.push(item);
    bytes += item.length;
    if (bytes > bytesMax) return null;
  }
  return items;
}

function* itemsOf({ config, saved: { state, records, lost, powerFailed, session } }: RecordedBase): Generator<Buffer> {
  yield jsonItem(ITEM.base, { config, lost, powerFailed, session, stateSeq: state?.seq ?? null });
  for (const entries of entryGroups(state?.root ?? null)) yield jsonItem(ITEM.entries, entries);
  for (const record of records) yield encodeItem(ITEM.record, record);
  yield encodeItem(ITEM.baseEnd, new Uint8Array());
}

function readBase([first, ...items]: readonly Item[]): RecordedBase | null {
  const head = first?.kind === ITEM.base ? readJson(baseSchema, first.body.toString()) : null;
  if (head === null || items.pop()?.kind !== ITEM.baseEnd) return null;
  const groups: Entry[][] = [];
  const records: Uint8Array[] = [];
  for (const { kind, body } of items) {
    const entries = kind === ITEM.entries ? readJson(entriesSchema, body.toString()) : null;
    if (entries !== null) groups.push(entries);
    else if (kind === ITEM.record) records.push(body);
    else return null;
  }
  const { config, stateSeq, ...saved } = head;
  const state = stateSeq === null ? null : { seq: stateSeq, root: treeOf(groups.flat()) };
  return { config, saved: { ...saved, state, records } } as unknown as RecordedBase;
}
