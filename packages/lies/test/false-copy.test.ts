import { Random } from "@bft/basics/random";
import { type Digest, MerkleStore, rootDigest, type SeqNum } from "@bft/core";
import { expect } from "chai";
import { sha256 } from "../src/base/sha256.ts";
import { falseCopy } from "../src/false-copy.ts";

describe("a liar that gives new replicas a copy of the state", () => {
  it("changes the data or the sessions of clients, or claims another sequence number", () => {
    const tree = new MerkleStore();
    for (const [key, value] of Object.entries({ "c/0": "[null,0]", "s/x": "1", "s/y": "2" })) tree.put(key, value);
    const hash = (bytes: Uint8Array) => sha256(bytes) as Digest;
    const truth = tree.snapshot();
    const start = { seq: 20 as SeqNum, stateDigest: rootDigest(truth, hash) };
    const random = new Random(1);
    const copies = Array.from({ length: 50 }, () => falseCopy(truth, start, random));
    const isFalse = copies.map((copy) => copy?.seq !== 20 || rootDigest(copy.root, hash) !== start.stateDigest);
    expect(isFalse.filter(Boolean).length).to.be.at.least(40);
    for (const key of ["c/0", "s/x"]) {
      const values = copies.map((copy) => new MerkleStore(copy?.root ?? null).get(key));
      expect(new Set(values).size, key).to.be.greaterThan(1);
    }
  });
});
