import { expect } from "chai";
import { Drawn, executedBy, FULL, give, madeBy } from "../support/dag.ts";
import { batchNamed } from "../support/forge.ts";
import { OneFileReplica } from "../support/hosted.ts";

describe("a lone request in a DAG", () => {
  const dag = new Drawn("mysticeti", [FULL], ["1/0"]);
  const lone = batchNamed("1/0", 1);

  /** Replica 1 leads round 1. */
  function madeAfterRequest(id: number) {
    const { machine } = new OneFileReplica("mysticeti", id);
    give(machine, dag.at(1, 0));
    return madeBy(machine);
  }

  /** Replica 3 after three rounds, in which the leader of round 1 has proposed this batch. */
  function afterCommitOf(batch: typeof lone) {
    const { machine } = new OneFileReplica("mysticeti", 3);
    let blocks = [dag.at(1, 0), dag.block(1, 1, [], batch), dag.at(1, 2)];
    for (const next of [2, 3, 4]) {
      give(machine, ...blocks);
      const parents = blocks.map(({ link }) => link);
      blocks = blocks.map(({ from }) => dag.block(from, next, parents));
    }
    return { executed: executedBy(machine), round: madeBy(machine).at(-1)?.round };
  }

  it("is repeated by the leader of its round, and by no other replica", () => {
    expect([madeAfterRequest(1)[0]?.digest, madeAfterRequest(2)[0]?.requests]).to.deep.equal([lone.digest, 0]);
  });

  it("needs no further round once the leader's copy is committed", () => {
    expect(afterCommitOf(lone)).to.deep.equal({ executed: ["1/0"], round: 3 });
  });

  it("keeps the rounds going if the leader has proposed something else", () => {
    expect(afterCommitOf(batchNamed("other", 2))).to.deep.equal({ executed: ["other"], round: 4 });
  });
});
