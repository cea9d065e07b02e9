import { expect } from "chai";
import {
  announces,
  changesView,
  check,
  claim,
  committed,
  findings,
  PARTIAL,
  prepared,
  status,
  takesForStable,
  votes,
} from "./support/trace.ts";

describe("the carry-over checker", () => {
  it("accepts a later view that keeps the committed batch (§4.5.1)", () => {
    expect(check(PARTIAL, committed(1, "A"), committed(1, "A", [0, 1, 2, 3], 1))).to.equal("holds");
    const liar = [committed(1, "A"), votes("pre-prepare", 1, 1, "B", { view: 1 })];
    expect(check({ ...PARTIAL, liars: [1] }, ...liar)).to.equal("holds");
  });

  it("reports a correct replica that votes for a different batch in a later view", () => {
    const trace = [committed(1, "A"), votes("prepare", 2, 1, "B", { view: 1 })];
    expect(check({ ...PARTIAL, liars: [1] }, ...trace)).to.equal(
      "carry-over: replica 2 sent a prepare for B in view 1 at sequence number 1, but A had been committed in view 0 by " +
        "{0,1,2,3}: the new view did not carry it over.",
    );
  });

  it("reports a conflicting vote even if the vote comes before the batch is committed", () => {
    const trace = [
      [1, 2].map((id) => votes("commit", id, 1, "A")),
      votes("prepare", 3, 1, "B", { view: 1 }),
      votes("commit", 0, 1, "A"),
    ];
    expect(check({ ...PARTIAL, liars: [0] }, ...trace)).to.contain("carry-over: replica 3 sent a prepare for B in view 1");
  });

  it("reports a correct primary whose new-view omits a committed batch", () => {
    const trace = [committed(1, "A"), announces(1, 1, [], [{ seq: 1, digest: "null" }])];
    const found = findings(PARTIAL, trace).find(({ checker }) => checker === "carry-over");
    expect(found?.what).to.contain("replica 1 sent a pre-prepare for null in view 1 at sequence number 1");
  });

  describe("in a view-change (§4.4)", () => {
    const trace = [committed(1, "A"), committed(2, "B"), committed(3, "C")];

    it("accepts the omission of a batch that a stable checkpoint covers", () => {
      const carried = [prepared(0, 3, "C")];
      expect(check(PARTIAL, trace, takesForStable(2, 2, "S"), status(2), changesView(2, claim(1, carried, 2)))).to.equal("holds");
      const later = [prepared(1, 1, "other"), prepared(0, 2, "B"), prepared(2, 3, "C")];
      expect(check(PARTIAL, trace, changesView(2, claim(3, later)))).to.equal("holds");
    });

    it("must include every batch that the replica voted to commit", () => {
      expect(check(PARTIAL, trace, changesView(2, claim(1, [prepared(0, 3, "C")], 1)))).to.equal(
        "carry-over: replica 2 sent a commit for B in view 0 at sequence number 2, but its view-change for view 1, with the " +
          "stable checkpoint 1, carries nothing there.",
      );
    });

    it("reports an outdated batch if the replica has since voted to commit another in its place", () => {
      const again = votes("commit", 2, 3, "C", { view: 2 });
      const old = [prepared(0, 1, "A"), prepared(0, 2, "B"), prepared(1, 3, "X")];
      expect(check(PARTIAL, trace, again, changesView(2, claim(3, old)))).to.contain("carries X of view 1 there");
    });

    it("reports a digest that contradicts the replica's commit in the same view", () => {
      const other = [prepared(0, 1, "A"), prepared(0, 2, "X"), prepared(0, 3, "C")];
      expect(check(PARTIAL, trace, changesView(2, claim(1, other)))).to.contain("carries X of view 0 there");
    });

    it("does not report a liar that omits a committed batch", () => {
      expect(check({ ...PARTIAL, liars: [2] }, trace, changesView(2, claim(1)))).to.equal("holds");
    });
  });
});
