import type { Effect, Input, MessageBase } from "@bft/core";
import { bootId, traceNow } from "../disk/machine-clock.js";
import { type RingBounds, RingWriter } from "../disk/ring.js";
import { encodeBase, type RecordedBase } from "./base.js";
import {
  encodeInput,
  ITEM,
  inputBytesMax,
  jsonItem,
  RECORDING_BOUNDS,
  RECORDING_VERSION,
  type RecordingHeader,
} from "./format.js";
import type { RecordingOf } from "./recording-reader.js";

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
  add(input: Input<MessageBase>, honest: readonly Effect<MessageBase>[]): void {
    const now = traceNow();
    const bytesMax = inputBytesMax(input, honest);
    this.later(bytesMax, () => {
      this.write(bytesMax, (buffer, at) => encodeInput(buffer, at, now, input, honest));
      this.#run.inputs += 1;
    });
  }
}
