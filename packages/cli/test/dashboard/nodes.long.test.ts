import type { ClusterFacts } from "@bft/cluster/model/model";
import { nodeWarnings, unansweredView } from "@bft/cluster/model/nodes";
import { newModel, observe } from "@bft/cluster/model/observe";
import type { NodesView, ToldLie } from "@bft/nodes";
import { expect } from "chai";
import { expectSnapshot } from "../../../../test/support/snapshot.ts";
import { DOWN, EVIDENCE, FORK, HALTED, viewOf } from "../../../cluster/test/support/node-views.ts";
import { frameOf } from "../../src/dashboard/picture.tsx";
import { reduce } from "../../src/dashboard/reducer.ts";
import { initialState, type Page } from "../../src/dashboard/state.ts";
import { lineText } from "../../src/terminal/line.ts";

const FACTS: ClusterFacts = {
  ...{ dir: ".bft", clusterId: "", protocol: "CometBFT", service: "noop", faults: 1, quorum: 3, addresses: ["", "", "", ""] },
  ...{ auth: "signatures", crypto: "native", isSpread: false, isTraced: false, hasNodes: true },
};

function stateOf(view: NodesView) {
  const cluster = observe(newModel(FACTS), { kind: "nodes", atMs: 0, view });
  return initialState({ cluster, size: { columns: 80, rows: 24 }, owned: false, behaviours: [], selected: 1 });
}

const screenOf = (view: NodesView, page: Page = "overview") =>
  frameOf({ ...stateOf(view), page })
    .map(lineText)
    .join("\n");
const voting = (...prevotes: (string | null)[]) => ({
  position: { height: 13, round: 2, step: "prevote", leader: 0, votes: { prevotes } },
});

describe("the dashboard of nodes", () => {
  const twin = { replica: 1, ...voting(null, "nil", null, null) };
  const twinned = viewOf([{}, voting("aaaa", "aaaa", null, "bbbb"), {}, {}, twin], { evidence: [EVIDENCE] });

  it("shows the different votes of a replica and its twin, and the evidence", () => {
    expectSnapshot("votes of a twin", screenOf(twinned, "votes"));
  });

  it("shows a lie to the application, and what has come of it", () => {
    const latest: ToldLie = {
      ...{ replica: 1, lie: "tx-omit", seed: 0, part: "proposal", height: 11, change: "left out all transactions", bytes: "" },
      ...{ isExact: true, mustBeRefused: false, wasLate: false, wasInvalid: false, block: "lacks it" },
      ...{ refusedBy: [0, 2, 3], acceptedBy: [], droppedBy: [] },
    };
    const lying = [{ replica: 1, lie: "tx-omit", count: 1, latest, whyNot: null }];
    expectSnapshot(
      "lie to the application",
      screenOf(viewOf([], { liars: [1], appLies: { arePossible: true, lying, hurt: [] } })),
    );
  });

  it("puts the votes for a node's latest block beside that block, in 80 columns", () => {
    const votes = { prevotes: ["bbbb", null, null, null], precommits: [null, null, null, null], previous: ["a", "a", "a", null] };
    expectSnapshot("votes beside their block", screenOf(viewOf([{ position: { ...voting().position, votes } }])));
  });

  it("fills a node's slots with its votes for one block, and tells the evidence on the first page", () => {
    expectSnapshot("twin", screenOf(twinned));
    expectSnapshot("votes for nil", screenOf(viewOf([voting("nil", "nil", "nil", "aaaa")])));
  });

  it("gives different blocks different letters, also across phases", () => {
    const position = { ...voting().position, votes: { prevotes: ["x", "y"], precommits: ["y", "y"] } };
    expect(screenOf(viewOf([{ position }]), "votes")).to.match(/prevote +BA +AA/);
  });

  it("claims nothing before it has read the nodes", () => {
    const screen = frameOf({ ...stateOf(viewOf()), cluster: newModel(FACTS) })
      .map(lineText)
      .join("\n");
    expect(screen).to.contain("READING the nodes").and.not.contain("0 of 4");
  });

  it("shows a fork", () => {
    const screen = screenOf(viewOf([], { fork: FORK, blocks: [{ height: 9, hashes: [null, null, "aaaa", "bbbb"] }] }), "votes");
    expectSnapshot("fork", screen);
  });

  it("keeps the blocks and the cause of a fork in sight when nodes fail after it", () => {
    const failed = { ...HALTED, failure: "a long panic ".repeat(20) };
    const blocks = [{ height: 9, hashes: [null, null, "aaaa", "bbbb"] }];
    const view = viewOf([failed, failed, failed, {}, { replica: 0 }, { replica: 1 }], { fork: FORK, blocks });
    expect(screenOf(view, "votes")).to.match(/replica 3 +bbbb/);
    expect(nodeWarnings(view, FACTS)[0]).to.equal("2 faults, but f = 1: replicas 0 and 1 have twins");
  });

  it("does not say that nodes agree just because they answer", () => {
    expectSnapshot("behind", screenOf(viewOf([{ height: 2 }])));
    expect(screenOf(viewOf())).to.contain("AGREES");
    expect(screenOf(viewOf([], { quietMs: 20_000 }))).to.contain("NO NEW BLOCK");
    expectSnapshot("stalled", screenOf(viewOf([HALTED, DOWN])));
  });

  it("counts only ready nodes as voters, also if they go on after a failure", () => {
    expectSnapshot("not ready", screenOf(viewOf([{ isReady: false }, { isReady: false }])));
    expectSnapshot("after a failure", screenOf(viewOf([{ failure: "panic" }, { failure: "panic" }])));
  });

  it("drops its verdict when the supervisor doesn't answer", () => {
    expect(screenOf(unansweredView(viewOf(), "it hangs")))
      .to.contain("NO ANSWER")
      .and.contain("silent")
      .and.not.contain("AGREES");
  });

  it("names the log of a former liar that has failed, because the check ignores it", () => {
    expect(nodeWarnings(viewOf([HALTED], { liars: [0] }), FACTS)).to.deep.equal(["replica 0 has failed: panic; see node.log"]);
  });

  it("starts and ends a twin with L", () => {
    const pressed = (view: NodesView) => reduce(stateOf(view), { kind: "key", press: { input: "L" }, atMs: 0 }).commands[0];
    expect(pressed(viewOf())).to.have.nested.property("fault.behaviour", "equivocate");
    expect(pressed(twinned)).to.have.nested.property("fault.behaviour", null);
  });
});
