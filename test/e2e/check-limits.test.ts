import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { range } from "@bft/core";
import { connect } from "bft-cli/client";
import { expect } from "chai";
import type { CheckReport } from "../support/check-report.ts";
import { Lab, PATIENCE_MS } from "../support/lab.ts";
import { RELEASES } from "../support/releases.ts";

describe("bft check after many concurrent calls", () => {
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  async function linearizability(...flags: readonly string[]): Promise<string> {
    const { stdout, stderr } = await lab.run("check", "--json", ...flags);
    expect(stdout, stderr).to.not.equal("");
    const found = (JSON.parse(stdout) as CheckReport).checks.find(({ name }) => name === "linearizability");
    return `${found?.verdict}: ${found?.why}`;
  }

  /** Makes the calls at once. Raft's leader then gives a wrong answer to `read`. */
  async function lieAfter(calls: readonly (readonly string[])[], read: string, service = "kv"): Promise<void> {
    await lab.ok("up", "--detach", "--protocol", "raft", "--service", service);
    await using cluster = await connect({ dir: lab.cluster, timeoutMs: PATIENCE_MS });
    await Promise.all(calls.map((operations) => cluster.submitAll(operations)));
    const right = await cluster.submitAll([read]);
    await lab.lie(await lab.leader(), "wrong-reply");
    expect(await cluster.submitAll([read])).to.not.deep.equal(right);
  }

  it("finds a wrong answer of the built-in service, and names its key", async () => {
    await lieAfter(
      range(40).flatMap((i) => [[`set k${i} ${i}`], [`set a${i} 1`, `set b${i} 1`]]),
      "get k1",
    );
    expect(await linearizability()).to.match(/^violated: .* on key k1 /);
  });

  it("finds a wrong answer of the user's service, whose keys it doesn't know", async () => {
    await lieAfter(
      range(40).map((i) => [`vote name${i}`]),
      "result name1",
      join(RELEASES, "3", "modules", "votes.js"),
    );
    expect(await linearizability()).to.match(/^violated: .*"result name1"/);
  });

  /** Writes a history of concurrent writes to one key, and then an answer that none of their orders explains. */
  function hardHistory(writes: number): string {
    function request(id: number, operation: string, at: number, value: string) {
      const results = [{ ok: true, value }];
      return { client: 0, id, operations: [operation], readOnly: false, invoked: at, returned: at, results };
    }
    const operations = [...range(writes).map((id) => request(id, `set x ${id}`, 1, "ok")), request(writes, "length x", 2, "9")];
    writeFileSync(join(lab.dir, "hard.json"), JSON.stringify({ version: 1, service: "kv", operations }));
    return "hard.json";
  }

  it("gives up when its time is over, and says so", async () => {
    expect(await linearizability("--history", hardHistory(40), "--budget", "200ms")).to.match(
      /^unknown: the search for a valid order of key x gave up after 200 ms of CPU time/,
    );
  });

  it("gives up before Node.js runs out of memory", async () => {
    lab.reusesProcesses = false;
    lab.env["NODE_OPTIONS"] = "--max-old-space-size=96 --max-semi-space-size=4";
    expect(await linearizability("--history", hardHistory(5_000))).to.match(/^unknown: .* gave up after \d+ MiB of memory/);
  });

  it("has the same limits for a history of Jepsen", async () => {
    const entry = (process: number, type: string, value: string) =>
      `{:process ${process} :type :${type} :f :txn :value [${value}]}`;
    // Each read alone is possible, but no write is left to come between the last two.
    const writes = (type: string) => range(40).map((id) => entry(id, type, `[:w ${id} 1] [:w :x ${id % 2}]`));
    const reads = [0, 1].flatMap((x) => [entry(0, "invoke", "[:r :x nil]"), entry(0, "ok", `[:r :x ${x}]`)]);
    writeFileSync(join(lab.dir, "history.edn"), [...writes("invoke"), ...writes("ok"), ...reads].join("\n"));
    expect(await linearizability("--history", "history.edn", "--budget", "200ms")).to.match(/^unknown: .* of CPU time/);
  });
});
