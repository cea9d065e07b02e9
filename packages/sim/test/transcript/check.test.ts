import type { TraceEvent } from "@bft/core";
import type { Violation } from "@bft/observe";
import type { Plan, SimulationReport } from "@bft/sim";
import { expect } from "chai";
import { formatEvent } from "../../src/transcript/event.ts";
import { differenceFrom, type TracedRun, tracedRun } from "../../src/transcript/transcript.ts";
import { SAMPLE } from "./plans.ts";

const violation: Violation = { checker: "agreement", at: 5, what: "two batches at 1", replicas: [0, 2], seq: 1 };
const stats = {
  simulatedMs: 5,
  delivered: 0,
  executed: 0,
  answered: 0,
  view: 0,
  crashes: 0,
  transfers: 0,
  lies: 0,
  clientLies: 0,
};
const crashed: TraceEvent = { at: 1, kind: "crashed", replica: 2 };
const delivered: TraceEvent = { at: 2, kind: "delivered", id: "ab12", from: "replica 0", to: "replica 1", message: "prepare" };

function report(found: Violation | null): SimulationReport {
  return { plan: SAMPLE, violation: found, undecided: false, fruitlessViews: 0, stats, situations: [] };
}

describe("the comparison of a run with its transcript", () => {
  const run: TracedRun = { report: report(violation), trace: [formatEvent(crashed)] };
  const expected = { purpose: "p", plan: SAMPLE, violated: "agreement", trace: run.trace };

  it("ignores unimportant events and all events after the violation", () => {
    const all: TraceEvent[] = [];
    const simulate = (plan: Plan, onEvent: (event: TraceEvent) => void) => {
      expect(plan).to.equal(SAMPLE);
      onEvent(crashed);
      onEvent(delivered);
      // This event comes after the violation, which is at 5.
      onEvent({ ...crashed, at: 6 });
      return report(violation);
    };
    expect(tracedRun(SAMPLE, simulate, (event) => all.push(event))).to.deep.equal(run);
    expect(all).to.have.length(3);
  });

  it("finds no difference if the run matches the transcript", () => {
    expect(differenceFrom(expected, run)).to.equal(null);
    expect(differenceFrom({ ...expected, trace: null }, run)).to.equal(null);
  });

  it("reports a difference between the two verdicts", () => {
    expect(differenceFrom({ ...expected, violated: null }, run)).to.equal(
      'the verdict is "agreement violated" (two batches at 1), but the transcript expects "holds"',
    );
    expect(differenceFrom(expected, { ...run, report: report(null) })).to.equal(
      'the verdict is "holds", but the transcript expects "agreement violated"',
    );
  });

  it("reports the first line at which the traces differ", () => {
    expect(differenceFrom({ ...expected, trace: ["other"] }, run)).to.match(
      /line 1 of the trace is ".*crashes", but .* expects "other"/,
    );
    expect(differenceFrom({ ...expected, trace: [...run.trace, "more"] }, run)).to.match(
      /line 2 of the trace is the end, .* "more"/,
    );
    expect(differenceFrom({ ...expected, trace: [] }, run)).to.match(
      /line 1 of the trace is ".*", but the transcript expects the end/,
    );
  });
});
