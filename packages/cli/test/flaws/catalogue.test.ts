import { readFileSync } from "node:fs";
import { FLAWED } from "@bft/core/flaws";
import { expect } from "chai";
import { inManual } from "../../../../test/support/project.ts";
import { FLAW_NAMES, FLAWS } from "../../src/flaws/catalogue.ts";
import { listLines } from "../../src/flaws/lines.ts";
import { repairIn, sourceOf } from "../../src/flaws/source.ts";
import { lineText, lineWidth } from "../../src/terminal/line.ts";

describe("the catalogue of bft flaws", () => {
  it("has the same protocols as the core, and the same facts as the manual", () => {
    expect(FLAW_NAMES).to.have.members(Object.keys(FLAWED));
    const manual = readFileSync(inManual("play"), "utf8");
    for (const { name, protocol, year, harm, foundBy, foundIn } of FLAWS)
      expect(manual).to.include(`/flaws/${name}.ts) | ${protocol} | ${year} | ${harm} | ${foundBy}, ${foundIn} |`);
  });

  it("shows the flaw, the repair, and every rule in which they differ", () => {
    for (const name of FLAW_NAMES) {
      const source = sourceOf(name, false);
      expect(sourceOf(name, true), name).to.not.equal(source);
      const shown = repairIn(source).flat();
      const texts = shown.map(({ text }) => text).join("\n");
      expect(texts, name).to.include("// Flaw: ").and.include("// Repair: ");
      expect(shown.length, name).to.be.at.most(12);
      const hidden = source
        .split("\n")
        .filter((line, i) => line.includes("isRepaired") && !shown.some(({ number }) => number === i + 1));
      expect(
        hidden.filter((line) => !/^export function|^ +(title|phases):/.test(line)),
        name,
      ).to.deep.equal([]);
    }
  });

  it("fits into a narrow terminal, and keeps the names", () => {
    const lines = listLines(FLAWS, 40);
    expect(Math.max(...lines.map(lineWidth))).to.be.at.most(40);
    expect(lines.map((line) => lineText(line).split(" ")[0])).to.include.members([...FLAW_NAMES]);
  });
});
