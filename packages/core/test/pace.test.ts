import { Pace, PacedQueue, range } from "@bft/core";
import { expect } from "chai";

const SHORT = ["set x 1"];
const LARGE = [`set x ${"v".repeat(60_000)}`];

const TIMEOUT_MS = 1_500;

/** A client that always has work, and whose requests are answered together. */
class Rounds {
  readonly pace = new Pace(TIMEOUT_MS);
  now = 0;
  view = 0;
  ordered = true;
  results = [];
  activeClients: number | null;
  /** What each other client has open. By default, that is as much as this one has. */
  bytesOfOther: number | null = null;
  #othersBytes = 0;

  constructor(activeClients: number | null) {
    this.activeClients = activeClients;
  }

  /** Returns how many requests each round trip has had. */
  play(count: number, latencyOf: (open: number, round: number) => number, operations = SHORT): number[] {
    return range(count).map((round) => {
      const sent = [];
      while (this.pace.hasRoom && sent.length < 64) sent.push(this.pace.sent(operations, this.now));
      this.now += latencyOf(sent.length, round);
      const clients = this.activeClients;
      this.#othersBytes += ((clients ?? 1) - 1) * (this.bytesOfOther ?? sent.at(-1).openBytes);
      const load = clients === null ? null : { clients, othersBytes: this.#othersBytes };
      for (const request of sent)
        this.pace.answered(request, { results: this.results, load, view: this.view, ordered: this.ordered }, this.now);
      return sent.length;
    });
  }
}

function atFullSpeed(activeClients: number | null): Rounds {
  const rounds = new Rounds(activeClients);
  expect(rounds.play(6, () => 10).at(-1)).to.equal(64);
  return rounds;
}

describe("a client's pace", () => {
  it("begins with eight short requests or one large one, and grows eightfold up to its share", () => {
    const late = (_: number, round: number) => (round === 0 ? 10 : 900);
    expect(new Rounds(1).play(3, late)).to.deep.equal([8, 64, 64]);
    expect(new Rounds(1).play(4, late, LARGE)).to.deep.equal([1, 8, 30, 30]);
    expect(new Rounds(16).play(3, late)).to.deep.equal([8, 16, 15]);
  });

  it("takes the room that light clients leave unused, however late the answers are", () => {
    const rounds = new Rounds(32);
    rounds.bytesOfOther = 8 << 10;
    expect(rounds.play(5, (_, round) => (round === 0 ? 10 : 900), LARGE)).to.deep.equal([1, 6, 18, 25, 26]);
  });

  it("keeps to the equal share with fast reads, which no replica counts", () => {
    const rounds = Object.assign(new Rounds(32), { bytesOfOther: 0, ordered: false });
    expect(rounds.play(5, (_, round) => (round === 0 ? 10 : 900), LARGE).at(-1)).to.equal(1);
  });

  it("doubles beyond its share while answers are timely", () => {
    expect(new Rounds(200).play(4, () => 10, LARGE)).to.deep.equal([1, 2, 4, 8]);
  });

  it("keeps the latency below the time for a resend, if each open request adds to it", () => {
    const open = new Rounds(16).play(200, (count) => 25 * count, LARGE);
    expect(25 * Math.max(...open)).to.be.below(500);
    expect(Math.min(...open.slice(4))).to.be.at.least(4);
  });

  it("keeps its share whatever the rhythm of the delays, as long as the leader can keep its view", () => {
    expect(atFullSpeed(1).play(24, (_, round) => (round % 8 < 6 ? 250 : 5))).to.deep.equal(Array(24).fill(64));
    expect(atFullSpeed(1).play(24, (open) => 90 * open)).to.deep.equal(Array(24).fill(64));
  });

  it("falls back to its share if answers are late", () => {
    const crowded = atFullSpeed(128);
    expect(crowded.play(8, () => 600).at(-1)).to.equal(1);
    expect(crowded.pace.callsMax).to.equal(32);
    const withEarlierReplicas = atFullSpeed(null);
    expect(withEarlierReplicas.play(8, () => 600).at(-1)).to.equal(7);
  });

  it("takes a larger equal share only after two round trips with fewer clients", () => {
    const rounds = atFullSpeed(16);
    expect(rounds.play(8, () => 900).at(-1)).to.equal(15);
    rounds.activeClients = 2;
    rounds.bytesOfOther = 4 << 20;
    expect(rounds.play(3, () => 900)).to.deep.equal([15, 15, 64]);
  });

  it("halves its share after each wait that no leader survives, and doubles it after each quick answer", () => {
    const rounds = atFullSpeed(4);
    expect(rounds.play(4, () => 8 * TIMEOUT_MS + 1)).to.deep.equal([64, 31, 15, 7]);
    expect(rounds.play(3, () => TIMEOUT_MS)).to.deep.equal([3, 3, 3]);
    expect(rounds.play(3, () => 600)).to.deep.equal([3, 7, 15]);
  });

  it("halves its share after four timeouts only if the leader has lost its view", () => {
    const rounds = atFullSpeed(4);
    const waiting = (views: number) => () => {
      rounds.view += views;
      return 4 * TIMEOUT_MS + 1;
    };
    expect(rounds.play(3, waiting(0))).to.deep.equal([64, 63, 63]);
    expect(rounds.play(3, waiting(1))).to.deep.equal([63, 31, 15]);
  });

  it("keeps its window through one stall", () => {
    const rounds = atFullSpeed(1);
    rounds.play(1, () => 8_000);
    expect(rounds.pace.expectedMs).to.equal(10);
    expect(rounds.play(2, () => 10)).to.deep.equal([64, 64]);
  });

  it("sends fewer requests as soon as their answers are large", () => {
    const rounds = atFullSpeed(16);
    rounds.results = [{ ok: true, value: "v".repeat(240_000) }];
    expect(rounds.play(2, () => 10)).to.deep.equal([64, 4]);
  });

  it("forgets a window that it has not used for long", () => {
    const rounds = atFullSpeed(1);
    rounds.now += 60_000;
    expect(rounds.play(1, () => 10)).to.deep.equal([8]);
  });
});

describe("a paced queue", () => {
  const LIMITS = { batchOperationsMax: 1024, batchBytesMax: 1 << 18, eagerRequests: 4, requestsMax: 64 };
  const OUTCOME = { results: [{ ok: true, value: null }], load: { clients: 1, othersBytes: 0 } };

  /** The first call is sent at once, and each call has 10 s. */
  function queueWith(...times: readonly number[]) {
    const queue = new PacedQueue(LIMITS, TIMEOUT_MS);
    const calls = times.map((since) => ({ operations: LARGE, since, timeoutMs: 10_000 }));
    for (const call of calls) queue.add(call);
    return { queue, calls, request: queue.take({}, 0) };
  }

  it("counts a request until it is answered, even if its call has timed out", () => {
    const { queue, calls, request } = queueWith(0, 5_000);
    expect(queue.timeOut(calls[0])).to.equal("sent");
    expect(queue.isDue()).to.equal(false);
    queue.answered(request, OUTCOME, 11_000);
    expect(queue.isDue()).to.equal(true);
  });

  it("sheds a call without enough time, but only once another has timed out", () => {
    const { queue, calls, request } = queueWith(0, 0, 100, 9_000);
    queue.answered(request, OUTCOME, 9_900);
    expect(queue.shed(9_900)).to.deep.equal([]);
    expect(queue.timeOut(calls[1])).to.equal("overloaded");
    expect(queue.shed(10_000)).to.deep.equal([calls[2]]);
    expect(queue.waiting).to.deep.equal([calls[3]]);
  });

  it("sheds nothing if no later call would gain from it", () => {
    const { queue, calls, request } = queueWith(0, 0, 100, 9_000);
    queue.answered(request, OUTCOME, 9_900);
    queue.timeOut(calls[1]);
    queue.giveUp(calls[3]);
    expect(queue.shed(10_000)).to.deep.equal([]);
  });

  it("takes a timeout during a stall for no sign of overload", () => {
    const { queue, calls, request } = queueWith(0, 0, 100, 9_000);
    expect(queue.timeOut(calls[1])).to.equal("unanswered");
    queue.answered(request, OUTCOME, 10_010);
    expect(queue.shed(10_010)).to.deep.equal([]);
  });
});
