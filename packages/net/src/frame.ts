import { clamp } from "@bft/core";

/** The header is the length of the frame's body, unsigned and big-endian. */
export const FRAME_HEADER_BYTES = 4;

const EMPTY = new Uint8Array(0);

export class FrameParser {
  /** A new value applies from the next frame on. */
  frameBytesMax: number;
  /**
   * The unread bytes are between `#start` and `#end`. Earlier bytes stay unchanged, because returned frames use them.
   */
  #buffer: Uint8Array = EMPTY;
  #start = 0;
  #end = 0;
  /** Size of the next frame with its header, or 0 while that is unknown. */
  #frameBytes = 0;

  constructor(frameBytesMax: number) {
    this.frameBytesMax = frameBytesMax;
  }

  get isEmpty(): boolean {
    return this.#start === this.#end;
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
   * The returned body can be a view of a pushed chunk, so copy what you keep.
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

interface Queued {
  readonly frame: Uint8Array;
  next: Queued | null;
}

/** A linked list, because removing the first item of a long array would move all other items. */
export class FrameQueue {
  #first: Queued | null = null;
  #last: Queued | null = null;
  bytes = 0;

  push(frame: Uint8Array): void {
    const queued = { frame, next: null };
    if (this.#last === null) this.#first = queued;
    else this.#last.next = queued;
    this.#last = queued;
    this.bytes += frame.length;
  }

  dropOldest(bytesMax: number): number {
    let dropped = 0;
    while (this.#first !== null && this.bytes > bytesMax) {
      this.#remove(this.#first);
      dropped++;
    }
    return dropped;
  }

  /** Removes as many of the oldest frames as fit into `bytesMax`, but at least one if there is any. */
  take(bytesMax: number): readonly Uint8Array[] {
    const frames: Uint8Array[] = [];
    let total = 0;
    while (this.#first !== null) {
      total += this.#first.frame.length;
      if (total > bytesMax && frames.length > 0) break;
      frames.push(this.#remove(this.#first));
    }
    return frames;
  }

  #remove({ frame, next }: Queued): Uint8Array {
    this.#first = next;
    if (next === null) this.#last = null;
    this.bytes -= frame.length;
    return frame;
  }
}

/**
 * The frames that wait for one replica. Clients decide how many requests a replica relays, so relayed requests leave
 * last and are dropped first. They never cost the place of a vote or a heartbeat.
 */
export class LinkQueue {
  readonly #own = new FrameQueue();
  readonly #relayed = new FrameQueue();

  get bytes(): number {
    return this.#own.bytes + this.#relayed.bytes;
  }

  push(frame: Uint8Array, isRelayedRequest = false): void {
    (isRelayedRequest ? this.#relayed : this.#own).push(frame);
  }

  dropOldest(bytesMax: number): number {
    return this.#relayed.dropOldest(bytesMax - this.#own.bytes) + this.#own.dropOldest(bytesMax);
  }

  take(bytesMax: number): readonly Uint8Array[] {
    return (this.#own.bytes > 0 ? this.#own : this.#relayed).take(bytesMax);
  }
}
