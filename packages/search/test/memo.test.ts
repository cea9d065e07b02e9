import { expect } from "chai";
import { Memo } from "../src/targets/plain/memo.ts";

describe("the memory of hashes", () => {
  const values = () => [1, "1", null, [], {}, [1], { 0: 1 }, [[1], 2], [[1, 2]], { a: { b: 1 }, c: 2 }, { a: { b: 1, c: 2 } }];

  it("keeps one result for equal values, and tells all others apart", () => {
    const memo = new Memo();
    const places = [...values().keys()];
    expect(values().map((value, place) => memo.get(value, () => place))).to.deep.equal(places);
    expect(values().map((value) => memo.get(value, () => -1))).to.deep.equal(places);
  });
});
