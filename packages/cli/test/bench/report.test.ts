import { expect } from "chai";
import { benchCsv, benchExitCode, benchLines, plotLines } from "../../src/bench/report.ts";
import type { BenchReport } from "../../src/bench/run.ts";
import { lineText, lineWidth } from "../../src/terminal/line.ts";
import { report } from "./example-report.ts";

const { faults } = report;
const { timeline } = report.clients;

describe("the benchmark report", () => {
  it("summarizes the workload and the results", () => {
    const text = benchLines(report, 100).map(lineText).join("\n");
    for (const words of [
      "PBFT, n = 4, f = 1, service kv, fsync, not traced: 16 clients, 300 requests per second (open loop)",
      "50% reads, values of 100 bytes, 1,000 keys (zipf)",
      "throughput        63 operations per second",
      "median 10 ms   90% 20 ms   99% 30 ms   99.9% 40 ms   max 50 ms  (from the time when each request was due)",
      "28.5 messages, 4.1k bytes, 10 signatures made, 24.2 checked",
      "1,234 µs per operation and replica",
      "500 µs in the clients",
      "batch size        1.5 operations",
      "3 operations, by the service",
      "1 request",
      "restart <9>: replica 9 does not exist",
      "7 requests, because all clients were busy",
      "still in effect   replica 0 is down; undo it with: bft restart 0",
      "Limited by the CPU.",
    ])
      expect(text).to.include(words);
  });

  it("determines the exit code: 1 for an outage, and 2 for a failed fault injection", () => {
    const code = (of: Partial<BenchReport>) => benchExitCode({ ...report, faults: [], ...of });
    expect(code({})).to.equal(0);
    expect(code({ faults })).to.equal(2);
    expect(code({ faults, interrupted: true }), "an interrupted run can't inject all faults").to.equal(0);
    for (const limit of ["nothing-answered", "outage"] as const)
      expect(code({ faults, limit: { limit, sentence: "" } }), limit).to.equal(1);
  });

  it("after an interrupted run, says that the injected faults were undone", () => {
    const lines = (of: Partial<BenchReport>) =>
      benchLines({ ...report, ...of }, 100)
        .map(lineText)
        .join("\n");
    expect(lines({ interrupted: true, left: [] })).to.include("interrupted       the injected faults were undone");
    expect(lines({ interrupted: true, faults: [] }), "there was nothing to undo").to.not.include("undone");
    expect(lines({ interrupted: true, faults: [] })).to.include("the benchmark ended early");
  });

  it("mentions signature settings that differ from the default", () => {
    const of = (signed: Partial<BenchReport["cluster"]>) => ({ ...report, cluster: { ...report.cluster, ...signed } });
    const lines = (signed: Partial<BenchReport["cluster"]>) => benchLines(of(signed), 200).map(lineText);
    expect(lines({ auth: "none" })[0]).to.match(/^NOT AUTHENTICATED: .*anyone can impersonate anyone/);
    expect(lines({ auth: "none" })[1]).to.include("fsync, not traced, NOT AUTHENTICATED: 16 clients");
    expect(lines({ crypto: "noble" })[0]).to.include("fsync, not traced, signatures in JavaScript: 16 clients");
    expect(lines({}).join()).to.not.match(/AUTHENTICATED|noble/);
  });

  it("plots stalls as gaps, and marks the time of each fault", () => {
    const lines = plotLines(timeline, faults, 47).map(lineText);
    expect(lines[0]?.slice(0, 7)).to.equal("   100 ");
    expect(lines[0]?.slice(7, 27)).to.equal("█".repeat(15));
    expect(lines[7]).to.equal(`     0 ${"█".repeat(15)}${" ".repeat(8)}${"█".repeat(7)}`);
    expect(lines.at(-2)?.indexOf("^")).to.equal(7 + 15);
    expect(lines.at(-1)).to.include("(failed)");
  });

  it("marks the exact time of a late fault, too", () => {
    const [mark] = plotLines(timeline, [{ text: "byzantine 3", atMs: 3_600, failed: null }], 47).slice(-1);
    expect(lineText(mark ?? [])).to.equal("byzantine 3 @3.6 s ^".padStart(7 + 28));
  });

  it("shows a short outage even if a column covers many time slices", () => {
    const operationsPerSecond = Array.from({ length: 400 }, (_, slice) => (slice === 201 ? 0 : 50));
    const bottom = lineText(plotLines({ ...timeline, operationsPerSecond }, [], 47)[7] ?? []);
    expect(bottom.slice(7)).to.match(/^█+ █+$/);
  });

  for (const columns of [12, 20, 40, 80, 200])
    it(`fits the plot into ${columns} columns`, () => {
      for (const line of plotLines(timeline, faults, columns)) expect(lineWidth(line)).to.be.at.most(columns);
    });

  it("can be saved as CSV, with one line per time slice", () => {
    expect(benchCsv(report)).to.equal(
      [
        "from_ms,operations_per_second,median_latency_ms,faults,p99_latency_ms",
        "0,100.0,10.000,,30.000",
        "1000,100.0,12.500,,31.000",
        '2000,0.0,,"kill 0",',
        "3000,50.0,20.000,,900.000",
        "",
      ].join("\n"),
    );
  });

  it("lists a fault that took effect after the end in the last line of the CSV", () => {
    const late = faults.map((fault) => ({ ...fault, atMs: 4500 }));
    expect(benchCsv({ ...report, faults: late })).to.match(/^3000,.*"kill 0"/m);
  });
});
