import { setImmediate } from "node:timers/promises";
import { range, replicaId, without } from "@bft/core";
import { expect } from "chai";
import { TimeOfDay } from "../src/time-of-day.ts";
import { Timekeeper } from "../src/timekeeper.ts";
import { ManualClock } from "./support/manual-clock.ts";

const HOUR_MS = 3_600_000;

/** Four replicas. A test can change `walls`, which says how far each wall clock is ahead. */
function replicasWith(walls: number[]) {
  const clock = new ManualClock();
  const times = range(4).map(
    (id) => new TimeOfDay({ wallMs: () => clock.now() + (walls[id] ?? 0), steadyMs: () => clock.now() }),
  );
  let pings = 0;
  const linkTo = (time: TimeOfDay) => ({
    isUp: true,
    clockLeadMs: 0,
    async timeAhead() {
      pings += 1;
      this.clockLeadMs = time.clockLeadMs();
      return time.now() - clock.now();
    },
  });
  for (const [id, time] of times.entries()) {
    const links = new Map(without(times, time).map((other) => [replicaId(times.indexOf(other)), linkTo(other)]));
    new Timekeeper({ self: replicaId(id), links, faults: 1, stakes: undefined, clock, time }).start();
  }
  return {
    times,
    ahead: () => times.map((time) => time.now() - clock.now()),
    /** Returns the number of pings. */
    async pass(ms: number): Promise<number> {
      pings = 0;
      for (const _ of range(ms / 500)) {
        clock.advance(500);
        await setImmediate();
      }
      return pings;
    },
  };
}

describe("the replicas' time at rest", () => {
  it("costs each replica one ping in eight seconds, once all have asked all", async () => {
    const { pass } = replicasWith([0, 0, 0, 0]);
    expect([await pass(500), await pass(80_000)]).to.deep.equal([12, 40]);
  });

  it("is the same everywhere, even if the clocks are hours apart", async () => {
    const { pass, ahead } = replicasWith([0, HOUR_MS, 3 * HOUR_MS, 9 * HOUR_MS]);
    await pass(500);
    expect(ahead()).to.deep.equal(new Array(4).fill(2 * HOUR_MS));
  });

  it("follows the wall clocks within a second after the computer has slept", async () => {
    const walls = [0, 0, 0, 0];
    const { pass, ahead } = replicasWith(walls);
    await pass(60_000);
    walls.fill(HOUR_MS);
    await pass(1_000);
    expect(ahead()).to.deep.equal(walls);
  });

  it("is corrected by the next sample if it has drifted", async () => {
    const { pass, ahead, times } = replicasWith([0, 0, 0, 0]);
    await pass(60_000);
    times[2]?.correct(100);
    await pass(9_000);
    expect(ahead()).to.deep.equal([0, 0, 0, 0]);
  });
});
