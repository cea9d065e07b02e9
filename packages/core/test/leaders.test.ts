import { leaderAt, range, sum } from "@bft/core";
import { expect } from "chai";

const leadersOf = (stakes: number[] | undefined, turns: number) =>
  range(turns).map((turn) => leaderAt({ stakes, replicas: stakes?.length ?? 4 }, turn));

describe("the order of leaders", () => {
  it("is that of the ids, without stakes and with equal ones", () => {
    for (const stakes of [undefined, [7, 7, 7, 7]]) expect(leadersOf(stakes, 6)).to.deep.equal([0, 1, 2, 3, 0, 1]);
  });

  it("never changes, because stored blocks depend on it", () => {
    expect(leadersOf([4, 3, 2, 1], 14).join("")).to.equal("01021020310210");
  });

  it("gives each replica its share of the turns", () => {
    for (const stakes of [
      [4, 3, 2, 1],
      [1, 1_000, 1_000, 1, 1_000, 1_000],
      [9e14, 5e14, 1e14, 1],
    ]) {
      const leaders = leadersOf(stakes, 1_000);
      for (const [id, stake] of stakes.entries())
        expect(leaders.filter((each) => each === id).length).to.be.closeTo((1_000 * stake) / sum(stakes, Number), 3);
    }
  });

  it("doesn't bunch the turns of equal small stakes, whose timeouts would add up", () => {
    const leaders = leadersOf([100, 100, 100, 100, ...Array(10).fill(1)], 10_000);
    expect(leaders.map((id) => (id < 4 ? "L" : "s")).join(""))
      .to.contain("s")
      .and.not.contain("ss");
  });
});
