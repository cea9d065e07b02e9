import { Random } from "@bft/basics/random";
import { range, truthy } from "@bft/core";
import { ALL_PROTOCOL_NAMES } from "@bft/core/protocols";
import { expect } from "chai";
import { crossed, matrix, SEED, scaled } from "../../../../test/support/profile.ts";
import { meanOf } from "../../src/perf/index.ts";
import { Programs, type Trial } from "./programs.ts";

/** A closed loop with `open` calls shows the capacity. */
const LOADS = {
  "large values": { programs: 16, valueBytes: 60_000, open: 16 },
  "128 programs with large values": { programs: 128, valueBytes: 60_000, open: 16 },
  "128 programs with short requests": { programs: 128, valueBytes: 20, canShare: false, open: 128 },
  // Their shares add up to the most requests.
  "60 programs with short requests": { programs: 60, valueBytes: 20, canShare: false, open: 128 },
  "calls that share requests": { programs: 16, valueBytes: 20, open: 512 },
};

const TIMEOUT_MS = scaled(5_000, 10_000);
/** One closed loop can be a third faster than another, so the capacity with a new seed is the mean of several. */
const LOOPS = scaled(1, 8);
/** A request goes to each replica, is resent to each, and is relayed by each. */
const COPIES_PER_REPLICA_MAX = 3;

/** Plays a burst and then a lasting overload, without any fault. Returns what was wrong. */
function breachesOf({ open, ...trial }: Trial & { open: number }): readonly string[] {
  const programs = new Programs({ ...trial, timeoutMs: TIMEOUT_MS });
  const { counts } = programs;
  const closedLoop = () => {
    const stop = programs.closedLoop(open);
    programs.wait(500);
    const perSecond = programs.wait(1_500);
    stop();
    programs.drain();
    return perSecond;
  };
  const capacity = meanOf(range(LOOPS).map(closedLoop));
  const before = { ...counts };

  // A closed loop would need half of the timeout for these calls.
  programs.offer(capacity * (TIMEOUT_MS / 2), 1);
  programs.wait(1);
  programs.drain();
  const lost = counts.failed;

  const factor = new Random(trial.seed, "overload").pick([4, 5, 8]);
  programs.offer(factor * capacity, 2.2 * TIMEOUT_MS);
  programs.wait(1.7 * TIMEOUT_MS);
  const kept = programs.wait(0.5 * TIMEOUT_MS) / capacity;
  programs.drain();
  const copies = (counts.copies - before.copies) / (counts.requests - before.requests);
  // The requests of the last calls that have timed out are still in the cluster.
  programs.wait(2_000);
  const afterwards = closedLoop() / capacity;

  return truthy([
    counts.viewChanges > 0 && `views: replicas gave up on a leader ${counts.viewChanges} times`,
    copies > COPIES_PER_REPLICA_MAX * programs.cluster.replicas.length && `copies: ${copies} per answer`,
    lost > 0 && `burst: ${lost} calls failed`,
    !(kept >= 0.6) && `overload: ${kept} of the capacity was answered in time`,
    !(afterwards >= 0.8) && `recovery: ${afterwards} of the earlier speed`,
  ]);
}

