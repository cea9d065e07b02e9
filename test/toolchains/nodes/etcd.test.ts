import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { range } from "@bft/core";
import { expect } from "chai";
import { httpOf } from "../../../packages/nodes/src/http.ts";
import type { Block, Node } from "../../../packages/nodes/src/interface.ts";
import etcd from "../../../packages/nodes/src/systems/etcd.ts";
import { checkOf, clientOf, statusOf } from "../../e2e/nodes/support.ts";
import { Lab, until } from "../../support/lab.ts";
import { inManual } from "../../support/project.ts";

type Written = { header: { revision: string } };

const pair = (key: string, value = "v") => ({ key: btoa(key), value: btoa(value) });

describe("the published etcd", function () {
  this.timeout(600_000);
  let lab: Lab;
  const up = (...flags: string[]) => lab.ok("up", "--detach", "--node", "etcd", ...flags);
  const submit = (operation: string) => lab.ok("submit", operation, "--timeout", "45s");

  async function expectToHold(requests: string): Promise<void> {
    const { flaws, text, line } = await checkOf(lab);
    expect(flaws, text).to.equal("");
    expect(line("durability")?.looked).to.equal(requests);
  }

  function play(scenario: string, node = "etcd") {
    writeFileSync(join(lab.dir, "mine.yaml"), scenario);
    return lab.run("scenario", "run", "mine.yaml", "--node", node);
  }

  before(function () {
    if (spawnSync("etcd", ["--version"]).status !== 0 || process.platform !== "linux") this.skip();
  });
  beforeEach(async () => {
    lab = await Lab.open();
    // A member that stalls on a busy machine must not cause an election, in which a write could be lost.
    lab.env["ETCD_ELECTION_TIMEOUT"] = "3000";
    lab.reusesProcesses = false;
  });
  afterEach(async () => {
    await lab.run("down");
    await lab.close();
  });

  it("gives a wiped member its data back, and its vote", async () => {
    await up();
    await submit("x=1");
    expect(await lab.ok("restart", "1", "--wipe")).to.contain("it has caught up");
    expect(readFileSync(join(lab.cluster, "replica-0", "node.log"), "utf8")).to.contain("removed member");
    await lab.ok("kill", "0");
    await expectToHold("1 acknowledged request");
    expect((await lab.run("restart", "1", "--program", process.execPath)).stderr).to.contain("has the wrong version");
  });

  it("passes the first example of docs/reference/scenarios.md", async () => {
    const example = /```yaml\n(.*?)```/s.exec(readFileSync(inManual("scenarios"), "utf8"))?.[1] ?? "";
    const { code, stdout, stderr } = await play(example.replace(/- submit: .*/g, "$&\n    within: 45s"));
    expect(code, stdout + stderr).to.equal(0);
    expect(stdout).to.contain("linearizability held");
  });

  it("finds a stale read", async () => {
    await lab.ok("new", "node", "mine.ts", "--like", "etcd");
    const file = join(lab.dir, "mine.ts");
    writeFileSync(file, readFileSync(file, "utf8").replace("count_only:", "revision: 1, count_only:"));
    const steps = "[{ submit: set x 1, within: 45s }, { submit: get x, within: 45s }]";
    const { code, stdout } = await play(`{ name: stale, about: A stale read., f: 0, steps: ${steps} }`, "./mine.ts");
    expect(stdout).to.contain("etcd violated linearizability");
    expect(code).to.equal(1);
  });

  it("ignores the variables of another member, and tells deletions and large transactions apart", async () => {
    const other = join(lab.dir, "real-member");
    for (const name of ["ETCD_CONFIG_FILE", "ETCD_WAL_DIR", "ETCD_DATA_DIR", "ETCD_LOG_OUTPUTS"]) lab.env[name] = other;
    await up("--f", "0");
    expect(existsSync(other)).to.equal(false);
    expect(await submit("get a")).to.contain("(no value)");
    const post = await clientOf(lab, 0);
    const large = "v".repeat(400_000);
    // So much data comes in fragments, which end in the middle of a transaction.
    for (const _ of range(30))
      await post("/v3/kv/txn", { success: [..."abc"].map((key) => ({ request_put: pair(key, large) })) });
    for (const key of "ab") await post("/v3/kv/deleterange", { key: btoa(key) });
    await expectToHold("0 acknowledged requests");
    const node = httpOf(Number((await statusOf(lab)).replicas[0]?.address.split(":")[1])) as Node;
    const blocks: Block[] = [];
    while (blocks.length < 10) {
      const block = await etcd.blockAt(node, 23 + blocks.length);
      blocks.push(block, ...block.nextBlocks);
    }
    expect(blocks.slice(0, 10).map(({ operations }) => operations?.length)).to.deep.equal([3, 3, 3, 3, 3, 3, 3, 3, 0, 0]);
    expect(new Set(blocks.map(({ hash }) => hash)).size).to.equal(blocks.length);
  });

  it("holds through many keys, leases, a compaction, a restart and a new member", async () => {
    await up();
    await submit("x=1");
    await expectToHold("1 acknowledged request");
    await lab.ok("kill", "leader");
    await submit("set y 2");
    const { replicas } = await statusOf(lab);
    const post = await clientOf(
      lab,
      replicas.findIndex(({ state }) => state === "running"),
    );
    for (const batch of range(100))
      await post("/v3/kv/txn", { success: range(100).map((index) => ({ request_put: pair(`k${batch}.${index}`) })) });
    await post("/v3/lease/grant", { ID: 7, TTL: 600 });
    for (const key of "abc") await post("/v3/kv/put", { ...pair(key), lease: 7 });
    await post("/v3/lease/revoke", { ID: 7 });
    // The compaction removes a part of this revision, which must not look like a fork.
    const mixed = [{ request_put: pair("z") }, { request_delete_range: { key: btoa("x") } }];
    const { header } = await post<Written>("/v3/kv/txn", { success: mixed });
    await expectToHold("2 acknowledged requests");
    await post("/v3/kv/compaction", { revision: header.revision, physical: true });
    await lab.ok("restart", String(replicas.findIndex(({ state }) => state === "down")));
    await expectToHold("2 acknowledged requests");
    await lab.ok("down");
    await lab.ok("up", "--detach");
    await expectToHold("2 acknowledged requests");

    const sparePort = Number(replicas[0]?.address.split(":")[1]) + 2;
    await until("etcd accepts a member", async () =>
      Boolean(await post("/v3/cluster/member/add", { peerURLs: [`http://127.0.0.1:${sparePort}`] })),
    );
    await until("it is counted", async () => (await lab.ok("status")).includes("voters with stake 1 have no node here"));
    await lab.ok("kill", "0");
    expect((await checkOf(lab, "1s")).line("liveness")?.why).to.contain("more than f faults");
  });
});
