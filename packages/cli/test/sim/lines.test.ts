import { unmetIn } from "@bft/basics/pass/judge";
import type { Violation } from "@bft/observe";
import { drawPlan, type Pins, PLAN_OPTIONS, type SimulationReport } from "@bft/sim";
import { sizeText } from "@bft/testing/simulated/shrink";
import { expect } from "chai";
import {
  type HuntEnd,
  huntLines,
  missingIn,
  optionLines,
  planLine,
  progressText,
  statsLine,
  verdictLine,
  violationLines,
} from "../../src/sim/lines.ts";
import { NamedEffects } from "../../src/sim/observed.ts";
import { lineText } from "../../src/terminal/line.ts";

const totals = {
  simulatedMs: 7_200_000,
  delivered: 1_234_567,
  answered: 9,
  crashes: 0,
  transfers: 0,
  lies: 42,
  clientLies: 0,
  undecided: 0,
  excusedWaits: 0,
};
const counts = { done: 412, seeds: 1000, totals, violations: 0, elapsedMs: 60_000 };
const end: HuntEnd = {
  ...counts,
  done: 1000,
  from: 1,
  interrupted: false,
  folder: ".bft-sim/x",
  coverage: { situations: 2100, reasons: 43, never: ["node-malformed", "not-a-checkpoint"] },
  missing: null,
};
const violation: Violation = {
  checker: "agreement",
  at: 812.25,
  what: "replicas 0 and 2\u009b differ",
  replicas: [0, 2],
  seq: 1,
};

describe("the simulator's output", () => {
  it("shows progress on one line", () => {
    expect(progressText(counts)).to.equal(
      "412 of 1000 seeds · no violation · 1 min 26 s left at this speed · 412 seeds per minute · 2 h 0 min simulated · 1.2M messages · 42 lies",
    );
    expect(progressText({ ...counts, violations: 2 })).to.match(/^412 of 1000 seeds · 2 violations · /);
  });

  const ends: readonly (readonly [title: string, end: Partial<HuntEnd>, first: string])[] = [
    ["there is no violation", {}, "no violation in seeds 1 to 1000"],
    ["it ran only one seed", { seeds: 1, done: 1, from: 7 }, "no violation in seed 7"],
    ["there is a violation", { done: 17, violations: 1 }, "1 violation in seeds 1 to 17; to continue: --keep-going or --from 18"],
    ["it continued after violations", { violations: 3 }, "3 violations in seeds 1 to 1000"],
    [
      "a requested event never happened",
      { done: 1000, missing: "no replica lied; add a liar with: --liars 1" },
      "unknown: in seeds 1 to 1000, no replica lied; add a liar with: --liars 1",
    ],
    ["it was interrupted", { done: 10, interrupted: true }, "no violation in seeds 1 to 10; interrupted; to continue: --from 11"],
    [
      "it was interrupted before the first seed ended",
      { done: 0, interrupted: true },
      "no verdict in any seed; interrupted; to continue: --from 1",
    ],
  ];
  it("gives no verdict on a seed that was interrupted, and continues with that seed", () => {
    const [first, second] = huntLines({ ...end, done: 9, interrupted: true, unfinished: [8, 11] }).map(lineText);
    expect(first).to.equal("no violation in seeds 1 to 10 except 8; interrupted; to continue: --from 8");
    expect(second).to.equal("seeds 8 and 11 had not ended, and have no verdict");
  });

  it("names the checkers that were left out", () => {
    expect(huntLines({ ...end, without: ["liveness"] }).map(lineText)).to.include("not checked: liveness");
  });

  for (const [title, other, first] of ends) {
    it(`sums up the hunt if ${title}`, () => {
      const [line, details, coverage] = huntLines({ ...end, ...other }).map(lineText);
      expect(line).to.equal(first);
      expect(coverage).to.equal(
        "replicas refused messages in 2.1k situations, for 41 of 43 reasons, never for: node-malformed, not-a-checkpoint",
      );
      expect(details).to.match(
        /^1 min 0 s, .* seeds per minute, 2 h 0 min simulated, 1.2M messages, 42 lies; results: .bft-sim\/x$/,
      );
    });
  }

  it("says nothing about refused messages if a user's program ran, because programs don't report them", () => {
    const lines = huntLines({ ...end, coverage: { situations: 0, reasons: 0, never: [] } }).map(lineText);
    expect(lines.join("\n")).to.not.contain("refused");
  });

  it("mentions client histories that were too long to check", () => {
    const lines = huntLines({ ...end, totals: { ...totals, undecided: 2 } }).map(lineText);
    expect(lines.at(-1)).to.equal("2 seeds with a client history that was too long to check; all other checks were done");
  });

  it("shows how to reproduce a violation", () => {
    const lines = violationLines({
      seed: 17,
      violation,
      transcript: "t.txt",
      replay: "bft sim replay --seed 17",
      shrink: "bft sim shrink --seed 17",
    });
    expect(lines.map(lineText)).to.deep.equal([
      "seed 17: agreement violated at 812 ms: replicas 0 and 2\\u009b differ",
      "  replay   bft sim replay --seed 17",
      "  shrink   bft sim shrink --seed 17",
      "  plan     t.txt",
    ]);
    expect(lineText(verdictLine(null))).to.equal("holds");
  });

  it("shows the whole panic of a program, and what it did differently when the seed ran again", () => {
    const what = "replica 0 stopped because of a bug: ended instead of answering\npanic: oops\n  main.main, main.go:7";
    const files = { transcript: "t.txt", replay: "replay", shrink: "shrink" };
    const different = "The program does not always do the same.";
    const lines = violationLines({ seed: 17, violation: { ...violation, what }, different, ...files });
    expect(lines.slice(0, 4).map(lineText)).to.deep.equal([
      "seed 17: agreement violated at 812 ms: replica 0 stopped because of a bug: ended instead of answering",
      "  panic: oops",
      "    main.main, main.go:7",
      "  The program does not always do the same.",
    ]);
  });

  it("describes the simulation that a seed produces", () => {
    const plan = drawPlan(3, {
      f: 1,
      replicas: 4,
      liars: 1,
      behaviour: "silent",
      clients: 2,
      "lying-clients": 0,
      drop: 0.2,
      requests: 8,
      "batch-bytes": 8_192,
      crashes: 0,
    });
    expect(lineText(planLine(plan))).to.match(
      /pbft, kv, f = 1, 4 replicas, 2 clients, replica \d silent, delay .* ms, drop 0.2, .*submit 8.*heals at \d+ ms/,
    );
    expect(sizeText(plan)).to.match(/^\d+ actions, 4 replicas, 1 liar and 2 clients$/);
  });

  it("summarizes a run", () => {
    const stats = {
      simulatedMs: 5000,
      delivered: 10,
      executed: 4,
      answered: 1,
      view: 2,
      crashes: 2,
      transfers: 0,
      lies: 1,
      clientLies: 0,
    };
    expect(lineText(statsLine(stats))).to.equal(
      "5 s simulated, 10 messages, executed up to 4, 1 answer, view 2, 2 crashes, 0 state transfers, 1 lie or omission",
    );
    expect(lineText(statsLine({ ...stats, executedByCorrect: 3 }))).to.include("executed up to 3,");
  });

  it("fits the list of options into a narrow terminal", () => {
    for (const columns of [100, 40]) {
      const lines = optionLines(PLAN_OPTIONS, columns).map(lineText);
      for (const { name } of PLAN_OPTIONS) expect(lines.some((line) => line.startsWith(`${name} `))).to.equal(true);
      expect(Math.max(...lines.map((line) => line.length))).to.be.at.most(columns);
    }
  });
});

