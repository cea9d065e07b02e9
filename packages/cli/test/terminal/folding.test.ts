import { expect } from "chai";
import { folded, lineText, span } from "../../src/terminal/line.ts";
import { wrapped } from "../../src/terminal/rows.ts";

const rows = (text: string, columns: number) => folded([span(text)], columns).map(lineText);

describe("a line that is too long for the terminal", () => {
  it("can end with millions of spaces, which would take hours in quadratic time", () => {
    expect(wrapped(`one two${" ".repeat(4_000_000)}`, 4)).to.deep.equal(["one", "two"]);
  });

  it("breaks between words, and continues under its text", () => {
    expect(rows("one two three four five", 12)).to.deep.equal(["one two", "  three four", "  five"]);
    expect(rows("  undo  one two three", 16)).to.deep.equal(["  undo  one two", "        three"]);
  });

  it("never breaks inside a command, whatever the width", () => {
    const commands = [
      './bft submit "set x; 1" --dir my',
      "npx bft byzantine 0,1 collude",
      "bft up --f 2 --fresh",
      "bft restart 0",
    ];
    const text = `no answer; try: ${commands[0]}, then ${commands[1]}; did you mean ${commands[2]}; or use ${commands[3]} first`;
    for (let columns = 10; columns < text.length; columns++)
      for (const lines of [rows(text, columns), wrapped(text, columns)]) {
        expect(lines.map((line) => line.trim()).join(" ")).to.equal(text);
        for (const command of commands) expect(lines.join("\n"), `${columns} columns`).to.contain(command);
      }
  });

  it("breaks a sentence that only begins with a command", () => {
    expect(wrapped("bft up starts a cluster of four replicas", 20)).to.deep.equal([
      "bft up starts a",
      "cluster of four",
      "replicas",
    ]);
  });

  it("keeps the colours", () => {
    expect(folded([span("one two ", "bad"), span("three", "good")], 9)).to.deep.equal([
      [span("one two", "bad")],
      [span("  "), span("three", "good")],
    ]);
  });
});
