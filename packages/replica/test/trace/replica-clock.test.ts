import { mkdirSync } from "node:fs";
import { expect } from "chai";
import { ClusterPaths } from "../../src/cluster/paths.ts";
import { keepClock, measuredClock, shiftOf } from "../../src/trace/replica-clock.ts";
import { Folders } from "../support/folders.ts";

describe("the copied trace of another host", () => {
  const folders = new Folders();
  const realNow = Date.now;
  after(() => {
    Date.now = realNow;
    return folders.remove();
  });

  it("keeps its place if this host's wall clock is set back later", () => {
    const paths = new ClusterPaths(folders.make());
    mkdirSync(paths.replica(0), { recursive: true });
    keepClock(paths, 0, { boot: "another host", aheadMs: 7 });
    const before = shiftOf(measuredClock(paths, 0));
    Date.now = () => realNow() - 3_600_000;
    expect(shiftOf(measuredClock(paths, 0))).to.equal(before);
  });
});
