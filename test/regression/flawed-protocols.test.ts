import { range } from "@bft/core";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { type Finding, viewSearchFor } from "@bft/search";
import { drawPlan, simulate } from "@bft/sim";
import { expect } from "chai";
import { FLAWED, moduleOf } from "../../bench/search/cases.ts";
import { FINDS, knownFinding } from "../support/known-finding.ts";
import { inProject } from "../support/project.ts";

/** Cases of the search's benchmark: the name, what the search needs to find, and whether that is a stall. */
const CASES = [
  ["hotstuff-joins-two-timeouts", "two liars that end each view early", true],
  ["minimmit-any-block-cancels-timer", "a liar that cancels the timers of the others", true],
  ["gossip-eager-jump", "a liar that completes a certificate for the next round, in every round", true],
  ["twothree-no-second-vote", "votes that are split so that no certificate can form", true],
  ["fast-tendermint-tie", "three camps that a dozen lies in one view bind to three batches", true],
  ["hotstuff-timeout-certificate-unlocks", "a proposal that gets votes against a lock", false],
  ["jolteon-volatile-timeout", "a vote after a timeout that a restart has erased", false],
  ["jolteon-compares-heights", "a block that extends an old certificate, and names it by a hash", false],
  ["monad-tip-unchecked", "a lie with a new block inside a certificate inside a report", false],
  ["monad-nec-view", "a liar that withholds one block in view after view", true],
  ["votor-counted-twice", "a fork whose decision has no vote to spare", false],
  ["qbft-replayed-changes", "a certificate from an earlier height", false],
  ["jolteon-equal-turns", "faulty leaders that alternate with correct ones", true],
  ["hotstuff-commit-across-one-gap", "a fork that needs secret quorums for two rivals", false],
  ["hotstuff-copy-batch-unchecked", "another batch under the id of a decided block", false],
  ["sailfish-stale-novotes", "an old certificate in the block of a DAG", false],
  ["mysticeti-undecided-anchor", "a DAG that passes over an undecided anchor", false],
  ["cordial-asks-the-final-leader", "a DAG that asks the wrong later leader", false],
] as const;

const showsStall = ({ violation }: Finding) => violation.checker === "liveness";

/** @param seeds of which all but one in ten must find the flaw */
function findingIn(name: string, isStall: boolean, { mayGrow = true, seeds = 1 } = {}): Finding {
  const protocol = `./found-${name}.js`;
  const flawed = FLAWED.find((each) => each.name === name) ?? expect.fail(name);
  addProtocol(protocol, moduleOf(flawed) as CustomProtocol);
  const { without = [], replicas } = flawed;
  function foundWith(seed: number): Finding | null {
    const search = viewSearchFor(
      { protocol, f: 1, without, ...(replicas && { replicas }) },
      { seed, mayGrow: mayGrow && !replicas },
    );
    while (search.views < 10_000) {
      const found = search.next();
      // A flaw that forks can also stall.
      if (found !== null && showsStall(found) === isStall) return found;
    }
    return null;
  }
  return knownFinding(name, () => {
    const findings = range(seeds).flatMap((index) => foundWith(index + 1) ?? []);
    expect(findings.length, `the seeds that find ${name}`).to.be.at.least(0.9 * seeds);
    return findings[0] ?? null;
  });
}

describe("in flawed protocols, bft", () => {
  it(`${FINDS} a liar that restarts the timers of the others for ever`, () => {
    const { violation, plan } = findingIn("tendermint-prevote-restarts-timer", true, { mayGrow: false });
    expect(violation.witness).to.include({ kind: "loop", views: 0 });
    expect(plan.heal.moves).to.have.length.within(1, 12);
  });

  // Half of all seeds need fewer than 2,000 views, but about one in forty needs more than the limit.
  it(`${FINDS} a replica that is alone in the next round`, () => {
    expect(showsStall(findingIn("gossip-no-repeat", true, { seeds: 10 }))).to.equal(true);
  });

  for (const [name, what, isStall] of CASES)
    it(`${FINDS} ${what}`, () => {
      expect(showsStall(findingIn(name, isStall))).to.equal(isStall);
    });

  it("lets a liar collude in a DAG whose blocks have both a batch and a certificate", async () => {
    const protocol = "./colluding-sailfish.js";
    addProtocol(protocol, (await import(inProject("test", "fixtures", "protocols", "sailfish.js"))).default);
    expect(simulate(drawPlan(1, { protocol, f: 1, liars: 1, size: "small", behaviour: "collude" })).violation).to.equal(null);
  });
});
