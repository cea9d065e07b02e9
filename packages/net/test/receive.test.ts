import { encodeEnvelopeFrame, FRAME_HEADER_BYTES, portsOf } from "@bft/net";
import { expect } from "chai";
import { receive } from "../src/receive.ts";
import { client, replica, ToyKeys } from "./support/cluster.ts";
import { toyCodec, toySigned } from "./support/toy.ts";

describe("receiving a frame", () => {
  it("copies an attachment out of the input buffer", () => {
    const keys = new ToyKeys(1, 1);
    const { signature, payload } = toySigned(portsOf(keys.keyring(client(0))), client(0), { kind: "echo", n: 1 });
    for (const attachment of [null, new Uint8Array(0), new Uint8Array(5_000).fill(5)]) {
      const body = encodeEnvelopeFrame({ signer: client(0), signature, payload, attachment }).subarray(FRAME_HEADER_BYTES);
      const received = receive(body, client(0), { codec: toyCodec, keyring: keys.keyring(replica(0)), machine: {} }, null);
      body.fill(0xee);
      if (received.kind !== "message") throw new Error(`the frame was ${received.kind}: ${received.reason}`);
      expect(received.signed.attachment).to.deep.equal(attachment);
    }
  });
});
