import { isLead } from "@bft/observe";
import { type Harmful, HarmSearch, type SearchOptions } from "@bft/search";
import { simulate } from "@bft/sim";
import { expect } from "chai";
import { Checks } from "../../observe/src/protocols/checks.ts";
import { factsOf } from "../../sim/src/run/facts.ts";
import { added } from "../../sim/test/flaws/play.ts";

/** The clock counts the calls, so that the result doesn't depend on the machine. */
function searched(options: SearchOptions, protocol: string, replicas: number) {
  let calls = 0;
  const search = new HarmSearch({ protocol, f: 1, replicas, without: ["liveness"] }, options, () => calls++ / 2);
  let found: Harmful | null = null;
  while (found === null && !search.isOver && calls < 200_000) found = search.step();
  return { found, lead: search.lead };
}

describe("the search for harm", () => {
  it("goes on from a broken inner rule to a fork, which the checker of agreement shows on its own", () => {
    const { found } = searched({ seed: 1, bound: null }, added("ibft-quorum", false), 5);
    const { plan, violation, lead } = found as Harmful;
    expect(violation.checker).to.equal("agreement");
    expect(lead?.checker).to.be.oneOf(["agreements", "decisions"]);
    expect(plan.without?.filter((name) => !isLead(name))).to.deep.equal(["liveness"]);
    const others = new Checks(factsOf(plan)).names.filter((name) => name !== "agreement");
    expect(simulate({ ...plan, without: others }).violation?.checker).to.equal("agreement");
  });

  it("does the complete search again without the inner rules, if only its bound matters", () => {
    const options = { seed: 1, bound: { views: 1, timeouts: 0 }, aloneMs: Number.POSITIVE_INFINITY };
    const { found, lead } = searched(options, added("ibft-quorum", false), 5);
    expect([lead?.violation.checker, found?.violation.checker, found?.by]).to.deep.equal(["agreements", "agreement", "complete"]);
  });
});
