import { readdirSync, readFileSync } from "node:fs";
import { accept, refuse } from "@bft/basics/parsed";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.ts";
import { timeOf } from "../../src/perf/faults.ts";
import {
  COST_PROFILES,
  type Experiment,
  parseExperiment,
  partsOf,
  type Run,
  settingOf,
  visitRuns,
} from "../../src/perf/index.ts";

const GEO = `
name: geo-scaling
protocols: [pbft, raft]
replicas: [4, 16]
regions: [us-west-2, eu-west-1, ap-southeast-2]
bandwidth: 25 Mbit/s
load: { until: saturation, payload: 500 }
faults: { none: [], crash: [kill primary @2s], slow: [byzantine primary slow-primary @0s] }
seeds: 2
`;

function read(source: string, files: Readonly<Record<string, string>> = {}) {
  return parseExperiment(source, (path) =>
    files[path] === undefined ? refuse(`there is no file ${path}`) : accept(files[path]),
  );
}

function experimentIn(source: string): Experiment {
  const parsed = read(source);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.experiment;
}

function problemsIn(source: string, files = {}): readonly string[] {
  const parsed = read(source, files);
  return parsed.ok ? [] : parsed.problems.map(({ line, column, message }) => `${line}:${column} ${message}`);
}

/** Carries out the plan of the first part, on a cluster that can handle this many requests per second. */
function runsAt(experiment: Experiment, capacity: number): readonly Run[] {
  const [part] = partsOf(experiment);
  if (part === undefined) return [];
  const runs: Run[] = [];
  visitRuns(experiment, part, (run) => {
    runs.push(run);
    return "rate" in run.load && run.load.rate <= capacity;
  });
  return runs;
}

