import { expect } from "chai";
import { convictionsOf } from "../../src/model/model.ts";
import { checkpointOf, clusterCheckpoint } from "../../src/model/slots.ts";
import { allUp, crashTolerantCluster, isDown, seen, status } from "../support/fixtures.ts";

describe("the displayed progress towards the next checkpoint", () => {
  it("counts every vote that an honest replica reports", () => {
    const model = seen(
      allUp(1, (id, n) =>
        status(id, n, {
          machine: {
            lowWaterMark: 128,
            highWaterMark: 384,
            lastExecuted: 190 + id,
            checkpointVotes: [{ seq: 256, replicas: id === 0 ? [0, 1] : [2] }],
          },
        }),
      ),
    );
    expect(clusterCheckpoint(model.replicas)).to.deep.equal({ seq: 256, from: 128, executed: 193, votes: [0, 1, 2] });
    expect(model.replicas.map((replica) => checkpointOf(replica)?.votes)).to.deep.equal([[0, 1], [2], [2], [2]]);
  });

  it("does not include executed slots beyond that checkpoint", () => {
    const model = seen(allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: 200 } })));
    expect(clusterCheckpoint(model.replicas)).to.deep.include({ seq: 128, executed: 128 });
  });

  it("is omitted in Raft, where replicas do not vote on checkpoints", () => {
    expect(clusterCheckpoint(crashTolerantCluster("raft").replicas)).to.equal(null);
  });
});

describe("a conviction", () => {
  it("requires proof from an honest replica that is still answering", () => {
    const actions = allUp(1, (id, n) => status(id, n, { convicted: id === 3 ? [0] : id === 1 ? [3, 99] : [] }));
    expect([...convictionsOf(seen(actions).replicas)]).to.deep.equal([
      [0, [3]],
      [3, [1]],
    ]);
    expect([...convictionsOf(seen([...actions, isDown(1)]).replicas).keys()]).to.deep.equal([0]);
  });

  it("cannot be based on a liar's accusation", () => {
    const actions = allUp(1, (id, n) => status(id, n, { behaviour: id === 2 ? "x" : null, convicted: id === 2 ? [0, 1] : [] }));
    expect(convictionsOf(seen(actions).replicas).size).to.equal(0);
  });
});
