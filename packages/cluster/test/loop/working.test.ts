import { expect } from "chai";
import { untilStored } from "../../src/loop/working.ts";

describe("the wait before a kill at a write", () => {
  const { signal } = new AbortController();

  it("ends when that replica has so many new blocks", async () => {
    const readings = [null, 5, 6, 7, 8].map((height) => [20, height]);
    expect(await untilStored({ heights: async () => readings.shift() ?? [] }, 1, 2, signal)).to.equal(true);
    expect(readings).to.eql([[20, 8]]);
  });
});
