import { expect } from "chai";
import { announces, by, changesView, check, claim, crashes, lies, PARTIAL, prepared, starts, votes } from "./support/trace.ts";

describe("the equivocation checker", () => {
  for (const [kind, replica] of [
    ["pre-prepare", 0],
    ["prepare", 1],
    ["commit", 2],
  ] as const) {
    it(`reports two different ${kind}s for the same view and sequence number (§4.2)`, () => {
      const trace = [votes(kind, replica, 1, "A"), crashes(replica), starts(replica), votes(kind, replica, 1, "B")];
      expect(check(PARTIAL, ...trace)).to.equal(
        `equivocation: replica ${replica} sent two ${kind}s in view 0 at sequence number 1: one for A and one for B.`,
      );
      expect(check({ ...PARTIAL, liars: [replica] }, ...trace)).to.equal("holds");
    });
  }

  it("lets a replica vote differently in a later view", () => {
    const again = [votes("prepare", 1, 1, "A", { to: [2] }), votes("prepare", 1, 1, "A", { to: [3] })];
    expect(check(PARTIAL, again, votes("prepare", 1, 1, "B", { view: 2 }))).to.equal("holds");
  });

  it("reports a new-view that contradicts the primary's earlier pre-prepare", () => {
    const trace = [votes("pre-prepare", 1, 1, "A", { view: 1 }), announces(1, 1, [], [{ seq: 1, digest: "B" }])];
    expect(check(PARTIAL, ...trace)).to.contain(
      "replica 1 sent two pre-prepares in view 1 at sequence number 1: one for A and one for B.",
    );
  });

  it("reports a vote that contradicts one from before a disk loss", () => {
    const lost = { kind: "disk-lost", replica: 1 } as const;
    const trace = [votes("prepare", 1, 1, "A"), crashes(1), lost, starts(1, { abstaining: true }), votes("prepare", 1, 1, "B")];
    expect(check(PARTIAL, ...trace)).to.contain("replica 1 sent two prepares");
  });

  it("lets a replica return to an earlier view after a disk loss, in traces of earlier versions", () => {
    const disk = [{ kind: "disk-lost", replica: 1 } as const, { kind: "abstaining", replica: 1, until: 8 } as const];
    const lost = [crashes(1), ...disk, starts(1, { abstaining: true })];
    expect(check(PARTIAL, changesView(1, claim(1)), ...lost, votes("prepare", 1, 9, "A"))).to.equal("holds");
    expect(check(PARTIAL, changesView(1, claim(1)), ...lost, changesView(1, claim(1, [], 2)))).to.equal("holds");
    expect(check(PARTIAL, ...lost, changesView(1, claim(1)), votes("prepare", 1, 9, "A"))).to.contain(
      "after it had sent messages for view",
    );
  });

  it("reports a vote in a view that the replica has left (§4.4)", () => {
    expect(check(PARTIAL, changesView(2, claim(3)), votes("commit", 2, 1, "A", { view: 2 }))).to.equal(
      "equivocation: replica 2 sent a commit for view 2 after it had sent messages for view 3.",
    );
    expect(check(PARTIAL, changesView(2, claim(3)), changesView(2, claim(2)))).to.contain(
      "sent a view-change for view 2 after it had sent messages for view 3",
    );
    expect(check(PARTIAL, changesView(2, claim(3)), votes("commit", 2, 1, "A", { view: 3 }))).to.equal("holds");
  });

  it("reports two different view-changes for one view", () => {
    expect(check(PARTIAL, changesView(2, claim(1)), changesView(2, claim(1)))).to.equal("holds");
    expect(check(PARTIAL, changesView(2, claim(1)), changesView(2, claim(1, [], 2)))).to.equal(
      "equivocation: replica 2 sent two view-changes for view 1: one with the stable checkpoint 0 and 0 certificates, the other with 2 and 0.",
    );
    const other = [changesView(2, claim(1, [prepared(0, 1, "A")])), changesView(2, claim(1, [prepared(0, 1, "B")]))];
    expect(check(PARTIAL, ...other)).to.contain("replica 2 sent two view-changes for view 1");
  });

  it("reports two different new-views for one view", () => {
    const V = [0, 1, 2].map((id) => by(id, claim(1)));
    expect(check(PARTIAL, announces(1, 1, V, []), announces(1, 1, V, []))).to.equal("holds");
    const other = [...V.slice(0, 2), by(3, claim(1))];
    expect(check(PARTIAL, announces(1, 1, V, []), announces(1, 1, other, []))).to.equal(
      "equivocation: replica 1 sent two different new-views for view 1.",
    );
  });

  it("reports a pre-prepare from a backup or a prepare from the primary", () => {
    expect(check(PARTIAL, votes("pre-prepare", 1, 1, "A"))).to.equal(
      "equivocation: replica 1 sent a pre-prepare in view 0, although it is not the primary there.",
    );
    expect(check(PARTIAL, votes("prepare", 0, 1, "A"))).to.equal(
      "equivocation: replica 0 sent a prepare in view 0, although it is the primary there.",
    );
    expect(
      check(
        PARTIAL,
        announces(
          2,
          1,
          [0, 1, 2].map((id) => by(id, claim(1))),
          [],
        ),
      ),
    ).to.equal("equivocation: replica 2 sent a new-view in view 1, although it is not the primary there.");
  });

  it("reports evidence that a correct replica sent contradictory messages", () => {
    const [first, second] = ["A", "B"].map((digest) => ({ kind: "commit", view: 0, seq: 1, digest }) as const);
    if (first === undefined || second === undefined) throw new Error("two");
    const accuses = { kind: "evidence", replica: 1, accused: 2, first, second } as const;
    expect(check(PARTIAL, accuses)).to.equal(
      "equivocation: replica 1 has evidence against the correct replica 2: its commit for A in view 0 at sequence number 1 " +
        "and its commit for B in view 0 at sequence number 1.",
    );
    expect(check({ ...PARTIAL, liars: [2] }, accuses)).to.equal("holds");
    expect(check({ ...PARTIAL, liars: [1] }, accuses)).to.equal("holds");
    const approximate = { ...PARTIAL, exactOrder: false };
    expect(check(approximate, accuses)).to.contain("replica 1 has evidence against the correct replica 2");
    expect(check(approximate, accuses, lies(2))).to.equal("holds");
  });
});
