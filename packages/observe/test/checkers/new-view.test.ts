import { expect } from "chai";
import { announces, by, changesView, check, claim, entersView, FACTS, prepared } from "./support/trace.ts";

describe("the new-view checker", () => {
  const full = claim(1, [prepared(0, 2, "B")]);
  const V = [by(0, claim(1)), by(1, full), by(2, claim(1))];
  const sent = V.map(({ replica, ...what }) => changesView(replica, what));
  const O = [
    { seq: 1, digest: "null" },
    { seq: 2, digest: "B" },
  ];

  it("accepts a new-view whose pre-prepares follow from its view-changes (§4.4)", () => {
    expect(check(FACTS, sent, announces(1, 1, V, O), entersView(2, 1))).to.equal("holds");
    const higher = [by(0, claim(5, [prepared(3, 1, "new")])), by(1, claim(5, [prepared(0, 1, "old")])), by(3, claim(5))];
    const votesOf = higher.map(({ replica, ...what }) => changesView(replica, what));
    expect(check(FACTS, votesOf, announces(1, 5, higher, [{ seq: 1, digest: "new" }]))).to.equal("holds");
    expect(check(FACTS, votesOf, announces(1, 5, higher, [{ seq: 1, digest: "old" }]))).to.equal(
      "new-view: replica 1 sent a new-view for view 5 whose O has old at sequence number 1, but V requires new at 1.",
    );
  });

  it("expects no pre-prepare for a batch that a stable checkpoint covers", () => {
    const stable = [...V.slice(0, 2), by(2, claim(1, [], 2))];
    const says = stable.map(({ replica, ...what }) => changesView(replica, what));
    expect(check(FACTS, says, announces(1, 1, stable, []))).to.equal("holds");
    expect(check(FACTS, says, announces(1, 1, stable, O))).to.contain("whose O has 2 pre-prepares, but V requires 0.");
  });

  it("reports a new-view that contains a sequence number far beyond the window", () => {
    const far = [by(0, claim(1, [prepared(0, 200_000, "X")])), ...V.slice(1)];
    expect(check({ ...FACTS, liars: [0] }, sent, announces(1, 1, far, O))).to.contain(
      "whose V names sequence number 200000, which is too far after the stable checkpoint 0.",
    );
  });

  it("reports a gap that is not filled with a null request", () => {
    const altered = [{ seq: 1, digest: "X" }, O[1] as (typeof O)[number]];
    expect(check(FACTS, sent, announces(1, 1, V, altered))).to.contain("has X at sequence number 1, but V requires null at 1");
  });

  it("reports a new-view without a valid quorum of view-changes", () => {
    expect(check(FACTS, sent, announces(1, 1, V.slice(1), O))).to.contain(
      "V contains 2 view-changes from 2 replicas, but a quorum is 3.",
    );
    const twice = [...V.slice(1), by(2, claim(1))];
    expect(check(FACTS, sent, announces(1, 1, twice, O))).to.contain("V contains 3 view-changes from 2 replicas");
    const again = [...V, by(2, claim(1))];
    expect(check(FACTS, sent, announces(1, 1, again, O))).to.contain("V contains 4 view-changes from 3 replicas");
    const other = [...V.slice(1), by(0, claim(2))];
    expect(check(FACTS, sent, announces(1, 1, other, O))).to.contain("V contains a view-change from replica 0 for view 2.");
  });

  it("reports a new-view that contains a forged view-change", () => {
    const forged = [by(0, claim(1, [prepared(0, 1, "X")])), ...V.slice(1)];
    const O1 = [{ seq: 1, digest: "X" }, O[1] as (typeof O)[number]];
    expect(check(FACTS, sent, announces(1, 1, forged, O1))).to.contain("V contains a view-change that replica 0 never sent.");
    expect(check(FACTS, sent.slice(1), announces(1, 1, V, O))).to.contain("V contains a view-change that replica 0 never sent.");
    expect(
      check(
        FACTS,
        [sent[0], sent[2]].flatMap((each) => each ?? []),
        announces(1, 1, V, O),
      ),
    ).to.equal("holds");
    expect(check({ ...FACTS, liars: [0] }, sent.slice(1), announces(1, 1, V, O))).to.equal("holds");
  });

  it("reports a correct replica that accepts an invalid new-view from a liar", () => {
    const LYING = { ...FACTS, liars: [1] };
    const wrong = [sent, announces(1, 1, V, [])];
    expect(check(LYING, ...wrong)).to.equal("holds");
    expect(check(LYING, ...wrong, entersView(2, 1))).to.equal(
      "new-view: replica 2 entered view 1 with a new-view from replica 1 whose O has 0 pre-prepares, but V requires 2.",
    );
    expect(check(LYING, ...wrong, announces(1, 1, V, O), entersView(2, 1))).to.equal("holds");
    expect(check({ ...LYING, historyComplete: false }, ...wrong, entersView(2, 1))).to.equal("holds");
  });
});
