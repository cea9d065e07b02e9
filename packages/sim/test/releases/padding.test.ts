import { expect } from "chai";
import { recordCodec } from "../../../core/src/runtime/one-file/replica/messages.ts";
import { metersWithoutPadding } from "./padding.ts";

const MEGABYTE = 1 << 20;

function record({ kind = "valid", round = 0, voteBytes = MEGABYTE, batchBytes = 100, copies = 1 }): Uint8Array {
  const body = JSON.stringify({ memory: {}, told: [{ message: { kind, round } }] });
  const certificates = new Array(copies).fill({ name: "polka", payloads: [new Uint8Array(voteBytes)], votes: [] });
  return recordCodec.encode({ kind: "step", epoch: 0, body, batches: [new Uint8Array(batchBytes)], certificates });
}

function replica() {
  const state = { lastExecuted: 3, view: 0 };
  return { state, bytesOf: metersWithoutPadding()({ inspect: () => state }) };
}

describe("the bytes that count in the log of a replica with inherited padding", () => {
  it("leave out the padding once for each kind of message in a view", () => {
    const { state, bytesOf } = replica();
    for (const view of [0, 1]) {
      state.view = view;
      for (const kind of ["valid", "proposal"]) expect(bytesOf(record({ kind }))).to.be.below(2_000);
    }
  });

  it("include a second copy in the same view, even if the message differs", () => {
    const { bytesOf } = replica();
    bytesOf(record({}));
    expect(bytesOf(record({ round: 1 }))).to.be.above(MEGABYTE);
  });

  it("include a second copy in the same record", () => {
    expect(replica().bytesOf(record({ copies: 2 }))).to.be.above(MEGABYTE);
  });

  it("include a large batch", () => {
    const large = record({ voteBytes: 100, batchBytes: MEGABYTE });
    expect(replica().bytesOf(large)).to.equal(large.length);
  });
});
