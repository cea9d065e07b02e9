import { InvariantError } from "@bft/core";
import { type Freedom, programSearchFor, viewSearchFor } from "@bft/search";
import { expect } from "chai";
import { matrix } from "../../../test/support/profile.ts";
import { SmallTendermint } from "../../sim/test/program/small-tendermint.ts";
import { protocolOf } from "../../sim/test/program/support.ts";
import type { Target } from "../src/driver/contract.ts";
import { GuidedSearch } from "../src/driver/guided.ts";
import { planFor } from "../src/driver/plan.ts";
import { FOCUSED } from "../src/tuning/styles.ts";
import { Swarm } from "../src/tuning/swarm.ts";

const OPTIONS = { seed: 1, mayGrow: true };

/** Takes turns between the searches, until each freedom that their target draws has happened in one of them. */
function neverSeenIn(...searches: readonly GuidedSearch[]) {
  const drawn = Object.entries(searches[0]?.target.freedoms ?? {}).flatMap(([name, how]) =>
    how === "drawn" ? (name as Freedom) : [],
  );
  const unseen = () => drawn.filter((freedom) => searches.every(({ used }) => !used.has(freedom)));
  expect(drawn).to.include.members(["restarts-after-promises", "liars"]);
  for (let tries = 0; tries < 5_000 && unseen().length > 0; tries++) for (const search of searches) search.next();
  return unseen();
}

function searchWith(play: Target<number>["play"], options = {}) {
  const { freedoms } = viewSearchFor({ protocol: "raft", f: 1 }, OPTIONS).target;
  const variants = [{ name: "only", share: () => 1, newRun: 0, livelocks: 0, begin: () => 0 }];
  return new GuidedSearch<number>({ ...OPTIONS, ...options }, () => ({ freedoms, variants, pauseViews: 10, play }));
}

describe("the contract of the searches", () => {
  // A replica can stop for good only where the liars leave room for it.
  for (const protocol of matrix(["tendermint", "pbft", "bullshark"], (name) => name === "tendermint"))
    it(`holds for ${protocol}: each fault that its target draws happens`, () => {
      const searches = [undefined, 0].map((liars) => viewSearchFor({ protocol, f: 1 }, { ...OPTIONS, liars }));
      expect(neverSeenIn(...searches)).to.deep.equal([]);
    }).timeout(600_000);

  it("holds for programs: each fault that their target draws happens", () => {
    const program = protocolOf("under contract", () => new SmallTendermint());
    const withLiars = programSearchFor(program, { without: ["liveness"] }, OPTIONS);
    expect(neverSeenIn(withLiars, programSearchFor(program, {}, { seed: 1, liars: 0 }))).to.deep.equal([]);
  }).timeout(600_000);

  it("draws the same rates, whichever other ones an idea or a style replaces", () => {
    const { dag } = new Swarm(1).tuningOf(5);
    expect(new Swarm(1, ["skewed-timers"]).tuningOf(5, FOCUSED).dag).to.deep.equal(dag);
    expect(new Swarm(1).tuningOf(6).dag).not.to.deep.equal(dag);
  });

  it("refuses a target that uses a fault which it says it can't", () => {
    const search = searchWith((_, attempt) => {
      attempt.used(["new-members"]);
      return null;
    });
    expect(() => search.next()).to.throw(InvariantError, "new-members");
  });

  it("goes on from a state that a try has reached", () => {
    const starts: number[] = [];
    const search = searchWith((from, attempt) => {
      starts.push(from);
      attempt.reached(7, { depth: 1, cell: 7, name: "", weight: 1 });
      return null;
    });
    search.next();
    search.next();
    expect(starts).to.deep.equal([0, 7]);
  });

  it("goes on with new tries while the simulator works on a long run, and reports that run's finding with its route", () => {
    const plan = planFor({ protocol: "raft" }, []);
    const violation = { checker: "liveness", at: 0, what: "", replicas: [], seq: null };
    function* slowly() {
      for (let piece = 0; piece < 600; piece++) yield;
      return { plan, violation };
    }
    let tries = 0;
    const search = searchWith((_, { suspect }) => (tries++ === 0 ? suspect("stall", slowly, { script: () => plan }) : null), {
      leads: [],
    });
    let found = search.next();
    expect([found, search.stalling]).to.deep.equal([null, plan]);
    while (found === null && tries < 10_000) found = search.next();
    expect(tries).to.be.above(400);
    expect(found?.route?.moves).to.have.length(1);
    expect([search.stalling, search.unconfirmed]).to.deep.equal([null, 0]);
  });

  it("asks the simulator less and less often about a suspicion that it has refuted", () => {
    const saved: unknown[] = [];
    const plan = planFor({ protocol: "raft" }, []);
    const search = searchWith(
      (_, attempt) => {
        attempt.played(1, { depth: 1, replicas: 3 });
        return attempt.suspect("fork", () => null, { script: () => plan });
      },
      { onUnconfirmed: (...run: unknown[]) => saved.push(run) },
    );
    while (search.views < 40) search.next();
    expect(search.unconfirmed, "in the views 1, 2, 12 and 32").to.equal(4);
    expect(saved).to.deep.equal(new Array(4).fill([plan, "fork"]));
  });
});
