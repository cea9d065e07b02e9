import type { Codec, MessageBase } from "@bft/core";
import { expect } from "chai";
import { withDecodeCache } from "../src/client-driver.ts";

describe("a codec with a decode cache", () => {
  const counting = () => {
    let read = 0;
    const codec: Codec<MessageBase> = {
      encode: () => Uint8Array.of(7),
      decode: (payload) => {
        read += 1;
        if (payload[0] === 0) return { ok: false, error: { code: "payload-bad-shape", detail: `${read}` } };
        return { ok: true, message: { kind: `${payload}` } };
      },
    };
    return { codec: withDecodeCache(codec), read: () => read };
  };

  it("decodes a repeated payload only once", () => {
    const { codec, read } = counting();
    const first = codec.decode(Uint8Array.of(1, 2));
    expect(codec.decode(Uint8Array.of(1, 2))).to.equal(first);
    expect(codec.decode(Uint8Array.of(1, 2))).to.equal(first);
    expect(read()).to.equal(1);
  });

  it("decodes every payload that differs from the previous one", () => {
    const { codec, read } = counting();
    const payloads = [[1, 2], [1, 3], [1], [1, 2, 3], [], [1, 2]];
    expect(payloads.map((bytes) => codec.decode(Uint8Array.from(bytes)))).to.deep.equal(
      payloads.map((bytes) => ({ ok: true, message: { kind: bytes.join() } })),
    );
    expect(read()).to.equal(payloads.length);
  });

  it("rejects an invalid payload every time", () => {
    const { codec } = counting();
    expect(codec.decode(Uint8Array.of(0)).ok).to.equal(false);
    expect(codec.decode(Uint8Array.of(0)).ok).to.equal(false);
    expect([...codec.encode({ kind: "any" })]).to.deep.equal([7]);
  });
});
