import { addProtocol } from "@bft/core/protocols";
import { expect } from "chai";
import paxos from "../src/protocols/one-file/paxos.ts";
import type { Batch } from "../src/runtime/one-file/interface.ts";
import { batchNamed } from "./support/forge.ts";
import { OneFileReplica } from "./support/hosted.ts";

addProtocol("./paxos.js", paxos);
const replica = (id: number) => new OneFileReplica("./paxos.js", id, undefined, { replicas: 5, faults: 2 });
const [a, b] = [batchNamed("a"), batchNamed("b", 2)];
const proposal = (ballot: number, batch: Batch) => ({ kind: "propose", ballot, seq: 1, digest: batch.digest, batch });
const promise = (ballot: number, last: object | null, executed = 0) => ({ kind: "promise", ballot, executed, last });
const proposed = (said: readonly Readonly<Record<string, unknown>>[]) => said.find(({ kind }) => kind === "propose")?.["digest"];

describe("Simple Paxos", () => {
  it("§2.2, phase 2a: a new leader proposes the accepted batch with the highest ballot, once a majority has promised", () => {
    const leader = replica(2);
    expect(proposed(leader.hear([0, promise(2, { ballot: 1, seq: 1, batch: b })]))).to.equal(undefined);
    expect(proposed(leader.hear([1, promise(2, { ballot: 0, seq: 1, batch: a })]))).to.equal(b.digest);
  });

  it("does not count the promise of a replica that has already executed the number", () => {
    const leader = replica(2);
    leader.ask("x");
    expect(proposed(leader.hear([0, promise(2, null)], [1, promise(2, null, 1)]))).to.equal(undefined);
  });

  it("§2.2, phase 2b: a replica accepts nothing below the ballot that it has promised", () => {
    const acceptor = replica(4);
    acceptor.hear([1, { kind: "prepare", ballot: 1 }]);
    expect(acceptor.hear([0, proposal(0, a)])).to.deep.equal([]);
    expect(acceptor.hear([1, proposal(1, b)])).to.deep.equal([{ kind: "accepted", ballot: 1, seq: 1, digest: b.digest }]);
  });

  it("§2.3: a batch is executed once a majority has accepted it", () => {
    const learner = replica(4);
    const accepted = { kind: "accepted", ballot: 0, seq: 1, digest: a.digest };
    learner.hear([0, proposal(0, a)], [0, accepted]);
    expect(learner.executed).to.equal(0);
    learner.hear([1, accepted]);
    expect(learner.executed).to.equal(1);
  });
});
