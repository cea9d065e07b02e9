import { readFileSync } from "node:fs";
import { range } from "@bft/core";
import { drawPlan, parseTranscript, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.js";

describe("the rounds in which a liar fuzzes Tendermint", () => {
  const written = readFileSync(inProject("packages/sim/test/releases/fuzzed-tendermint-0.10.0.txt"), "utf8");
  function liesIn(text) {
    const { plan } = parseTranscript(text).transcript;
    return range(10, 1).map((seed) => simulate({ ...plan, seed }).stats.lies);
  }

  it("are those of release 0.10.0 in a transcript of that release", () => {
    expect(liesIn(written)).to.deep.equal([0, 12, 3, 0, 0, 7, 8, 0, 13, 0]);
  });

  it("are drawn for each height and round if the transcript says so, so that nearly every liar lies", () => {
    const idle = liesIn(written.replace("\nscript:", "fuzzed rounds: as declared\n$&")).filter((lies) => lies === 0);
    expect(idle).to.have.length.below(2);
  });

  it("follow the declaration in a new plan", () => {
    for (const pins of [{ liars: 1, behaviour: "fuzz-any" }, { mode: "fuzz-small" }]) {
      const plan = drawPlan(1, { protocol: "tendermint", ...pins });
      expect(writeTranscript({ purpose: "", plan, violated: null, trace: null })).to.contain("fuzzed rounds: as declared");
    }
  });
});
