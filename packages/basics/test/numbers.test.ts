import { expect } from "chai";
import { bytesIn, shareIn, wholeNumberIn } from "../src/numbers.ts";

describe("numbers as people write them", () => {
  it("are whole with underscores or a k, but not with a point or a comma", () => {
    expect(["1000", "1_000", "1k"].map(wholeNumberIn)).to.deep.equal([1000, 1000, 1000]);
    for (const text of ["", "_1", "1_", "1.000", "1,000", "-1", "k"]) expect(wholeNumberIn(text), text).to.be.NaN;
  });

  it("are sizes with or without a unit", () => {
    expect(["500", "1KiB", "2 kB", "1_500 bytes", "1 kg"].map(bytesIn)).to.deep.equal([500, 1024, 2000, 1500, Number.NaN]);
  });

  it("are shares as a fraction or in percent", () => {
    expect(["0.07", "7%", "7 %", ".07", "7e-2", "100%"].map(shareIn)).to.deep.equal([0.07, 0.07, 0.07, 0.07, 0.07, 1]);
    expect(["7", "101%", "-0.1", "", "%"].map(shareIn)).to.deep.equal([null, null, null, null, null]);
  });
});
