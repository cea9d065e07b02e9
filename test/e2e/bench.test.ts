import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { AdminClient, replicaProcess } from "@bft/replica";
import { expect } from "chai";
import { Lab, until } from "../support/lab.ts";
import { inProject } from "../support/project.ts";

interface BenchJson {
  readonly cluster: { readonly protocol: string; readonly replicas: number; readonly trace: string };
  readonly clients: {
    readonly operations: number;
    readonly latencyMs: { readonly p50: number; readonly max: number } | null;
    readonly unanswered: number;
  };
  readonly perOperation: { readonly messages: number; readonly signed: number; readonly verified: number } | null;
  readonly operationsPerBatch: number | null;
  readonly faults: readonly { readonly text: string; readonly failed: string | null }[];
  readonly left: readonly { readonly undo: string }[];
  readonly limit: { readonly limit: string; readonly sentence: string };
}

describe("bft bench", () => {
  let lab: Lab;
  before(async () => {
    lab = await Lab.open();
    await lab.up();
  });
  after(() => lab.close());

  async function measured(...args: readonly string[]): Promise<BenchJson> {
    return JSON.parse(await lab.bench(args));
  }

  it("lets the open calls of one client share requests, so that an operation needs less than one signature", async () => {
    const report = JSON.parse(await lab.bench(["--clients", "1", "--outstanding", "200"])) as BenchJson;
    expect(report.perOperation?.signed).to.be.below(1);
  });

  it("keeps many calls open with --rate, and says if --outstanding keeps it below that rate", async () => {
    const open = JSON.parse(await lab.bench(["--clients", "1", "--rate", "200"]));
    expect(open.plan.outstanding).to.be.above(1_000);
    expect(open.offered.shortfall).not.to.equal("open-calls");
    const limited = JSON.parse(await lab.bench(["--clients", "1", "--rate", "100000", "--outstanding", "1"]));
    expect(limited.offered.shortfall).to.equal("open-calls");
  });

  it("measures a running cluster during a fault, and writes CSV and SVG files", async () => {
    const [csv, svg] = [join(lab.dir, "run.csv"), join(lab.dir, "run.svg")];
    const args = [
      "--clients",
      "2",
      "--ops-per-request",
      "5",
      "--reads",
      "0.5",
      "--fault",
      "kill 3 @200ms",
      "--csv",
      csv,
      "--plot",
      svg,
    ];
    const report = await measured(...args);
    expect(report.clients.operations).to.be.above(0);
    expect(report.clients.latencyMs?.max).to.be.at.least(report.clients.latencyMs?.p50 ?? Number.POSITIVE_INFINITY);
    expect(report.perOperation?.messages).to.be.above(0);
    expect(report.perOperation?.signed).to.be.above(0);
    expect(report.perOperation?.verified).to.be.above(0);
    expect(report.operationsPerBatch).to.be.at.least(5);
    expect(report.faults).to.have.lengthOf(1);
    expect(report.faults[0]).to.deep.include({ text: "kill 3", failed: null });
    expect(report.limit.sentence).to.match(/^Limited by /);
    expect(readFileSync(csv, "utf8")).to.include('"kill 3"');
    expect(readFileSync(svg, "utf8")).to.include("kill 3");
    const checked = JSON.parse(await lab.ok("check", "--json")) as { readonly verdict: string };
    expect(checked.verdict).to.equal("holds");
    await lab.restart(3);
  });

  it("keeps a replica cut off when it restarts that replica during its own partition", async () => {
    await measured("--clients", "1", "--fault", "partition 3 @100ms", "--fault", "restart 3 @200ms");
    const { status } = await AdminClient.use(lab.cluster, 3, (admin) => admin.status());
    await lab.ok("heal");
    expect(status.links.map(({ fault }) => fault?.cut)).to.deep.equal([true, true, true]);
  });

  it("with --fresh, measures a temporary cluster and leaves no files behind", async () => {
    const folders = readdirSync(lab.dir);
    const args = [
      "--fresh",
      "--clients",
      "33",
      "--rate",
      "50",
      "--protocol",
      "raft",
      "--service",
      "bank",
      "--keys",
      "20",
      "--trace",
      "off",
    ];
    const report = await measured(...args);
    expect(report.cluster).to.deep.include({ protocol: "raft", replicas: 3, trace: "off" });
    expect(report.clients.operations).to.be.above(0);
    expect(readdirSync(lab.dir), "no new files").to.deep.equal(folders);
  });

  it("--fresh measures a protocol from a file", async () => {
    const page = inProject("packages", "core", "src", "protocols", "one-file", "pbft.ts");
    const report = await measured("--fresh", "--protocol", page, "--clients", "1");
    expect(report.cluster).to.deep.include({ protocol: page, replicas: 4 });
    expect(report.clients.operations).to.be.above(0);
  });

  for (const signal of ["SIGINT", "SIGTERM"] as const)
    it(`after ${signal}, undoes the faults that it injected`, async () => {
      const state = (id: number) => replicaProcess(lab.cluster, id)?.state;
      const faults = ["--fault", "pause 3 @1ms", "--fault", "kill 1 @2ms", "--fault", "resume 3 @50m"];
      const bench = lab.spawn("bench", "--duration", "1h", "--warm-up", "1ms", "--rate", "10", ...faults);
      const closed = new Promise((resolve) => bench.once("close", resolve));
      await until("both faults are active", () => state(3) === "paused" && state(1) === undefined);
      bench.kill(signal);
      await closed;
      await until("both replicas take part again", async () => {
        const both = await Promise.all([lab.status(1), lab.status(3)]);
        return both.every(({ machine }) => machine.abstaining === null);
      });
      expect(await lab.value("set undone yes")).to.equal("ok");
    });

  it("stops early and reports an outage if the whole cluster dies", async () => {
    const { code, stdout } = await lab.run(
      "bench",
      "--json",
      "--duration",
      "1h",
      "--warm-up",
      "1ms",
      "--rate",
      "10",
      "--fault",
      "kill 0,1,2,3 @100ms",
    );
    expect(code, stdout).to.equal(1);
    const { limit, left } = JSON.parse(stdout) as BenchJson;
    expect(limit.limit).to.equal("outage");
    expect(limit.sentence).to.include("STALLED: 0 of 4 up, quorum 3");
    expect(left.map(({ undo }) => undo)).to.include("bft restart 0");
  });

  it("if the cluster cannot answer, fails immediately and suggests a command that starts replicas", async () => {
    const down = await lab.run("bench", "--duration", "1h");
    expect(down).to.deep.include({ code: 1, stdout: "" });
    expect(down.stderr).to.match(/is not running; start it with: bft up/);
    for (const id of [0, 3]) await lab.restart(id);
    const stalled = await lab.run("bench", "--duration", "1h");
    expect(stalled).to.deep.include({ code: 1, stdout: "" });
    expect(stalled.stderr).to.match(/cannot answer \(STALLED: 2 of 4 up, quorum 3\); bring one back with: bft restart 1$/m);
  });
});

describe("bft up --trace off", () => {
  it("records no requests, so bft check cannot judge them later", async () => {
    const lab = await Lab.open();
    try {
      await lab.ok("up", "--detach", "--protocol", "raft", "--trace", "off");
      await lab.submit("set x 1");
      const checked = await lab.run("check");
      expect(checked.code).to.equal(2);
      expect(checked.stdout.replace(/\s+/g, " ")).to.include("ran with --trace off");
      expect(existsSync(join(lab.cluster, "replica-0", "recording"))).to.equal(false);
      expect(existsSync(join(lab.cluster, "history"))).to.equal(false);
      await lab.down();
      await lab.ok("up", "--detach", "--trace", "full");
      await lab.submit("set x 2");
      // Replicas write their traces a moment later.
      await until("the trace shows the request", async () => (await lab.run("trace")).stdout.includes("set x 2"));
      expect((await lab.run("check")).code, "the first requests are still unknown").to.equal(2);
    } finally {
      await lab.close();
    }
  });
});
