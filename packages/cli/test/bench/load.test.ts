import { CallError } from "@bft/replica";
import { expect } from "chai";
import { type Answered, closedLoop, type LoadOptions, openLoop, type Submit } from "../../src/bench/load.ts";
import { OfferTally, outstandingThatFit } from "../../src/bench/offer.ts";
import { benchLines } from "../../src/bench/report.ts";
import { lineText } from "../../src/terminal/line.ts";
import { report } from "./example-report.ts";

const REQUEST = { operations: ["add 1", "add 1"], readOnly: false };

/** Virtual time, which advances only when all work is waiting. Timers fire in order. */
class VirtualTime {
  now = 0;
  readonly #due: { readonly at: number; readonly act: () => void }[] = [];

  after(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#due.push({ at: this.now + ms, act: resolve }));
  }

  /** Runs until `work` has ended. */
  async run<T>(work: Promise<T>): Promise<T> {
    let ended = false;
    void work.then(() => {
      ended = true;
    });
    while (!ended) {
      // Let the work continue until it waits for the next timer.
      for (let turn = 0; turn < 20; turn++) await Promise.resolve();
      const next = this.#due.sort((a, b) => a.at - b.at).shift();
      if (next === undefined) break;
      this.now = Math.max(this.now, next.at);
      next.act();
    }
    return work;
  }
}

interface Bench {
  readonly time: VirtualTime;
  readonly answers: Answered[];
  readonly options: (submitters: readonly Submit[], untilMs: number) => LoadOptions;
}

function bench(): Bench {
  const time = new VirtualTime();
  const answers: Answered[] = [];
  const options = (submitters: readonly Submit[], untilMs: number): LoadOptions => ({
    submitters,
    next: () => REQUEST,
    onAnswered: (answered) => void answers.push(answered),
    ended: () => time.now >= untilMs,
    now: () => time.now,
  });
  return { time, answers, options };
}

const ok = { results: [{ ok: true, value: null }] };

/** Answers each request after this many milliseconds. */
function answersAfter(time: VirtualTime, ms: number): Submit {
  return () => time.after(ms).then(() => ok);
}

describe("the load generator", () => {
  describe("in a closed loop", () => {
    it("keeps one request in progress for each client", async () => {
      const { time, answers, options } = bench();
      const submitters = [answersAfter(time, 10), answersAfter(time, 20)];
      await time.run(closedLoop(options(submitters, 100)));
      expect(answers).to.have.lengthOf(10 + 5);
      expect(answers.every(({ atMs, dueMs }) => atMs - dueMs === 10 || atMs - dueMs === 20)).to.equal(true);
    });

    it("reports operations that the service rejected and requests that got no answer", async () => {
      const { time, answers, options } = bench();
      const outcomes = [
        Promise.resolve({ results: [{ ok: false, value: "no" }, ...ok.results] }),
        Promise.reject(new Error("no quorum")),
      ];
      const submit = async () => {
        await time.after(10);
        return outcomes.shift() ?? ok;
      };
      await time.run(closedLoop(options([submit], 30)));
      expect(answers.map(({ refused }) => refused)).to.deep.equal([1, null, 0]);
    });
  });

  describe("in an open loop", () => {
    it("sends requests on time without waiting for earlier answers", async () => {
      const { time, answers, options } = bench();
      const submitters = Array.from({ length: 10 }, () => answersAfter(time, 50));
      const never = await time.run(openLoop(options(submitters, 100), 100, (ms) => time.after(ms)));
      expect(never).to.equal(0);
      expect(answers.map(({ dueMs }) => dueMs)).to.deep.equal([0, 10, 20, 30, 40, 50, 60, 70, 80, 90]);
      expect(answers.every(({ atMs, dueMs }) => atMs - dueMs === 50)).to.equal(true);
    });

    it("measures latency from the time when each request was due", async () => {
      const { time, answers, options } = bench();
      let first = true;
      const stalls = () => {
        const ms = first ? 100 : 1;
        first = false;
        return time.after(ms).then(() => ok);
      };
      await time.run(openLoop(options([stalls], 150), 100, (ms) => time.after(ms)));
      const latencies = answers.map(({ atMs, dueMs }) => Math.round(atMs - dueMs));
      expect(latencies.slice(0, 5)).to.deep.equal([100, 91, 82, 73, 64]);
    });

    it("lets the clients take turns, even if one of them could make all calls", async () => {
      const { time, options } = bench();
      const used: number[] = [];
      const submitters = [0, 1, 2].map((client) => async () => {
        used.push(client);
        return ok;
      });
      await time.run(openLoop(options(submitters, 60), 100, (ms) => time.after(ms)));
      expect(used).to.deep.equal([0, 1, 2, 0, 1, 2]);
    });

    it("reports how many due requests were never sent", async () => {
      const { time, options } = bench();
      const never = await time.run(openLoop(options([answersAfter(time, 1_000)], 100), 100, (ms) => time.after(ms)));
      expect(never).to.equal(9);
    });
  });
});

describe("the offer of an open loop", () => {
  /** Asks for 100 calls in one second. */
  async function offerOf(openMax: number, submitIn: (time: VirtualTime) => Submit) {
    const { time, options } = bench();
    const tally = new OfferTally(openMax, () => time.now);
    const submitters = Array<Submit>(openMax).fill(tally.counting(submitIn(time)));
    await time.run(openLoop(options(submitters, 1_000), 100, (ms) => time.after(ms)));
    return tally.offer(100, 1_000);
  }
  const slow = (time: VirtualTime) => answersAfter(time, 5_000);

  it("is the planned rate, however slowly the cluster answers", async () => {
    expect(await offerOf(1_000, slow)).to.deep.equal({ callsPerSecond: 100, shortfall: null, heldBack: 0 });
  });

  it("falls short at the limit on open calls, and the report says so", async () => {
    const offered = await offerOf(16, slow);
    expect(offered).to.include({ callsPerSecond: 16, shortfall: "open-calls" });
    expect(benchLines({ ...report, offered }, 200).map(lineText)).to.include(
      "offered           only 16 of 300 calls per second, because the clients reached their limit of 1 open call each (--outstanding)",
    );
  });

  it("falls short if making a call takes too long", async () => {
    const offer = await offerOf(1_000, (time) => async () => {
      time.now += 20;
      return ok;
    });
    expect(offer).to.include({ callsPerSecond: 50, shortfall: "generator" });
  });

  it("counts a failed call as held back only if it was never sent", async () => {
    const fails = (wasSent: boolean) => () => () => Promise.reject(new CallError({ code: "no-quorum", message: "" }, wasSent));
    expect(await offerOf(1_000, fails(false))).to.include({ shortfall: null, heldBack: 100 });
    expect(await offerOf(1_000, fails(true))).to.include({ heldBack: 0 });
  });

  it("keeps fewer calls open if they are large", () => {
    const fit = (valueBytes: number) => outstandingThatFit({ clients: 16, operationsPerRequest: 1, valueBytes });
    expect([fit(100), fit(60_000)]).to.deep.equal([3_809, 249]);
  });
});
