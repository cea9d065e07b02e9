import { expect } from "chai";
import { announces, check, committed, findings, lies, PARTIAL, votes } from "./support/trace.ts";

const ONE_LIAR = { ...PARTIAL, liars: [0] };

describe("the certificate checker", () => {
  it("accepts a digest that is committed again in a later view", () => {
    expect(check(PARTIAL, committed(1, "A"), committed(2, "B"), committed(1, "A", [0, 1, 2, 3], 1))).to.equal("holds");
    expect(check({ ...PARTIAL, liars: [0, 1] }, committed(1, "A"), votes("commit", 0, 1, "B"))).to.equal("holds");
  });

  it("reports two digests prepared at the same sequence number in the same view", () => {
    const twice = ["A", "B"].map((digest) => [votes("pre-prepare", 0, 1, digest), votes("prepare", 1, 1, digest)]);
    const trace = [lies(0), lies(1), twice, votes("prepare", 2, 1, "A"), votes("prepare", 3, 1, "B")];
    expect(check({ ...PARTIAL, faults: 1 }, ...trace)).to.equal(
      "certificates: Two digests prepared at sequence number 1: A with the votes of {0,1,2} in view 0, and " +
        "B with the votes of {0,1,3} in view 0. These quorums meet only in the liars 0 and 1: 2 replicas lie, but f = 1.",
    );
  });

  it("names each correct replica that votes for two conflicting digests", () => {
    const twice = ["A", "B"].map((digest) => [1, 2].map((id) => votes("prepare", id, 1, digest)));
    const trace = [votes("pre-prepare", 0, 1, "A"), twice, votes("pre-prepare", 0, 1, "B")];
    const found = findings(ONE_LIAR, trace).at(-1);
    expect(found?.checker).to.equal("certificates");
    expect(found?.what).to.contain("meet in the correct replicas 1 and 2 and in the liar 0.");
    expect(found?.replicas).to.have.members([1, 2]);
  });

  it("reports two digests committed at the same sequence number in different views", () => {
    const trace = [
      [0, 1, 2].map((id) => votes("commit", id, 1, "A")),
      [0, 1, 3].map((id) => votes("commit", id, 1, "B", { view: 4 })),
    ];
    const found = findings({ ...PARTIAL, liars: [0] }, trace).map(({ checker, what }) => `${checker}: ${what}`);
    expect(found.join("\n")).to.contain(
      "certificates: Two digests committed at sequence number 1: A with the votes of {0,1,2} in view 0, and B with the votes of " +
        "{0,1,3} in view 4. These quorums meet in the correct replica 1 and in the liar 0.",
    );
  });

  it("ignores pre-prepares from backups (§4.2)", () => {
    const twice = ["A", "B"].map((digest) => [1, 2].map((id) => votes("prepare", id, 1, digest)));
    const trace = [votes("pre-prepare", 0, 1, "A"), twice, votes("pre-prepare", 3, 1, "B")];
    expect(check({ ...PARTIAL, liars: [0, 1, 2, 3] }, ...trace)).to.equal("holds");
  });

  it("counts the pre-prepares in a new-view message as votes", () => {
    const trace = [
      [2, 3].map((id) => votes("prepare", id, 1, "A", { view: 1 })),
      [0, 3].map((id) => votes("prepare", id, 1, "B", { view: 1 })),
      announces(1, 1, [], [{ seq: 1, digest: "A" }]),
      announces(1, 1, [], [{ seq: 1, digest: "B" }]),
    ];
    const found = findings({ ...PARTIAL, liars: [1, 3] }, trace);
    expect(found.at(-1)?.what).to.contain("Two digests prepared at sequence number 1");
  });
});
