import { expect } from "chai";
import { type Hold, Holds } from "../../src/plan/holds.ts";

const LOST = Number.POSITIVE_INFINITY;

/** What happens to commits from replica 0 to replica 1 in these rounds of height 5. */
function fates(hold: Partial<Hold>, rounds: readonly number[]): readonly number[] {
  const holds = new Holds();
  holds.add({ kind: "hold", height: 5, attempt: 2, message: "commit", from: [0], to: [1], ...hold });
  return rounds.map((round) => holds.msFor(0, 1, { height: 5, round, type: "commit" }));
}

describe("a fault that belongs to a round", () => {
  it("counts attempts from the first round of the height, whatever its number is", () => {
    expect(fates({}, [0, 1, 2])).to.deep.equal([0, LOST, 0]);
    expect(fates({ ms: 30, message: "everything" }, [17, 18, 19])).to.deep.equal([0, 30, 0]);
  });

  it("spares other heights, types and links", () => {
    for (const other of [{ height: 4 }, { message: "prepare" }, { to: [2] }, { from: [2] }])
      expect(fates(other, [0, 1])).to.deep.equal([0, 0]);
  });

  it("lets the third repetition pass, unless it goes onward", () => {
    expect(fates({}, [0, 1, 1, 1])).to.deep.equal([0, LOST, LOST, 0]);
    expect(fates({ onward: true }, [0, 1, 1, 1, 9])).to.deep.equal([0, LOST, LOST, LOST, LOST]);
  });
});