describe("An experiment", () => {
  it("describes all runs in one file", () => {
    const parsed = read(GEO);
    expect(parsed.ok && parsed.notes).to.deep.equal(['raft has no lie slow-primary, so its runs leave out "slow"']);
    const experiment = experimentIn(GEO);
    expect(partsOf(experiment)).to.have.length(8);
    const run: Run = { protocol: "pbft", replicas: 4, faults: "crash", load: { clients: 1, rate: 1 }, seed: 2 };
    const setting = settingOf(experiment, run);
    expect(setting).to.deep.include({ megabitsPerSecond: 25, faults: ["kill primary @2s"], seed: 2, durationMs: 4_000 });
    expect(settingOf({ ...experiment, faults: [{ name: "crash", faults: ["kill 0 @10s"] }] }, run).durationMs).to.equal(20_000);
    expect(setting.roundTripMs[1]).to.deep.equal([121, 0.5, 259]);
    expect(setting.viewChangeTimeoutMs).to.equal(8 * 259);
  });

  it("finds the highest load that a cluster keeps up with, by bisection", () => {
    const experiment = experimentIn(GEO);
    for (const [capacity, best] of [
      [7_000, 6_300],
      [70, 63],
      [1e9, 80_000],
    ] as const) {
      const runs = runsAt(experiment, capacity);
      const rates = runs.map(({ load, faults }) => ("rate" in load && faults === "none" ? load.rate : 0));
      expect(Math.max(...rates.filter((rate) => rate <= capacity))).to.equal(best);
      expect(rates.some((rate) => rate > 0 && rate <= best / 1.9)).to.equal(true);
      expect(runs.length).to.be.at.most(11);
      expect(new Set(runs.map((run) => JSON.stringify(run))).size).to.equal(runs.length);
      expect(runs.filter(({ faults }) => faults !== "none")).to.have.length(2);
    }
  });

  it("can also have fixed rates, or clients that wait for their answers", () => {
    const loads = (load: string) =>
      runsAt(experimentIn(`{ name: x, replicas: 4, load: ${load}, faults: { crash: kill 0 @1s } }`), 0).map((run) => run.load);
    expect(loads("{ rate: [10, 20] }")).to.deep.equal([10, 20, 10, 20].map((rate) => ({ clients: 256, rate })));
    expect(loads("{ clients: 16, outstanding: 3 }")).to.deep.equal([16, 16].map((clients) => ({ clients, outstanding: 3 })));
  });

  it("can name the tolerated faults instead of the replicas", () => {
    const experiment = experimentIn("{ name: x, protocols: [pbft, raft], f: [2, 1], load: { rate: 5 } }");
    expect(partsOf(experiment).map(({ protocol, replicas }) => [protocol, replicas])).to.deep.equal([
      ["pbft", 4],
      ["pbft", 7],
      ["raft", 3],
      ["raft", 5],
    ]);
    expect(problemsIn("{ name: x, load: { rate: 5 } }")).to.deep.equal(["1:1 replicas is missing; add replicas: or f:"]);
    expect(problemsIn("{ name: x, replicas: 4, f: 1, load: { rate: 5 } }").join()).to.include("either replicas or f");
    expect(problemsIn("{ name: x, f: 100, load: { rate: 5 } }").join()).to.include("pbft would need more than 256 replicas");
  });

  it("warns of clusters that tolerate nothing", () => {
    const parsed = read("{ name: x, replicas: [3, 4], protocols: [pbft, raft], load: { rate: 5 } }");
    expect(parsed.ok && parsed.notes).to.deep.equal([
      "pbft with 3 replicas tolerates no fault (f = 0), so don't compare it with clusters that do",
    ]);
  });

  it("checks a lie even if the smallest possible cluster lacks the liar", () => {
    const withLie = (lie: string) =>
      `{ name: x, protocols: [pbft, raft], replicas: 7, load: { rate: 5 }, faults: { a: byzantine 6 ${lie} @1s } }`;
    expect(problemsIn(withLie("slwo")).join()).to.include("is not a lie");
    const parsed = read(withLie("slow-primary"));
    expect(parsed.ok && parsed.notes).to.deep.equal(['raft has no lie slow-primary, so its runs leave out "a"']);
  });

  it("understands lists of replicas, which YAML splits at the comma", () => {
    const { faults } = experimentIn("{ name: x, replicas: 4, load: { rate: 5 }, faults: { a: [kill 0,1 @1s, heal @2s] } }");
    expect(faults[1]?.faults).to.deep.equal(["kill 0,1 @1s", "heal @2s"]);
  });

  it("takes latencies and costs from files", () => {
    const source = "{ name: x, replicas: 4, load: { rate: 5 }, latencies: ./mine.csv, costs: ./costs.json }";
    const files = { "./mine.csv": ",a,b\na,1,9\nb,9,1", "./costs.json": '{ "costs": { "sign": 1 } }' };
    expect(problemsIn(source, files)).to.deep.equal([
      "1:74 ./costs.json does not contain costs; bft experiment calibrate writes such a file (verify)",
    ]);
    expect(problemsIn(source)).to.have.length(2);
    const quoted = JSON.stringify({ costs: { ...COST_PROFILES.native, step: "60" } });
    expect(problemsIn(source, { ...files, "./costs.json": quoted }).join()).to.match(/does not contain costs; .* \(step\)$/);
  });

  it("charges for handing signatures to other cores, and more in Node.js than in a fast language", () => {
    const costs = JSON.stringify({ costs: COST_PROFILES.native });
    const coresIn = (fields: string) => {
      const parsed = read(`{ name: x, replicas: 4, load: { rate: 5 }, ${fields} }`, { "./costs.json": costs });
      return parsed.ok ? parsed.experiment.common.cores : parsed.problems;
    };
    expect(coresIn("cores: 4 each")).to.deep.equal({ each: 4, handOverUs: 4 });
    expect(coresIn("cores: 4 each, costs: ./costs.json")).to.deep.equal({ each: 4, handOverUs: 20 });
    expect(coresIn("cores: 1 each, costs: ./costs.json")).to.deep.equal({ each: 1 });
  });

  it("reads numbers and units as people write them", () => {
    const read = (fields: string, load = "rate: 5") => experimentIn(`{ name: x, replicas: 4, load: { ${load} }, ${fields} }`);
    const megabits = (text: string) => read(`bandwidth: ${text}`).common.megabitsPerSecond;
    for (const text of [
      "100 Mbps",
      "100mbps",
      "100 MBPS",
      "100 Mb/s",
      "100 MBit/s",
      "100mbit",
      "0.1 Gbps",
      "12.5 MB/s",
      "100_000 kbps",
    ])
      expect(megabits(text), text).to.equal(100);
    expect(problemsIn("{ name: x, replicas: 4, load: { rate: 5 }, bandwidth: 100 MB }").join()).to.include("is not a bandwidth");
    const usual = read("duration: 90 s, delay: 0.5 ms, faults: { a: kill 0 @2s }", "rate: [1000, 2000], payload: 1000");
    const typed = read(
      "duration: 1m30s, delay: 500 \u03bcs, faults: { a: kill 0 @2s }",
      "rate: [1_000, 2k], payload: 1_000 bytes",
    );
    expect({ ...typed, source: "" }).to.deep.equal({ ...usual, source: "" });
    expect(read("faults: { a: [kill 0 @0 sec, restart 0 @ 2 seconds] }").faults.at(-1)?.faults.map(timeOf)).to.deep.equal([
      0, 2000,
    ]);
  });

  it("names each mistake with its place", () => {
    expect(problemsIn("")).to.deep.equal(["1:1 the file is empty; an experiment needs name, replicas and load"]);
    const problems = problemsIn(`
name: x
replicas: [4, 300]
regions: [us-west-2, eu-wst-1]
bandwidth: 25
load: { until: saturation, rate: 5 }
faults: { crash: [kill primary] }
sedes: 3
`);
    expect(problems.join("\n")).to.include("3:15 expected the number of replicas, a whole number from 3 to 256");
    expect(problems.join("\n")).to.include('5:12 "25" is not a bandwidth, such as 25 Mbit/s or 1 Gbit/s');
    expect(problems.join("\n")).to.include("did you mean seeds?");
    const later = problemsIn("{ name: x, replicas: 4, regions: eu-wst-1, load: { until: saturation, rate: 5 } }");
    expect(later.join("\n")).to.include("did you mean eu-west-1?");
    expect(later.join("\n")).to.include("a load has either until or rate");
    expect(problemsIn("{ name: x, replicas: 4, load: { rate: 5 }, faults: { a: kill 7 @1s } }").join()).to.include(
      "replica 7 does not exist",
    );
    expect(problemsIn("{ name: x, replicas: 4, load: { rate: 5 }, loss: [0%, 1%] }").join()).to.include("write a file for each");
    expect(problemsIn("{ name: x, replicas: 4, load: { rate: 5 }, faults: { a: byzantine 0 slwo @0s } }").join()).to.include(
      "is not a lie",
    );
  });

  for (const folder of ["experiments", "published"])
    for (const file of readdirSync(inProject("bench", folder)))
      it(`accepts bench/${folder}/${file}`, () => {
        expect(problemsIn(readFileSync(inProject("bench", folder, file), "utf8"))).to.deep.equal([]);
      });
});
