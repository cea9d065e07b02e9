import type { TraceEvent } from "@bft/core";
import { drawPlan, type Plan, reasonIn, simulate } from "@bft/sim";
import { expect } from "chai";
import { coverageOf } from "../../src/run/simulate.ts";

describe("the coverage of a run", () => {
  const plan: Plan = {
    ...drawPlan(1, { mode: "random", f: 1, replicas: 4, liars: 0, scene: "none" }),
    liars: [{ replica: 3, behaviour: "equivocate" }],
    actions: [
      { at: 5, kind: "submit", client: 0, operations: ["get x"], readOnly: true },
      { at: 10, kind: "crash", replica: 2, effects: 0, torn: 0 },
    ],
    heal: { at: 100, core: [0, 1, 2], withinMs: 1000 },
  };
  const dropped = (at: number, from: string): TraceEvent => {
    return { at, kind: "dropped", replica: 0, id: null, from, message: "commit", reason: "view-old" };
  };

  it("records each situation in which a replica drops a message", () => {
    const coverage = coverageOf(plan);
    const events: readonly TraceEvent[] = [
      dropped(6, "replica 1"),
      dropped(11, "replica 3"),
      { at: 12, kind: "view-change-started", replica: 0, view: 1, because: "timeout" },
      dropped(13, "client 0"),
      dropped(13, "client 1"),
      { at: 14, kind: "view-entered", replica: 0, view: 1, primary: 1 },
      dropped(101, "replica 1"),
    ];
    for (const event of events) coverage.observe(event);
    expect([...coverage.situations]).to.deep.equal([
      "view-old: commit of a correct replica, at work, after no fault",
      "view-old: commit of a liar, at work, after crash",
      "view-old: commit of a client, changing the view, after crash",
      "view-old: commit of a correct replica, at work, after healing",
    ]);
    expect(reasonIn("view-old: commit of a liar")).to.equal("view-old");
  });

  it("is part of the run's report", () => {
    expect(simulate(plan).situations.length).to.be.greaterThan(3);
  });
});