describe("load alone never brings a simulated cluster down", () => {
  for (const [protocol, load] of crossed(ALL_PROTOCOL_NAMES, Object.keys(LOADS)))
    it(`${protocol} keeps its leader, its throughput and few copies, with ${load}`, () => {
      expect(breachesOf({ protocol, seed: SEED, ...LOADS[load] })).to.deep.equal([]);
    });

  it("programs without a pace break this law", () => {
    const breaches = breachesOf({
      protocol: "pbft",
      seed: 1,
      isUnpaced: true,
      ...LOADS["128 programs with large values"],
    });
    expect(breaches.map((breach) => breach.split(":")[0])).to.include.members(["copies", "overload", "recovery"]);
  });

  it("PBFT keeps a primary that pauses once under a backlog, for less than the timeout", () => {
    const programs = new Programs({ protocol: "pbft", seed: SEED, programs: 128, valueBytes: 60_000 });
    programs.closedLoop(128);
    programs.wait(1_500);
    programs.cluster.carryOut({ kind: "pause", replica: 0 });
    programs.wait(1_100);
    programs.cluster.carryOut({ kind: "resume", replica: 0 });
    expect(programs.wait(1_500)).to.be.above(0);
    expect(programs.counts.viewChanges).to.equal(0);
  });

  for (const behaviour of ["censor", "slow-primary"])
    it(`PBFT replaces a primary with the lie ${behaviour} under a backlog, within the bound of eight timeouts`, () => {
      const programs = new Programs({ protocol: "pbft", seed: SEED, programs: 128, valueBytes: 60_000 });
      programs.closedLoop(256);
      programs.wait(1_000);
      programs.lie(0, behaviour);
      const deadline = programs.now + 8 * programs.cluster.config.viewChangeTimeoutMs;
      const view = () => programs.cluster.replicas[2].status().view;
      while (view() === 0 && programs.now < deadline) programs.wait(100);
      expect(view()).to.equal(1);
    });

  // Four replicas share two cores, so a cluster executes half as many operations as one core could.
  it("PBFT keeps its primary if the service needs most of the timeout for one full batch", () => {
    const programs = new Programs({ protocol: "pbft", seed: SEED, programs: 16, valueBytes: 20, executeUs: 400 });
    programs.offer(5_000, 15_000);
    expect(programs.wait(15_000)).to.be.above(0.7 * 1_250);
    expect(programs.counts.viewChanges).to.equal(0);
  });

  it("clients of a far slower service lower their shares until their calls are answered in time", () => {
    const programs = new Programs({ protocol: "pbft", seed: 1, programs: 4, valueBytes: 20, executeUs: 8_000 });
    programs.offer(250, 180_000);
    programs.wait(120_000);
    expect(programs.wait(60_000)).to.be.above(0.6 * 62);
  });

  // With seed 5, several clients get quick answers in the same round trip, and all widen their windows.
  for (const seed of new Set([SEED, 5]))
    it(`short requests with large answers wait in their clients too, with seed ${seed}`, () => {
      const programs = new Programs({ protocol: "pbft", seed, programs: 8, valueBytes: 60_000, reads: true });
      for (const call of range(4_000)) programs.call(call);
      const queued = range(30).map(() => {
        programs.wait(50);
        return programs.cluster.replicas[0].status().queued;
      });
      expect(Math.max(...queued)).to.be.within(1, 64);
    });

  for (const protocol of matrix(ALL_PROTOCOL_NAMES, (name) => name === "pbft")) {
    it(`${protocol} keeps its leader during a burst of clients that don't pace themselves`, () => {
      const programs = new Programs({ protocol, seed: SEED, isUnpaced: true, timeoutMs: 60_000, ...LOADS["large values"] });
      for (const call of range(640)) programs.call(call);
      programs.drain();
      expect(programs.counts).to.include({ viewChanges: 0, failed: 0 });
    });

    it(`${protocol} keeps its leader if many programs join one that has a wide window`, () => {
      const programs = new Programs({ protocol, seed: SEED, programs: 128, valueBytes: 60_000 });
      programs.closedLoop(64, 1);
      programs.wait(1_000);
      programs.closedLoop(128);
      programs.wait(9_000);
      expect(programs.counts.viewChanges).to.equal(0);
    });

    it(`${protocol} loses no call of a burst after a stall that has taken most of the timeout`, () => {
      // An election after the stall could take the rest of the time, whatever the clients do.
      const programs = new Programs({ protocol, seed: SEED, programs: 4, valueBytes: 60_000, viewTimeoutMs: 60_000 });
      const toAll = (kind: string) => {
        for (const replica of programs.cluster.replicas.keys()) programs.cluster.carryOut({ kind, replica });
      };
      toAll("pause");
      for (const program of range(4)) programs.call(program);
      programs.wait(4_000);
      for (const call of range(100)) programs.call(call);
      programs.wait(6_500);
      expect(programs.counts.failed, "the calls from before the burst").to.equal(4);
      toAll("resume");
      programs.offer(20, 1_000);
      programs.drain();
      expect(programs.counts.failed).to.equal(4);
    });
  }

  for (const protocol of matrix(ALL_PROTOCOL_NAMES, (name) => ["pbft", "mysticeti"].includes(name)))
    it(`a client of ${protocol} sends all its calls again within a few round trips if the links become slow`, () => {
      const programs = new Programs({ protocol, seed: SEED, programs: 1, valueBytes: 20, canShare: false });
      programs.closedLoop(64, 1);
      programs.wait(500);
      const all = [...programs.cluster.replicas.keys()];
      programs.cluster.carryOut({ kind: "impair", from: all, to: all, impairment: { drop: 0, delayMs: 200, jitterMs: 0 } });
      const samples = range(400).map(() => ({ perSecond: programs.wait(100), open: programs.unansweredRequests }));
      const roundTripMs = (1000 * 64) / meanOf(samples.slice(-150).map(({ perSecond }) => perSecond));
      expect(roundTripMs).to.be.within(400, 4_000);
      const first = Math.round((8 * roundTripMs) / 100);
      expect(meanOf(samples.slice(first, 2 * first).map(({ open }) => open))).to.be.at.least(0.8 * 64);
    });
});
