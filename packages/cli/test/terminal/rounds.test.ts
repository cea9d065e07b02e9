import { asciiOf } from "@bft/basics/format";
import { range } from "@bft/core";
import {
  CLASSICS,
  type Classic,
  type ClassicMessage,
  hasInput,
  play,
  replicasFor,
  type Told,
  type Value,
} from "@bft/core/classics";
import { expect } from "chai";
import { type Line, lineText, lineWidth } from "../../src/terminal/line.ts";
import { pairLines, runLines } from "../../src/terminal/rounds.ts";

const { "oral-messages": oral, "phase-king": king, "ben-or": benOr } = CLASSICS;

const lie = (round: number, from: number, to: number, message: ClassicMessage): Told => ({ round, from, to, message });
const order = (value: number, ...via: number[]) => ({ kind: "order", value, via });
const vote = (value: number) => ({ kind: "vote", value });
const textOf = (lines: readonly Line[]) => lines.map(lineText).join("\n");
const squeezed = (lines: readonly Line[]) =>
  lines.map((line) =>
    lineText(line)
      .replace(/([ ─])\1+/g, "$1")
      .trim(),
  );

function runOf(classic: Classic, inputs: readonly (Value | null)[], liars: readonly number[], ...script: Told[]) {
  return play(classic, { replicas: inputs.length, faults: 1, inputs, liars, script, missed: [], coins: [], lastRound: null });
}

describe("the picture of a classic", () => {
  const lyingGeneral = runOf(oral, [1, null, null], [2], lie(2, 2, 1, order(0, 0)));
  const lyingCommander = runOf(oral, [null, null, null], [0], lie(1, 0, 1, order(1)), lie(1, 0, 2, order(0)));

  it("puts two runs side by side, and says what each output of the general would break", () => {
    expect(`\n${textOf(pairLines(oral, lyingGeneral, { replica: 1, run: lyingCommander }, 80))}`).to.equal(`
         Run A: general 2 lies                Run B: the commander lies
                    ┌all it sees┐                        ┌all it sees┐
          commander │ general 1 │ general 2    commander │ general 1 │ general 2
                    │           │  TRAITOR      TRAITOR  │           │
wants      attack   │           │                  ?     │           │
round 1       ●──────▶ attack   │              lie ▲──────▶ attack   │
              ●─────│           │▶ attack      lie ▲─────│           │▶ retreat
round 2             │     ●──────▶ attack                │     ●──────▶ attack
                    │  retreat ◀──────▲ lie              │  retreat ◀──────●
does       attack   │ retreat ✗ │                        │  retreat  │  retreat
                    └───────────┘                        └───────────┘

General 1 hears the same in both runs: compare the boxes. It can't tell who the
traitor is, so it must do the same in both.
  If it retreats, it disobeys the loyal commander in run A.
  If it attacks, it disagrees with the loyal general 2 in run B.`);
  });

  it("puts them below each other on a narrow screen", () => {
    const lines = pairLines(oral, lyingGeneral, { replica: 1, run: lyingCommander }, 50);
    expect(Math.max(...lines.map(lineWidth))).to.be.at.most(50);
    expect(squeezed(lines)).to.include("Run B: the commander lies");
  });

  it("refuses two runs that the general can tell apart", () => {
    const loyal = runOf(oral, [1, null, null], []);
    expect(() => pairLines(oral, lyingGeneral, { replica: 1, run: loyal }, 80)).to.throw("can tell the two runs apart");
  });

  it("marks a liar's false word and its silence, but not its true word", () => {
    const run = runOf(king, [1, 0, 1, 0], [1], lie(1, 1, 0, vote(1)), lie(1, 1, 2, vote(0)));
    expect(squeezed(runLines(king, run, 80))).to.include("round 1 vote 1 ▲1 1 0 │ 1 · 1 0 │ 1 0 1 0 │ 1 ▲· 1 0");
  });

  it("calls a crash no lie", () => {
    const text = textOf(runLines(king, runOf(king, [1, null, 1, 0], [1]), 80, { down: [1] }));
    expect(text)
      .to.contain("DOWN")
      .and.not.match(/▲|LIAR|✗/);
  });

  it("shows whom a replica has not waited for, and its coin", () => {
    const lines = squeezed(runLines(benOr, runOf(benOr, [1, null, 1, 0, 0, 1], [1], lie(1, 1, 0, vote(1))), 80));
    expect(lines.join("\n")).to.contain("round 1 vote 1▲1100~ │").and.contain("▲ from a liar");
    expect(lines).to.include("coin 0 │ │ 0 │ 0 │ 0 │ 0");
  });

  it("keeps inputs and outputs if rows are short, and says that rounds are missing", () => {
    const lines = runLines(king, runOf(king, [1, 1, 1, 1], []), 80, { rows: 8 });
    expect(lines).to.have.length(8);
    expect(textOf(lines)).to.match(/input.*no room for .*\nround 5.*round 6.*output/s);
  });

  for (const [name, classic] of Object.entries(CLASSICS))
    it(`${name} fits on 80 by 24, also in ASCII, and a large cluster loses no column`, () => {
      const linesFor = (replicas: number) => {
        const inputs = range(replicas).map((id) => (hasInput(classic.problem, id) ? id % 2 : null));
        return runLines(classic, runOf(classic, inputs, [1]), 80);
      };
      const [usual, large] = [linesFor(replicasFor(classic, 1)), linesFor(12)];
      expect(usual.length).to.be.at.most(16);
      expect(asciiOf(textOf(usual))).to.match(/^[ -~\n]+$/);
      expect(Math.max(...[...usual, ...large].map(lineWidth))).to.be.at.most(80);
      expect(textOf(large)).to.match(/replica.* 11\b/);
    });

  it("names the fields of a user's own messages", () => {
    const messages = { claim: { value: "value", sure: "boolean" }, hello: {} } as const;
    const own: Classic = {
      problem: "agreement",
      values: ["tea", "coffee"],
      rounds: () => 1,
      messages,
      start: (replica) => ({
        send: () => replica.tell({ kind: "claim", value: replica.input, sure: true }),
        receive: () => replica.output(replica.input),
      }),
    };
    const lines = runLines(own, runOf(own, ["tea", "tea"], [1], lie(1, 1, 0, { kind: "hello" })), 80);
    expect(squeezed(lines)).to.include.members(["round 1 ●─▶ claim tea sure yes", "hello ◀─▲ lie"]);
  });
});
