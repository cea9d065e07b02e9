import { expect } from "chai";
import { NamedTimers } from "../src/clock.ts";
import { ManualClock } from "./support/manual-clock.ts";

/** Creates timers and records when they fire. */
function bench(): { clock: ManualClock; timers: NamedTimers; fired: string[] } {
  const clock = new ManualClock();
  const fired: string[] = [];
  return { clock, fired, timers: new NamedTimers(clock, (timer) => fired.push(`${timer} at ${clock.now()}`)) };
}

describe("NamedTimers", () => {
  it("fires each timer once, when it is due", () => {
    const { clock, timers, fired } = bench();
    timers.start("a", 10);
    timers.start("b", 20);
    clock.advance(100);
    expect(fired).to.deep.equal(["a at 10", "b at 20"]);
  });

  it("restarts and cancels timers", () => {
    const { clock, timers, fired } = bench();
    timers.start("a", 10);
    clock.advance(5);
    timers.start("a", 10);
    timers.start("b", 1);
    timers.cancel("b");
    timers.start("c", 1);
    timers.cancelAll();
    timers.start("a", 10);
    clock.advance(100);
    expect(fired).to.deep.equal(["a at 15"]);
    expect(clock.running).to.equal(0);
  });

  it("lists the running timers and the time left on each", () => {
    const { clock, timers } = bench();
    timers.start("b", 20);
    timers.start("a", 10);
    timers.start("c", 30);
    timers.cancel("c");
    clock.advance(4);
    expect(timers.running()).to.deep.equal([
      { timer: "a", dueInMs: 6 },
      { timer: "b", dueInMs: 16 },
    ]);
    clock.advance(6);
    expect(timers.running()).to.deep.equal([{ timer: "b", dueInMs: 10 }]);
    clock.suspend(100);
    expect(timers.running(), "overdue").to.deep.equal([{ timer: "b", dueInMs: 0 }]);
  });

  describe("after the process has been suspended", () => {
    it("an overdue timer waits so that messages can be read first", () => {
      const { clock, timers, fired } = bench();
      timers.start("view-change", 1_000);
      clock.suspend(5_000);
      clock.advance(0);
      expect(fired).to.deep.equal([]);
      clock.advance(100);
      expect(fired).to.deep.equal(["view-change at 5100"]);
    });

    it("an overdue timer can still be cancelled or restarted", () => {
      const { clock, timers, fired } = bench();
      timers.start("a", 1_000);
      timers.start("b", 1_000);
      clock.suspend(5_000);
      clock.advance(0);
      timers.cancel("a");
      timers.start("b", 1_000);
      clock.advance(999);
      expect(fired).to.deep.equal([]);
      clock.advance(1);
      expect(fired).to.deep.equal(["b at 6000"]);
    });

    it("an overdue timer is delayed only once", () => {
      const { clock, timers, fired } = bench();
      timers.start("a", 1_000);
      clock.suspend(5_000);
      clock.advance(0);
      clock.suspend(5_000);
      clock.advance(0);
      expect(fired).to.deep.equal(["a at 10000"]);
    });

    for (const [delayMs, lateMs, waits] of [
      [10, 100, false],
      [10, 101, true],
      [1_000, 500, false],
      [1_000, 501, true],
    ] as const) {
      it(`a ${delayMs} ms timer that is ${lateMs} ms late ${waits ? "waits a little longer" : "fires immediately"}`, () => {
        const { clock, timers, fired } = bench();
        timers.start("a", delayMs);
        clock.suspend(delayMs + lateMs);
        clock.advance(0);
        expect(fired).to.have.length(waits ? 0 : 1);
      });
    }
  });
});
