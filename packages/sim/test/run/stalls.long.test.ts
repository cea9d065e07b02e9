import { replayOf, simulate } from "@bft/sim";
import { expect } from "chai";
import { type Habits, planWith } from "./turning.ts";

const HOUR_MS = 3_600_000;
const HINTS = `repeat for k = 0, 1, 2, ...:
  just before 0's timer view fires in view 0, liar 3 tells 0, 1, 2: hint {view: 1+k}`;

function stallOf(...plan: Parameters<typeof planWith>) {
  const { violation } = simulate(planWith(...plan));
  expect(violation?.checker).to.equal("liveness");
  return violation ?? expect.fail();
}

function expectAnswer(habits: Habits, moves = ""): void {
  const { violation, stats } = simulate(planWith(habits, moves, "without: bounded-wait"));
  expect([violation, stats.answered]).to.deep.equal([null, 1]);
}

describe("a run without a deadline", () => {
  it("fails in a dead end, in which no timer is left", () => {
    const { witness, what } = stallOf({ restsIn: 2 });
    expect(witness).to.deep.equal({ kind: "dead-end" });
    expect(what).to.match(/^dead end: .* request 0\/1 .* still has no answer/);
  });

  it("fails in a loop after 100 views, and says which views are alike", () => {
    const { witness, what } = stallOf({});
    expect(witness).to.include({ kind: "loop", views: 1 });
    expect(what).to.match(/^livelock: no decision in 100 views, .* In view \d+, the replicas remember the same as in view \d+/);
  });

  it("fails without a loop if a counter keeps the memory from repeating", () => {
    const { witness, what } = stallOf({ counts: true });
    expect(witness).to.deep.equal({ kind: "none" });
    expect(what).to.match(/^no decision in 100 views, [^.]*\. The replicas only repeat what they have done before/);
  });

  it("fails in a loop within one view if a liar puts a timer off for ever", () => {
    expect(stallOf({ trusts: true, decidesIn: 1 }, HINTS).witness).to.include({ kind: "loop", views: 0 });
    expectAnswer({ decidesIn: 1 }, HINTS);
  });

  it("names both times if the timeouts stay below the delay of the links", () => {
    const { what } = stallOf({ msIn: () => 20 }, "", "delay from: 60 ms");
    expect(what).to.include("The timeouts stay at 20 ms, and a message takes up to 60 ms.");
  });

  it("waits for a timer of a month", () => expectAnswer({ msIn: () => 720 * HOUR_MS, decidesIn: 3 }));

  it("waits for timeouts that double for 25 views", () => expectAnswer({ msIn: (view) => 1_000 * 2 ** view, decidesIn: 25 }));

  it("goes on beyond 100 views while the timeouts grow", () => expectAnswer({ msIn: (view) => view + 1, decidesIn: 130 }));

  it("takes quick views for no stall while a long timer runs", () => expectAnswer({ msIn: () => 1, decidesAfterMs: HOUR_MS }));

  it("ends although the timeouts double for ever", () => {
    expect(stallOf({ msIn: (view) => 1_000 * 2 ** view }).witness?.kind).to.equal("loop");
  });

  it("reports a late answer only if it does come", () => {
    const timely = "status interval: 100 ms";
    expect(simulate(planWith({ msIn: () => 10_000, decidesIn: 20 }, "", timely)).violation?.checker).to.equal("bounded-wait");
    expect(stallOf({ restsIn: 0 }, "", timely).witness).to.deep.equal({ kind: "dead-end" });
  });

  it("has no hidden deadline for a protocol that chooses long timeouts or counts ticks", () => {
    for (const habits of [
      { msIn: () => HOUR_MS, decidesIn: 1 },
      { restsIn: 0, decidesAfterTicks: 15_000 },
    ]) {
      const { violation, stats, hasExcusedWait } = simulate(planWith(habits, "", "status interval: 100 ms"));
      expect([violation, stats.answered, hasExcusedWait]).to.deep.equal([null, 1, true]);
    }
  });

  it("waits for ticks beside a longer timer that does nothing", () =>
    expectAnswer({ restsIn: 0, decidesAfterTicks: 3_000, idleMs: 1_000 }));

  it("waits for ticks of which only some resend a message", () =>
    expectAnswer({ restsIn: 0, decidesAfterTicks: 1_000, resendsAfter: 50 }));

  it("waits for long ticks that each resend a message", () =>
    expectAnswer({ restsIn: 0, decidesAfterTicks: 390, resendsAfter: 1, tickMs: 60_000 }));

  it("doesn't take a tick for the timeout of a view", () => {
    const { what } = stallOf({ msIn: () => 10, ticksInView: 100 }, "", "delay from: 60 ms");
    expect(what)
      .to.match(/^livelock/)
      .and.not.include("The timeouts stay");
  });

  it("excuses a late answer after a long timer even if liveness is left out", () => {
    const report = simulate(planWith({ msIn: () => HOUR_MS, decidesIn: 1 }, "", "status interval: 100 ms\nwithout: liveness"));
    expect([report.violation, report.hasExcusedWait]).to.deep.equal([null, true]);
  });

  it("doesn't pass a kept late answer that it cannot judge", () => {
    const plan = planWith({ msIn: () => HOUR_MS, decidesIn: 1 }, "", "status interval: 100 ms");
    const { misfit } = replayOf({
      purpose: "",
      plan,
      violated: "bounded-wait",
      course: { marks: [], timeouts: [] },
      trace: null,
    });
    expect(misfit?.reason).to.include("bounded-wait, which this run has not checked");
  });

  it("fails in a dead end although a timer ticks for ever", () => {
    expect(stallOf({ restsIn: 0, decidesAfterTicks: Number.POSITIVE_INFINITY }).witness).to.deep.equal({ kind: "dead-end" });
  });

  it("waits for short timeouts that double only every 128 views", () => {
    const habits = { msIn: (view: number) => 20 * 2 ** Math.floor(view / 128), decidesIn: 500 };
    expect(simulate(planWith(habits, "", "delay from: 60 ms\nwithout: bounded-wait")).violation).to.equal(null);
  });

  it("skips numbered heartbeats while a long timer runs, and no failure detector notices", () => {
    const habits = { msIn: () => 720 * HOUR_MS, decidesIn: 3, decidesAfterBeats: 10 ** 12, suspectsAfterMs: 35 };
    const { violation, stats } = simulate(planWith(habits, "", "without: bounded-wait"));
    expect([violation, stats.answered, stats.view]).to.deep.equal([null, 1, 3]);
    expect(stats.simulatedMs).to.be.above(3 * 720 * HOUR_MS);
  });

  it("waits for ticks that each send their number", () => expectAnswer({ restsIn: 0, decidesAfterBeats: 600, tickMs: 1_000 }));

  it("counts the views that end without any message", () => {
    expect(stallOf({ isSilent: true }).fruitlessViews).to.equal(100);
  });

  it("gives a protocol more views while only a liar leads", () => {
    expectAnswer({ isLedByLiar: true, decidesIn: 200 });
    expect(stallOf({ isLedByLiar: true }).fruitlessViews).to.equal(300);
  });

  it("fails in the end although timeouts that suffice go on growing", () => {
    expect(stallOf({ msIn: (view) => 1_000 + 500 * view }).witness?.kind).to.equal("loop");
  });

  it("fails in a dead end although heartbeats are numbered", () => {
    expect(stallOf({ restsIn: 0, decidesAfterBeats: Number.POSITIVE_INFINITY }).witness).to.deep.equal({ kind: "dead-end" });
  });

  it("fails in a dead end although messages go back and forth too quickly for any time to pass", () => {
    const plan = planWith({ restsIn: 0, echoes: true }, "", "delay from: 0.01 ms");
    const { violation } = simulate({ ...plan, heal: { ...plan.heal, isHasty: true } });
    expect(violation?.witness).to.deep.equal({ kind: "dead-end" });
  });

  it("is unconfirmed if a replica would act after more ticks than the simulator plays", () => {
    const report = simulate(planWith({ restsIn: 0, decidesAfterBeats: 1_000_000 }, "", "without: bounded-wait"));
    expect([report.violation, report.stats.answered]).to.deep.equal([null, 0]);
    expect(report.unconfirmed).to.match(/waiting longer might help\. Replica 0 counts ticks or heartbeats/);
  });

  it("is unconfirmed while timeouts that are too short still grow", () => {
    const habits = { msIn: (view: number) => 20 + Math.floor(view / 200) };
    const { violation, unconfirmed } = simulate(planWith(habits, "", "delay from: 1000 ms\nwithout: bounded-wait"));
    expect(violation).to.equal(null);
    expect(unconfirmed).to.match(/The timeouts have grown to only \d+ ms, and a message takes up to /);
  });

  it("doesn't count the views of a lying leader as a late answer", () => {
    const report = simulate(planWith({ msIn: () => 10_000, decidesIn: 20, isLedByLiar: true }, "", "status interval: 100 ms"));
    expect([report.violation, report.hasExcusedWait]).to.deep.equal([null, true]);
  });

  it("ends without a violation if liveness is left out", () => {
    expect(simulate(planWith({}, "", "without: liveness, bounded-wait")).violation).to.equal(null);
  });
});
