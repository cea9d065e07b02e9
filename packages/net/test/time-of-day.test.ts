import { agreedTime, range } from "@bft/core";
import { expect } from "chai";
import { sleepCountingClock } from "../src/clock.ts";
import { countingSleep, TimeOfDay, timeByClocks, watchForSleep } from "../src/time-of-day.ts";

const HOUR = 3_600_000;

/** Three correct replicas of four, whose steady clocks stand still. `fourth` gives its time and its clock, if it answers. */
function cluster(wallsMs: number[], fourth: readonly [number, number] | null = null) {
  const times = wallsMs.map((_, id) => new TimeOfDay({ wallMs: () => wallsMs[id] as number, steadyMs: () => 0 }));
  return (...changed: number[]) => {
    wallsMs.splice(0, changed.length, ...changed);
    for (const own of range(30).flatMap(() => times)) {
      const said = [...times.map((time) => [time.now(), time.now() + time.clockLeadMs()] as const), ...(fourth ? [fourth] : [])];
      const [told, clocks] = [said.map(([time]) => time), said.map(([, clock]) => clock)];
      own.correct(timeByClocks(agreedTime(told, 1) ?? own.now(), clocks, 3) - own.now());
    }
    return times.map((time) => Math.round(time.now() / 1000) / 3600);
  };
}

describe("the time of the replicas", () => {
  it("catches up after a sleep, even if a replica is down or lies", () => {
    for (const fourth of [null, [0, 0], [99 * HOUR, 99 * HOUR]] as const)
      expect(cluster([0, 0, 0], fourth)(8 * HOUR, 8 * HOUR, 8 * HOUR)).to.deep.equal([8, 8, 8]);
  });

  /** How far the wall clock seems to be behind after a minute, in seconds. */
  function lagAfterMinute(wallAt: (steadyMs: number) => number): number {
    let steadyMs = 0;
    const time = new TimeOfDay({ wallMs: () => wallAt(steadyMs), steadyMs: () => steadyMs });
    for (; steadyMs < 60_000; steadyMs += 1_000) time.clockLeadMs();
    return Math.abs(Math.round(time.clockLeadMs() / 1_000));
  }

  it("notices a fast steady clock, whether the wall clock is kept right smoothly or in steps", () => {
    expect(lagAfterMinute((ms) => 0.9 * ms)).to.equal(6);
    expect(lagAfterMinute((ms) => ms - 3_000 * Math.floor(ms / 30_000))).to.equal(6);
  });

  it("doesn't take a clock that is set back for such a drift", () => {
    expect(lagAfterMinute((ms) => ms - (ms > 30_000 ? 20_000 : 0))).to.equal(0);
  });

  it("follows the median clock, whatever the size of the stakes", () => {
    for (const unit of [1, 1e14])
      expect(timeByClocks(0, [HOUR - 9, HOUR, HOUR + 9, 0], 3 * unit, Array(4).fill(unit))).to.equal(HOUR);
  });

  it("stays if one clock jumps, although a liar confirms it", () => {
    expect(cluster([0, 0, 0], [HOUR, HOUR])(HOUR)).to.deep.equal([0, 0, 0]);
  });

  it("stays if most clocks jump, but don't agree", () => {
    expect(cluster([0, 0, 0])(HOUR, 2 * HOUR, 3 * HOUR)).to.deep.equal([0, 0, 0]);
  });

  it("returns with clocks that were set ahead by mistake, but never goes further back", () => {
    const set = cluster([HOUR, HOUR, HOUR]);
    expect([9, 0, 1].map((hours) => set(...Array(3).fill(hours * HOUR))[0])).to.deep.equal([9, 1, 1]);
  });

  it("runs evenly if the uptime has whole seconds, and counts a sleep that only the uptime shows", () => {
    let [sleptMs, steadyMs] = [0, 0];
    const now = countingSleep(
      () => steadyMs,
      () => 1000 * Math.floor((5_900 + steadyMs + sleptMs) / 1000),
    );
    const seen = [0, 0, 0, HOUR, 0].map((ms) => {
      sleptMs += ms;
      steadyMs += 250;
      return now();
    });
    expect(seen).to.deep.equal([250, 500, 750, HOUR + 1000, HOUR + 1250]);
  });

  it("follows only the steady clock on macOS, whose uptime jumps with the wall clock", () => {
    let [steadyMs, uptimeMs] = [0, 5_000];
    const now = sleepCountingClock(
      "darwin",
      () => steadyMs,
      () => uptimeMs,
    );
    [steadyMs, uptimeMs] = [250, 5_000 + HOUR];
    expect(now()).to.equal(250);
  });

  it("is unknown to a gateway for a moment after a sleep", () => {
    let [sleptMs, steadyMs] = [0, 0];
    const isWaking = watchForSleep({ wallMs: () => sleptMs + steadyMs, steadyMs: () => steadyMs });
    const seen = [0, HOUR, 0, 0, 0, -HOUR].map((ms) => {
      sleptMs += ms;
      steadyMs += 1000;
      return isWaking();
    });
    expect(seen).to.deep.equal([false, true, true, true, false, false]);
  });
});
