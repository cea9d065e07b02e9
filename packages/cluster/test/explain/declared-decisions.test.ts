import { range } from "@bft/core";
import type { ClusterConfig } from "@bft/replica";
import { expect } from "chai";
import { loadFiveOfSix } from "../../../../test/support/five-of-six.ts";
import { explainSlot } from "../../src/explain/explain.ts";
import { situationOf } from "../../src/explain/situation.ts";
import { noTrace } from "../../src/explain/trace-search.ts";
import type { Cluster } from "../../src/folder/cluster.ts";
import { factsOf } from "../../src/model/model.ts";
import { newModel, observe } from "../../src/model/observe.ts";
import { verdictOf } from "../../src/model/verdict.ts";
import { isDown, reported, runs, START_MS, slot, status } from "../support/fixtures.ts";

/** The first `up` replicas have voted for number 1, and the others are down. */
function clusterWith(up: number) {
  const protocol = loadFiveOfSix();
  const replicas = range(6).map((id) => ({ id, host: "127.0.0.1", port: 40_000 + id }));
  const limits = { checkpointInterval: 128, pipelineDepth: 8 };
  const config = {
    protocol,
    faults: 1,
    replicas,
    clients: [],
    timeouts: { viewChangeMs: 1500 },
    limits,
    reads: "ordered",
  } as unknown as ClusterConfig;
  const votes = { prepares: range(up), commits: range(up), prepared: false, committed: false, executed: false };
  const machine = { lastExecuted: 0, slots: [slot(1, 6, votes)] };
  const actions = range(6).flatMap((id) =>
    id < up ? [runs(id), reported({ ...status(id, 6, { machine }), protocol })] : [isDown(id)],
  );
  return { config, model: actions.reduce(observe, newModel(factsOf({ dir: ".bft", config } as Cluster), START_MS)) };
}

describe("a cluster whose file decides with more votes than a quorum", () => {
  it("serves with so many replicas, and not with a quorum", () => {
    expect(verdictOf(clusterWith(5).model).serves).to.equal(true);
    const headline = "STALLED: 4 of 6 up, a decision needs 5";
    expect(verdictOf(clusterWith(4).model)).to.include({ serves: false, quorum: 4, headline });
  });

  it("is explained by the vote that a quorum lacks", () => {
    const { config, model } = clusterWith(4);
    const { verdict, causes } = explainSlot(situationOf(config, model, { kind: "seq", seq: 1 }, noTrace(null)));
    expect(verdict.text).to.include("waits for one more vote");
    expect(causes[0]?.text).to.include("4 of 6 replicas take part, but a decision needs 5");
  });
});
