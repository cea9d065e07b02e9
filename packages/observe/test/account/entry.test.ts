import { expect } from "chai";
import { Entry, type Exchange } from "../../src/account/entry.ts";
import { rulesOf } from "../../src/account/rules.ts";

describe("the votes of a replica that restarts", () => {
  function countedAfter(steps: readonly (number | "restart")[]): readonly number[] {
    const entry = new Entry(1, rulesOf("pbft", 4, 1), new Map(), []);
    const commits = entry.round(0, 0)?.phases[2] as Exchange;
    commits.keep(0, "a");
    for (const step of steps) {
      if (step === "restart") for (const isUp of [false, true]) entry.runs(0, isUp);
      else {
        commits.send(step, 0, "a");
        commits.arrive(commits.find(step, 0) ?? expect.fail());
      }
    }
    return commits.read().messages.flatMap(({ from, fate }) => (fate === "counted" ? from : []));
  }

  it("don't add up with those from before the restart", () => {
    expect(countedAfter([1, "restart", 2])).to.deep.equal([0, 2]);
  });

  it("count again once they are resent", () => {
    expect(countedAfter([1, "restart", 2, 1])).to.deep.equal([0, 1, 2]);
  });

  it("stay counted if they were enough", () => {
    expect(countedAfter([1, 2, "restart"])).to.deep.equal([0, 1, 2]);
  });
});
