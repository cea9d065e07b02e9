import { expect } from "chai";
import { parseScenario } from "../../src/scenario/parse/scenario.ts";

const EPISODE = `  - kill: 3 --only engine --at-log "finalized block" --skip 2 --within 4000ms --anyway
  - restart: 3 --only engine --no-wait
  - wait: 10000ms
  - check
`;

function problemIn(steps: string): string | null {
  const parsed = parseScenario(`name: long\nabout: x\nsteps:\n${steps}`, null, { title: "Toy", tolerates: "lies" });
  return parsed.ok ? null : (parsed.problems[0]?.message ?? "");
}

describe("the scenario of a cluster that has lived long", () => {
  it("can have thousands of steps under load", () => {
    expect(problemIn(`  - load: 1\n${EPISODE.repeat(1_249)}`)).to.equal(null);
  });

  it("is refused without a load, or with much text besides its steps", () => {
    expect(problemIn(EPISODE.repeat(300))).to.contain("characters");
    expect(problemIn(`  - load: 1\n${"# comment\n".repeat(4_000)}`)).to.contain("characters");
  });
});
