import { expect } from "chai";
import { type RunnerOptions, runThreads } from "../../src/runner/threads.ts";
import { UNFINISHED_STALL } from "../../src/runner/unconfirmed.ts";
import { startToy, type ToyOrder } from "./toy.ts";

const ENDLESS = { unit: "clock", ms: Number.POSITIVE_INFINITY } as const;

async function search(orders: readonly ToyOrder[], options: Partial<RunnerOptions<number, number>> = {}) {
  const found: number[] = [];
  const unconfirmed: string[] = [];
  const outcome = await runThreads(
    { start: startToy, orders, workerFile: new URL("toy.ts", import.meta.url) },
    {
      budget: { unit: "work", ms: 60_000 },
      until: "budget",
      onFound: (each) => found.push(each),
      onUnconfirmed: ({ suspicion }) => unconfirmed.push(suspicion),
      ...options,
    },
  );
  return { ...outcome, found, unconfirmed, failures: outcome.failures.map(String) };
}

describe("the runner", () => {
  for (const [place, before] of Object.entries({ "in its own thread": [], "in a worker": [{ endsAt: 1 }] }))
    describe(place, () => {
      const toy = async (order: ToyOrder, options?: Parameters<typeof search>[1]) => {
        const outcome = await search([...before, order], options);
        return { ...outcome, steps: outcome.progress.at(-1) };
      };

      it("goes on after a finding until the budget of work is used up, and not a step longer", async () => {
        expect(await toy({ findsAt: 3 })).to.deep.include({ steps: 60, found: [3], isStuck: false, failures: [] });
      });

      it("goes on beyond a default budget while it needs more, but at most until its limit", async () => {
        const budget = { unit: "work", ms: 10_000, atMostMs: 50_000 } as const;
        expect(await toy({}, { budget, needsMore: () => true })).to.include({ steps: 50 });
        const needsMore = (steps: readonly number[]) => Math.max(...steps) < 20;
        expect((await toy({}, { budget: { ...ENDLESS, ms: 0, atMostMs: ENDLESS.ms }, needsMore })).steps).to.be.at.least(20);
      });

      it("can end at the first finding, and ends when the search is over", async () => {
        expect(await toy({ findsAt: 3 }, { budget: ENDLESS, until: "first-finding" })).to.include({ first: 3, isStuck: false });
        expect(await toy({ endsAt: 5 }, { budget: ENDLESS })).to.include({ steps: 5 });
      });

      it("finishes a paused stall after a budget of time, and then takes no further step", async () => {
        const outcome = await toy({ stallsUntil: 7, findsAt: 7 }, { budget: { unit: "clock", ms: 0 } });
        expect(outcome).to.deep.include({ steps: 7, found: [7], unconfirmed: [] });
      });

      it("gives a paused stall ten more units of work, and then reports it", async () => {
        expect(await toy({ stallsUntil: 65, findsAt: 65 })).to.deep.include({ steps: 65, found: [65], unconfirmed: [] });
        expect(await toy({ stallsUntil: 1_000 })).to.deep.include({ steps: 70, unconfirmed: [UNFINISHED_STALL] });
      });

      it("cuts an endless run short at half of the budget, reports it, and goes on", async () => {
        const { found, unconfirmed } = await toy({ floodsAt: 3, findsAt: 20 });
        expect(found).to.deep.equal([20]);
        expect(unconfirmed).to.deep.equal(["the run took more than its share of the budget; bft sim replay finishes it"]);
      });

      it("cuts the last run short ten units after the budget, and reports it", async () => {
        const unfinished = "the time was up before the run had ended; bft sim replay finishes it";
        expect(await toy({ floodsAt: 59 })).to.deep.include({ steps: 59, unconfirmed: [unfinished] });
      });

      it("cuts a run short that keeps more and more memory, and goes on", async () => {
        const { found, unconfirmed } = await toy({ leaksAt: 3, findsAt: 4 });
        expect(found).to.deep.equal([4]);
        expect(unconfirmed).to.deep.equal(["the run needed more than 512 MB of memory; bft sim replay finishes it"]);
      });

      it("ends when it is stopped", async () => {
        let isStopped = false;
        const options = { budget: ENDLESS, stopped: () => isStopped, onFound: () => (isStopped = true) };
        expect(await toy({ findsAt: 3 }, options)).to.deep.include({ first: 3, isStuck: false, failures: [] });
      });

      it("keeps what was found before a failure", async () => {
        const outcome = await toy({ findsAt: 3, throwsAt: 4 }, { budget: ENDLESS });
        expect(outcome).to.deep.include({ found: [3], failures: ["Error: the toy is broken"] });
      });
    });

  it("shows progress in the middle of an endless run, and ends that run when it is stopped", async () => {
    let shown = 0;
    const outcome = await search([{ floodsAt: 1 }], {
      budget: ENDLESS,
      onProgress: () => (shown += 1),
      stopped: () => shown >= 2,
    });
    expect(outcome).to.deep.include({ progress: [1], failures: [] });
  });

  it("waits for a worker that is still busy at the end of the budget", async () => {
    expect(await search([{}, {}], { budget: { unit: "work", ms: 0 } })).to.deep.include({ progress: [1, 1], isStuck: false });
  });

  it("reports a worker that blocks, or that ends without a word", async () => {
    expect(await search([{}, { blocksAt: 1 }], { silenceMs: 0 })).to.include({ isStuck: true });
    const { failures } = await search([{}, { exitsAt: 1 }], { budget: ENDLESS });
    expect(failures).to.deep.equal(["Error: a thread of the search has ended early"]);
  });

  it("goes on without a worker that has failed, if a listener takes its error", async () => {
    const errors: string[] = [];
    const outcome = await search([{ findsAt: 50 }, { throwsAt: 1 }], { onWorkerError: (error) => errors.push(String(error)) });
    expect(outcome).to.deep.include({ found: [50], isStuck: false, failures: [] });
    expect(errors).to.deep.equal(["Error: the toy is broken"]);
  });

  it("goes on without its own thread too, and keeps the finding of the step that has failed", async () => {
    const outcome = await search([{ findsAt: 1, throwsAt: 1 }, { findsAt: 50 }], { onWorkerError() {} });
    expect(outcome).to.deep.include({ found: [1, 50], isStuck: false, failures: [] });
  });

  it("takes no step if it is stopped from the start", async () => {
    expect((await search([{}], { stopped: () => true })).progress).to.deep.equal([0]);
  });
});
