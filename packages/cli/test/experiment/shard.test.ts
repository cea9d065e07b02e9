import { shardOf } from "@bft/testing/base/shard";
import { expect } from "chai";
import { costsFrom } from "../../src/experiment/calibrate.ts";
import { timeLeft } from "../../src/experiment/run.ts";
import { rangeOf } from "../../src/experiment/shard.ts";

describe("The shards of an experiment", () => {
  const shards = Array.from({ length: 7 }, (_, index) => ({ index: index + 1, of: 7 }));

  it("contain each part exactly once", () => {
    const parts = Array.from({ length: 17 }, (_, part) => part);
    expect(shards.flatMap((shard) => shardOf(parts, shard)).sort((a, b) => a - b)).to.deep.equal(parts);
  });

  it("contain each seed of a hunt exactly once", () => {
    let next = 5;
    for (const shard of shards) {
      const { from, seeds } = rangeOf({ from: 5, seeds: 100 }, shard);
      expect(from).to.equal(next);
      next += seeds;
    }
    expect(next).to.equal(105);
  });
});

describe("The estimated time of an experiment", () => {
  it("comes from runs of the same protocol, and grows faster than the number of replicas", () => {
    const run = (protocol: string, replicas: number) => ({ protocol, replicas, virtualMs: 1_000 });
    const done = [
      { ...run("pbft", 4), tookMs: 10 },
      { ...run("raft", 4), tookMs: 3 },
    ];
    const [small, large] = [run("pbft", 4), run("pbft", 16)];
    expect(timeLeft([[small, small]], done, 1)).to.equal(20);
    expect(timeLeft([[large]], done, 1)).to.equal(80);
    expect(timeLeft([[small], [small], [run("raft", 4)]], done, 2)).to.equal(11.5);
    expect(timeLeft([[small, small], [small]], done, 2), "the runs of a part follow each other").to.equal(20);
    expect(timeLeft([[run("hotstuff", 4)]], done, 1)).to.be.NaN;
  });
});

describe("bft experiment calibrate", () => {
  it("divides the processor time into signatures, messages and operations", () => {
    const crypto = { sign: 20, verify: 40, hash: 1, hashKb: 1 };
    const load = (messages: number) => {
      // Four replicas sign and check each message, which costs 30 µs apart from that, and execute an operation in 5 µs.
      const us = messages * (20 + 40 + 30) + 4 * 5;
      const perOperation = { messages, bytes: 0, signed: messages, verified: messages, cpuMs: us / 4 / 1000 };
      return { perOperation, cluster: { replicas: 4 } } as unknown as Parameters<typeof costsFrom>[1][number];
    };
    const { send, receive, step, execute } = costsFrom(crypto, [load(40), load(8)]);
    expect(send + receive + step).to.be.closeTo(30, 0.1);
    expect(execute).to.be.closeTo(5, 0.1);
  });
});
