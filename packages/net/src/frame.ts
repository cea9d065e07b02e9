import { clamp } from "@bft/core";

/** The header is the length of the frame's body, unsigned and big-endian. */
export const FRAME_HEADER_BYTES = 4;

const EMPTY = new Uint8Array(0);

export class FrameParser {
  /** A new value applies from the next frame on. */
  frameBytesMax: number;
  /** The unread bytes are between `#start` and `#end`. Earlier bytes stay unchanged, because returned frames use them. */
  #buffer: Uint8Array = EMPTY;
  #start = 0;
  #end = 0;
  /** Size of the next frame with its header, or 0 while that is unknown. */
  #frameBytes = 0;

  constructor(frameBytesMax: number) {
    this.frameBytesMax = frameBytesMax;
  }

  /** Don't modify `chunk` afterwards, because returned frames can share its memory. */
  push(chunk: Uint8Array): void {
    const rest = this.#buffer.subarray(this.#start, this.#end);
    const size = rest.length + chunk.length;
    if (rest.length === 0) {
      this.#buffer = chunk;
      this.#start = 0;
    } else if (this.#end + chunk.length <= this.#buffer.length) {
      this.#buffer.set(chunk, this.#end);
    } else {
      // Don't allocate the whole frame in advance, because a peer can announce a large frame and never send it.
      this.#buffer = new Uint8Array(clamp(2 * size, size, this.#frameBytes));
      this.#buffer.set(rest);
      this.#buffer.set(chunk, rest.length);
      this.#start = 0;
    }
    this.#end = this.#start + size;
  }

  /**
   * Returns the next body, or null if it hasn't arrived yet. The body can be a view of a pushed chunk, so copy what you keep.
   * After `frame-too-large`, close the connection, because the following frame can't be found.
   */
  next(): Uint8Array | "frame-too-large" | null {
    const arrived = this.#end - this.#start;
    // An idle connection must not keep its last frame in memory.
    if (arrived === 0) this.#buffer = EMPTY;
    if (arrived < FRAME_HEADER_BYTES) return null;
    const bodyBytes = new DataView(this.#buffer.buffer, this.#buffer.byteOffset + this.#start).getUint32(0);
    if (bodyBytes > this.frameBytesMax) return "frame-too-large";
    this.#frameBytes = FRAME_HEADER_BYTES + bodyBytes;
    if (arrived < this.#frameBytes) return null;
    const body = this.#buffer.subarray(this.#start + FRAME_HEADER_BYTES, this.#start + this.#frameBytes);
    this.#start += this.#frameBytes;
    this.#frameBytes = 0;
    return body;
  }
}

export function encodeFrame(body: Uint8Array): Uint8Array {
  const frame = new Uint8Array(FRAME_HEADER_BYTES + body.length);
  new DataView(frame.buffer).setUint32(0, body.length);
  frame.set(body, FRAME_HEADER_BYTES);
  return frame;
}

/** Sent frames are removed in groups, because each removal moves all remaining frames. */
const REMOVED_TOGETHER = 1024;

export class FrameQueue {
  #frames: Uint8Array[] = [];
  #first = 0;
  bytes = 0;

  push(frame: Uint8Array): void {
    this.#frames.push(frame);
    this.bytes += frame.length;
  }

  /** Returns how many frames it dropped. */
  dropOldest(bytesMax: number): number {
    let dropped = 0;
    while (this.bytes > bytesMax && this.#shift() !== null) dropped++;
    return dropped;
  }

  /** Joins as many of the oldest frames as fit into `bytesMax`, but at least one. `finish` must keep a frame's length. */
  take(bytesMax: number, finish = (frame: Uint8Array) => frame): Readonly<{ bytes: Uint8Array; frames: number }> | null {
    const first = this.#shift();
    if (first === null) return null;
    const run = [finish(first)];
    let total = first.length;
    while (total + (this.#frames[this.#first]?.length ?? Number.POSITIVE_INFINITY) <= bytesMax) {
      const next = this.#shift() ?? EMPTY;
      run.push(finish(next));
      total += next.length;
    }
    return { bytes: run.length === 1 ? (run[0] as Uint8Array) : Buffer.concat(run, total), frames: run.length };
  }

  #shift(): Uint8Array | null {
    const frame = this.#frames[this.#first];
    if (frame === undefined) return null;
    // Free the frame's memory.
    this.#frames[this.#first++] = EMPTY;
    this.bytes -= frame.length;
    if (this.#first >= REMOVED_TOGETHER && 2 * this.#first >= this.#frames.length) {
      this.#frames.splice(0, this.#first);
      this.#first = 0;
    }
    return frame;
  }
}
