import { range, sum } from "@bft/core";
import { ALL_PROTOCOL_NAMES, addProtocol, protocolNamed } from "@bft/core/protocols";
import type { Lie } from "@bft/lies";
import { expect } from "chai";
import { crossed, matrix, SEED, seeds } from "../../../../test/support/profile.ts";
import page from "../../../core/src/protocols/one-file/pbft.ts";
import { type Delayed, erratic } from "../../../lies/src/erratic.ts";
import { delaying } from "../../../lies/src/pbft/just-in-time.ts";
import { PbftLiar } from "../../../lies/src/pbft/tools.ts";
import { gating } from "./gating.ts";
import { Programs, type Trial } from "./programs.ts";

const PAGE = "./pbft-on-one-page.ts";
addProtocol(PAGE, page);
const BYZANTINE = [...ALL_PROTOCOL_NAMES, PAGE].filter((name) => protocolNamed(name).toleratesLies);
const keepsLeader = (protocol: string) => protocol === "pbft" || protocol === PAGE;

const TIMEOUT_MS = 1_500;

/** Each backlog fills a client's window several times. */
const BACKLOGS = { "small values": { valueBytes: 20, calls: 384 }, "large values": { valueBytes: 60_000, calls: 96 } };
type Size = keyof typeof BACKLOGS;
const SIZES = Object.keys(BACKLOGS) as Size[];

const inRhythm =
  (what: Delayed, slow: number, period: number, delayMs: number): Lie["create"] =>
  (liar) =>
    erratic(liar, what, { slow, period, timeoutShare: delayMs / TIMEOUT_MS });

const RHYTHMS = {
  "250 ms before six of eight proposals": inRhythm("proposals", 6, 8, 250),
  "450 ms before every second proposal": inRhythm("proposals", 1, 2, 450),
  "900 ms before three of four proposals": inRhythm("proposals", 3, 4, 900),
};

/** The primary orders one request now and then, and all of them when one has waited for so many timeouts. */
const crawling =
  (ordersAllAfter: number): Lie["create"] =>
  ({ context }) => {
    const tactics = { victim: null, onArrival: "wait", onExpiry: "order the request", lead: 0.1, ordersAllAfter };
    return delaying(new PbftLiar(protocolNamed("pbft"), context), { ...tactics, filler: "waiting requests", fillsEvery: 1.8 });
  };

/** With so many, an equal share has room for only one large value. */
const WITH_LIGHT_CLIENTS = { programs: 32 };
const LIGHT_EVERY_MS = 700;

/**
 * The time from the calls until the last answer. By default, the liars are the first leaders. Any further programs are
 * light clients, which make a short call now and then.
 */
function backlogMs(
  protocol: string,
  size: Size,
  lie: string | Lie["create"] | null,
  trial: Partial<Trial> = {},
  firstLiar = keepsLeader(protocol) ? 0 : 1,
): number {
  const { valueBytes, calls } = BACKLOGS[size];
  const programs = new Programs({ protocol, seed: SEED, programs: 1, valueBytes, canShare: false, timeoutMs: 300_000, ...trial });
  if (lie !== null) for (const replica of range(trial.faults ?? 1, firstLiar)) programs.lie(replica, lie);
  const others = (trial.programs ?? 1) - 1;
  const { scheduler } = programs.cluster;
  function callLightly(program: number): void {
    programs.call(program, undefined, "set a 1");
    scheduler.after(LIGHT_EVERY_MS, () => callLightly(program));
  }
  for (const program of range(others, 1)) scheduler.after((LIGHT_EVERY_MS * program) / others, () => callLightly(program));
  if (others > 0) programs.wait(LIGHT_EVERY_MS);
  const began = programs.now;
  let ended = 0;
  for (const _ of range(calls)) programs.call(0, () => ended++);
  while (ended < calls) programs.wait(10);
  expect(programs.counts.failed).to.equal(0);
  return programs.now - began;
}

