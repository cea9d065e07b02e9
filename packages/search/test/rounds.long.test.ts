import { FLAWED } from "@bft/core/flaws";
import { addProtocol } from "@bft/core/protocols";
import { symptomOf } from "@bft/counterexamples";
import { harmOf } from "@bft/observe";
import { type Finding, viewSearchFor } from "@bft/search";
import { type Pins, parseTranscript, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { FINDS, knownFinding } from "../../../test/support/known-finding.ts";
import { SEEDS, scaled } from "../../../test/support/profile.ts";
import bullshark from "../../core/src/protocols/one-file/bullshark.ts";
import mysticeti from "../../core/src/protocols/one-file/mysticeti.ts";
import { added } from "../../sim/test/flaws/play.ts";
import { DagSetting } from "../src/targets/dag/setting.ts";
import { TUNING } from "../src/tuning/table.ts";

function searched(pins: Pins, tries: number, seed = 1) {
  const search = viewSearchFor({ f: 1, without: ["same-leaders"], ...pins }, { seed });
  let found: Finding | null = null;
  for (let tried = 0; tried < tries && found === null; tried++) found = search.next();
  expect(search.unconfirmed).to.equal(0);
  return { search, found: found as Finding };
}

/** A client's answers can show a fork before the executions do. */
const expectFork = (found: Finding | null) =>
  expect(harmOf(found?.violation.checker ?? "")).to.be.oneOf(["fork", "wrong-answer"]);

describe("the search round by round", () => {
  for (const protocol of ["bullshark", "mysticeti"])
    it(`finds nothing in ${protocol}, with liars, restarts and timely rounds`, () => {
      const all = SEEDS.map((seed) => searched({ protocol, replicas: 4 }, scaled(100, 400), seed));
      for (const { found } of all) expect(found).to.equal(null);
      expect(all.flatMap(({ search }) => [...search.used])).to.include.members(["liars", "restarts", "timely-order"]);
    });

  it("has a request for each block of two twins, up to the last round", () => {
    const last = 2 * TUNING.dag.tries.roundsMax;
    const work = new DagSetting({ protocol: "mysticeti", f: 1 }).workOf(3, last - 1);
    expect(work?.signed.message).to.deep.include({ operations: [`set x 3.${last}`] });
  });

  it("finds the fork of aleo-commit, its transcript repeats it, and the repair survives it", () => {
    const { found } = searched({ protocol: added("aleo-commit", false), replicas: 4 }, 5_000);
    expectFork(found);
    expect(symptomOf(found.plan)?.symptom).to.equal("a replica skips a leader that another one commits by itself");
    const parsed = parseTranscript(
      writeTranscript({ purpose: "a fork", plan: found.plan, violated: found.violation.checker, trace: null }),
    );
    expect(parsed.ok && simulate(parsed.transcript.plan).violation).to.deep.equal(found.violation);
    expect(simulate({ ...found.plan, protocol: added("aleo-commit", true) }).violation).to.equal(null);
  });

  it(`${FINDS} that fork, with the same symptom, if the protocol doesn't name its leaders`, () => {
    const aleo = FLAWED["aleo-commit"]?.(false) as unknown as typeof bullshark;
    const start = (replica: Parameters<typeof aleo.start>[0]) => {
      const { leaderOf: _, ...rules } = aleo.start(replica);
      return rules;
    };
    addProtocol("./no-leaders.js", { ...aleo, start });
    const { plan } = knownFinding("dag-no-leaders", () => searched({ protocol: "./no-leaders.js", replicas: 4 }, 5_000).found);
    expect(symptomOf(plan)?.symptom).to.equal("a replica skips a leader that another one commits by itself");
  });

  it(`${FINDS} 30 timely rounds without a commit in mysticeti-jump, in which the repair commits`, () => {
    const protocol = added("mysticeti-jump", false);
    const { plan } = knownFinding("mysticeti-jump", () => searched({ protocol, replicas: 4 }, 10_000).found);
    let lost = 0;
    const { fruitlessViews } = simulate(plan, (event) => {
      if (event.kind === "lost" && event.at > plan.heal.at) lost += 1;
    });
    expect([fruitlessViews >= 30, lost]).to.deep.equal([true, 0]);
    expect(simulate({ ...plan, protocol: added("mysticeti-jump", true) }).stats.executed).to.be.above(0);
  });

  it(`${FINDS} a leader that passes by a committed one, if weak links count towards its quorum`, () => {
    const start: typeof bullshark.start = (replica) => {
      const rules = bullshark.start(replica);
      const accepts: typeof rules.accepts = (message, from) => {
        if (message.kind !== "header") return rules.accepts(message, from);
        const parents = message.parents.map((link) => ({ ...link, round: Math.max(link.round, message.round - 1) }));
        return rules.accepts({ ...message, parents }, from);
      };
      return { ...rules, accepts };
    };
    addProtocol("./weak-links.js", { ...bullshark, start });
    expectFork(knownFinding("dag-weak-links", () => searched({ protocol: "./weak-links.js", replicas: 4 }, 3_000).found));
  });

  it(`${FINDS} a quorum that lacks one unit of stake`, () => {
    const start: typeof mysticeti.start = (replica) => mysticeti.start(Object.assign(replica, { quorum: replica.quorum - 1 }));
    addProtocol("./rounds-down.js", { ...mysticeti, start });
    const found = knownFinding(
      "dag-rounds-down",
      () => searched({ protocol: "./rounds-down.js", stakes: [1, 2, 2, 3] }, 5_000).found,
    );
    expectFork(found);
  });
});
