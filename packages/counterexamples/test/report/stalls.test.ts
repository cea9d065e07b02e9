import type { TraceEvent } from "@bft/core";
import { simulate } from "@bft/sim";
import { expect } from "chai";
import { withoutDeadline } from "../../../sim/src/plan/plan.js";
import { added, planOf } from "../../../sim/test/flaws/play.js";
import { type Proof, STALLS } from "../../../sim/test/flaws/proofs.js";
import { planWith } from "../../../sim/test/run/turning.js";
import type { Counterexample } from "../../src/index.js";
import { turnIn } from "../../src/report/stalls/lasso.js";
import { claimsIn } from "./claims.js";
import { textsIn, told, trueStory } from "./told.js";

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
    expect(report.headline).to.equal(
      'A stall at height 1: "set x a" has no answer. It is a dead end: all messages arrive and the timers fire, but no replica advances.',
    );
    expect(textsIn(report, "cause")).to.deep.equal([
      "Each of 0 and 1 has sent change-view for view 2, and has got those of 0 and 1; it remembers isChanging.",
      'Replica 2 waits for commit for "set x a" in view 0: it has one of three, its own; 0, 1 and 3 have gone on to view 1 without one.',
      'Replica 3 waits for commit for "set x a" in view 1: it has one of three, its own; 0, 1 and 2 have sent none.',
      "Each of 2 and 3 remembers hasCommitted.",
    ]);
    expect(report.loopRows).to.deep.equal([]);
  });

  it("names a timer that would take more than a century, and the delay of the links", () => {
    const report = trueStory(planWith({ msIn: () => 2 ** 43 }));
    expect(textsIn(report, "cause")).to.deep.equal([
      "Replica 3 is silent.",
      'The timer "view" of replica 0 is set to 279 years, so the run doesn\'t wait for it. A message takes up to 1 ms.',
    ]);
  });
});

describe("the story of a loop", () => {
  it("has the way in, one turn, and the locks that are the same afterwards", () => {
    const report = trueStory(flawed("tendermint-draft"));
    expect(report.headline).to.equal(
      'A livelock at height 1: "set x a" has no answer. It is a loop of four rounds, none of which decides.',
    );
    expect(turnOf(report).filter((row) => /^:|lockedDigest =/.test(row))).to.deep.equal([
      ': The way in: 1 sets lockedDigest to "set x a" in round 0; 2 sets lockedDigest to "set x b" in round 1. The faults end in round 1. After that, 1 and 3 set polka to "set x b" by round 3.',
      ": The loop, one turn:",
      "round 4:  | valid = b, polka = b@1, lockedDigest = a | lockedDigest = b, polka = b@1 | valid = b, polka = b@1",
      "round 8:  | valid = b, polka = b@1, lockedDigest = a | lockedDigest = b, polka = b@1 | valid = b, polka = b@1",
      ": Round 8 begins like round 4, with the same values of lockedDigest, valid and polka.",
    ]);
    expect(textsIn(report, "cause").slice(-2)).to.deep.equal(["Replica 0 is down.", "The run has 24 such turns in a row."]);
  });

  it("draws as many views as the adversary's moves need to repeat, with those moves", () => {
    const report = trueStory(planWith({}, MOVES));
    expect(report.violation.witness).to.include({ kind: "loop", views: 1 });
    expect(report.headline).to.equal(
      'A livelock at sequence number 1: "set x a" has no answer. It is a loop of two views, none of which decides.',
    );
    expect(turnOf(report)).to.deep.equal([
      ": The way in: the faults end before sequence number 1 begins.",
      ": The loop, one turn:",
      "view 3: next to 1 |  |  | ",
      "view 3: When 1 enters this view, liar 3 sends hint of view 9 to 0 and 2.",
      "view 4: next to 1 |  |  | ",
      "view 4: Every next from 0 to 1 takes 50 ms.",
      ": View 5 begins like view 3: the replicas remember the same, apart from the numbers of views.",
    ]);
    expect(textsIn(report, "opening")).to.include("Replica 3 lies.");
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
    expect(report.headline).to.equal(
      'A livelock at sequence number 1: "set x a" has no answer. It is a loop within one view: messages restart a timer again and again.',
    );
    expect(turnOf(report)).to.deep.equal([
      ": The way in: the faults end before sequence number 1 begins.",
      ": The loop, one turn:",
      'view 0: Just before 0\'s timer "view" fires, liar 3 sends hint of view 2 to 0, 1 and 2.',
      'view 0: restarts "view" | restarts "view" | restarts "view" | sends hint',
      ": 1000 ms later, the replicas remember the same, and the next turn begins.",
    ]);
    expect(textsIn(report, "cause").at(-1)).to.equal(
      'The run has 238 such turns, and the timer "view" of 0 fires in none of them.',
    );
  });

  it("is told even if no replica sends anything", () => {
    expect(told(planWith({ isSilent: true })).report.headline).to.match(/^A livelock at sequence number 1/);
  });

  it("names both times if the timeouts stay below the delay of the links", () => {
    const report = trueStory(planWith({ msIn: () => 20 }, "", "delay from: 50 ms\ndelay to: 50 ms"));
    expect(textsIn(report, "cause").at(-1)).to.equal("The timeouts stay at 20 ms, and a message takes up to 50 ms.");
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
    const { headline, loopRows } = trueStory(planWith({ counts: true }));
    expect(headline).to.equal(
      'A stall at sequence number 1: "set x a" has no answer. No decision in 100 views, although the faults have ended. The replicas only repeat what they have done before, although their memory shows no loop.',
    );
    expect(loopRows).to.deep.equal([]);
  });
});