describe("with f liars, a backlog is answered in time, counted from the calls", () => {
  /** docs/start/guarantees.md */
  const boundMs = (size: Size, faults = 1) =>
    (9 * 2 ** (faults - 1) - 1) * TIMEOUT_MS + backlogMs("pbft", size, null, { faults });
  const LIES = {
    ...RHYTHMS,
    "a crawl just within the rule of fairness": crawling(0.65),
    "a crawl just within the limit": crawling(3.8),
    "early pre-prepares whose batches come late": gating("header", 5_500),
    "late batches that are padded with an old request": gating("padding", 5_500),
    "a wait that the client sees as four timeouts, but no backup does": gating("header", 6_020),
  };

  for (const size of SIZES) {
    for (const faults of matrix([1, 2], (each) => each === 1))
      it(`PBFT keeps its bound with ${size} and f = ${faults}`, () => {
        const bound = boundMs(size, faults);
        for (const [name, lie] of Object.entries(LIES)) expect(backlogMs("pbft", size, lie, { faults }), name).to.be.below(bound);
      });

    it(`PBFT keeps its bound with ${size}, beside light clients`, () => {
      const bound = boundMs(size);
      for (const [name, lie] of Object.entries({ ...RHYTHMS, "400 ms before each": inRhythm("proposals", 1, 1, 400) }))
        expect(backlogMs("pbft", size, lie, WITH_LIGHT_CLIENTS), name).to.be.below(bound);
    });

    it(`PBFT keeps its bound with ${size}, against drawn rhythms and tactics`, () => {
      const bound = boundMs(size);
      for (const seed of seeds(2, 20))
        for (const lie of ["erratic-proposals", "erratic-votes", "erratic-replies", "just-in-time"])
          expect(backlogMs("pbft", size, lie, { seed }), `${lie}, seed ${seed}`).to.be.below(bound);
    });
  }

  // A single run depends on the luck of which request meets the liar's turn, so the rhythms count together.
  for (const [protocol, size] of crossed(BYZANTINE.slice(1), SIZES))
    it(`${protocol} takes at most twice as long as without pacing, with ${size}`, () => {
      const totalMs = (trial: Partial<Trial>) => sum(Object.values(RHYTHMS), (lie) => backlogMs(protocol, size, lie, trial));
      expect(totalMs({})).to.be.below(2 * totalMs({ isUnpaced: true }));
    });

  for (const protocol of matrix(BYZANTINE.slice(1), (each) => each === "hotstuff"))
    it(`${protocol} takes at most twice as long as without pacing, beside light clients`, () => {
      const totalMs = (trial: Partial<Trial>) =>
        sum(Object.values(RHYTHMS), (lie) => backlogMs(protocol, "large values", lie, { ...WITH_LIGHT_CLIENTS, ...trial }));
      expect(totalMs({})).to.be.below(2 * totalMs({ isUnpaced: true }));
    });

  it("in Mysticeti, a client's own replica that ignores it doesn't lower its pace", () => {
    const ms = (trial: Partial<Trial>) => backlogMs("mysticeti", "small values", "ignore-client", trial, 0);
    expect(ms({})).to.be.below(2 * ms({ isUnpaced: true }));
  });
});

describe("while it doesn't lead, one slow or lying replica doesn't set a client's latency", () => {
  /** Just too short for the client to ask all replicas. */
  const DELAY_MS = 450;
  /** Their batches are so large that only the replicas which a client names reply. */
  const LOADS = { "small values": { valueBytes: 20, programs: 32 }, "large values": { valueBytes: 60_000, programs: 8 } };

  /** The replica is fast until the clients have chosen their repliers. */
  function longestMs(protocol: string, size: Size, replica: number, lie: Lie["create"], trial: Partial<Trial> = {}): number {
    const programs = new Programs({ protocol, seed: SEED, canShare: false, ...LOADS[size], ...trial });
    programs.closedLoop(LOADS[size].programs);
    programs.wait(700);
    programs.lie(replica, lie);
    programs.latenciesMs.length = 0;
    programs.wait(2 * DELAY_MS);
    expect(programs.latenciesMs).not.to.be.empty;
    return Math.max(...programs.latenciesMs);
  }

  for (const [protocol, size] of crossed(BYZANTINE, SIZES))
    it(`in ${protocol}, with ${size}`, () => {
      // Where leaders take turns, a liar's other messages include those of a leader.
      const sorts = keepsLeader(protocol) ? (["replies", "votes"] as const) : (["replies"] as const);
      for (const [what, replica] of crossed(sorts, [1, 2, 3]))
        expect(longestMs(protocol, size, replica, inRhythm(what, 7, 8, DELAY_MS)), `${what} of ${replica}`).to.be.below(DELAY_MS);
    });
});

describe("a client follows a failover", () => {
  /** From the new leader's start until the answer to the last request that has waited for it. */
  function lagMs(protocol: string, kind: "crash" | "pause", trial: Partial<Trial>): number {
    const programs = new Programs({ protocol, seed: SEED, programs: 4, valueBytes: 20, canShare: false, ...trial });
    const { cluster } = programs;
    cluster.carryOut({ kind, replica: cluster.replicas[1].status().primary });
    const failedAt = programs.now;
    for (const program of range(4)) {
      programs.wait(230);
      programs.call(program);
    }
    programs.drain();
    expect([programs.counts.failed, programs.leaderSinceMs > failedAt]).to.deep.equal([0, true]);
    return programs.now - programs.leaderSinceMs;
  }

  for (const protocol of ["pbft", "raft", "multipaxos"])
    for (const kind of ["crash", "pause"] as const)
      it(`in ${protocol}, waiting requests are answered within 0.3 s of the new leader's start, after a ${kind}`, () => {
        for (const seed of seeds(2, 20)) expect(lagMs(protocol, kind, { seed }), `seed ${seed}`).to.be.below(300);
      });
});
