import { drawPlan, simulate } from "@bft/sim";
import { countWork } from "@bft/sim/work";
import { expect } from "chai";
import { clockBudget } from "../../src/runner/clock.ts";
import { Timetable } from "../../src/runner/timetable.ts";

const NOBODY = { stopped: () => false };
const ofWork = (ms: number) => new Timetable({ unit: "work", ms }, NOBODY);

describe("the timetable of a command", () => {
  it("ends each stage of the default minute within 90 s", () => {
    const timetable = new Timetable(clockBudget(60_000), NOBODY);
    const stages = ["search", "identifying", "shrinking", "reporting"] as const;
    expect(stages.map((stage) => timetable.deadlineOf(stage))).to.deep.equal([70_000, 78_000, 78_000, 85_500]);
  });

  it("gives a run that is cut short no report, and leaves the simulator as it was", () => {
    const plan = drawPlan(1, { protocol: "tendermint", f: 1, size: "small" });
    const whole = simulate(plan);
    expect(ofWork(1).within("search", () => simulate(plan), 5)).to.equal(null);
    expect(simulate(plan)).to.deep.equal(whole);
  });

  it("discards the result of work that has swallowed its cut", () => {
    function swallowing(): string {
      try {
        countWork("step of a replica", 100);
        return "passed";
      } catch {
        return "the protocol has crashed";
      }
    }
    expect(ofWork(1).within("search", swallowing, 1)).to.equal(null);
    expect(ofWork(1).within("search", swallowing, 100)).to.equal("passed");
  });

  it("lets a finding get its id after the search's deadline, and never cuts a replay short", () => {
    const timetable = ofWork(1);
    const taking = (seconds: number) => () => {
      countWork("step of a classic", seconds * 1_000_000);
      return "done";
    };
    expect(timetable.within("search", () => timetable.within("identifying", taking(11)))).to.equal("done");
    expect(timetable.within("identifying", taking(1_000))).to.equal(null);
    expect(timetable.within("replaying", taking(1_000))).to.equal("done");
  });
});
