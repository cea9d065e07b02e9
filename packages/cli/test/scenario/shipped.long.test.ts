import { type Outcome, runScenario, type Scenario, SimStage } from "@bft/sim/scenario";
import { expect } from "chai";
import { shippedScenarios } from "../../src/scenario/load.ts";

const scenarios = await shippedScenarios();

async function play(scenario: Scenario, protocol: Scenario["plays"][number]["protocol"], withoutLies: boolean): Promise<Outcome> {
  const { faults, service } = scenario;
  const stage = new SimStage({ protocol, faults, service, seed: 1 });
  try {
    return await runScenario(scenario, stage, withoutLies, () => undefined);
  } finally {
    await stage.close();
  }
}

function entriesText({ entries }: Outcome): string {
  const rows = entries.map(({ step, verdict, did, why }) => `${step} ${verdict}: ${did}${why === null ? "" : ` [${why}]`}`);
  return `\n${rows.join("\n")}\n`;
}

/** Each scenario in which replicas lie, with the protocols that the lies break. */
const BROKEN: Readonly<Record<string, readonly string[]>> = {
  "beyond-the-bound": ["pbft"],
  "equivocating-primary": ["multipaxos", "raft"],
  "forged-acknowledgements": ["multipaxos", "raft"],
  "four-steps": [],
  "invented-operation": ["multipaxos", "raft"],
  "lying-follower": ["raft"],
  "lying-intersection": ["multipaxos", "raft"],
  "lying-reply": ["multipaxos", "raft"],
};

describe("the built-in scenarios", () => {
  for (const scenario of scenarios)
    for (const { protocol, steps } of scenario.plays) {
      const lies = steps.some(({ kind }) => kind === "byzantine");

      it(`${scenario.name} ends as expected on ${protocol}`, async () => {
        const outcome = await play(scenario, protocol, false);
        expect(outcome.verdict, entriesText(outcome)).to.equal("held");
        expect(outcome.cost.lies > 0, "lies that were told").to.equal(lies);
        const isBroken = BROKEN[scenario.name]?.includes(protocol) === true;
        expect(outcome.violations.length > 0, `${protocol} breaks${entriesText(outcome)}`).to.equal(isBroken);
        expect(outcome.why === null).to.equal(!isBroken);
      });

      if (lies)
        it(`${scenario.name} causes no violation on ${protocol} if no replica lies`, async () => {
          const outcome = await play(scenario, protocol, true);
          expect(outcome.verdict, entriesText(outcome)).to.equal("held");
          expect(outcome).to.deep.include({ agreement: "held", linearizable: true, violations: [], liars: [] });
          expect(outcome.cost.lies).to.equal(0);
        });
    }

  it("are listed in this test's `BROKEN` table if they include a lying replica", () => {
    const lying = scenarios.filter(({ plays }) => plays.some(({ steps }) => steps.some(({ kind }) => kind === "byzantine")));
    expect(Object.keys(BROKEN).sort()).to.deep.equal(lying.map(({ name }) => name).sort());
  });

  it("have the same outcome every time they run with the same seed", async () => {
    const scenario = scenarios.find(({ name }) => name === "majority-overlap");
    if (scenario === undefined) throw new Error("no scenario");
    expect(await play(scenario, "pbft", false)).to.deep.equal(await play(scenario, "pbft", false));
  });
});
