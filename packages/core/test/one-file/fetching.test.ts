import { expect } from "chai";
import { Fetching } from "../../src/runtime/one-file/replica/fetching.ts";
import { batchNamed } from "../support/forge.ts";

describe("the batches that a protocol knows by their digests", () => {
  it("are searched for again only after a message with a batch, so that a long view change stays linear", () => {
    const [a, b] = [batchNamed("a"), batchNamed("b", 2)];
    const places: object[] = [{ batch: a }];
    let searches = 0;
    const fetching = new Fetching(() => {
      searches += 1;
      return places;
    });
    for (let seq = 1; seq <= 100; seq++) {
      fetching.note({ kind: "prepare", seq, digest: a.digest });
      expect([fetching.fetch(a.digest, null), fetching.fetch(b.digest, null)]).to.deep.equal([a, null]);
    }
    expect(searches).to.equal(1);
    places.push({ batch: b });
    fetching.note({ kind: "copy", block: { batch: b } });
    expect(fetching.fetch(b.digest, null)).to.equal(b);
  });
});
