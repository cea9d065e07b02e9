import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { encodeFrame, FrameParser } from "@bft/net";
import { expect } from "chai";
import * as fc from "fast-check";
import { FrameQueue, LinkQueue } from "../src/frame.ts";

/** Feeds `chunks` to a parser one by one. Returns copies of all frames up to the first refusal. */
function parse(
  chunks: readonly Uint8Array[],
  frameBytesMax: number,
): { readonly frames: Uint8Array[]; readonly refused: boolean } {
  const parser = new FrameParser(frameBytesMax);
  const frames: Uint8Array[] = [];
  for (const chunk of chunks) {
    parser.push(chunk);
    for (let next = parser.next(); next !== null; next = parser.next()) {
      if (next === "frame-too-large") return { frames, refused: true };
      frames.push(new Uint8Array(next));
    }
  }
  return { frames, refused: false };
}

/** Cuts `bytes` at the given places. */
function cut(bytes: Uint8Array, places: readonly number[]): Uint8Array[] {
  const ends = [...places.map((place) => place % (bytes.length + 1)), bytes.length].sort((a, b) => a - b);
  return ends.map((end, i) => bytes.subarray(ends[i - 1] ?? 0, end));
}

const concat = (parts: readonly Uint8Array[]): Uint8Array => new Uint8Array(Buffer.concat(parts));

describe("FrameParser", () => {
  it("returns the same frames no matter how the stream is split", async () => {
    const bodies = fc.array(fc.uint8Array({ maxLength: 200 }), { maxLength: 8 });
    await fc.assert(
      fc.property(bodies, fc.array(fc.nat(), { maxLength: 30 }), (frames, places) => {
        const stream = concat(frames.map(encodeFrame));
        expect(parse(cut(stream, places), 200)).to.deep.equal({ frames, refused: false });
      }),
    );
  });

  it("returns frames that arrive one byte at a time", () => {
    const frames = [new Uint8Array(0), new Uint8Array(10_000).fill(7), Uint8Array.of(1)];
    const stream = concat(frames.map(encodeFrame));
    const bytes = Array.from(stream, (byte) => Uint8Array.of(byte));
    expect(parse(bytes, 10_000)).to.deep.equal({ frames, refused: false });
  });

  it("rejects a frame that exceeds the maximum size", () => {
    const first = Uint8Array.of(1, 2, 3);
    expect(parse([concat([encodeFrame(first), encodeFrame(new Uint8Array(16))])], 16).refused).to.equal(false);
    expect(parse([concat([encodeFrame(first), encodeFrame(new Uint8Array(17))])], 16)).to.deep.equal({
      frames: [first],
      refused: true,
    });
  });

  it("rejects a 4 GiB frame as soon as its header arrives", () => {
    const parser = new FrameParser(1 << 20);
    parser.push(Uint8Array.of(255, 255, 255, 255));
    expect(parser.next()).to.equal("frame-too-large");
    parser.push(encodeFrame(Uint8Array.of(1)));
    expect(parser.next()).to.equal("frame-too-large");
  });

  it("allocates no memory for bytes that are announced but not received", () => {
    const announced = 1 << 30;
    const parsers = Array.from({ length: 100 }, () => new FrameParser(announced));
    const before = process.memoryUsage().arrayBuffers;
    for (const parser of parsers) {
      parser.push(Uint8Array.of(0x40, 0, 0, 0, 1));
      expect(parser.next()).to.equal(null);
    }
    expect(process.memoryUsage().arrayBuffers - before).to.be.below(8 << 20);
  });

  it("assembles a large frame from small chunks in linear time", () => {
    const parser = new FrameParser(32 << 20);
    const chunk = new Uint8Array(1024);
    const header = new Uint8Array(4);
    new DataView(header.buffer).setUint32(0, 32 << 20);
    parser.push(header);
    const start = process.cpuUsage();
    for (let sent = 0; sent < 32 << 20; sent += chunk.length) {
      parser.push(chunk);
      if (sent + chunk.length < 32 << 20 && parser.next() !== null) expect.fail("a frame came early");
    }
    expect(parser.next()).to.have.length(32 << 20);
    const { user, system } = process.cpuUsage(start);
    // Quadratic copying would move half a terabyte.
    expect((user + system) / 1000).to.be.below(5_000);
  });

  it("applies a new size limit to the next frame", () => {
    const parser = new FrameParser(4);
    parser.push(concat([encodeFrame(new Uint8Array(4)), encodeFrame(new Uint8Array(9))]));
    expect(parser.next()).to.have.length(4);
    parser.frameBytesMax = 9;
    expect(parser.next()).to.have.length(9);
  });
});

describe("FrameQueue", () => {
  it("keeps no frame in memory that it has returned or dropped", async () => {
    const queue = new FrameQueue();
    const pushed = Array.from({ length: 10 }, () => {
      const frame = new Uint8Array(8);
      queue.push(frame);
      return new WeakRef(frame);
    });
    expect(queue.take(40).length).to.equal(5);
    expect(queue.dropOldest(8)).to.equal(4);
    await setImmediate();
    setFlagsFromString("--expose-gc");
    (runInNewContext("gc") as () => void)();
    setFlagsFromString("--no-expose-gc");
    expect(pushed.filter((frame) => frame.deref() !== undefined)).to.have.length(1);
    expect(queue.take(8).length).to.equal(1);
  });
});

describe("the queue of a link", () => {
  it("drops relayed requests before any vote, and sends them last", () => {
    const queue = new LinkQueue();
    const [vote, older, newer, heartbeat] = [1, 2, 3, 4].map((mark) => new Uint8Array(10).fill(mark));
    queue.push(vote);
    queue.push(older, true);
    queue.push(newer, true);
    queue.push(heartbeat);
    expect(queue.dropOldest(30)).to.equal(1);
    expect([...queue.take(100), ...queue.take(100)]).to.deep.equal([vote, heartbeat, newer]);
  });
});
