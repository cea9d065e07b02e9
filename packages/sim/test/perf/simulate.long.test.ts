import { expect } from "chai";
import { COST_PROFILES, type Figures } from "../../src/perf/index.ts";
import { measured } from "./support.ts";

describe("The performance simulator", () => {
  it("needs five message delays for a request in PBFT (§4), and four in Raft", () => {
    expect(measured().latencyMs?.p50).to.be.closeTo(250, 0.01);
    expect(measured({ protocol: "raft", replicas: 3 }).latencyMs?.p50).to.be.closeTo(200, 0.01);
  });

  it("counts the messages of a request exactly, even if the run has time for only a few requests", () => {
    const short = { roundTripMs: [[4]], load: { clients: 1, outstanding: 1 }, durationMs: 58 };
    for (const n of [4, 7]) {
      const { messagesPerOperation } = measured({ ...short, replicas: n });
      // A request, n-1 pre-prepares, (n-1)² prepares, n(n-1) commits, and n replies.
      expect(messagesPerOperation).to.equal(2 * n * n - n + 1);
    }
  });

  it("gives the same figures for the same setting, and others for another seed", () => {
    const busy = { jitter: 0.1, costs: COST_PROFILES.native, load: { clients: 8, rate: 200 }, durationMs: 500 };
    const first = measured(busy);
    expect(measured(busy)).to.deep.equal(first);
    expect(measured({ ...busy, seed: 2 })).not.to.deep.equal(first);
  });

  it("adds the time for signatures, for the disk and for the network link", () => {
    const [base = 0, slow = 0, disk = 0, narrow = 0] = [
      {},
      { costs: { ...COST_PROFILES.free, sign: 1_000 } },
      { diskMs: 10 },
      { megabitsPerSecond: 1 },
    ].map((change) => measured(change, 1_000).latencyMs?.p50);
    // The client, the primary, the backups twice, and the replying replica sign one after the other.
    expect(slow - base).to.be.closeTo(5, 0.01);
    // Before they send their pre-prepare, prepare and commit.
    expect(disk - base).to.be.within(10, 30);
    // The primary sends the request of a kilobyte to three backups, at 8 ms per kilobyte.
    expect(narrow - base).to.be.greaterThan(24);
  });

  it("uses no more cores than there are", () => {
    const busy = {
      roundTripMs: [[1]],
      costs: { ...COST_PROFILES.free, step: 200 },
      load: { clients: 2, outstanding: 1 },
      durationMs: 300,
    };
    const [own, shared] = [measured(busy), measured({ ...busy, cores: { shared: 1 } })];
    expect(shared.operationsPerSecond).to.be.lessThan(own.operationsPerSecond / 2);
  });

  it("further cores help to check signatures, unless handing them over costs too much", () => {
    const busy = {
      roundTripMs: [[1]],
      costs: { ...COST_PROFILES.free, verify: 200 },
      load: { clients: 4, outstanding: 1 },
      durationMs: 100,
    };
    const [alone, helped, dear] = [{ each: 1 }, { each: 4 }, { each: 4, handOverUs: 1_000 }].map((cores) =>
      measured({ ...busy, cores }),
    ) as [Figures, Figures, Figures];
    expect(helped.busiest).to.be.lessThan(alone.busiest / 2);
    expect(helped.operationsPerSecond).to.be.greaterThan(alone.operationsPerSecond);
    expect(dear.operationsPerSecond).to.be.lessThan(alone.operationsPerSecond);
  });

  it("lets a program on a shared core answer all that has arrived, so batches become as large as in real clusters", () => {
    const { timeline, messages } = measured({
      roundTripMs: [[0]],
      cores: { shared: 2 },
      costs: { ...COST_PROFILES.native, step: 25, receive: 50, send: 25 },
      load: { clients: 16, outstanding: 1 },
      durationMs: 300,
    });
    // Four real replicas on two cores exchange 7 messages for each operation of 16 clients, and 28 if each has its own batch.
    expect(messages / timeline.reduce((sum, operations) => sum + operations, 0)).to.be.within(5, 11);
  });

  it("counts latencies from the moment when a request was due, so a stalled cluster can't hide them", () => {
    const { latencyMs, timeline } = measured({ load: { clients: 4, rate: 50 }, faults: ["kill primary @1s"], durationMs: 8_000 });
    expect(timeline.slice(25, 40).every((operations) => operations === 0)).to.equal(true);
    expect(timeline.slice(-20).reduce((sum, operations) => sum + operations, 0)).to.be.greaterThan(50);
    expect(latencyMs?.p99).to.be.greaterThan(2_000);
  });

  it("kills the primary that most replicas follow, although a replica without links asks for a later term", () => {
    const { caused } = measured({
      ...{ protocol: "raft", replicas: 5, roundTripMs: [[20]], viewChangeTimeoutMs: 400 },
      faults: ["partition 4 @1s", "kill primary @2500ms"],
    });
    expect(caused).to.have.length(2);
    expect(caused?.[1]).to.match(/^kill [0-3] @25\d\dms$/);
  });

  it("waits until there is a primary to kill, and says so if there never is", () => {
    const at = (...faults: string[]) =>
      measured({ protocol: "raft", replicas: 3, roundTripMs: [[20]], viewChangeTimeoutMs: 400, faults });
    const first = at("kill primary @0s");
    expect([first.missed, Number(/@(\d+)ms/.exec(first.caused?.[0] ?? "")?.[1]) > 100]).to.deep.equal([0, true]);
    expect(at("kill 0,1 @0s", "kill primary @1s")).to.deep.include({ missed: 1 });
  });

  it("ends only after the turn of a dead leader, and after the others have gone on", () => {
    const near = { roundTripMs: [[40]], viewChangeTimeoutMs: 800, load: { clients: 4, rate: 50 } };
    for (const protocol of ["pbft", "hotstuff", "tendermint"]) {
      const { unfelt, gapMs, timeline } = measured({ ...near, protocol, durationMs: 1_050, faults: ["kill primary @1s"] });
      expect({ protocol, unfelt }).to.deep.equal({ protocol, unfelt: false });
      expect(gapMs, protocol).to.be.above(150);
      expect(timeline.length, protocol).to.be.above(100);
      expect(
        timeline.slice(100).some((operations) => operations > 0),
        protocol,
      ).to.equal(true);
    }
    expect(measured({ ...near, durationMs: 1_050, faults: ["kill one backup @1s"] }).timeline).to.have.length(100);
  });

  it("tells the latency of the clients in each region", () => {
    const { regions = [] } = measured({
      roundTripMs: [
        [1, 100],
        [100, 1],
      ],
      load: { clients: 2, outstanding: 1 },
    });
    expect(regions.map((each) => each?.p50 !== undefined)).to.deep.equal([true, true]);
    // The replicas 0 and 2 live in the first region, and the others in the second one, which is 50 ms away from the primary.
    expect((regions[1]?.p50 ?? 0) - (regions[0]?.p50 ?? 0)).to.be.within(20, 110);
  });

  it("reports a run without answers as such", () => {
    const { latencyMs, keptUp, operationsPerSecond } = measured({ faults: ["kill 0,1 @0s"] });
    expect({ latencyMs, keptUp, operationsPerSecond }).to.deep.equal({ latencyMs: null, keptUp: false, operationsPerSecond: 0 });
  });

  it("notices that a cluster doesn't keep up", () => {
    const costs = { ...COST_PROFILES.free, execute: 10_000 };
    const at = (rate: number) => measured({ costs, load: { clients: 8, rate } });
    expect(at(60).keptUp).to.equal(true);
    expect(at(140)).to.deep.include({ keptUp: false });
    expect(at(140).operationsPerSecond).to.be.within(60, 102);
  });

  it("restarts, partitions and slows down replicas, and lets them lie", () => {
    const run = (...faults: string[]) => measured({ faults });
    expect(run("kill 0,1 @0s", "restart 0,1 @500ms").latencyMs?.p50).to.be.closeTo(250, 1);
    expect(run("partition 0,1 @0s").latencyMs).to.equal(null);
    expect(run("partition 0,1 @0s", "heal @500ms").latencyMs).not.to.equal(null);
    expect(run("link all 0 --delay 50ms @0s").latencyMs?.p50).to.be.greaterThan(280);
    expect(run("byzantine f backups silent @0s").latencyMs?.p50).to.be.closeTo(250, 1);
    expect(run("byzantine 2 backups silent @0s").latencyMs).to.equal(null);
    expect(run("byzantine 1 silent @0s").lies).to.be.above(0);
    expect(run("byzantine 1 silent-primary @0s").lies, "a backup").to.equal(0);
    expect(run("kill 1 @0s").lies).to.equal(undefined);
  });
});

