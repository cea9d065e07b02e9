import type { TraceEvent } from "@bft/core";
import { simulate } from "@bft/sim";
import { expect } from "chai";
import { expectSnapshot } from "../../../../test/support/snapshot.ts";
import { withoutDeadline } from "../../../sim/src/plan/plan.ts";
import { added, planOf } from "../../../sim/test/flaws/play.ts";
import { type Proof, STALLS } from "../../../sim/test/flaws/proofs.ts";
import { planWith } from "../../../sim/test/run/turning.ts";
import type { Counterexample } from "../../src/index.ts";
import { turnIn } from "../../src/report/stalls/lasso.ts";
import { claimsIn } from "./claims.ts";
import { textsIn, told, trueStory } from "./told.ts";

const flawed = (name: string) => withoutDeadline(planOf(added(name, false), STALLS[name] as Proof));

/** The rows of a loop, each with its label and its sentence or cells. */
function turnOf({ grid, loopRows }: Counterexample): readonly string[] {
  return grid.rows
    .filter((_, index) => loopRows.includes(index))
    .map(
      ({ label, text, cells }) =>
        `${label}: ${cells?.map((cell) => cell.map((each) => each.text).join(", ")).join(" | ") ?? text}`,
    );
}

function wordsOf(report: Counterexample): readonly string[] {
  return [report.headline, ...textsIn(report, "opening"), ...turnOf(report), ...textsIn(report, "cause")];
}

const MOVES = `
repeat for k = 0, 1, 2, ...:
  when 1 enters view 3+2k, liar 3 tells 0, 2: hint {view: 9+2k}
  every next of view 4+2k from 0 to 1 takes 50 ms`;

const RESTARTS = `
repeat for k = 0, 1, 2, ...:
  just before 0's timer view fires in view 0, liar 3 tells 0, 1, 2: hint {view: 1+k}`;

describe("the story of a dead end", () => {
  it("takes what a replica waits for from its last vote, if nobody traces its rules", () => {
    const report = trueStory(flawed("dbft-four"));
    expect(report.loopRows).to.deep.equal([]);
    expectSnapshot("dead end", wordsOf(report));
  });

  it("names a timer that would take more than a century, and the delay of the links", () => {
    const report = trueStory(planWith({ msIn: () => 2 ** 43 }));
    expectSnapshot("endless timer", wordsOf(report));
  });
});

describe("the story of a loop", () => {
  it("has the way in, one turn, and the locks that are the same afterwards", () => {
    const report = trueStory(flawed("tendermint-draft"));
    expectSnapshot("loop", wordsOf(report));
  });

  it("draws as many views as the adversary's moves need to repeat, with those moves", () => {
    const report = trueStory(planWith({}, MOVES));
    expect(report.violation.witness).to.include({ kind: "loop", views: 1 });
    expectSnapshot("loop with moves", wordsOf(report));
  });

  it("begins its turn where the memory and all moves repeat", () => {
    const firstOf = (moves: string, from: number) => turnIn(planWith({}, moves), { kind: "loop", from, views: 2, turns: 40 });
    const delay = (view: string) => `  every next of view ${view} from 0 to 1 takes 50 ms`;
    const repeat = (...views: readonly string[]) => ["repeat:", ...views.map(delay)].join("\n");
    expect(firstOf("", 5)).to.deep.equal({ first: 5, length: 2 });
    expect(firstOf(repeat("1+3k"), 5)).to.deep.equal({ first: 5, length: 6 });
    expect(firstOf(repeat("1+4k", "12+4k"), 2)).to.deep.equal({ first: 9, length: 4 });
    expect(firstOf(`once:\n${delay("7")}\n${delay("500")}`, 2)).to.deep.equal({ first: 8, length: 2 });
  });

  it("shows the lie that restarts a timer, if the replicas stay in one view", () => {
    const report = trueStory(planWith({ trusts: true }, RESTARTS));
    expectSnapshot("restarted timer", wordsOf(report));
  });

  it("is told even if no replica sends anything", () => {
    expect(told(planWith({ isSilent: true })).report.headline).to.match(/^A livelock at sequence number 1/);
  });

  it("names both times if the timeouts stay below the delay of the links", () => {
    const report = trueStory(planWith({ msIn: () => 20 }, "", "delay from: 50 ms\ndelay to: 50 ms"));
    expectSnapshot("short timeouts", wordsOf(report));
  });

  it("would be refuted by the events of a run without the moves", () => {
    const plan = planWith({}, MOVES);
    const events: TraceEvent[] = [];
    simulate({ ...plan, heal: { ...plan.heal, moves: [] } }, (event) => events.push(event));
    const refuted = claimsIn(told(plan).report, plan, events).flatMap(([text, holds]) => (holds ? [] : text));
    expect(refuted).to.deep.equal(["stuck: liar 3 sends hint of view 9 to 0 and 2", "stuck: Every next from 0 to 1 takes 50 ms"]);
  });
});

describe("the story of a stall without a loop", () => {
  it("says so, and after how many views the run has ended", () => {
    const report = trueStory(planWith({ counts: true }));
    expect(report.loopRows).to.deep.equal([]);
    expectSnapshot("no loop", wordsOf(report));
  });
});
