import { type Experiment, type Figures, MODEL, type PlotName, parseExperiment } from "@bft/sim/perf";
import { expect } from "chai";
import { plotOf } from "../../src/experiment/plots.ts";
import { tableOf } from "../../src/experiment/report.ts";
import { type Row, warningsAbout } from "../../src/experiment/summary.ts";
import { svgOf } from "../../src/picture/vega.ts";

const WIDTH_MM = 84;

describe("The plots of an experiment", () => {
  it("give each size of cluster its own shape, and each protocol its own colour", async () => {
    const experiment = experimentWith("clients: 1", "protocols: [pbft, raft]");
    const raft = { ...row(4, 300, 5), run: { ...row(4, 300, 5).run, protocol: "raft" } };
    const rows = { simulated: [raft, row(4, 100, 20), row(7, 98, 20), row(10, 50, 20)], live: [] };
    const svg = await svgOf(plotOf("latency over throughput", experiment, rows, WIDTH_MM), WIDTH_MM);
    const texts = Array.from(svg.matchAll(/<text[^>]*>([^<]*)<\/text>/g), ([, text]) => text);
    expect(texts.filter((text) => /^(\d+ replicas|PBFT|Raft)/.test(text ?? ""))).to.deep.equal([
      "PBFT",
      "Raft*",
      "4 replicas",
      "7 replicas",
      "10 replicas",
    ]);
    const points = /aria-roledescription="point mark container">(.*?)<\/g>/s.exec(svg)?.[1] ?? svg;
    expect(new Set(Array.from(points.matchAll(/ d="([^"]+)"/g), ([, shape]) => shape)).size).to.be.at.least(3);
  });

  it("mark each fault in a plot over time", async () => {
    const experiment = experimentWith(
      "clients: 1",
      "faults: { crash: [kill primary @1s], cut: [partition 0 @1500ms, heal @2s] }",
    );
    const rows = {
      simulated: ["crash", "cut"].map((name) => row(10, 100, 20, 1, { clients: 1, outstanding: 1 }, name)),
      live: [],
    };
    const svg = await svgOf(plotOf("throughput over time", experiment, rows, WIDTH_MM), WIDTH_MM);
    for (const fault of ["kill primary", "partition 0", "heal"]) expect(svg).to.contain(`>${fault}</text>`);
  });

  it("explain the load, logarithmic scales, error bars, and protocols that tolerate only crashes", async () => {
    const experiment = experimentWith("rate: 20", "protocols: [pbft, raft], seeds: 2");
    const load = { clients: 256, rate: 20 };
    const rows = [1, 2].flatMap((seed) => [row(4, 20, 500, seed, load), row(10, 20, 2, seed, load)]);
    const raft = rows.map(({ run, figures }) => ({ run: { ...run, protocol: "raft" }, figures }));
    const svg = async (name: PlotName) => {
      const plot = plotOf(name, experiment, { simulated: [...rows, ...raft], live: [] }, WIDTH_MM);
      return svgOf(plot, WIDTH_MM);
    };
    expect(await svg("latency over replicas"))
      .to.include("latency (ms), log scale")
      .and.include("replicas, log scale")
      .and.include("20 requests/s in total")
      .and.include("bars: 95% confidence intervals")
      .and.include("some runs have fewer than 100 requests")
      .and.include("PBFT and Raft* are nearly equal")
      .and.include("* tolerates crashes, but no Byzantine faults");
    const time = await svg("throughput over time");
    expect(time).to.include("PBFT, n = 10: tolerates 3 liars").and.include("Raft, n = 10: tolerates 4 crashes, no lies");
  });

  it("show values of different sizes although a confidence interval includes 0", async () => {
    const rows = [row(4, 100, 1, 1), row(4, 100, 300, 2), row(7, 100, 2, 1), row(7, 100, 2, 2)];
    const plot = plotOf(
      "latency over throughput",
      experimentWith("clients: 1", "seeds: 2"),
      { simulated: rows, live: [] },
      WIDTH_MM,
    );
    const heights = [...(await svgOf(plot, WIDTH_MM)).matchAll(/"point" transform="translate\([\d.]+,([\d.]+)/g)].map(([, y]) =>
      Number(y),
    );
    expect(new Set(heights)).to.have.length(2);
  });

  it("compare latencies at the lowest load that the file names", () => {
    for (const load of ["rate: 100", "rate: [200, 100, 150]"]) {
      const rows = [200, 100, 150]
        .filter((rate) => load.includes(String(rate)))
        .map((rate) => row(4, rate, rate / 10, 1, { clients: 1, rate }));
      const dots = dotsIn("latency over replicas", experimentWith(load), rows);
      expect(dots.map(({ y }) => y)).to.deep.equal([10]);
    }
  });
});

describe("What a plot shows", () => {
  const rate = (each: number) => ({ clients: 1, rate: each });
  const overloaded = (of: Row): Row => ({ ...of, figures: { ...of.figures, keptUp: false } });

  it("includes the lowest load that is too much, as such, but no higher ones", () => {
    const rows = [row(4, 100, 20, 1, rate(100)), ...[200, 400].map((each) => overloaded(row(4, 150, 3 * each, 1, rate(each))))];
    const dots = dotsIn("latency over throughput", experimentWith("rate: [100, 200, 400]"), rows);
    expect(dots.map(({ x, y, isOverloaded = false }) => [x, y, isOverloaded])).to.deep.equal([
      [100, 20, false],
      [150, 26, true],
    ]);
    const [only] = dotsIn("latency over replicas", experimentWith("rate: 200"), rows.slice(1, 2));
    expect(only).to.deep.include({ x: 4, y: 600, isOverloaded: true });
  });

  it("has a panel for each size of cluster if the lines of many protocols would be tangled", () => {
    const protocols = ["pbft", "raft", "hotstuff"];
    const rows = protocols.flatMap((protocol) =>
      [4, 7, 10].map((replicas) => row(replicas, 100, 20)).map(({ run, figures }) => ({ run: { ...run, protocol }, figures })),
    );
    const dots = dotsIn("latency over throughput", experimentWith("clients: 1", `protocols: [${protocols}]`), rows);
    expect(dots).to.have.length(3);
    for (const dot of dots) expect(dot).to.include({ size: "4 replicas" });
  });

  it("puts each real measurement into the panel of its size", () => {
    const experiment = experimentWith("clients: 1", "protocols: [pbft, raft, hotstuff]");
    const rows = { simulated: [4, 7, 10].map((replicas) => row(replicas, 100, 20)), live: [row(7, 50, 20)] };
    const plot = plotOf("latency over throughput", experiment, rows, WIDTH_MM) as unknown as { vconcat: readonly View[] };
    expect(plot.vconcat.map(({ data }) => data.values.map(({ x }) => x))).to.deep.equal([[100], [100, 50], [100]]);
  });

  it("calls a run with a crash overloaded if the same load is too much without it", () => {
    const crash = (each: number) => {
      const { run, figures } = row(4, 50, 900, 1, rate(each), "crash");
      return { run, figures: { ...figures, keptUp: false, caused: ["kill 0 @1000ms"] } };
    };
    const rows = [row(4, 100, 20, 1, rate(100)), overloaded(row(4, 150, 600, 1, rate(200))), crash(100), crash(200)];
    const table = tableOf(experimentWith("rate: [100, 200]", "faults: { none: [], crash: [kill primary @1s] }"), rows);
    expect(table.rows.map((cells) => cells[5])).to.deep.equal(["100", "150 (overloaded)", "50.0", "50.0 (overloaded)"]);
  });

  it("can be compared by the number of tolerated faults", () => {
    const dots = dotsIn("throughput over f", experimentWith("clients: 1"), [row(4, 100, 20), row(7, 90, 20), row(10, 80, 20)]);
    expect(dots.map(({ x }) => x)).to.deep.equal([1, 2, 3]);
  });

  it("has the same scale in all panels over time", () => {
    const experiment = experimentWith("clients: 1", "protocols: [pbft, raft]");
    const rows = [row(10, 100, 20), { ...row(10, 5, 20), run: { ...row(10, 5, 20).run, protocol: "raft" } }];
    const { vconcat } = plotOf("throughput over time", experiment, { simulated: rows, live: [] }, WIDTH_MM) as unknown as {
      readonly vconcat: readonly { readonly layer: readonly { readonly encoding: { readonly y?: object } }[] }[];
    };
    const scales = vconcat.map(({ layer }) => layer.flatMap(({ encoding: { y = {} } }) => ("scale" in y ? [y.scale] : [])));
    expect(scales[0]).to.have.length(1);
    expect(scales[1]).to.deep.equal(scales[0]);
  });
});

describe("The summary of an experiment", () => {
  it("says if a run ended before the others had recovered from a crash", () => {
    const { run, figures } = row(4, 100, 20, 1, { clients: 1, outstanding: 1 }, "crash");
    const [warning] = warningsAbout(experimentWith("clients: 1"), [
      { run, figures: { ...figures, caused: ["kill 0 @1000ms"], missed: 0, unfelt: true } },
    ]);
    expect(warning).to.match(/^1 run ended before .* recovered from a crash.*: PBFT with "crash"$/);
  });

  it("says if a liar never lied", () => {
    const [honest, lying] = [0, 3].map((lies) => {
      const { run, figures } = row(4, 100, 20, 1, { clients: 1, outstanding: 1 }, "lie");
      return { run, figures: { ...figures, lies } };
    }) as [Row, Row];
    expect(warningsAbout(experimentWith("clients: 1"), [row(4, 100, 20), lying])).to.deep.equal([]);
    expect(warningsAbout(experimentWith("clients: 1"), [honest, { ...honest }, lying])).to.deep.equal([
      'in 2 runs (PBFT with "lie"), no replica lied, although there was a liar',
    ]);
    expect([[honest], [lying]].map((rows) => tableOf(experimentWith("clients: 1"), rows).rows.length)).to.deep.equal([0, 1]);
  });

  it("shows what each plan of faults does to the latency at half of the highest load", () => {
    const experiment = experimentWith(
      "until: saturation",
      "faults: { none: [], crash: [kill primary @8s], cut: [partition 0 @8s] }",
    );
    const rows = [row(4, 100, 90), row(4, 50, 20), row(4, 40, 700, 1, { clients: 1, rate: 50 }, "crash")];
    const { titles, rows: cells } = tableOf(experiment, rows);
    expect(titles.slice(3)).to.deep.equal([
      "most operations/s",
      "at half of it",
      "median latency",
      "99th percentile",
      "longest gap",
    ]);
    const cluster = ["PBFT", "4", "1 liar", "100"];
    expect(cells).to.deep.equal([
      [...cluster, "none", "20.0 ms", "20.0 ms", "5.00 ms"],
      [...cluster, "crash", "700 ms", "700 ms", "5.00 ms"],
      [...cluster, "cut", "not run", "not run", "not run"],
    ]);
  });
});

function experimentWith(load: string, others = "seeds: 1"): Experiment {
  const file = `{ name: x, replicas: [4, 7, 10], load: { ${load} }, ${others} }`;
  const parsed = parseExperiment(file, () => ({ ok: false, error: "" }));
  if (!parsed.ok) throw new Error(parsed.problems[0]?.message);
  return parsed.experiment;
}

function row(
  replicas: number,
  operationsPerSecond: number,
  ms: number,
  seed = 1,
  load: Row["run"]["load"] = { clients: 1, outstanding: 1 },
  faults = "none",
): Row {
  const figures: Figures = {
    ...{ operationsPerSecond, latencyMs: { mean: ms, p50: ms, p99: ms }, keptUp: true, timeline: [1], messages: 1 },
    ...{ model: MODEL, warmUpMs: 0, busiest: 0, processorUs: 0, megabitsOut: 0, gapMs: 5 },
  };
  return { run: { protocol: "pbft", replicas, faults, load, seed }, figures };
}

interface View {
  readonly data: { readonly values: readonly { readonly x: number; readonly y: number; readonly isOverloaded?: true }[] };
}

function dotsIn(name: PlotName, experiment: Experiment, rows: readonly Row[]) {
  const plot = plotOf(name, experiment, { simulated: rows, live: [] }, WIDTH_MM) as unknown as View & {
    readonly vconcat?: readonly View[];
  };
  return (plot.vconcat?.[0] ?? plot).data.values;
}
