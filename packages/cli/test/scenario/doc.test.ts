import { readFileSync } from "node:fs";
import { type Problem, parseScenario } from "@bft/sim/scenario";
import { expect } from "chai";
import { inManual } from "../../../../test/support/project.ts";

/** The YAML examples in docs/reference/scenarios.md. */
const EXAMPLES = readFileSync(inManual("scenarios"), "utf8")
  .split("```")
  .flatMap((block) => (block.startsWith("yaml\n") ? [block.slice("yaml\n".length)] : []));

function problemsOf(source: string): readonly Problem[] {
  const parsed = parseScenario(source);
  return parsed.ok ? [] : parsed.problems;
}

describe("docs/reference/scenarios.md", () => {
  it("begins with a valid scenario of at most ten lines", () => {
    const [first = ""] = EXAMPLES;
    expect(first.trim().split("\n")).to.have.length.at.most(10);
    expect(problemsOf(first)).to.deep.equal([]);
  });

  it("contains only examples with valid steps", () => {
    for (const steps of EXAMPLES.slice(1)) expect(problemsOf(`name: mine\nabout: x\nsteps:\n${steps}`), steps).to.deep.equal([]);
    expect(EXAMPLES).to.have.length.above(1);
  });
});
