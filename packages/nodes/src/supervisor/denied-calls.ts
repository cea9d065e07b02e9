import { orNull } from "@bft/basics/errors";
import { sizeOfFile } from "@bft/basics/files";
import { HIDING_CALLS, linesOf, type TrackedDisk, tracesOf } from "../tracked-disk.ts";

const DENIED = new RegExp(`^\\d+ +(?:<\\.\\.\\. )?(${HIDING_CALLS.replaceAll(",", "|")})\\b`);

/**
 * Tracking makes some system calls fail, so a tracked node can fail by no fault of its own.
 * But many programs only try such a call, and then do without. A node has shown that once it has got a block after
 * the call.
 */
export class DeniedCalls {
  readonly #disk: TrackedDisk;
  #height: number | null = null;
  /** The size of each trace when the node was last seen at `#height`. */
  #sizes = new Map<string, number>();
  /** The node has got a block after all calls before these offsets. */
  #survived = new Map<string, number>();

  constructor(disk: TrackedDisk) {
    this.#disk = disk;
  }

  noteHeight(height: number | null): void {
    if (height === null) return;
    if (this.#height !== null && height > this.#height) this.#survived = this.#sizes;
    this.#height = height;
    this.#sizes = new Map(tracesOf(this.#disk).map((trace) => [trace, sizeOfFile(trace)]));
  }

  /** The name of a denied call that the node might need, or null. */
  latest(): string | null {
    for (const trace of tracesOf(this.#disk)) {
      const name = orNull(() => deniedIn(linesOf(trace, this.#survived.get(trace))));
      if (name !== null) return name;
    }
    return null;
  }
}

function deniedIn(lines: Iterable<string>): string | null {
  for (const line of lines) {
    const name = DENIED.exec(line)?.[1];
    if (name !== undefined) return name;
  }
  return null;
}
