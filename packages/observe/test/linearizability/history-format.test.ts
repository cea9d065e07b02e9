import { readFileSync } from "node:fs";
import { parseHistory } from "@bft/observe";
import { expect } from "chai";
import { inManual } from "../../../../test/support/project.ts";
import { check } from "./support.ts";

const TEXT = readFileSync(inManual("history-format"), "utf8");

/** The examples on the page, with the verdicts that the page gives them. */
function examples(): readonly (readonly [verdict: string, text: string])[] {
  return [...TEXT.matchAll(/```json (\w+)\n(.*?)```/gs)].map(([, verdict = "", text = ""]) => [verdict, text]);
}

describe("docs/reference/history-format.md", () => {
  it("has one example that is linearizable and one that isn't", () => {
    expect(examples().map(([verdict]) => verdict)).to.have.members(["linearizable", "violated"]);
  });

  for (const [verdict, text] of examples())
    it(`gives the right verdict for the "${verdict}" example`, () => {
      const parsed = parseHistory(text);
      if (!parsed.ok) throw new Error(parsed.error);
      const found = check(parsed.file.history, parsed.file.service);
      expect(found.verdict).to.equal(verdict);
      if (found.verdict === "violated") expect(found.offending).to.deep.equal(parsed.file.history.slice(0, 3));
    });
});
