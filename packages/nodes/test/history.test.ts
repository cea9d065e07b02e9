import { byzantineQuorums, majorityQuorums } from "@bft/core";
import { expect } from "chai";
import { digestOf, forkText, HEIGHTS_MAX, History } from "../src/history.ts";
import type { Moment } from "../src/wipes.ts";

function read(history: History, replica: number, height: number, hash: string, accused: readonly number[] = []): void {
  const evidence = accused.map((id) => ({ replica: id, height: height - 1 }));
  for (const fact of history.read(replica, height, { hash, evidence })) history.add(fact);
}

describe("the history of a cluster of nodes", () => {
  let history: History;
  const fork = () => history.fork && forkText(history.fork);
  beforeEach(() => {
    history = new History(4);
  });

  it("finds the first height at which two replicas differ, even if one is read much later", () => {
    for (const [index, hash] of ["a", "b", "c"].entries()) read(history, 3, index + 1, hash);
    read(history, 2, 1, "a");
    expect(fork()).to.equal(null);
    read(history, 2, 2, "x");
    read(history, 2, 3, "y");
    expect(fork()).to.equal("at height 2, replica 2 has block x, but replica 3 has b");
  });

  it("finds a replica that has changed its own block", () => {
    read(history, 0, 1, "a");
    read(history, 0, 1, "b");
    expect(fork()).to.equal("at height 1, replica 0 first had block a, and later b");
  });

  it("believes nothing of a replica with a twin, but keeps what it did before", () => {
    history.add({ kind: "failure", replica: 0, why: "before" });
    for (const replica of [0, 1]) history.add({ kind: "twin", replica });
    history.add({ kind: "failure", replica: 1, why: "after" });
    history.add({ kind: "acknowledged", replica: 1, height: 2, operation: "x", digest: "" });
    read(history, 1, 2, "lie", [3]);
    for (const replica of [2, 3]) read(history, replica, 2, "a", [1]);
    expect([fork(), history.requests, history.failures.map(({ why }) => why)]).to.deep.equal([null, [], ["before"]]);
    expect(history.evidence).to.deep.equal([{ kind: "evidence", replica: 1, height: 1, block: 2 }]);
  });

  it("remembers that an accused replica had no twin", () => {
    read(history, 0, 2, "a", [1]);
    history.add({ kind: "twin", replica: 1 });
    read(history, 2, 2, "a", [1]);
    expect(history.evidence.map(({ hadNoTwin }) => hadNoTwin)).to.deep.equal([true]);
  });

  function readOperations(replica: number, ...operations: string[]): void {
    for (const fact of history.read(replica, 5, { hash: "a", evidence: [], operations })) history.add(fact);
  }

  it("judges a request's block whether it is read before or after the answer, and keeps an absence", () => {
    const request = { kind: "acknowledged", replica: 0, height: 5, operation: "x", digest: digestOf("x") } as const;
    readOperations(0, "x");
    for (const fact of [request, ...history.lookUp(request)]) history.add(fact);
    readOperations(1, "x");
    readOperations(2, "y");
    readOperations(2, "x");
    expect([0, 1, 2, 3].map((replica) => history.wasPresent(request, replica))).to.deep.equal([true, true, false, null]);
  });

  it("forgets an overdue request once a block has it", () => {
    history.add({ kind: "overdue", operation: "x", digest: digestOf("x") });
    readOperations(0, "y");
    expect(history.overdue).to.include({ operation: "x" });
    readOperations(0, "x");
    expect(history.overdue).to.equal(null);
  });

  it("holds a bounded number of older requests whose blocks are unread, until a check has found them", () => {
    for (let height = 1; height <= 6_000; height++)
      history.add({ kind: "acknowledged", replica: 0, height, operation: "", digest: "" });
    expect([history.requests[0]?.height, history.olderRequests]).to.eql([1, 1_000]);
    history.add({ kind: "settled", height: 4_000, digest: "" });
    expect([history.requests[0]?.height, history.olderRequests]).to.eql([5_001, 5_000]);
  });

  it("keeps a bounded number of hashes", () => {
    for (let height = 1; height <= HEIGHTS_MAX + 1; height++) read(history, 0, height, "a");
    expect([history.hashesAt(1)[0], history.hashesAt(2)[0]]).to.deep.equal([null, "a"]);
  });
});

describe("replicas that have lost their data or their votes", () => {
  const system = { tolerates: "lies", wipe: { keeps: [], votes: ["vote"] } } as const;
  const moment: Moment = { system, quorums: byzantineQuorums(4, 1), liars: [], peak: 10 };
  let history: History;
  const wipe = (replica: number, forgetsVotes = false, changes: Partial<Moment> = {}) =>
    history.add(history.wipes.wipeOf(replica, { forgetsVotes }, { ...moment, ...changes }));
  beforeEach(() => {
    history = new History(4);
  });

  it("may sign twice only at the heights that they have forgotten", () => {
    wipe(1, true);
    wipe(2);
    read(history, 0, 13, "a", [1, 2]);
    read(history, 0, 14, "b", [1]);
    expect(history.evidence.map(({ hadForgotten }) => hadForgotten === true)).to.eql([true, false, false]);
  });

  it("are too many only if more than f have yet to recover", () => {
    wipe(1);
    history.add({ kind: "rejoined", replica: 1 });
    wipe(2);
    expect(history.wipes.excess).to.equal(null);
    wipe(3);
    expect(history.wipes.faulty).to.eql([2, 3]);
    expect(history.wipes.excess).to.include({ replica: 3, upTo: 12 });
  });

  it("count together with liars", () => {
    wipe(1, false, { liars: [0] });
    expect(history.wipes.excess?.replica).to.equal(1);
  });

  it("are always too many for a system that tolerates only crashes, if they keep their identity", () => {
    wipe(1, true, { system: { tolerates: "crashes" }, quorums: majorityQuorums(3, 1) });
    expect(history.wipes.excess?.replica).to.equal(1);
  });

  it("count together after kills only if those were at about the same height", () => {
    const kill = (replica: number, peak: number) => history.add(history.wipes.amnesiaOf(replica, { ...moment, peak }));
    kill(0, 10);
    kill(1, 20);
    expect(history.wipes.excess).to.equal(null);
    kill(2, 21);
    expect(history.wipes.excess?.upTo).to.equal(23);
    expect(history.wipes.faulty).to.eql([]);
  });

  it("explain no fork that came before", () => {
    read(history, 0, 1, "a");
    read(history, 3, 1, "b");
    wipe(1, true, { liars: [2] });
    expect(history.wipes.excess).to.equal(null);
  });
});
