import { type Counterexample, explainPlan } from "@bft/counterexamples";
import type { Plan } from "@bft/sim";
import { expect } from "chai";
import { added, planOf } from "../../../sim/test/flaws/play.ts";
import { FORKS, type Proof, STALLS } from "../../../sim/test/flaws/proofs.ts";
import { afterPress, afterTick, FindingScreen, type FindingState, findingState } from "../../src/dashboard/finding.tsx";
import { linesOf } from "../../src/dashboard/picture.tsx";
import { lineText, lineWidth } from "../../src/terminal/line.ts";

const SIZE = { columns: 80, rows: 30 };

const opened = (plan: Plan) => findingState(plan, explainPlan(plan) as Counterexample, 0);

function textOf(state: FindingState): string {
  const lines = linesOf(<FindingScreen state={state} size={SIZE} />, SIZE.columns);
  expect(lines).to.have.length(SIZE.rows);
  expect(Math.max(...lines.map(lineWidth))).to.be.at.most(SIZE.columns);
  return lines.map(lineText).join("\n");
}

describe("the dashboard for a finding", () => {
  let fork: FindingState;
  before(() => {
    fork = opened({ ...planOf(added("zyzzyva", false), FORKS["zyzzyva"] as Proof), without: ["finality", "decisions"] });
  });

  it("plays step by step, until the user pauses", () => {
    expect(textOf(fork)).to.match(/A fork at sequence number 1: replica 1 executed "set x b"[\s\S]*replay 1\/\d+: request/);
    expect(textOf(afterTick(fork, 5_000))).to.match(/replay 2\/\d+: order-request[\s\S]*view 0 +proposes a/);
    const paused = afterPress(fork, { input: " " }, 0);
    expect(afterTick(paused, 5_000).replay.step).to.equal(0);
    expect(afterPress(paused, { input: "", rightArrow: true }, 0).replay.step).to.equal(1);
  });

  it("ends with the cause, and has the story on its second page", () => {
    const end = afterPress(fork, { input: "", end: true }, 0);
    expect(textOf(end)).to.match(/── the cause ─+\n[\s\S]*In view 2, primary 3 sends order-request for "set x a"/);
    expect(textOf(end)).to.not.include("bft check");
    expect(textOf(afterPress(end, { input: "", tab: true }, 0))).to.include("a quorum is 3");
  });

  it("shows who voted for what on its third page", () => {
    expect(textOf(fork)).to.not.include("votes from:");
    expect(textOf(afterPress(fork, { input: "", tab: true, shift: true }, 0))).to.include("votes from:");
  });

  it("plays a stall only up to the end of one turn of its loop", () => {
    const { story, replay } = opened(planOf(added("chained-hotstuff", false), STALLS["chained-hotstuff"] as Proof));
    const last = story.grid.rows.findLast(({ view }) => view !== null)?.view ?? 0;
    expect(Math.max(...(replay.account?.acts ?? []).map(({ view }) => view ?? 0))).to.be.within(1, last);
  });
});
