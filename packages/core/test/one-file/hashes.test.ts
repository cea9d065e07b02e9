import { range } from "@bft/core";
import { expect } from "chai";
import { Hashes } from "../../src/runtime/one-file/replica/hashes.ts";
import { canonical } from "../../src/runtime/one-file/replica/values.ts";

/** How often `Hashes` computes a digest for these values. Each digest must be the right one. */
function computationsFor(values: readonly unknown[]): number {
  let count = 0;
  const hashes = new Hashes((value) => {
    count += 1;
    return canonical(value);
  });
  expect(values.map((value) => hashes.of(value))).to.deep.equal(values.map(canonical));
  return count;
}

describe("the digests that a replica keeps", () => {
  it("are computed once for equal small records, and tell similar ones apart", () => {
    const similar = () => [{}, { a: 1 }, { a: "1" }, { a: null }, { a: 1, b: 1 }, { a: "b" }, { b: "a" }];
    expect(computationsFor([...similar(), ...similar()])).to.equal(similar().length);
  });

  it("leave out nested, long and wide records", () => {
    const wide = Object.fromEntries(range(17).map((nth) => [`field${nth}`, nth]));
    for (const value of [{ a: [1] }, { a: "x".repeat(65) }, { ["x".repeat(65)]: 1 }, wide])
      expect(computationsFor([value, value])).to.equal(2);
  });

  it("are forgotten after a flood of other records", () => {
    const flood = range(5_000).map((height) => ({ height }));
    expect(computationsFor([...flood, { height: 0 }])).to.equal(flood.length + 1);
  });
});
