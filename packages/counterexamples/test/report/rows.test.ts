import { expect } from "chai";
import { rowsOf } from "../../src/index.ts";

describe("the rows of a report", () => {
  const textsOf = (columns: number, ...sentences: string[]) =>
    rowsOf(
      sentences.map((text) => ({ text, tone: "plain" })),
      columns,
    ).map((row) => row.map(({ text }) => text).join(" "));

  it("are filled to the last column, and keep a quoted operation together", () => {
    expect(textsOf(12, 'one two four "set x 1" five')).to.deep.equal(["one two four", '  "set x 1"', "  five"]);
  });

  it("count two columns for a wide character", () => {
    expect(textsOf(10, "漢字漢 漢字漢")).to.deep.equal(["漢字漢", "  漢字漢"]);
    expect(textsOf(10, "漢字漢", "漢字")).to.deep.equal(["漢字漢", "漢字"]);
  });
});
