import { drawPlan, parseTranscript, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { type Habits, planWith } from "./turning.ts";

const turning = (habits: Habits) => planWith({ msIn: () => 1, ...habits }, "", "", " within 100000000 ms");

describe("a run with a deadline, whose views bring no decision", () => {
  it("ends long before that deadline", () => {
    const { violation } = simulate(turning({}));
    expect(violation?.checker).to.equal("liveness");
    expect(violation?.what).to.match(/^no decision in 100 views, [^.]*\.$/);
    expect(violation?.at).to.be.below(1_000);
  });

  it("goes on while the timeouts grow", () => {
    const { violation, stats } = simulate(turning({ msIn: (view) => view + 1, decidesIn: 130 }));
    expect([violation, stats.answered > 0]).to.deep.equal([null, true]);
  });

  it("ends as early without the checker for liveness, but has no violation then", () => {
    const { violation, stats } = simulate({ ...turning({}), without: ["liveness"] });
    expect([violation, stats.simulatedMs < 1_000]).to.deep.equal([null, true]);
  });
});

describe("leaving out a checker", () => {
  it("is kept in a transcript", () => {
    const plan = drawPlan(1, { without: ["liveness", "finality"] });
    const parsed = parseTranscript(writeTranscript({ purpose: "none", plan, violated: null, trace: null }));
    expect(parsed.ok && parsed.transcript.plan.without).to.deep.equal(["liveness", "finality"]);
  });

  it("is refused if the protocol has no such checker", () => {
    expect(() => simulate(drawPlan(1, { without: ["lifeness"] }))).to.throw(RangeError, /no checker "lifeness"; .* liveness, /);
  });
});
