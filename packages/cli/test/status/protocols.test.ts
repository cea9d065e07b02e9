import type { ClusterModel } from "@bft/cluster/model/model";
import { observe } from "@bft/cluster/model/observe";
import { verdictOf } from "@bft/cluster/model/verdict";
import { titleOf, trustsLeader, wordsOf } from "@bft/core/protocols";
import { expect } from "chai";
import { crashTolerantCluster, isDown, reported, slot, status } from "../../../cluster/test/support/fixtures.ts";
import { statusLines } from "../../src/status/report.ts";
import { lineText } from "../../src/terminal/line.ts";
import { showing } from "../account/examples.ts";
import { dashboard, screenOf } from "../support/screens.ts";

/** Returns the first row of the dashboard. */
function titleRow(cluster: ClusterModel): string | undefined {
  return screenOf({ ...dashboard([]), cluster })[0];
}

describe("the description of a cluster", () => {
  it("uses PBFT terminology for an unknown protocol", () => {
    expect([wordsOf("vsr").view, titleOf("vsr"), trustsLeader("vsr")]).to.deep.equal(["view", "vsr", false]);
  });

  it("uses the protocol's own terms", () => {
    expect(titleRow(crashTolerantCluster("raft", { view: 4 })))
      .to.contain("3 replicas tolerate 1 crash")
      .and.contain("term 4 · leader 0");
    const [title, head, first, second] = statusLines(crashTolerantCluster("multipaxos"), 120).map(lineText);
    expect(title).to.contain("ballot 0, leader 0");
    expect(head).to.contain("ballot").and.contain("snapshot");
    expect(first).to.contain("leader");
    expect(second).to.contain("acceptor");
  });

  it("shows no prepare phase for Raft", () => {
    const machine = { slots: [slot(1, 3, { prepares: [], prepared: false })] };
    const headOf = (protocol: "raft" | "multipaxos") => {
      const state = { ...dashboard([], { columns: 120, rows: 24 }), page: "votes" } as const;
      return screenOf(showing({ ...state, cluster: crashTolerantCluster(protocol, machine) }, ["set x 1"])).find((row) =>
        row.includes(" operation"),
      );
    };
    const head = headOf("raft");
    expect(head).to.contain("append").and.contain("acknowledged").and.contain("executed");
    expect(head).not.to.contain("prepare");
    expect(headOf("multipaxos")).to.contain("accept ").and.contain("accepted");
  });

  it("says that Raft does not tolerate lies", () => {
    const lying = observe(
      crashTolerantCluster("raft"),
      reported({ ...status(2, 3, { behaviour: "equivocate", liesTold: 1 }), protocol: "raft" }),
    );
    expect(verdictOf(lying)).to.include({
      kind: "beyond",
      headline: "BEYOND THE MODEL: 1 of 3 lies",
      why: "Raft tolerates crashes, but not lies",
    });
    expect(lineText(statusLines(lying, 120).at(-1) ?? [])).to.match(/^answers cannot be trusted: BEYOND THE MODEL/);
    expect(verdictOf(crashTolerantCluster("raft")).kind).to.equal("agrees");
  });

  it("shows the new term during a Raft election", () => {
    const candidate = { isPrimary: false, primary: null, view: 4, viewChange: { view: 4, votes: [1] } };
    const voting = crashTolerantCluster("raft", candidate);
    const [title, , first] = statusLines(voting, 120).map(lineText);
    expect(title).to.contain("term 4, leader –");
    expect(first).to.match(/ in election +4 /);
    expect(titleRow(voting)).not.to.contain("leader");
    expect(verdictOf(voting)).to.include({ headline: "CHANGING to term 4", why: "1 of 2 votes for a leader" });
    expect(lineText(statusLines(crashTolerantCluster("multipaxos", candidate), 120)[2] ?? [])).to.contain("in phase 1");
  });

  it("says that a cluster without a leader is waiting for one", () => {
    const waiting = crashTolerantCluster("raft", { isPrimary: false, primary: null, view: 4 });
    expect(verdictOf(waiting)).to.include({ kind: "waits", serves: true, headline: "WAITING for a leader" });
    expect(verdictOf(waiting).why).to.contain("term 4 has no leader yet");
    const elected = observe(
      waiting,
      reported({ ...status(2, 3, { machine: { view: 4, primary: 2, isPrimary: true, quorum: 2 } }), protocol: "raft" }),
    );
    expect(verdictOf(elected).kind).to.equal("agrees");
    expect(titleRow(elected)).to.contain("term 4 · leader 2");
  });

  it('shows a lying replica\'s full role, such as "lying follower"', () => {
    const lying = (protocol: "raft" | "multipaxos") =>
      observe(
        crashTolerantCluster(protocol),
        reported({ ...status(2, 3, { behaviour: "silent", machine: { isPrimary: false } }), protocol }),
      );
    expect(lineText(statusLines(lying("raft"), 120)[4] ?? [])).to.contain("lying follower ");
    expect(lineText(statusLines(lying("multipaxos"), 120)[4] ?? [])).to.contain("lying acceptor ");
  });
});

describe("a lost disk", () => {
  const forgetful = (id: number) =>
    reported({ ...status(id, 3, { machine: { isPrimary: false, abstaining: { until: null }, quorum: 2 } }), protocol: "raft" });
  const oneLost = observe(crashTolerantCluster("raft"), forgetful(2));

  it("costs a replica its vote until it has joined again", () => {
    expect(verdictOf(oneLost)).to.include({ kind: "serves", why: "replica 2 abstaining" });
    expect(statusLines(oneLost, 120).map(lineText)).to.include(
      "replica 2 has no record of its earlier votes, so it does not vote until the others have let it join again",
    );
    expect(statusLines(crashTolerantCluster("raft"), 120).map(lineText).join()).not.to.contain("lost its disk");
  });

  it("requires a new cluster with the data of the most advanced replica if the others cannot form a quorum", () => {
    const whole = reported({ ...status(2, 3, { machine: { isPrimary: false, lastExecuted: 7, quorum: 2 } }), protocol: "raft" });
    const twoLost = [forgetful(0), forgetful(1), whole].reduce(observe, crashTolerantCluster("raft"));
    expect(verdictOf(twoLost)).to.include({
      kind: "stalled",
      headline: "STALLED: 1 of 3 vote, quorum 2",
      why: "disks are lost; save the data: bft backup rescued --from 2",
    });
    expect(verdictOf(observe(twoLost, isDown(2))).why, "it has the data").to.equal("bring one back with: bft restart 2");
    const oneDown = observe(oneLost, isDown(0));
    expect(verdictOf(oneDown).why, "the one that is down still has its vote").to.equal("bring one back with: bft restart 0");
  });
});
