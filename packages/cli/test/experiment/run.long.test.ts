import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect } from "chai";
import type { Context } from "../../src/command-line/command.ts";
import { Output } from "../../src/command-line/output.ts";
import { measureAllLive } from "../../src/experiment/live.ts";
import { mergeExperiment, type RunFlags, runExperiment, verifyExperiment } from "../../src/experiment/run.ts";
import { loadExperiment, storeIn } from "../../src/experiment/store.ts";

const SMALL = `
name: small
replicas: 4
load: { rate: [20, 40], clients: 4, payload: 10 }
faults: { crash: [kill 0,1 @0s] }
duration: 200 ms
seeds: 2
plots: [latency over throughput, throughput over replicas, latency over replicas, messages over replicas, throughput over time]
`;

class Collected extends Output {
  readonly objects: unknown[] = [];
  readonly hints: string[] = [];
  override hint(text: string): void {
    this.hints.push(text);
  }
  override lines(): void {}
  override note(): void {}
  override object(value: unknown): void {
    this.objects.push(value);
  }
}

describe("bft experiment", () => {
  const output = new Collected(true);
  const context = { version: "1.2.3", output } as unknown as Context;
  let dir: string;
  before(() => {
    dir = mkdtempSync(path.join(tmpdir(), "bft-experiment-"));
    writeFileSync(path.join(dir, "small.yaml"), SMALL);
  });
  after(() => rmSync(dir, { recursive: true }));

  const inDir = (...names: readonly string[]) => path.join(dir, ...names);
  const read = (...names: readonly string[]) => readFileSync(inDir(...names), "utf8");
  const run = (out: string, { file = inDir("small.yaml"), ...other }: Partial<RunFlags & { file: string }> = {}) =>
    runExperiment(file, { out: inDir(out), jobs: 1, shard: undefined, live: false, ...other }, context);

  it("keeps the runs of an earlier release, which lack the longest gap", async () => {
    const fields = ["name: old", "replicas: 4", "load: { clients: 1 }", "duration: 200 ms", "plots: longest gap over replicas"];
    writeFileSync(inDir("old.yaml"), fields.join("\n"));
    await run("old", { file: inDir("old.yaml") });
    const [file = ""] = readdirSync(inDir("old", "runs"));
    const earlier = read("old", "runs", file).replaceAll(/"(gapMs|model)":[^,]+,/g, "");
    writeFileSync(inDir("old", "runs", file), earlier);
    expect(await run("old", { file: inDir("old.yaml") })).to.equal(0);
    const [head = [], row = []] = read("old", "runs.csv")
      .split("\n")
      .map((line) => line.split(","));
    expect(row[head.indexOf("longest_gap_ms")]).to.equal("");
    expect(read("old", "runs", file)).to.equal(earlier);
    expect(read("old", "summary.md")).to.include("| unknown |").and.to.include("an earlier release measured 1 run");
    const verified = verifyExperiment(inDir("old"), { runs: 1, jobs: 1 }, context);
    expect(await verified.catch(String)).to.include("was made with an earlier release of bft");
  });

  it("says in rounded numbers what it has simulated, and repeats the runs whose model of loss was wrong", async () => {
    const fields = [
      "name: lossy",
      "replicas: 4",
      "load: { clients: 1, reads: 0.29 }",
      "duration: 0.1007 s",
      "plots: latency over f",
    ];
    writeFileSync(inDir("lossy.yaml"), [...fields, "loss: 0.07", "bandwidth: 99009 kbit/s"].join("\n"));
    await run("lossy", { file: inDir("lossy.yaml"), shard: { index: 1, of: 1 } });
    const [file = ""] = readdirSync(inDir("lossy", "runs"));
    writeFileSync(inDir("lossy", "runs", file), read("lossy", "runs", file).replace(/"model":[^,]+,/, ""));
    await run("lossy", { file: inDir("lossy.yaml") });
    expect(read("lossy", "summary.md"))
      .to.include('at least 0.101 s, costs "native", 99.009 Mbit/s for each replica, 7% loss, 2% jitter, 29% reads')
      .and.not.to.include("earlier release");
    expect(read("lossy", "runs", file)).to.include('"model":');
  });

  it("measures the small clusters with real processes, too, which are as far apart, and waits for the turn of a dead leader", async () => {
    const fields = ["name: near", "protocols: hotstuff", "replicas: [4, 5]", "regions: [us-west-2, eu-west-1]"];
    const crash = "faults: { crash: [kill 1 @400ms] }";
    writeFileSync(inDir("near.yaml"), [...fields, "load: { clients: 2 }", "duration: 1 s", "timeout: 500 ms", crash].join("\n"));
    // A run is extended only up to a limit. On a busy machine, that can be too short, and the table then says no.
    for (let attempts = 1; attempts <= 5; attempts++) {
      rmSync(inDir("near"), { recursive: true, force: true });
      expect(await run("near", { file: inDir("near.yaml"), live: true })).to.equal(0);
      if (/@\d+ms,yes/.test(read("near", "live.csv"))) break;
    }
    const [head = "", calm = "", crashed = "", ...others] = read("near", "live.csv").trimEnd().split("\n");
    expect(others).to.deep.equal([]);
    const cell = (row: string, column: string) => row.split(",")[head.split(",").indexOf(column)];
    // From Oregon to Ireland and back, a message takes 121 ms.
    expect(Number(cell(calm, "latency_median_ms"))).to.be.at.least(121);
    expect(cell(calm, "crash_has_shown")).to.equal("");
    expect(cell(crashed, "what_happened")).to.match(/^kill 1 @\d+ms$/);
    expect(cell(crashed, "crash_has_shown")).to.equal("yes");
    expect(read("near", "throughput-over-replicas.svg")).to.include("HotStuff-2, real");
  });

  it("names the sizes that real processes skip, even if only some protocols skip them", async () => {
    writeFileSync(inDir("odd.yaml"), "{ name: odd, protocols: [pbft, raft], replicas: [4, 5, 6, 7], load: { clients: 1 } }");
    const { manifest } = loadExperiment(inDir("odd.yaml"), "1", () => undefined);
    await measureAllLive(storeIn(inDir("odd"), manifest, true), output, () => true);
    const skipped = "not measured with real processes: pbft with 5 and 6 replicas, raft with 4 and 6 replicas;";
    expect(output.hints.join("\n")).to.include(skipped);
  });

  it("ends although two plans have the same faults", async () => {
    const fields = ["name: twice", "replicas: 4", "load: { rate: 5 }", "duration: 200 ms", "plots: throughput over replicas"];
    writeFileSync(inDir("twice.yaml"), [...fields, "faults: { a: kill 1 @50ms, b: kill 1 @50ms }"].join("\n"));
    expect(await run("twice", { file: inDir("twice.yaml") })).to.equal(0);
    expect(read("twice", "runs.csv")).to.include("pbft,4,a,").and.to.include("pbft,4,b,");
  });

  it("gives the same table however the work is divided, and continues where it stopped", async () => {
    expect(await run("whole")).to.equal(0);
    for (const index of [1, 2, 3]) expect(await run(`shard-${index}`, { shard: { index, of: 3 }, jobs: 2 })).to.equal(0);
    expect(
      await mergeExperiment(
        [1, 2, 3].map((index) => inDir(`shard-${index}`)),
        context,
      ),
    ).to.equal(0);
    const table = read("whole", "runs.csv");
    expect(read("shard-1", "runs.csv")).to.equal(table);
    const [head = "", ...rows] = table.trimEnd().split("\n");
    expect(rows).to.have.length(8);
    expect(rows.filter((row) => row.includes("no answers"))).to.have.length(4);
    expect(head.split(",")).to.have.length(rows[0]?.split(",").length ?? 0);
    for (const format of [".svg", ".png"])
      expect(readdirSync(inDir("whole")).filter((name) => name.endsWith(format))).to.have.length(5);

    // A run's file says how long the run took, so a repeated run would change its file.
    const runFiles = () => readdirSync(inDir("whole", "runs")).map((name) => read("whole", "runs", name));
    const before = runFiles();
    expect(await run("whole")).to.equal(0);
    expect(runFiles()).to.deep.equal(before);
    const [saved = ""] = readdirSync(inDir("shard-2", "runs"));
    rmSync(inDir("shard-1", "runs", saved));
    const missing = await mergeExperiment([inDir("shard-1")], context).catch((error: Error) => error.message);
    expect(missing).to.match(/^1 part of 2 are missing or unfinished, such as pbft with 4 replicas and seed [12]; run/);
  });

  it("lets a reviewer repeat the runs", async () => {
    const verify = () => verifyExperiment(inDir("whole"), { runs: 100, jobs: 1 }, context);
    expect(await verify()).to.equal(0);
    writeFileSync(inDir("whole", "runs.csv"), read("whole", "runs.csv").replace(/,yes,\d/, ",yes,9"));
    expect(await verify()).to.equal(1);
    expect((output.objects.at(-1) as { readonly different: readonly unknown[] }).different).to.have.length(1);
  });
});
