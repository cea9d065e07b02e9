import { widthOf } from "@bft/basics/format";
import type { Quote } from "@bft/counterexamples";
import { expect } from "chai";
import { gridLines } from "../../src/sim/grid.ts";
import { suspectLines } from "../../src/sim/suspects.ts";
import { lineText } from "../../src/terminal/line.ts";

function printed(width: number, ...quotes: readonly Partial<Quote>[]): readonly string[] {
  const lines = quotes.map((quote) => ({ file: "mine.ts", line: 12, code: "", value: null, rank: 0, ...quote }));
  const all = suspectLines([{ file: "src/mine.ts", line: 12, why: "Replica 1 votes.", lines }], width).map(lineText);
  return all.slice(all.indexOf("src/mine.ts:12"));
}

const focusOn = (code: string, part: string) => ({
  code,
  focus: { start: code.indexOf(part), end: code.indexOf(part) + part.length },
});

describe("a suspect in the terminal", () => {
  it("has its place, its context, its code with the values below it, and its reason", () => {
    const definition = { line: 3, code: "const enough = f + 1;", value: "2", rank: 1 };
    const own = { ...focusOn("if (votes >= enough) decide();", "votes >= enough"), value: "true; votes is 2, enough is 2" };
    expect(printed(80, definition, own)).to.deep.equal([
      "src/mine.ts:12",
      "   3 | const enough = f + 1;  → 2",
      "> 12 | if (votes >= enough) decide();",
      "     |     ^^^^^^^^^^^^^^^ → the condition is true; votes is 2, enough is 2",
      "     = Replica 1 votes.",
    ]);
  });

  it("cuts a long line around its comparison, and underlines just that", () => {
    const [, code = "", marks = ""] = printed(
      40,
      focusOn(`if (${"a || ".repeat(20)}size < quorum${" || b".repeat(20)})`, "size < quorum"),
    );
    expect(code)
      .to.match(/^> 12 \| ….*…$/)
      .and.have.length(40);
    expect(code.slice(marks.indexOf("^"), marks.length)).to.equal("size < quorum");
  });

  it("counts a wide character as two columns", () => {
    const [, code = "", marks = ""] = printed(40, focusOn(`if (锁锁 && size < quorum${" || 锁".repeat(20)})`, "size < quorum"));
    expect(widthOf(code)).to.be.at.most(40);
    expect(marks.indexOf("^")).to.equal(widthOf(code.slice(0, code.indexOf("size"))));
  });

  it("gives a statement the lines of its file if it doesn't fit into one", () => {
    const statement = { code: "const isSafe = isLocked(block) || isNewer(block);", breaks: [15] };
    expect(printed(80, statement)[1]).to.equal("> 12 | const isSafe = isLocked(block) || isNewer(block);");
    expect(printed(50, statement).slice(1, 3)).to.deep.equal([
      "> 12 | const isSafe =",
      "  13 |   isLocked(block) || isNewer(block);",
    ]);
  });
});

describe("the picture of seven replicas", () => {
  it("keeps each word in its column, however narrow the terminal is", () => {
    const columns = [0, 1, 2, 3, 4, 5, 6].map((id) => ({ replicas: [id], title: `replica ${id}`, lies: false }));
    const cells = columns.map(({ replicas: [id] }) => [{ text: `hears ${id},10,11,12,13`, tone: "plain" }]);
    const lines = gridLines(
      { columns, legend: [], rows: [{ label: "view 1", view: 1, text: "", tone: "plain", cells }] },
      60,
    ).flat();
    expect(Math.max(...lines.map((line) => lineText(line).length))).to.be.at.most(60);
    expect(lines.map(lineText).join("").match(/13/g)).to.have.length(7);
  });

  it("gives those that do the same one line, if their columns are too narrow for it", () => {
    const columns = [0, 1, 2, 3, 4, 5, 6].map((id) => ({ replicas: [id], title: `replica ${id}`, lies: false }));
    const cells = columns.map(({ replicas: [id] }) =>
      id === 3 ? [] : ["votes a", "shows highVote a@1"].map((text) => ({ text, tone: "plain" })),
    );
    const grid = { columns, legend: [], rows: [{ label: "view 1", view: 1, text: "", tone: "plain", cells }] };
    const [, votes, shows, ...rest] = gridLines(grid, 100).flat().map(lineText);
    expect(votes.match(/votes a/g)).to.have.length(6);
    expect([shows, rest]).to.deep.equal(["        each of 0,1,2,4,5,6: shows highVote a@1", []]);
  });
});
