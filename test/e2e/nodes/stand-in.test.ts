import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { ClusterPaths } from "@bft/replica";
import { expect } from "chai";
import { finished, isAlive, Lab, until } from "../../support/lab.ts";
import { inProject } from "../../support/project.ts";
import { checkOf, statusOf } from "./support.ts";

const FILE = inProject("test", "e2e", "nodes", "stand-in.ts");
const TOY = ["--node", FILE, "--app", fileURLToPath(new URL("toy-node.ts", import.meta.url))];

describe("bft up --node, with a stand-in", function () {
  this.timeout(240_000);
  let lab: Lab;
  const up = () => lab.ok("up", "--detach", ...TOY);
  const submit = (operation: string) => lab.ok("submit", operation, "--timeout", "45s");
  const check = () => lab.run("check", "--within", "45s");
  const refusal = async (...args: string[]) => (await lab.run(...args)).stderr;
  const supervisor = (): number => JSON.parse(readFileSync(join(lab.cluster, "node-supervisor", "process.json"), "utf8")).pid;
  const pids = async () => [supervisor(), ...(await statusOf(lab)).replicas.flatMap(({ pid }) => pid ?? [])];
  const write = (fields: string) => {
    writeFileSync(join(lab.dir, "mine.js"), `import toy from ${JSON.stringify(FILE)}; export default { ...toy, ${fields} };`);
    return ["--node", "./mine.js"];
  };

  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(async () => {
    await lab.run("down");
    await lab.close();
  });

  it("serves through a crash, makes a replica sign twice, and passes its checks", async () => {
    await up();
    await lab.ok("kill", "3");
    const block = Number(/in block (\d+)/.exec(await submit("x=1"))?.[1]);
    expect(await lab.ok("restart", "3")).to.contain("it has caught up");
    expect((await statusOf(lab)).replicas[3]?.height).to.be.at.least(block);
    expect(await lab.ok("byzantine", "1")).to.match(/^replica 1 signed twice at height \d+; the evidence is in block \d+/);
    expect(await lab.ok("status")).to.match(/^1' +. twin/m);
    expect((await check()).stdout)
      .to.contain("1 acknowledged request")
      .and.contain("holds: 5 of 6 checks; not tested: honest-proposals");
    const [twin] = (await statusOf(lab)).twins;
    await lab.ok("byzantine", "1", "--off");
    expect(twin && isAlive(twin.pid)).to.equal(false);

    expect(await refusal("trace")).to.contain("runs nodes of another program");
    expect(await refusal("link", "0", "1", "--drop", "0.5")).to.contain("--drop would corrupt the stream");
    expect(await refusal("byzantine", "1", "silent")).to.contain("its lies are equivocate, collude, tx-omit");
    expect(await refusal("byzantine", "2,3", "collude")).to.contain("replica 1 has lied before");
    expect(await refusal("byzantine", "all")).to.contain("one replica must never have a twin");
    expect(await refusal("up", "--detach", "--fresh")).to.contain("is already running");
  });

  it("says what is wrong with a file or a program, and creates no cluster", async () => {
    const program = (name: string) => `program: { version: [${name}, "--version"], accepts: /^v1\\./, advice: "get version 1" }`;
    const cases = [
      [program('"no-such-node"'), "there is no program no-such-node in the PATH; get version 1"],
      [program("process.execPath"), `has the wrong version (${process.version}); get version 1`],
      ["blockAt: undefined", "blockAt is missing"],
      ["hashAt() {}", "there is no field hashAt"],
      ['setUp() { throw new Error("no keys"); }', "the nodes could not be set up: no keys"],
    ];
    for (const [fields = "", said = ""] of cases) expect(await refusal("up", "--detach", ...write(fields))).to.contain(said);
    expect(await refusal("up", "--detach", ...TOY, "--stakes", "1,2,3,4")).to.contain("nodes of Toy have no stakes");
    expect(await refusal("up", "--detach", "--f", "0")).to.contain("--f 0 works only with --node");
    expect(await refusal("up", "--detach", "--protocol", process.execPath)).to.contain("describe it for bft up --node");
    expect(existsSync(join(lab.cluster, "cluster.json"))).to.equal(false);
  });

  it("writes a file that it can load", async () => {
    expect(await lab.ok("new", "node", "mine.ts", "--like", "cometbft")).to.contain("wrote mine.ts and bft-node.d.ts");
    expect(await refusal("up", "--detach", "--node", "./mine.ts", "--f", "6")).to.contain("this cluster needs 19");
  });

  it("tells a stall from broken safety in a scenario, and a refusal from silence", async () => {
    const steps = "[{ submit: x, answer: none, within: 45s }, { expect: { safety: held } }]";
    writeFileSync(join(lab.dir, "mine.yaml"), `{ name: mine, about: A stall., steps: ${steps} }`);
    const stuck = write("submit: undefined, height: async (node) => Math.min(1, await toy.height(node))");
    const { code, stdout } = await lab.run("scenario", "run", "mine.yaml", ...stuck, ...TOY.slice(2));
    expect(stdout).to.contain("the request was refused").and.contain("as expected  safety held");
    expect(stdout).to.contain("NOT AS EXPECTED  Toy violated liveness");
    expect(code).to.equal(1);
  });

  it("shows the fork that two liars cause, with the warning about f", async () => {
    await up();
    const { stdout, stderr } = await lab.run("byzantine", "0,1", "collude");
    expect(stdout).to.match(/fork: at height \d+, replica 2 has block \w+, but replica 3 has \w+/);
    expect(stderr).to.contain("2 faults, but f = 1");
    expect((await lab.run("check", "--within", "1s")).stdout).to.match(/^agreement +violated/m);
  });

  it("cuts a replica off, and remembers a panic of a node that still answers", async () => {
    if (process.platform === "linux") lab.env["TOY_WIRING"] = "shared";
    await up();
    await lab.ok("partition", "2");
    const block = Number(/in block (\d+)/.exec(await submit("panic 2"))?.[1]);
    expect((await check()).code).to.equal(0);
    expect((await statusOf(lab)).replicas[2]?.height).to.be.below(block);
    expect(await refusal("byzantine", "2")).to.contain("no twin can sign now, because replica 2 is cut off");
    await lab.ok("heal");
    await until("the panic shows", async () => (await lab.ok("status")).includes("replica 2 has failed"));
    await until("it counts as a voter", async () => (await lab.ok("status")).includes("replica 2 goes on after a failure"));
    await lab.ok("down");
    await lab.ok("up", "--detach");
    expect((await check()).stdout).to.contain("replica 2 has failed: PANIC: as ordered");
  });

  it("leaves no process and loses no data after Ctrl+C, or kill -9 of bft up or of the supervisor", async () => {
    for (const end of ["SIGINT", "SIGKILL", "supervisor"] as const) {
      const command = lab.spawn("up", ...TOY);
      const ended = finished(command);
      await until("all are up", async () => (await statusOf(lab)).verdict.headline.startsWith("AGREES"));
      await submit(end);
      await lab.ok("pause", "3");
      const running = await pids();
      if (end === "supervisor") process.kill(supervisor(), "SIGKILL");
      else command.kill(end);
      if (end !== "SIGINT") await lab.ok("down");
      await ended;
      expect(running.filter(isAlive), end).to.deep.equal([]);
    }
    await up();
    expect((await check()).stdout).to.match(/^durability +holds +3 acknowledged requests/m);
  });

  it("lets a wrapped application finish, and blames no node for a busy port or a missing program", async () => {
    const app = join(lab.dir, "app.cjs");
    const flush = 'require("node:child_process").execFileSync(process.execPath, ["-p", "`flushed`"], { stdio: "inherit" })';
    const listen = 'require("node:net").createServer().listen(process.argv[2], "127.0.0.1")';
    writeFileSync(app, `process.on("SIGTERM", () => { ${flush}; process.exit(); }); ${listen};`);
    const script = join(lab.dir, "app.sh");
    writeFileSync(script, `"${process.execPath}" "${app}" $1; exit`);
    const wrapped = `{ words: ["/bin/sh", "${script}", String(node.sparePorts[0])], opens: node.sparePorts[0] }`;
    const file = write(`position: undefined, commands: (node, cluster) => [${wrapped}, ...toy.commands(node, cluster)]`);
    await lab.ok("up", "--detach", ...file, ...TOY.slice(2));
    expect(await refusal("kill", "leader")).to.contain("needs position()");

    writeFileSync(script, "no-such-program");
    expect(await refusal("restart", "3")).to.contain("exit code 127");
    expect(readFileSync(join(lab.cluster, "replica-3", "node.log"), "utf8")).to.contain("flushed");
    const sparePort = Number((await statusOf(lab)).replicas[3]?.address.split(":").at(-1)) + 2;
    await using other = createServer().listen(sparePort, "127.0.0.1");
    await once(other, "listening");
    expect(await refusal("restart", "3")).to.contain(`port ${sparePort}`);
    expect((await check()).stdout).to.contain("unknown: no-internal-error; nothing is violated");
    await lab.ok("down");
    expect(await statusOf(lab)).to.not.have.property("fork");
  });

  it("remembers each end that no command of bft has caused", async () => {
    const wrapper = `["/bin/sh", "-c", 'trap "exit 0" TERM; "$@" & wait', "sh"]`;
    const file = write(`commands: (node, cluster) => [{ words: [...${wrapper}, ...toy.commands(node, cluster)[0].words] }]`);
    await lab.ok("up", "--detach", ...file, ...TOY.slice(2));
    async function checkAfter(signal: NodeJS.Signals) {
      process.kill(Number((await statusOf(lab)).replicas[3]?.pid), signal);
      await until("it is down", async () => (await statusOf(lab)).replicas[3]?.state === "down");
      await lab.ok("restart", "3");
      return checkOf(lab);
    }
    const killed = await checkAfter("SIGKILL");
    expect(killed.flaws).to.equal("");
    expect(killed.unseen).to.contain("who killed replica 3");
    expect((await checkAfter("SIGTERM")).flaws).to.equal("broke unknown");
    await lab.ok("down");
    await lab.ok("up", "--detach");
    expect((await checkOf(lab)).line("broke")?.why).to.contain("has ended with exit code 0");
  });

  it("remembers that a block lacked its request, after the block is pruned", async () => {
    const isPruned = `require("node:fs").existsSync(cluster.cwd + "/pruned-" + height)`;
    const blockAt = `blockAt: async (node, height, cluster) => ${isPruned} ? null : { ...await toy.blockAt(node, height), operations: [] }`;
    await lab.ok("up", "--detach", ...write(blockAt), ...TOY.slice(2));
    const block = Number(/in block (\d+)/.exec(await submit("x=1"))?.[1]);
    const { journal } = new ClusterPaths(lab.cluster);
    await until("the block is read", () => readFileSync(journal, "utf8").includes('"found"'));
    for (let height = 1; height <= block; height++) writeFileSync(join(lab.dir, `pruned-${height}`), "");
    expect((await checkOf(lab)).flaws).to.equal("durability violated");
  });

  it("stops the other nodes if too few start", async () => {
    const wait = "until [ -s ../../replica-0/node/pid ]; do sleep 0.1; done";
    const script = `id < 2 ? "sleep 600 & echo $! > pid; wait" : "${wait}; echo no luck; exit 3"`;
    const said = await refusal("up", "--detach", ...write(`commands: ({ id }) => [{ words: ["/bin/sh", "-c", ${script}] }]`));
    expect(said).to.contain('replica 2: /bin/sh has ended with exit code 3, after the line "no luck"');
    const child = Number(readFileSync(join(lab.cluster, "replica-0", "node", "pid"), "utf8"));
    await until("the node's child and the supervisor have ended", () => ![child, supervisor()].some(isAlive));
  });
});
