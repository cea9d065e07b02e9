import type { Turn } from "@bft/core";
import { Ledger, rulesOf } from "@bft/observe/account";
import { expect } from "chai";
import { allUp, status } from "../../../cluster/test/support/fixtures.js";
import { noReplay } from "../../src/dashboard/figure/replay.js";
import type { DashboardState } from "../../src/dashboard/state.js";
import { dashboard, screenOf, textOf } from "../support/screens.js";

/** Replica 1 lies, and replica 0 leads. */
function showing(facts: Partial<DashboardState["cluster"]["facts"]>, turn?: Turn, lie = "equivocate"): DashboardState {
  const machine = { turn, lastExecuted: 3 };
  const state = dashboard(allUp(1, (id, n) => status(id, n, { behaviour: id === 1 ? lie : null, machine })));
  return { ...state, cluster: { ...state.cluster, facts: { ...state.cluster.facts, ...facts } } };
}

/** The end of the replay of height 1, whose proof has blocks from these views. */
function replayOf(...views: number[]): string {
  const ledger = new Ledger(rulesOf("hotstuff", 4, 1));
  const chain = views.map((view, index) => ({ seq: index + 1, view, certificate: "qc", voters: [0, 2, 3] }));
  ledger.observe({ at: 1, kind: "executed", replica: 2, seq: 1, view: 1, digest: "a", requests: [], chain });
  const account = ledger.accountOf(1) ?? expect.fail("no account");
  const size = { columns: 80, rows: 40 };
  return textOf({ ...showing({ protocol: "hotstuff" }), size, accounts: [account], replay: { ...noReplay, account, step: 9 } });
}

describe("the dashboard of a protocol whose leaders take turns", () => {
  it("says when a liar leads", () => {
    expect(textOf(showing({ protocol: "tendermint" }, { unit: "seq", at: 5 }))).to.contain("at height 5; height 4 is next");
    expect(textOf(showing({ protocol: "hotstuff" }, { unit: "view", at: 1 }))).to.contain("replica 1 proposes in view 1");
    expect(textOf(showing({ protocol: "hotstuff" }))).to.contain("turn comes later: the leader is replica 0, not replica 1");
  });

  it("names no turn for a liar that need not lead", () => {
    for (const lie of ["silent", "two-faced-votes"])
      expect(textOf(showing({ protocol: "hotstuff" }, undefined, lie))).not.to.contain("liar's turn");
  });

  it("draws the chain that has committed a block", () => {
    expect(replayOf(1, 2))
      .to.match(/\[height 1, view 1\] ←─+ \[height 2, view 2\] qc: votes of 0 2 3/)
      .and.contain(
        "The votes for a later block committed this one: heights 1 and 2 each got a quorum, in the consecutive views 1 and 2.",
      );
    expect(replayOf(1, 3, 5, 7, 8))
      .to.contain("[height 5, view 8]")
      .and.contain("heights 4 and 5 each got a quorum, in the consecutive views 7 and 8");
    expect(replayOf(1, 3)).to.contain("height 2 got a quorum in view 3");
  });

  it("shows the whole quorum in 80 columns, although stakes have ten digits", () => {
    const facts = { protocol: "tendermint", stakes: [1e9, 1e9, 1e9, 1e9], faults: 1_333_333_333, quorum: 2_666_666_667 };
    expect(screenOf(showing(facts))[0]).to.match(/tolerates? 33.3% faulty stake +round 0 · proposer 0/);
    expect(textOf(showing(facts))).to.contain("The cluster tolerates 8.3% more faulty stake.");
    expect(textOf({ ...showing(facts), page: "metrics" }))
      .to.contain("quorum 2666666667")
      .and.contain("faulty stake 1000000000 of 1333333333");
  });
});
