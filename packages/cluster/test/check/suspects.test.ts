import { expect } from "chai";
import { line, violated } from "../../src/check/report.ts";
import { suspectsIn, unlessTheyLie } from "../../src/check/suspects.ts";

describe("the search for hosts that have forged their reports", () => {
  const members = { replicas: 31, faults: 10, faulty: [] };

  it("finds the smallest group without listing all groups", () => {
    const isCleanWithout = (hosts: readonly number[]) => hosts.includes(4) && hosts.includes(30);
    expect(suspectsIn(members, isCleanWithout, () => null)).to.deep.equal({ hosts: [4, 30] });
  });

  it("accuses nobody if it has to give up", () => {
    let looks = 0;
    const suspects = suspectsIn(
      members,
      () => false,
      () => (++looks > 1_000 ? "30 s" : null),
    );
    expect(unlessTheyLie(violated(line("agreement", ""), "a fork"), suspects)).to.include({
      verdict: "unknown",
      why: "a fork; but some reports might be lies, and the search for them gave up after 30 s",
    });
  });
});
