import { range } from "@bft/core";
import type { Violation } from "@bft/observe";
import { type Plan, PROBES, shrinkSteps, simulate } from "@bft/sim";
import { expect } from "chai";
import { fewerViews, viewStartsOf } from "../../src/shrink/views.ts";
import { added, planOf } from "../flaws/play.ts";

/** The fork of Fast-HotStuff needs eight views. Here, `idle` views without any block come first. */
function lateFork(idle: number): Plan {
  const lose = (view: number) =>
    `0 ms  lose every block of view ${view} from ${view > idle ? "0, 2" : "0, 1, 2, 3"} to 0, 1, 2, 3`;
  const plan = planOf(added("fast-hotstuff", false), {
    script: `
      ${range(idle + 8)
        .map((index) => lose(index + 1))
        .join("\n")}
      0 ms  cut client 0 off from 3
      0 ms  isolate for 200000 ms whoever first executes 1
      0 ms  client 0 submits "set x a"
      10 ms  client 1 submits "set x b"
      20000 ms  end of faults; none must finish within 1 ms`,
  });
  return { ...plan, settings: { ...plan.settings, viewChangeTimeoutMs: 40, statusIntervalMs: 1e6, clientRetryMs: 1e6 } };
}

describe("shrinking whole views", () => {
  it("moves a fork to the first views, and the views in its script with it", () => {
    const late = lateFork(8);
    const { violation, stats } = simulate(late);
    expect([violation?.checker, stats.view]).to.deep.equal(["agreement", 16]);
    const steps = shrinkSteps(late, violation as Violation, 4, PROBES);
    let step = steps.next();
    while (step.done !== true) step = steps.next(simulate(step.value.candidate).violation);
    expect(simulate(step.value.plan).stats.view).to.equal(8);
  });

  it("drops the requests of the removed views, and moves later times and sequence numbers", () => {
    const submits = range(4).map((index) => `${100 * index} ms  client 0 submits "set x ${index}"`);
    const script = `\n0 ms  isolate for 5 ms whoever first executes 99\n${submits.join("\n")}\n500 ms  end of faults; none must finish within 1 ms`;
    const plan = planOf(added("fast-hotstuff", false), { script });
    const starts = viewStartsOf(plan);
    const [{ actions = [], heal } = {}] = fewerViews({ plan }, () => starts);
    const cut = starts.findLast(({ view }) => view % 4 === 1);
    const left = submits.slice(starts.flatMap(({ view, executed }) => (view < (cut?.view ?? 0) ? executed : [])).length);
    expect(left.length).to.be.below(3);
    expect(actions.filter(({ kind }) => kind === "submit")).to.have.length(left.length);
    expect(actions[0]).to.include({ kind: "isolate", seq: 99 - (cut?.seq ?? 0) });
    expect(heal?.at).to.be.below(350);
  });
});

describe("shrinking a livelock", () => {
  it("keeps its time limit, and accepts no run in which fewer views fail", () => {
    const calm = planOf(added("two-phase-hotstuff", false), {
      script: "\n1 ms  end of faults; 0, 1, 2 must finish within 900000 ms",
    });
    const actions = range(12).map((index) => ({ at: 10 + index, kind: "deliver", message: "00", receiver: 0 }) as const);
    // Each delivery makes one more view fail. Without any, the time is still too short.
    const judge = (plan: Plan): Violation => {
      const fruitlessViews = Math.min(8, plan.actions.length);
      return { checker: "liveness", at: 900_001, what: "A request has no answer.", replicas: [0], seq: null, fruitlessViews };
    };
    const livelock = { ...calm, actions };
    const steps = shrinkSteps(livelock, judge(livelock), 500, PROBES);
    let step = steps.next();
    for (; step.done !== true; step = steps.next(judge(step.value.candidate)))
      expect(step.value.candidate.heal.withinMs).to.equal(900_000);
    expect(step.value.plan.actions).to.have.length(8);
  });
});
