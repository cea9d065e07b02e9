import { expect } from "chai";
import { type ClusterConfig, DEFAULT_TIMEOUTS } from "../../src/cluster/config.ts";
import { changeTimeoutOf, crowdingOf, fittedTimeouts } from "../../src/cluster/timeouts.ts";

describe("the wait for a reconfiguration", () => {
  it("is a minute, or six view timeouts if those take longer", () => {
    const replicas = [0, 1, 2, 3].map((id) => ({ id }));
    const waitWith = (viewChangeMs: number) =>
      changeTimeoutOf({ replicas, timeouts: { ...DEFAULT_TIMEOUTS, viewChangeMs } } as unknown as ClusterConfig);
    expect([1_500, 120_000].map(waitWith)).to.deep.equal([60_000, 720_000]);
  });
});

describe("the timeouts of a new cluster on one host", () => {
  it("grow with the replicas, and shrink with the cores", () => {
    expect([4, 10, 19, 22, 31].map((replicas) => crowdingOf(replicas, 2))).to.deep.equal([1, 1, 1, 2, 3]);
    expect([1, 4, 8].map((cores) => crowdingOf(31, cores))).to.deep.equal([6, 2, 1]);
    expect(fittedTimeouts(4, undefined, 1)).to.deep.equal(DEFAULT_TIMEOUTS);
  });

  it("are never shorter than distant regions need", () => {
    const regions = { viewChangeMs: 2_400, statusMs: 600, clientRetryMs: 1_200 };
    expect(fittedTimeouts(31, regions, 2)).to.deep.equal({ viewChangeMs: 3_000, statusMs: 750, clientRetryMs: 1_200 });
  });
});