describe("HotStuff-2 on slow links", () => {
  it("goes on after f crashes, although a block takes longer than the first timeout", () => {
    const slow = { protocol: "hotstuff", replicas: 7, megabitsPerSecond: 10, load: { clients: 24, outstanding: 1 } };
    const { timeline } = measured({ ...slow, faults: ["kill 1,4 @1s"], durationMs: 20_000 }, 20_000);
    expect(timeline.slice(50).reduce((sum, operations) => sum + operations, 0)).to.be.at.least(24);
  });
});

describe("A short run with few requests", () => {
  const distant = {
    roundTripMs: [
      [2, 100, 260],
      [100, 2, 200],
      [260, 200, 2],
    ],
    jitter: 0.02,
  };

  it("is not overloaded because some latencies happen to be longer", () => {
    const runs = [1, 2, 3, 4, 5, 6].map((seed) =>
      measured({ ...distant, protocol: "tendermint", load: { clients: 8, rate: 5 }, seed }),
    );
    expect(runs.filter(({ keptUp }) => !keptUp)).to.deep.equal([]);
  });

  it("has no more throughput than load, although requests have waited for the first leader", () => {
    for (const seed of [1, 2, 3])
      expect(measured({ ...distant, protocol: "raft", load: { clients: 8, rate: 20 }, seed }).operationsPerSecond).to.be.at.most(
        20.001,
      );
  });
});
