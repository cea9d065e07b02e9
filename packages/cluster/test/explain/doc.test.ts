import { readFileSync } from "node:fs";
import { expect } from "chai";
import { inManual } from "../../../../test/support/project.ts";
import { reasonText } from "../../src/explain/reasons.ts";
import { KINDS } from "../../src/explain/situation.ts";

describe("docs/clusters/inspect.md", () => {
  const text = readFileSync(inManual("inspect"), "utf8");

  it("describes every verdict", () => {
    expect(Object.keys(KINDS).filter((kind) => !text.includes(`\`${kind}\``))).to.deep.equal([]);
  });

  it("shows what the command says about a reason", () => {
    expect(text).to.include(`bft explain view-old\n${reasonText("pbft", "view-old")}\n`);
  });
});
