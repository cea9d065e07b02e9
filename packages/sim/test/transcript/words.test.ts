import type { TraceEvent } from "@bft/core";
import { expect } from "chai";
import { drawPlan, simulate } from "../../src/index.ts";
import { formatEvent, isImportant } from "../../src/transcript/event.ts";
import { differenceFrom, tracedRun } from "../../src/transcript/transcript.ts";

describe("the transcript of a protocol that is written as a module", () => {
  const plan = drawPlan(1, { protocol: "tendermint", f: 1, liars: 0 });
  const events: TraceEvent[] = [];
  const run = tracedRun(plan, simulate, (event) => events.push(event));

  it("calls messages what the protocol calls them", () => {
    const sent = run.trace.flatMap((line) => / to [\d, ]+: ([a-z-]+)/.exec(line)?.[1] ?? []);
    expect(new Set(sent)).to.deep.equal(new Set(["proposal", "prevote", "precommit", "valid", "checkpoint"]));
    const delivered = events.flatMap((event) => (event.kind === "delivered" ? event.message : []));
    expect(delivered.some((message) => /^prevote .*\d/.test(message))).to.equal(true);
  });

  it("can have the names of the trace, as in earlier versions", () => {
    const trace = events.filter(isImportant).map((event) => formatEvent(event));
    expect(trace).to.not.deep.equal(run.trace);
    expect(differenceFrom({ purpose: "x", plan, violated: null, trace }, run)).to.equal(null);
  });
});
