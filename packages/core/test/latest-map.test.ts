import { LatestMap } from "@bft/core";
import { expect } from "chai";

describe("a map with a maximum number of entries", () => {
  it("drops the oldest entry first", () => {
    const map = new LatestMap<string, number>(2);
    for (const [index, key] of ["a", "b", "c"].entries()) map.set(key, index);
    expect([...map]).to.deep.equal([
      ["b", 1],
      ["c", 2],
    ]);
  });

  it("treats an entry as new if it is set again", () => {
    const map = new LatestMap<string, number>(2);
    for (const key of ["a", "b", "a", "c"]) map.set(key, 0);
    expect([...map.keys()]).to.deep.equal(["a", "c"]);
  });

  it("remembers the highest key that it has dropped", () => {
    const map = new LatestMap<number, null>(1);
    expect(map.dropped).to.equal(null);
    for (const key of [5, 3, 7]) map.set(key, null);
    expect(map.dropped).to.equal(5);
  });
});
