import { Pace, PacedQueue, range } from "@bft/core";
import { expect } from "chai";

const SHORT = ["set x 1"];
const LARGE = [`set x ${"v".repeat(60_000)}`];

/** A client that always has work, and whose requests are answered together. */
class Rounds {
  readonly pace = new Pace();
  now = 0;
  results = [];
  #seq = 0;

  /** Returns how many requests each round trip has had. */
  play(count: number, latencyOf: (open: number) => number, operations = SHORT, batches = 1): number[] {
    return range(count).map(() => {
      const sent = [];
      while (this.pace.hasRoom && sent.length < 64) sent.push(this.pace.sent(operations, this.now));
      this.now += latencyOf(sent.length);
      this.#seq += batches;
      for (const request of sent) this.pace.answered(request, { results: this.results, seq: this.#seq, ordered: true }, this.now);
      return sent.length;
    });
  }
}

function atFullSpeed(): Rounds {
  const rounds = new Rounds();
  expect(rounds.play(6, () => 10).at(-1)).to.equal(64);
  return rounds;
}

describe("a client's pace", () => {
  it("begins with four short requests or one large one, and doubles in each round trip", () => {
    expect(new Rounds().play(4, () => 10)).to.deep.equal([4, 8, 16, 32]);
    expect(new Rounds().play(4, () => 10, LARGE)).to.deep.equal([1, 2, 4, 8]);
  });

  it("keeps the latency below the time for a resend, if each open request adds to it", () => {
    const open = new Rounds().play(200, (count) => 25 * count, LARGE, 10);
    expect(25 * Math.max(...open)).to.be.below(500);
    expect(Math.min(...open.slice(4))).to.be.at.least(4);
  });

  it("keeps its window through one stall", () => {
    const rounds = atFullSpeed();
    rounds.play(1, () => 8_000);
    expect(rounds.pace.expectedMs).to.equal(10);
    expect(rounds.play(2, () => 10)).to.deep.equal([64, 64]);
  });

  it("loses half of one round trip if the links become slow", () => {
    expect(atFullSpeed().play(5, () => 600)).to.deep.equal([64, 64, 32, 64, 64]);
  });

  it("recovers within five round trips if its own link to a busy cluster becomes slow", () => {
    expect(atFullSpeed().play(7, () => 250, SHORT, 50)).to.deep.equal([64, 64, 32, 1, 1, 64, 64]);
  });

  it("doesn't take a queue that other clients have built up for slow links", () => {
    const rounds = atFullSpeed();
    for (const latencyMs of [40, 80, 160]) rounds.play(1, () => latencyMs, SHORT, 50);
    expect(rounds.play(15, () => 250, SHORT, 50).slice(3)).to.deep.equal(Array(12).fill(1));
    expect(rounds.pace.callsMax).to.equal(32);
  });

  it("sends fewer requests as soon as their answers are large", () => {
    const rounds = atFullSpeed();
    rounds.results = [{ ok: true, value: "v".repeat(240_000) }];
    expect(rounds.play(2, () => 10)).to.deep.equal([64, 2]);
  });

  it("forgets a window that it has not used for long", () => {
    const rounds = atFullSpeed();
    rounds.now += 60_000;
    expect(rounds.play(1, () => 10)).to.deep.equal([4]);
  });
});

describe("a paced queue", () => {
  const LIMITS = { batchOperationsMax: 1024, batchBytesMax: 1 << 18, eagerRequests: 4, requestsMax: 64 };
  const OUTCOME = { results: [{ ok: true, value: null }], seq: 1, ordered: true };

  /** The first call is sent at once, and each call has 10 s. */
  function queueWith(...times: readonly number[]) {
    const queue = new PacedQueue(LIMITS);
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
