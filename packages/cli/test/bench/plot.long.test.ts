import { expect } from "chai";
import { benchPlot, plotFormatOf } from "../../src/bench/plot.ts";
import type { BenchReport } from "../../src/bench/run.ts";
import { type PlotFormat, plotFile } from "../../src/picture/vega.ts";
import { report } from "./example-report.ts";

const benchPlotFile = (report: BenchReport, format: PlotFormat, widthMm: number) =>
  plotFile(benchPlot(report, widthMm), format, widthMm);

describe("the plot of a benchmark", () => {
  it("is an SVG image as wide as a column, with units, round ticks and every fault", async () => {
    const svg = String(await benchPlotFile(report, "svg", 84));
    expect(svg).to.match(/^<svg [^>]*role="img" width="84mm" height="\d\d\.\d\dmm"/);
    const texts = Array.from(svg.matchAll(/<text[^>]*>([^<]*)<\/text>/g), ([, text]) => text);
    expect(texts).to.include.members([
      "operations/s",
      "0",
      "20",
      "100",
      "latency (ms), log scale",
      "10",
      "1,000",
      "time (s)",
      "4",
    ]);
    expect(texts).to.include.members(["median", "99th percentile", "kill 0", "restart &lt;9&gt; (failed)"]);
    expect(svg)
      .to.include("PBFT, n = 4, f = 1")
      .and.not.include("NOT AUTHENTICATED")
      .and.not.match(/NaN|undefined|Infinity/);
  });

  it("is a PNG image that knows its size in print", async () => {
    const png = Buffer.from(await benchPlotFile(report, "png", 40));
    expect(png.subarray(1, 4).toString()).to.equal("PNG");
    const [pixels, perMetre] = [png.readUInt32BE(16), png.readUInt32BE(png.indexOf("pHYs") + 4)];
    expect((pixels / perMetre) * 1000).to.be.closeTo(40, 0.1);
  });

  it("can be saved as a specification, which contains the data", async () => {
    const specification = JSON.parse(String(await benchPlotFile(report, "json", 84)));
    expect(specification.$schema).to.match(/vega-lite/);
    expect(specification.datasets.slices[3]).to.deep.equal({
      from: 3,
      to: 4,
      throughput: 50,
      median: 20,
      "99th percentile": 900,
    });
  });

  it("says so if messages were not signed", () => {
    const { title } = benchPlot({ ...report, cluster: { ...report.cluster, auth: "none" } }, 84);
    expect(title).to.match(/^NOT AUTHENTICATED/);
  });

  it("places the labels of faults so that none covers another", () => {
    const faults = [1_000, 1_100, 1_200, 3_900].map((atMs) => ({ text: "restart 0", atMs, failed: null }));
    const { datasets } = benchPlot({ ...report, faults }, 84);
    const placed = datasets?.["faults"] as readonly { readonly row: number; readonly align: string }[];
    expect(placed.map(({ row, align }) => `${align} ${row}`)).to.deep.equal(["left 2", "left 1", "left 0", "right 0"]);
  });

  it("can be drawn if nothing was answered", async () => {
    const nothing = { sliceMs: 1_000, operationsPerSecond: [0, 0], medianMs: [null, null], p99Ms: [null, null] };
    const clients = { ...report.clients, timeline: nothing };
    expect(await benchPlotFile({ ...report, clients }, "svg", 84)).to.not.match(/NaN|undefined|Infinity/);
  });

  it("refuses a file with an unknown extension before the measurement begins", () => {
    expect(plotFormatOf("a/plot.PNG")).to.equal("png");
    expect(() => plotFormatOf("plot.jpg")).to.throw("--plot plot.jpg has no known extension; use .svg, .png or .json");
    expect(() => plotFormatOf("plot.pdf")).to.throw(
      "save plot.svg, and convert it with: rsvg-convert -f pdf -o plot.pdf plot.svg",
    );
  });
});
