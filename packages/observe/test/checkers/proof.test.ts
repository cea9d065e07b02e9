import { expect } from "chai";
import {
  attests,
  check,
  committed,
  crashes,
  executes,
  FACTS,
  installs,
  PARTIAL,
  starts,
  status,
  takesForStable,
  votes,
} from "./support/trace.ts";

describe("the proof checker", () => {
  const prepare = (id: number, to?: number[]) => votes("prepare", id, 1, "A", to === undefined ? {} : { to });
  const proposal = votes("pre-prepare", 0, 1, "A");

  it("accepts an execution that follows a quorum of commits", () => {
    expect(
      check(
        FACTS,
        [0, 1, 2, 3].map((id) => starts(id)),
        committed(1, "A"),
        executes(0, 1, "A"),
        status(0),
      ),
    ).to.equal("holds");
  });

  it("reports a commit for a batch that no quorum has prepared (§4.2)", () => {
    expect(check(FACTS, proposal, prepare(1), votes("commit", 1, 1, "A"))).to.equal(
      "proof: replica 1 sent a commit for A in view 0 at sequence number 1, but it had only the votes of {0,1}, and a quorum is 3.",
    );
  });

  it("judges a replica's commit only by the votes that this replica cast or received", () => {
    expect(check(FACTS, proposal, prepare(2, [0, 3]), prepare(1), votes("commit", 1, 1, "A"))).to.contain(
      "only the votes of {0,1}",
    );
    expect(check(FACTS, proposal, prepare(2, [1]), votes("commit", 1, 1, "A"))).to.equal("holds");
  });

  it("does not count a prepare from the primary as a second vote", () => {
    const trace = [proposal, prepare(0), votes("commit", 1, 1, "A")];
    expect(check({ ...FACTS, liars: [0] }, ...trace)).to.contain("it had only the votes of {0,1}");
  });

  it("reports a commit without the primary's pre-prepare, unless the primary is a liar", () => {
    const trace = [prepare(1), prepare(2), prepare(3), votes("commit", 1, 1, "A")];
    expect(check(FACTS, ...trace)).to.contain("and no pre-prepare from replica 0, and a quorum is 3.");
    expect(check(FACTS, votes("pre-prepare", 0, 1, "A", { to: [2] }), ...trace)).to.contain("no pre-prepare from replica 0");
  });

  it("reports an execution without a quorum of commits", () => {
    const trace = [proposal, [1, 2, 3].map((id) => prepare(id)), [0, 1].map((id) => votes("commit", id, 1, "A"))];
    expect(check(FACTS, ...trace, executes(1, 1, "A"), status(1))).to.equal(
      "proof: replica 1 executed A at sequence number 1, but only {0,1} can have committed it in view 0, and a quorum is 3.",
    );
    expect(check(FACTS, ...trace, executes(3, 1, "A"), status(3))).to.equal("holds");
    expect(check({ ...FACTS, liars: [2] }, ...trace, executes(1, 1, "A"), status(1))).to.equal("holds");
  });

  it("assumes that a restarted replica had voted to commit the batches it had executed", () => {
    const trace = [proposal, [1, 2, 3].map((id) => prepare(id)), [0, 1].map((id) => votes("commit", id, 1, "A"))];
    const again = [crashes(3), starts(3, { lastExecuted: 1 })];
    expect(check(FACTS, ...trace, again, executes(1, 1, "A"), status(1))).to.equal("holds");
  });

  it("reports a checkpoint with too few signatures (§4.3)", () => {
    const two = [attests(0, 2, "S"), attests(1, 2, "S")];
    expect(check(FACTS, two, takesForStable(1, 2, "S"), status(1))).to.equal(
      "proof: replica 1 has a stable checkpoint with the state S at sequence number 2, but only {0,1} can have signed it, and a quorum is 3.",
    );
    expect(check(FACTS, two.slice(1), installs(3, 2, "S"), status(3))).to.equal(
      "proof: replica 3 installed the state S at sequence number 2, but only {1,3} can have signed it, and a quorum is 3.",
    );
    expect(check(FACTS, two, attests(2, 2, "S"), takesForStable(1, 2, "S"), installs(3, 2, "S"))).to.equal("holds");
    const up = starts(3, { lastExecuted: 2, lowWaterMark: 2 });
    expect(check(FACTS, two, crashes(3), up, takesForStable(1, 2, "S"), status(1))).to.equal("holds");
  });

  it("checks a trace only if it is complete and the order of its events is exact", () => {
    for (const facts of [{ ...FACTS, exactOrder: false }, PARTIAL])
      expect(check(facts, votes("commit", 1, 1, "A"), executes(1, 1, "A"), status(1))).to.equal("holds");
  });
});
