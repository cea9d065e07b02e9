import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect } from "chai";
import { finished, Lab, until } from "../../support/lab.ts";
import { inProject } from "../../support/project.ts";

const STAND_IN = JSON.stringify(inProject("test", "e2e", "nodes", "stand-in.ts"));
const TOY = JSON.stringify(fileURLToPath(new URL("toy-node.ts", import.meta.url)));
const NODE = ["--node", "./mine.js"];
/** One fault, and its check. */
const BRIEFLY = ["--no-fail-if-short", "--budget", "1ms", "--seed", "1"];
const FOLDER = "bft-test/mine.js";

describe("bft test on real processes", function () {
  this.timeout(400_000);
  let lab: Lab;
  const at = (file: string) => join(lab.dir, file);
  const read = (file: string) => readFileSync(at(file), "utf8");

  function write(file: string, text: string): void {
    mkdirSync(dirname(at(file)), { recursive: true });
    writeFileSync(at(file), text);
  }

  /** The stand-in runs `script` before each start. Its command line names the lab, so that `leftovers` finds it. */
  function describeNode(script = ":", fields = ""): void {
    const words = `["sh", "-c", ${JSON.stringify(`${script}; "$@"; :`)}, node.dir, ...toy.commands(node, cluster)[0].words]`;
    const load = 'load: (_, { key, seed }) => key + "=" + seed';
    const all = `...toy, defaultApp: ${TOY}, ${load}, commands: (node, cluster) => [{ words: ${words} }], ...{ ${fields} }`;
    write("mine.js", `import toy from ${STAND_IN}; export default { ${all} };`);
  }

  function keep(...steps: readonly string[]): void {
    write(
      `${FOLDER}/findings/kept.yaml`,
      `# shown in 99 of 99 runs\nname: kept\nabout: x\nsteps:\n${steps.map((step) => `  - ${step}\n`).join("")}`,
    );
  }

  async function test(code: number, ...args: readonly string[]) {
    const result = await lab.run("test", ...args, "--json");
    expect(result.code, `bft test ${args.join(" ")}\n${result.stdout}\n${result.stderr}`).to.equal(code);
    return JSON.parse(result.stdout);
  }

  function leftovers(): readonly string[] {
    const lines = execFileSync("ps", ["-Aww", "-o", "stat=,args="], { encoding: "utf8" }).split("\n");
    return lines.filter((line) => line.includes(lab.dir));
  }

  beforeEach(async () => {
    lab = await Lab.open();
    lab.reusesProcesses = false;
    lab.env["TMPDIR"] = lab.dir;
    describeNode();
  });
  afterEach(async () => {
    await until("no process is left", () => leftovers().length === 0);
    expect(readdirSync(lab.dir).filter((name) => name.startsWith("bft-own-"))).to.eql([]);
    await lab.close();
  });

  it("says what it has covered under the load of a command, and doesn't pass without a fault that was named", async () => {
    const load = ["--load", 'printf "a$BFT_SEED=$BFT_CLIENT\\r\\n\\nb$BFT_SEED=$BFT_REPLICA"'];
    const { live, notTried, tooShort, obstacles } = await test(
      2,
      ...NODE,
      ...BRIEFLY,
      ...load,
      "--faults",
      "kill-all,lossy-link",
    );
    expect(obstacles).to.have.length(1);
    expect(obstacles[0]).to.match(/^you asked for the fault lossy-link, but it never happened/);
    expect([live.episodes, live.faults["kill-all"], tooShort.unit]).to.eql([1, 1, "episodes"]);
    expect(live.requests).to.be.above(1);
    expect(notTried).to.include.members(["pause", "lossy-link"]).and.not.include("kill-all");
    expect(live.whyNot["lossy-link"]).to.contain("stream of bytes");
  });

  it("finds a panic after a restart, repeats it, merges it, and calls it fixed only after enough runs", async () => {
    describeNode('if [ -e started ]; then echo "PANIC: 7 keys are lost"; fi; touch started');
    const [finding] = (await test(1, ...NODE, ...BRIEFLY, "--faults", "restart", "--shard", "1/2")).findings;
    expect(finding.symptom).to.equal("PANIC: N keys are lost");
    expect(finding.live.shownAgain).to.equal(finding.live.repeated).and.be.above(0);
    expect(read(`${FOLDER}/logs/${finding.id}/replica-${/restart: (\d)/.exec(read(finding.file))?.[1]}.log`)).to.contain("PANIC");
    expect(read(finding.file)).to.contain(`# shown in ${finding.live.repeated} of ${finding.live.repeated} run`);

    rmSync(at(finding.file));
    expect((await test(1, "merge", ...NODE)).shards.missing).to.eql([{ shard: 2, why: "no report" }]);
    const played = await lab.run("scenario", "run", finding.file, ...NODE);
    expect([played.code, played.stdout.includes("PANIC")], played.stdout + played.stderr).to.eql([1, true]);
    // A scenario keeps the folder of a failed node.
    for (const name of readdirSync(lab.dir)) if (name.startsWith("bft-own-")) rmSync(at(name), { recursive: true });

    write(`${FOLDER}/known.txt`, `${finding.id} later\n`);
    expect((await test(0, ...NODE, "--replay-only")).findings[0].known).to.equal("later");
    describeNode();
    const { replays, absent } = await test(0, ...NODE, "--replay-only", "--junit", "report.xml");
    expect([replays[0].outcome, absent[0].state]).to.eql(["passed", "gone"]);
    expect(read("report.xml")).to.contain(`${finding.id}.yaml"></testcase>`);
  });

  it("counts a wipe after which a replica doesn't start, and names no deleted log", async () => {
    describeNode(
      `mark=${at("started")}-$(echo "$0" | cksum | tr -d " "); if [ -e $mark ]; then echo PANIC; exit 1; fi; touch $mark`,
    );
    const verdict = await test(1, ...NODE, ...BRIEFLY, "--faults", "wipe");
    expect([verdict.live.faults.wipe, verdict.obstacles]).to.eql([1, []]);
    expect(JSON.stringify(verdict)).not.to.contain("node.log");
  });

  it("finds a stall while f replicas stay down", async () => {
    // Only replica 0 of the stand-in proposes.
    keep("load: 1", "kill: 0");
    const [finding] = (await test(1, ...NODE, "--replay-only", "--within", "3s")).findings;
    expect([finding.harm, finding.symptom]).to.eql(["stall", "the cluster serves no requests"]);
  });

  it("asks --invariant on any kind of node, and names it in the command that plays the finding", async () => {
    keep("load: 1");
    const invariant = ["--invariant", 'echo "7 coins are missing at $BFT_ADDRESS"; test $BFT_REPLICA != 2'];
    const { findings, live } = await test(1, ...NODE, "--replay-only", ...invariant);
    expect(findings[0].id).to.match(/^invariant-/);
    expect(findings[0].what).to.match(/^at replica 2: 7 coins are missing at 127\.0\.0\.1:\d+$/);
    expect(live.scenarioFlags).to.contain("--invariant");

    write(`${FOLDER}/findings/kept.yaml`, `name: ${findings[0].id}\nabout: x\nsteps:\n  - load: 1\n`);
    expect((await lab.run("test", ...NODE, "--replay-only", "--json")).stdout).to.contain("it needs --invariant");
    expect((await lab.run("test", ...NODE, "--invariant", " ")).stderr).to.contain("--invariant needs a command");
  });

  it("does not pass if no request gets through", async () => {
    const { obstacles } = await test(2, ...NODE, ...BRIEFLY, "--within", "6s", "--load", "echo no key >&2; exit 3");
    expect(obstacles.join()).to.contain("no request got through: the command of --load has ended with exit code 3: no key");
  });

  it("runs on bft's own replicas", async () => {
    const { live, folder } = await test(0, "raft", "--live", ...BRIEFLY, "--faults", "kill-all");
    expect([folder, live.episodes, live.faults["kill-all"]]).to.eql(["bft-test/live-raft", 1, 1]);
  });

  it("plays one episode, even if the budget is over before the search begins", async () => {
    // Two milliseconds pass between any two readings of the clock, as they can on a busy machine.
    write("busy.cjs", "const { uptime } = process; let lost = 0; process.uptime = () => uptime() + (lost += 0.002);");
    lab.env["NODE_OPTIONS"] = `--require ${JSON.stringify(at("busy.cjs"))}`;
    const { live } = await test(0, ...NODE, ...BRIEFLY, "--faults", "kill-all");
    expect([live.episodes, live.faults["kill-all"]]).to.eql([1, 1]);
  });

  for (const stage of ["set-up", "start"])
    it(`leaves nothing after Ctrl+C during the ${stage}`, async () => {
      const hang = `touch ${at("begun")}; exec tail -f ${at("begun")}`;
      describeNode(hang, stage === "start" ? "" : `setUp: ({ run }) => run("sh", "-c", ${JSON.stringify(hang)})`);
      const child = lab.spawn("test", ...NODE);
      await until("a program hangs", () => existsSync(at("begun")));
      child.kill("SIGINT");
      expect((await finished(child)).code).to.equal(130);
    });

  it("leaves nothing after SIGTERM while a node is paused and the load hangs", async () => {
    keep("load: 1", "pause: 2", "wait: 1m");
    const child = lab.spawn("test", ...NODE, "--load", `echo x=$BFT_SEED; sleep 600; : ${lab.dir}`);
    await until("a node is paused", () => leftovers().some((line) => /^\s*T/.test(line)));
    child.kill("SIGTERM");
    expect((await finished(child)).code).to.equal(130);
  });

  it("refuses what it cannot test, and runs no program that only a kept file names", async () => {
    const refusal = async (...args: string[]) => (await test(2, ...args)).error.message;
    expect(await refusal(...NODE, "--faults", "pase")).to.contain('there is no fault "pase"');
    expect(await refusal("pbft", "--load", "true")).to.contain("--load needs real processes");
    keep("load: 1", "restart: 1 --app ./other");
    expect((await test(2, ...NODE, "--replay-only")).replays[0].reason).to.equal("step 2 needs --next-app");
    keep("load: 1", "byzantine: 1 ./other.ts --seed 1");
    expect((await test(2, ...NODE, "--replay-only")).replays[0].reason).to.equal("step 2 needs --behaviour ./other.ts");
    const { error } = await test(2, ...NODE, "--behaviour", "tx-omit", "--without", "app-lie");
    expect(error.message).to.contain("which your flags leave out");
    expect((await test(2, ...NODE, ...BRIEFLY, "--behaviour", "tx-omit")).live.whyNot.kill).to.equal("left out by your flags");
    describeNode(":", 'checkApp() { throw new Error("it is too old"); }');
    expect(await refusal(...NODE)).to.equal("could not test: it is too old");
    describeNode(":", "load: undefined");
    expect(await refusal(...NODE)).to.contain("has no load()");
  });
});