describe("the warning that a requested event did not happen", () => {
  const nothing = {};
  function neverHappened(pins: Pins, caused: SimulationReport["caused"]): string | null {
    const usual = { runs: [{ seen: 1 }], decision: [{ seen: 1 }], verdicts: [], determinism: [] };
    return missingIn(
      unmetIn([{ subject: "seeds", counts: { ...usual, ...new NamedEffects().add({ caused }).countsFor(pins) } }]),
    );
  }

  it("suggests how to make the event happen", () => {
    const raft = { protocol: "raft", behaviour: "equivocate" } as const;
    expect(neverHappened(raft, nothing)).to.equal("no replica told the lie equivocate; add a liar with: --liars 1");
    expect(neverHappened({ ...raft, liars: 1 }, nothing)).to.match(/^no replica told the lie equivocate; try other seeds/);
    expect(neverHappened({ liars: 1, behaviour: "./mine.js" }, nothing)).to.match(
      /mine\.js; to see what it gets, add console\.log\(message\)/,
    );
    expect(neverHappened({ liars: 1 }, nothing)).to.match(/^no replica lied; try other seeds/);
    expect(neverHappened({ "lying-clients": 1 }, nothing)).to.match(/^no client lied; try other seeds/);
    expect(neverHappened({ "client-behaviour": "bad-signatures" }, nothing)).to.match(/--set lying-clients=1$/);
    expect(neverHappened({ crashes: 3 }, nothing)).to.match(/^you asked for the fault crashes, but it never happened/);
  });

  it("is omitted if the event happened or was not requested", () => {
    expect(neverHappened({ liars: 1, behaviour: "silent", crashes: 1 }, { liars: 1, crashes: 1 })).to.equal(null);
    expect(neverHappened({ protocol: "raft", liars: 0, behaviour: "any", crashes: 0 }, nothing)).to.equal(null);
  });
});
