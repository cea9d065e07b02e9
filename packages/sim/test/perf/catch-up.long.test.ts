import { expect } from "chai";
import { matrix } from "../../../../test/support/profile.ts";
import { measured } from "./support.ts";

const DOWN_MS = 15_000;
const ALL_MS = 30_000;

/**
 * Replica 3 misses everything at first. Then replica 2 crashes, so nobody gets an answer until replica 3 has caught up. Returns the number of seconds
 * without an answer, and how long the missed values alone need on the link.
 */
function outage(protocol: string) {
  const payload = 20_000;
  const { timeline } = measured(
    {
      protocol,
      roundTripMs: [[20]],
      megabitsPerSecond: 10,
      load: { clients: 1, outstanding: 8 },
      faults: ["kill 3 @0s", `restart 3 @${DOWN_MS}ms`, `kill 2 @${DOWN_MS + 100}ms`],
      durationMs: ALL_MS,
    },
    payload,
  );
  const sliceMs = ALL_MS / timeline.length;
  const [before, after] = [timeline.slice(0, DOWN_MS / sliceMs), timeline.slice(DOWN_MS / sliceMs)];
  const gaps = after.map((_, slice) => after.slice(slice).findIndex((operations) => operations > 0));
  const missed = before.reduce((sum, operations) => sum + operations, 0);
  // With a dead leader in each round, HotStuff answers only in every fifth slice.
  expect(Math.max(...after.slice(-6)), "the cluster answers again").to.be.greaterThan(0);
  return { seconds: (Math.max(...gaps) * sliceMs) / 1000, neededS: (missed * payload * 8) / 10_000_000 };
}

describe("A replica that has missed megabytes", () => {
  for (const protocol of matrix(["pbft", "hotstuff", "tendermint"], (name) => name !== "tendermint"))
    it(`${protocol}: catches up over a slow link, and gets little twice`, () => {
      const { seconds, neededS } = outage(protocol);
      // The others first notice that it is back, and then replace their leader.
      expect(seconds).to.be.lessThan(1.5 * neededS + 4);
    });
});
