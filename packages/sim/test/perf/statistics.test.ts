import { expect } from "chai";
import { AWS_LATENCIES, parseLatencies } from "../../src/perf/regions.ts";
import { estimateOf, slopeAtLeast, warmUpOf } from "../../src/perf/statistics.ts";

describe("The statistics of experiments", () => {
  it("leave out the beginning of a run, but never more than half", () => {
    expect(warmUpOf([0, 1, 5, 10, 11, 10, 9, 10, 11, 10])).to.equal(3);
    expect(warmUpOf([10, 11, 9, 10, 11, 9, 10, 11])).to.be.lessThan(3);
    expect(warmUpOf([0, 0, 0, 0, 0, 0, 0, 0, 9, 9])).to.be.at.most(5);
  });

  it("give the mean and the 95% interval of Student's t distribution", () => {
    expect(estimateOf([4])).to.deep.equal({ mean: 4, margin: null });
    const { mean, margin } = estimateOf([1, 2, 3, 4, 5]);
    expect(mean).to.equal(3);
    expect(margin).to.be.closeTo(1.963, 0.001);
  });

  it("see growth only if chance does not explain it", () => {
    const slopeOf = (...values: number[]) => slopeAtLeast(values.map((y, x) => [x, y]));
    expect(slopeOf(1, 3, 5)).to.equal(2);
    expect(slopeOf(1, 9, 2, 8, 9)).to.be.lessThan(0);
    expect(slopeOf(1, 12, 19, 31, 40)).to.be.within(8, 10);
  });
});

describe("Latencies between regions", () => {
  it("are the same in both directions in our table", () => {
    const { names, roundTripMs } = AWS_LATENCIES;
    for (const [a, row] of roundTripMs.entries())
      for (const [b, ms] of row.entries()) {
        expect(ms, `${names[a]} to ${names[b]}`).to.equal(roundTripMs[b]?.[a]);
        expect(ms).to.be.within(a === b ? 0.5 : 10, 420);
      }
  });

  it("can come from a spreadsheet, in any form in which people save it", () => {
    const latencies = {
      names: ["paris", "tokyo"],
      roundTripMs: [
        [0.5, 220],
        [221.5, 1],
      ],
    };
    for (const csv of [
      ",paris,tokyo\nparis,0.5,220\ntokyo,221.5,1\n",
      "\ufeff;paris;tokyo\r\nparis;0,5;220\r\ntokyo;221,5;1\r\n;;\r\n",
      '"",\t"paris"\t"tokyo"\n"tokyo"\t"221.5"\t"1"\n"paris"\t"0.5"\t"220"'.replace(",", ""),
    ])
      expect(parseLatencies(csv), csv).to.deep.equal({ ok: true, value: latencies });
  });

  it("are refused with the reason if something is missing", () => {
    const errorIn = (csv: string) => {
      const parsed = parseLatencies(csv);
      return parsed.ok ? null : parsed.error;
    };
    expect(errorIn("")).to.include("there is no table");
    expect(errorIn(",a,b\na,1,2")).to.include("exactly one row");
    expect(errorIn(",a,b\na,1,2\nb,,1")).to.equal("from b to a: the round trip is missing");
    expect(errorIn(",a,a\na,1,2\na,1,1")).to.include("same name");
  });
});
