import { readFileSync } from "node:fs";
import { parseTranscript } from "@bft/sim";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.ts";
import { added } from "../../../sim/test/flaws/play.ts";
import { type Counterexample, explainPlan } from "../../src/index.ts";

function storyIn(name: string, edit = (text: string) => text): Counterexample {
  const text = readFileSync(inProject("packages", "counterexamples", "test", "report", "runs", `${name}.txt`), "utf8");
  const parsed = parseTranscript(edit(text).replace("./mine.ts", added("dbft", false)));
  if (!parsed.ok) expect.fail(JSON.stringify(parsed));
  return explainPlan(parsed.transcript.plan) ?? expect.fail("the run has no violation");
}

describe("the words of a story", () => {
  it("say why a replica is on both sides of a fork, and name the views of a later epoch in one way", () => {
    const { headline, verdict, scenes } = storyIn("restart");
    expect(headline).to.contain('2 and 3 executed "set k0 3", but after a restart, replica 2 executed "set healed1 yes"');
    expect(verdict).to.contain("(view 1:1)").and.contain("(view 1:0)");
    expect(scenes[0]?.beats.map(({ text }) => text)).to.include("View 1:0 is view 0 of epoch 1.");
  });

  for (const view of [1_000_001, 2 ** 32, 2 ** 53 - 1])
    it(`don't take a liar's view ${view} for one of another epoch`, () => {
      const { recap } = storyIn("huge-view", (text) => text.replaceAll(`${2 ** 53 - 1}`, `${view}`));
      expect(recap.map(({ text }) => text)).to.include(`Liar 3 also sends change-view in view ${view} to 0 and 2.`);
    });
});
