import type { ClusterModel } from "@bft/cluster/model/model";
import { expect } from "chai";
import { allUp, isDown, isPaused, seen } from "../../../cluster/test/support/fixtures.ts";
import { outageDetector } from "../../src/bench/run.ts";

const whole = seen(allUp());
const broken: ClusterModel = seen([...allUp(), isDown(0), isPaused(1)]);

describe("a benchmark's outage detection", () => {
  it("reports an outage after three seconds without a quorum", () => {
    const outageIn = outageDetector(() => false);
    for (const [atMs, model] of [
      [0, whole],
      [1_000, broken],
      [3_000, whole],
      [4_000, broken],
      [6_900, broken],
    ] as const)
      expect(outageIn(model, atMs), "someone might be restarting them").to.equal(null);
    expect(outageIn(broken, 7_000)).to.deep.equal({ sinceMs: 4_000, headline: "STALLED: 2 of 4 up, quorum 3" });
  });

  it("does not report an outage while a planned repair is pending", () => {
    let isPlanned = true;
    const outageIn = outageDetector(() => isPlanned);
    for (const atMs of [0, 10_000]) expect(outageIn(broken, atMs)).to.equal(null);
    isPlanned = false;
    expect(outageIn(broken, 11_000)).to.equal(null);
    expect(outageIn(broken, 14_000)?.sinceMs).to.equal(11_000);
  });
});
