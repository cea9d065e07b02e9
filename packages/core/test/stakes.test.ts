import { agreedTime, byzantineQuorums, faultyStake, mostFaulty, quorumsIn, range, readStakes, stakeOf } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { accepted, clientWith, replyOf, submit } from "./support/clients.ts";
import { batchNamed } from "./support/forge.ts";
import { certified, OneFileReplica, replicaWith, signedBy, vote } from "./support/hosted.ts";

const CLUSTER = { replicas: 4, faults: 3, stakes: [4, 3, 2, 1] };

describe("with stakes", () => {
  it("liars hold less than a third, and two quorums share more than that", () => {
    for (const total of range(30, 4)) {
      const stakes = [total - 3, 1, 1, 1];
      const { faults, quorum } = byzantineQuorums(4, faultyStake(stakes), stakes);
      expect(3 * faults).to.be.within(total - 3, total - 1);
      expect(3 * quorum).to.be.within(2 * total + 1, 2 * total + 3);
      expect(2 * quorum - total).to.be.greaterThan(faults);
    }
  });

  it("a replica counts once, a stranger not at all, and two of four can be faulty", () => {
    expect([stakeOf(CLUSTER, [1, 1, 3, 9]), mostFaulty(CLUSTER), mostFaulty({ faults: 2 })]).to.deep.equal([4, 2, 2]);
  });

  it("a wrong list gets a sentence", () => {
    expect(readStakes("4, 3,2,1")).to.deep.equal(CLUSTER.stakes);
    for (const text of ["", "4,3,2,0", "4,3,2,", "1.5,1,1,1", "1e3,1,1,1", `${"9".repeat(400)},1,1,1`])
      expect(readStakes(text), text).to.match(/^stakes must be whole numbers/);
    expect(readStakes("4,3,2")).to.match(/4 to 31 stakes/);
  });

  it("a list can be typed in the usual ways", () => {
    for (const text of [
      "4000,3,2,1",
      "[4_000, 3, 2, 1]",
      "4000 3  2 1",
      "4000; 3; 2; 1",
      "4000\r\n3\r\n2\r\n1\r\n",
      "4000,3, 2,1",
    ])
      expect(readStakes(text), text).to.deep.equal([4000, 3, 2, 1]);
    for (const text of ["100,100,100,100", "100, 100, 100, 100", "100 ,100 ,100 ,100"])
      expect(readStakes(text), text).to.deep.equal([100, 100, 100, 100]);
  });

  it("a separator of thousands never makes more replicas", () => {
    for (const separator of [", ", " ", ";", ",\n", " ,", ",\u00a0"])
      expect(readStakes(["958,943", "873,694", "870,910", "832"].join(separator))).to.contain(
        "4 stakes (958943,873694,870910,832) or 7 stakes (958,943,873,694,870,910,832)",
      );
    for (const text of ["958,943, 873,694", "9,58,943, 5, 6, 7", "1,5, 2,5, 3,5, 4,5"])
      expect(readStakes(text), text).to.match(/^this can mean/);
    for (const text of ["1,050,2,030", "958 943, 873 694, 5, 6", "958 943\n873 694", "1.500,2.500,3,4"])
      expect(readStakes(text), text).to.contain("write a thousand as 1000");
  });

  it("f and the quorum are exact up to the largest total", () => {
    for (const total of [2 ** 31, 2 ** 32 + 1, 3e15 - 2, 3e15 - 1, 3e15]) {
      const stakes = readStakes(`${total - 3},1,1,1`) as number[];
      const { faults, quorum } = byzantineQuorums(4, faultyStake(stakes), stakes);
      expect([faults, quorum].map(BigInt)).to.deep.equal([(BigInt(total) - 1n) / 3n, (2n * BigInt(total)) / 3n + 1n]);
      expect([3 * quorum > 2 * total, 3 * (quorum - 1) > 2 * total]).to.deep.equal([true, false]);
    }
  });

  it("a larger total is refused, with the divisor that makes it fit", () => {
    expect(readStakes(`${3e15 - 2},1,1,1`)).to.contain("divide each by 10, and round up");
    expect(readStakes(Array(4).fill("32000000000000000000").join())).to.contain("divide each by 100000,");
  });

  it("a protocol that does not declare them refuses them", () => {
    expect(() => quorumsIn(protocolNamed("hotstuff"), CLUSTER)).to.throw(/HotStuff.* accepts no stakes/);
    const rules = () => ({ advance() {} });
    expect(() => quorumsIn(protocolNamed(replicaWith(rules).name), CLUSTER)).to.throw(/does not declare/);
    expect(() => replicaWith(rules, { stakes: true, replicas: (f) => 5 * f + 1 })).to.throw(/count replicas/);
  });

  it("a certificate forms from two votes with stake 7, but not from three with stake 6", () => {
    const forms = (voters: readonly number[]) => {
      const { name, replicas } = replicaWith(() => ({ advance() {} }), { stakes: true });
      const hosted = new OneFileReplica(name, 4, undefined, { replicas: 5, faults: 3, stakes: [4, 3, 1, 1, 1] });
      hosted.hear(...voters.map((from) => [from, vote] as const));
      return replicas.at(-1)?.certificate("qc", vote) !== null;
    };
    expect([forms([0, 1]), forms([0, 2, 3])]).to.deep.equal([true, false]);
  });

  it("a replica accepts the proof of a decision by its stake", () => {
    const batch = batchNamed("a");
    const executedWith = (voters: readonly number[]) => {
      const replica = new OneFileReplica("tendermint", 3, undefined, CLUSTER);
      const commit = certified("commit", { kind: "precommit", height: 1, round: 0, digest: batch.digest }, voters);
      replica.hear([2, { kind: "decision", height: 1, batch, commit }]);
      return replica.executed;
    };
    expect([executedWith([0, 1]), executedWith([3, 2, 1, 0]), executedWith([1, 2, 3])]).to.deep.equal([1, 1, 0]);
  });

  it("a replica that is behind believes witnesses only if they hold more than f", () => {
    const executedWith = (witnesses: readonly number[]) => {
      const replica = new OneFileReplica("tendermint", 1, undefined, CLUSTER);
      const message = { kind: "executed-batch", seq: 1 as never, bytes: batchNamed("a").bytes } as const;
      replica.machine.deliver(...witnesses.map((from) => signedBy(from, message)));
      return replica.executed;
    };
    expect([executedWith([2, 3]), executedWith([0])]).to.deep.equal([0, 1]);
  });

  it("a client believes replies only if they hold more than f", () => {
    const tendermint = protocolNamed("tendermint");
    const believes = (repliers: readonly number[]) => {
      const client = clientWith(tendermint.clientRules(quorumsIn(tendermint, CLUSTER), "ordered"));
      submit(client, "x");
      return repliers.flatMap((from) => accepted(client.step(replyOf(from, 1)))).length > 0;
    };
    expect([believes([2, 3]), believes([1]), believes([1, 3]), believes([0])]).to.deep.equal([false, false, true, true]);
  });

  it("two wrong clocks with little stake don't move the time", () => {
    expect(agreedTime([10, 12, 9_000, 9_000], 3, CLUSTER.stakes)).to.equal(11);
    expect(agreedTime([12, 9_000, 9_000], 3, [3, 2, 1])).to.equal(null);
  });
});
