import { expect } from "chai";
import { voteGapsIn } from "../src/simulated/gaps.ts";

describe("double votes of a program", () => {
  it("are listed as not tested unless it reports its votes", () => {
    const program = { declared: { tolerates: "lies" } } as Parameters<typeof voteGapsIn>[0];
    const gaps = (reportsVotes: boolean) => voteGapsIn(program, { runs: 1, heights: 1, lies: {}, different: null, reportsVotes });
    expect(gaps(false).join()).to.include("double votes");
    expect(gaps(true)).to.deep.equal([]);
  });
});
