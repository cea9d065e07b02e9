import { expect } from "chai";
import { protocolNamed } from "../../src/protocols/index.ts";
import { ASKS_TOO, verdictOn } from "../../src/runtime/start-up/first-start.ts";

const ASKS = ASKS_TOO;

describe("a replica without a record, before its first vote", () => {
  const cases = [
    ["pbft", 1, [0, 0], true, "the three of them are a quorum"],
    ["pbft", 1, [0], null, "the other two might have decided something with this replica"],
    ["pbft", 1, [0, 0, 9], true, "one replica can lie"],
    ["pbft", 1, [0, 9], null, "one of them lies or is behind"],
    ["pbft", 1, [9, 8], false, "at least one of them tells the truth"],
    ["pbft", 1, [0, ASKS], true, "a lost disk counts as a fault"],
    ["pbft", 2, [0, 0, 0], null, "two can be behind, and one can lie"],
    ["pbft", 2, [0, 0, 0, 0], true, "the correct replicas suffice"],
    ["raft", 1, [0], null, "the other one might have committed something with this replica"],
    ["raft", 1, [0, 0], true, "nobody has heard of it"],
    ["raft", 1, [0, 1], false, "nobody lies"],
    ["raft", 1, [0, ASKS], null, "the other one might have lost its disk, and so its memory"],
    ["multipaxos", 2, [0, 0, 0], null, "the fourth might know an old vote, and complete a majority later"],
  ] as const;
  for (const [protocol, faults, answers, verdict, why] of cases)
    it(`${protocol}, f = ${faults}: if others answer ${answers.map(said).join(", ")}, ${meaning(verdict)}, because ${why}`, () => {
      const { quorums, replicasFor } = protocolNamed(protocol);
      expect(verdictOn(answers, quorums(replicasFor(faults), faults)).isNew).to.equal(verdict);
    });

  for (const protocol of ["pbft", "raft", "multipaxos"])
    it(`${protocol}: if all replicas are new, all of them find out`, () => {
      const { quorums, replicasFor } = protocolNamed(protocol);
      const system = quorums(replicasFor(2), 2);
      const answers: number[] = Array.from({ length: system.replicas }, () => ASKS);
      for (const round of [0, 1])
        for (const id of answers.keys()) {
          const { isNew, answer } = verdictOn(answers.toSpliced(id, 1), system);
          answers[id] = answer;
          if (round === 1) expect(isNew, `replica ${id}`).to.equal(true);
        }
    });

  it("raft: two replicas that have lost their disks cannot vouch for each other", () => {
    const system = protocolNamed("raft").quorums(5, 2);
    // Replica 1 led, and 0 and 2 voted for its value. Then 0 and 1 lose their disks. Only 2 remembers, and only 1.
    const led = verdictOn([ASKS, 1, 0, 0], system);
    expect(led).to.deep.equal({ isNew: false, answer: ASKS });
    expect(verdictOn([led.answer, 0, 0, 0], system).isNew).to.equal(null);
  });
});

function said(answer: number): string {
  if (answer === ASKS) return '"I am asking, too"';
  return answer === 0 ? '"never heard of you"' : '"the cluster has begun"';
}

function meaning(verdict: boolean | null): string {
  if (verdict === null) return "it waits";
  return verdict ? "it is new" : "it joins again";
}
