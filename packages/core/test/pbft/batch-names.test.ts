import { expect } from "chai";
import { batchesIn } from "../../src/protocols/pbft/describe.ts";
import { batchNamed, prePrepareOf } from "../support/forge.ts";

const [genuine, other] = [batchNamed("a"), batchNamed("b")];
const ports = { hash: (bytes) => [genuine, other].find((batch) => Buffer.compare(batch.bytes, bytes) === 0).digest };

describe("the batch that a trace names for a pre-prepare", () => {
  const proposal = prePrepareOf(0, 1, genuine);

  it("is the attached one", () => {
    expect(batchesIn(proposal, ports).map(({ digest }) => digest)).to.deep.equal([genuine.digest]);
  });

  it("is unproven if the attachment has another digest", () => {
    const proofs = (signed) => batchesIn(signed, ports).map(({ isUnproven }) => isUnproven);
    expect(proofs(proposal)).to.deep.equal([undefined]);
    expect(proofs({ ...proposal, attachment: other.bytes })).to.deep.equal([true]);
  });
});
