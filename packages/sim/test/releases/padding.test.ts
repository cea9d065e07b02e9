import { expect } from "chai";
import { recordCodec } from "../../../core/src/runtime/one-file/replica/messages.js";
import { meterWithoutPadding } from "./padding.js";

const MEGABYTE = 1 << 20;

function record({ body = "{}", voteBytes = 100, batchBytes = 100 }): Uint8Array {
  const certificates = [{ name: "polka", payloads: [new Uint8Array(voteBytes)], votes: [] }];
  return recordCodec.encode({ kind: "step", epoch: 0, body, batches: [new Uint8Array(batchBytes)], certificates });
}

describe("the bytes that count in the log of a replica with inherited padding", () => {
  it("leave out the padding of a vote in each new record", () => {
    const bytesOf = meterWithoutPadding(MEGABYTE);
    for (const body of ["valid", "proposal"]) expect(bytesOf(record({ body, voteBytes: MEGABYTE }))).to.be.below(2_000);
  });

  it("include a record that is written again", () => {
    const bytesOf = meterWithoutPadding(MEGABYTE);
    const padded = record({ voteBytes: MEGABYTE });
    bytesOf(padded);
    expect(bytesOf(padded)).to.equal(padded.length);
  });

  it("include padding beyond what was inherited", () => {
    const padded = record({ voteBytes: 2 * MEGABYTE });
    expect(meterWithoutPadding(MEGABYTE)(padded)).to.equal(padded.length - MEGABYTE);
  });

  it("include everything else that is large", () => {
    const large = record({ body: "x".repeat(MEGABYTE), batchBytes: MEGABYTE });
    expect(meterWithoutPadding(MEGABYTE)(large)).to.equal(large.length);
  });
});
