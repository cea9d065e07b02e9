import { expect } from "chai";
import { Votes } from "../../src/checkers/votes.ts";
import { check, PARTIAL, votes } from "./support/trace.ts";

describe("the vote store", () => {
  it("limits the number of votes that a liar can add", () => {
    const made = new Votes(4);
    for (let index = 0; index < 1_000; index++)
      made.record({ kind: "commit", view: 0, seq: 1, digest: `D${index}` }, 3, [0], true);
    expect(made.ballots("commit", 0, 1)).to.have.length(64);
    for (let view = 0; view < 1_000; view++) made.record({ kind: "commit", view, seq: 1, digest: "D" }, 3, [0], true);
    expect(made.views(1).size).to.be.at.most(65);
    expect(made.crowded).to.equal(true);
    made.record({ kind: "commit", view: 5_000, seq: 1, digest: "D" }, 1, [0], false);
    expect(made.ballot("commit", 5_000, 1, "D")?.signers).to.deep.equal([1]);
  });

  it("drops a liar's votes for sequence numbers far beyond the window", () => {
    const far = Array.from({ length: 30_000 }, (_, index) => votes("commit", 3, 1_000_000 + index, "D"));
    const split = [[0, 1, 2].map((id) => votes("commit", id, 1, "A")), far, votes("prepare", 2, 1, "B", { view: 1 })];
    expect(check({ ...PARTIAL, liars: [3] }, ...split)).to.contain("carry-over: replica 2 sent a prepare for B");
  });
});
