import { expect } from "chai";
import { batchesIn } from "../../src/protocols/pbft/describe.js";
import { batchNamed, prePrepareOf } from "../support/forge.js";

const [genuine, other] = [batchNamed("a"), batchNamed("b")];
const ports = { hash: (bytes) => [genuine, other].find((batch) => Buffer.compare(batch.bytes, bytes) === 0).digest };

describe("the batch that a trace names for a pre-prepare", () => {
  const proposal = prePrepareOf(0, 1, genuine);

  it("is the attached one", () => {
    expect(batchesIn(proposal, ports).map(({ digest }) => digest)).to.deep.equal([genuine.digest]);
  });

  it("is none if the attachment has another digest", () => {
    expect(batchesIn({ ...proposal, attachment: other.bytes }, ports)).to.deep.equal([]);
  });
});
