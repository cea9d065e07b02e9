import { FLAWED } from "@bft/core/flaws";
import { expect } from "chai";
import { added, planOf, play } from "./play.ts";
import { FORKS, LIVELOCK, type Proof, STALLS } from "./proofs.ts";

/** search/test/rounds.test.ts finds their scripts, and plays them against the repairs. */
const OF_DAGS = ["aleo-commit", "mysticeti-jump"];

function expectRepaired(name: string, proof: Proof): void {
  const { violation, stats } = play(planOf(added(name, true), proof));
  expect(violation).to.equal(null);
  expect(stats.executed).to.be.above(0);
}

describe("the collection of published flaws", () => {
  it("has a proof for each protocol", () => {
    expect([...Object.keys(FORKS), ...Object.keys(STALLS), "two-phase-hotstuff", ...OF_DAGS]).to.have.members(
      Object.keys(FLAWED),
    );
  });

  for (const [name, proof] of Object.entries(FORKS))
    it(`${name} lets two correct replicas execute different batches, and its repair survives the same script`, () => {
      // These checkers would end the run as soon as a fork has become possible.
      const without = ["finality", "decisions", "agreements"];
      expect(play({ ...planOf(added(name, false), proof), without }).violation?.checker).to.equal("agreement");
      expectRepaired(name, proof);
    });

  for (const [name, proof] of Object.entries(STALLS))
    it(`${name} decides nothing after the faults have ended, and its repair survives the same script`, () => {
      const { violation, stats } = play(planOf(added(name, false), proof));
      expect([violation?.checker, stats.executed]).to.deep.equal(["liveness", 0]);
      expectRepaired(name, proof);
    });

  it("two-phase-hotstuff decides nothing in nine timely views, and its repair decides under the same script (§4.4)", () => {
    const { events, stats } = play(planOf(added("two-phase-hotstuff", false), LIVELOCK));
    const statements = events.flatMap((event) => (event.kind === "sent" && event.replica !== 0 ? [event.statement] : []));
    const locked = statements.flatMap((statement) => (statement.kind === "commit" ? [statement.view] : []));
    // The liar leads views 3 and 7. Each other view ends with a new lock.
    expect([...new Set(locked)]).to.deep.equal([0, 1, 2, 4, 5, 6, 8]);
    expect(events.filter((event) => event.kind === "lost" && event.from.startsWith("replica") && event.at > 100)).to.deep.equal(
      [],
    );
    expect(stats.executed).to.equal(0);
    expectRepaired("two-phase-hotstuff", LIVELOCK);
  });
});
