import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildUserService, ClusterClient } from "@bft/replica";
import { expect } from "chai";
import { isAlive, Lab, PATIENCE_MS, until } from "../support/lab.ts";
import { inManual } from "../support/project.ts";

/** The first program in the manual. */
const EXAMPLE = /^```js\n(.*?)^```$/ms.exec(readFileSync(inManual("services"), "utf8"))?.[1] ?? "";
const IDS = [0, 1, 2, 3];
const CHECKPOINT_INTERVAL = 8;

/** A service that uses the example, and also has an operation for each kind of mistake. */
const MISTAKES = `import votes from "./votes.js";

let memory = 0;

export default {
  name: "votes with mistakes",
  execute(store, operation, context): unknown {
    if (operation === "spin") while (true) {}
    if (operation === "stubborn") for (;;) try { while (true); } catch {}
    if (operation === "deep") return this.execute(store, operation, context);
    if (operation === "remember") return ++memory;
    if (operation.startsWith("half")) {
      store.put("half", "done");
      if (operation === "half no") return { ok: false, value: "no" };
      throw new TypeError("half way");
    }
    return votes(store, operation);
  },
};
`;

describe("a user's own service", () => {
  let lab: Lab;

  beforeEach(async () => {
    lab = await Lab.open();
    writeFileSync(join(lab.dir, "votes.js"), EXAMPLE);
  });
  afterEach(() => lab.close());

  /** Submits operations until the next checkpoint, and expects the same state on all replicas. */
  async function expectOneState(operations: readonly string[]): Promise<void> {
    const client = await ClusterClient.open(lab.cluster);
    const submit = (operation: string) => client.submit([operation], { timeoutMs: PATIENCE_MS, linger: false });
    let { seq } = await submit("result ann");
    for (const operation of operations) ({ seq } = await submit(operation));
    while (seq % CHECKPOINT_INTERVAL !== 0) ({ seq } = await submit("vote ann"));
    await client.close();
    let checkpoints: readonly { readonly seq: number; readonly stateDigest: string }[] = [];
    await until("all four replicas have a stable checkpoint", async () => {
      checkpoints = (await Promise.all(IDS.map((id) => lab.status(id)))).map(({ machine }) => machine.checkpoint);
      return checkpoints.every((checkpoint) => checkpoint.seq === seq);
    });
    expect(new Set(checkpoints.map(({ stateDigest }) => stateDigest)).size).to.equal(1);
  }

  it("the service in docs/clusters/services.md keeps its data after a restart", async () => {
    expect(EXAMPLE.trimEnd().split("\n").length).to.be.within(5, 10);
    await lab.ok("up", "--detach", "--service", "./votes.js");
    expect(await lab.value("vote ann")).to.equal("ann has 1");
    expect(await lab.value("vote ann")).to.equal("ann has 2");
    expect(await lab.value("result ann")).to.equal("2");
    const refused = await lab.run("submit", "--json", "elect ann");
    expect(refused.code, refused.stderr).to.equal(1);
    const { results } = JSON.parse(refused.stdout) as { readonly results: unknown };
    expect(results).to.deep.equal([{ ok: false, value: "expected: vote <name> | result <name>" }]);
    expect(JSON.parse(await lab.ok("status", "--json"))).to.include({ service: "votes" });
    await lab.down();

    const broken = await lab.run("up", "--detach", "--fresh", "--service", "./missing.js");
    expect(broken.code).to.equal(1);
    expect(broken.stderr).to.match(/^error: there is no file missing\.js; .*\n$/);

    writeFileSync(join(lab.dir, "votes.js"), "export default () => 'another';\n");
    const { code, stderr } = await lab.run("up", "--detach");
    expect(code, stderr).to.equal(0);
    expect(stderr).to.match(/votes\.js has changed, but this cluster still uses the old version.*bft service upgrade votes\.js/);
    expect(await lab.value("vote ann"), "--fresh with a broken service has kept the cluster").to.equal("ann has 3");

    const next = (migrate: string) =>
      `export const migrate = (store) => { ${migrate} };\nexport default (store, name) => store.get(\`votes/\${name}\`);\n`;
    writeFileSync(join(lab.dir, "votes.js"), next("throw new Error('not yet')"));
    const old = await lab.run("service", "upgrade", "./votes.js");
    expect([old.code, old.stderr]).to.deep.equal([
      1,
      "error: the replicas refused the new code, and keep the old one: not yet\n",
    ]);
    expect(await lab.value("vote ann")).to.equal("ann has 4");
    await lab.kill(1);
    writeFileSync(join(lab.dir, "votes.js"), next('store.put("votes/ann", store.get("ann"))'));
    expect(JSON.parse(await lab.ok("service", "upgrade", "./votes.js", "--json"))).to.include({ version: 1 });
    // A comment moves the lines, but must not migrate the data again.
    writeFileSync(join(lab.dir, "votes.js"), `// Votes\n${next('store.put("votes/ann", store.get("ann"))')}`);
    expect(await lab.ok("service", "upgrade", "./votes.js")).to.equal("the cluster already uses this version of votes.js\n");
    expect(await lab.value("ann")).to.equal("4");
    // Another migration needs a choice. Code that changes around an unchanged one doesn't run it again.
    const twice = next('store.put("votes/ann", String(2 * store.get("votes/ann")))');
    writeFileSync(join(lab.dir, "votes.js"), twice);
    const asked = await lab.run("service", "upgrade", "./votes.js");
    expect([asked.code, asked.stderr.includes("--no-migrate"), await lab.value("ann")]).to.deep.equal([1, true, "4"]);
    await lab.ok("service", "upgrade", "./votes.js", "--migrate");
    for (const usage of ["one", "two", "two", "three"]) {
      writeFileSync(join(lab.dir, "votes.js"), `export const usage = "${usage}";\n${twice}`);
      await lab.ok("service", "upgrade", "./votes.js");
    }
    expect(await lab.value("ann")).to.equal("8");
    // This replica has missed the new code. Another one begins with an empty disk.
    await lab.ok("restart", "1");
    await lab.kill(2);
    rmSync(join(lab.cluster, "replica-2"), { recursive: true });
    await lab.ok("restart", "2");
    await until("all replicas have the new code", async () => {
      const answers = JSON.parse(await lab.ok("submit", "--json", "ann")) as { readonly agreed: readonly number[] };
      return answers.agreed.length === IDS.length;
    });
    const checked = JSON.parse((await lab.run("check", "--json")).stdout) as { readonly verdict: string };
    expect(checked.verdict).to.equal("holds");
    // A restored cluster knows the migrations, even if the code in the backup has none.
    writeFileSync(join(lab.dir, "votes.js"), "export default () => 'none';\n");
    await lab.ok("service", "upgrade", "./votes.js");
    await lab.ok("backup", "votes.backup");
    await lab.down();
    rmSync(lab.cluster, { recursive: true });
    await lab.ok("restore", "votes.backup", "--detach");
    writeFileSync(join(lab.dir, "votes.js"), twice);
    await lab.ok("service", "upgrade", "./votes.js");
    expect(await lab.value("ann")).to.equal("8");
    await lab.down();

    writeFileSync(join(lab.dir, "votes.js"), "export default () => 'another';\n");

    writeFileSync(join(lab.dir, "polls.js"), "export default () => 'polls';\n");
    const other = await lab.run("up", "--detach", "--service", "./polls.js");
    expect(other.stderr).to.match(
      /runs other code than \.\/polls\.js; to keep its data, .* bft service upgrade \.\/polls\.js; to replace it /,
    );

    await lab.ok("up", "--detach", "--service", "./votes.js", "--fresh");
    expect(await lab.value("vote ann")).to.equal("another");
  });

  it("starts under another Node.js only if the log gives the same state, and after amnesia", async () => {
    await lab.ok("up", "--detach", "--service", "./votes.js");
    await lab.converge(IDS, (await lab.submit("vote ann")).seq);
    await lab.ok("byzantine", "3", "amnesia");
    const { pid } = await lab.status(3);
    await lab.ok("byzantine", "3", "--off");
    expect((await lab.status(3)).pid, "only a restart ends amnesia").not.to.equal(pid);
    await lab.down();
    const file = join(lab.cluster, "replica-1", "engine.json");
    const noted = { ...JSON.parse(readFileSync(file, "utf8")), engine: "another" };
    writeFileSync(file, JSON.stringify({ ...noted, state: "another" }));
    expect((await lab.run("up", "--detach")).stderr).to.include("its log gives other results");
    await lab.run("down");
    writeFileSync(file, JSON.stringify(noted));
    await lab.ok("up", "--detach");
    await lab.converge(IDS, (await lab.submit("vote ann")).seq);
  });

  it("if an operation throws or loops forever, the client gets an error and no replica crashes", async () => {
    writeFileSync(join(lab.dir, "mistakes.ts"), MISTAKES);
    const service = await buildUserService(join(lab.dir, "mistakes.ts"));
    await lab.upTuned({ checkpointInterval: CHECKPOINT_INTERVAL }, { service });
    const pids = lab.pids();
    const steps = "the operation used more than 1,000,000 steps";
    const failures: readonly (readonly [operation: string, value: string])[] = [
      ["spin", steps],
      ["stubborn", steps],
      ["deep", "the operation nested more than 1,000 function calls"],
      ["half", "TypeError in the service; see replica.log in the folder of any replica"],
      ["half no", "no"],
    ];
    const client = await ClusterClient.open(lab.cluster);
    await client.submit(["vote ann"], { timeoutMs: PATIENCE_MS });
    for (const [operation, value] of failures) {
      const { results, disagreed } = await client.submit([operation]);
      expect(results, operation).to.deep.equal([{ ok: false, value }]);
      expect(disagreed, operation).to.deep.equal([]);
    }
    await client.close();
    expect([await lab.value("remember"), await lab.value("remember")]).to.deep.equal(["1", "1"]);
    expect(await lab.value("vote ann")).to.equal("ann has 2");
    await expectOneState(["vote bob", ...failures.map(([operation]) => operation)]);
    expect(pids.every(isAlive)).to.equal(true);
    expect(lab.logs()).to.include("TypeError: half way");

    await lab.kill(2);
    const file = join(lab.cluster, "service.js");
    const code = readFileSync(file, "utf8");
    writeFileSync(file, code.replace("count + 1", "count + 2"));
    const { code: exit, stderr } = await lab.run("restart", "2");
    expect(exit).to.equal(1);
    expect(stderr).to.match(/service\.js is not the service that this cluster was created with/);
    writeFileSync(file, code);
    await lab.restart(2);
    await lab.converge([2], (await lab.submit("vote ann")).seq);
  });
});
