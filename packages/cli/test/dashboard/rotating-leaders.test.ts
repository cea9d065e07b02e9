import type { Turn } from "@bft/core";
import { Ledger, rulesOf } from "@bft/observe/account";
import { expect } from "chai";
import { expectSnapshot } from "../../../../test/support/snapshot.ts";
import { allUp, status } from "../../../cluster/test/support/fixtures.ts";
import { noReplay } from "../../src/dashboard/figure/replay.ts";
import type { DashboardState } from "../../src/dashboard/state.ts";
import { dashboard, screenOf, textOf } from "../support/screens.ts";

/** Replica 1 lies, and replica 0 leads. */
function showing(facts: Partial<DashboardState["cluster"]["facts"]>, turn?: Turn, lie = "equivocate"): DashboardState {
  const machine = { turn, lastExecuted: 3 };
  const state = dashboard(allUp(1, (id, n) => status(id, n, { behaviour: id === 1 ? lie : null, machine })));
  return { ...state, cluster: { ...state.cluster, facts: { ...state.cluster.facts, ...facts } } };
}

/** The end of the replay of height 1, whose proof has blocks from these views. */
function replayOf(...views: number[]): readonly string[] {
  const ledger = new Ledger(rulesOf("hotstuff", 4, 1));
  const chain = views.map((view, index) => ({ seq: index + 1, view, certificate: "qc", voters: [0, 2, 3] }));
  ledger.observe({ at: 1, kind: "executed", replica: 2, seq: 1, view: 1, digest: "a", requests: [], chain });
  const account = ledger.accountOf(1) ?? expect.fail("no account");
  const size = { columns: 80, rows: 40 };
  return screenOf({ ...showing({ protocol: "hotstuff" }), size, accounts: [account], replay: { ...noReplay, account, step: 9 } });
}

describe("the dashboard of a protocol whose leaders take turns", () => {
  it("says when a liar leads", () => {
    expectSnapshot("turn at a height", screenOf(showing({ protocol: "tendermint" }, { unit: "seq", at: 5 })));
    expectSnapshot("turn in a view", screenOf(showing({ protocol: "hotstuff" }, { unit: "view", at: 1 })));
    expectSnapshot("unknown turn", screenOf(showing({ protocol: "hotstuff" })));
  });

  it("names no turn for a liar that need not lead", () => {
    for (const lie of ["silent", "two-faced-votes"])
      expect(textOf(showing({ protocol: "hotstuff" }, undefined, lie))).not.to.contain("liar's turn");
  });

  it("draws the chain that has committed a block", () => {
    expectSnapshot("short chain", replayOf(1, 2));
    expectSnapshot("long chain", replayOf(1, 3, 5, 7, 8));
    expectSnapshot("chain with a gap", replayOf(1, 3));
  });

  it("shows the whole quorum in 80 columns, although stakes have ten digits", () => {
    const facts = { protocol: "tendermint", stakes: [1e9, 1e9, 1e9, 1e9], faults: 1_333_333_333, quorum: 2_666_666_667 };
    expectSnapshot("stakes", screenOf(showing(facts)));
    expectSnapshot("stakes in metrics", screenOf({ ...showing(facts), page: "metrics" }));
  });
});
