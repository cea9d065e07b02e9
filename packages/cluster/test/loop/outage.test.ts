import { expect } from "chai";
import { awaitBlocks } from "../../src/loop/outage.ts";

describe("an outage", () => {
  it("lasts until the furthest replica has made enough new blocks", async () => {
    const readings = [100, 110, 125, 140].map((top) => [null, top, top - 1]);
    const cluster = { heights: async () => readings.shift() ?? [] };
    expect(await awaitBlocks(cluster, 20, new AbortController().signal)).to.equal(25);
  });
});
