import { spawnSync } from "node:child_process";
import {
  existsSync,
  linkSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { sum } from "@bft/core";
import { expect } from "chai";
import {
  beginTracking,
  discardUnsynced,
  diskOfNode,
  filesBelow,
  trackingWords,
  whyNoPowerFailure,
} from "../../../packages/nodes/src/faults.ts";
import { Lab, until } from "../../support/lab.ts";
import { inProject } from "../../support/project.ts";
import { storeThat } from "./support.ts";

const TOY = fileURLToPath(new URL("toy-node.ts", import.meta.url));
/** The toy, after a shell has appended to two files and synced one. Its one-time step fails at first. */
const NODE_FILE = `
import { appendFileSync } from "node:fs";
import toy from ${JSON.stringify(inProject("test", "e2e", "nodes", "stand-in.ts"))};
const WRITES = 'printf a >> synced; sync synced; printf b >> unsynced; exec "$@"';
let calls = 0;
export default {
  ...toy,
  commands: (node, cluster) => [{ words: ["sh", "-c", WRITES, "sh", ...toy.commands(node, cluster)[0].words] }],
  setUpRunning({ cwd }) {
    if (calls++ === 0) throw new Error("not yet");
    appendFileSync(cwd + "/set-up", "once");
  },
};
`;

/** The store never syncs its file. With a second name, that file loses nothing. */
const LINKS = "touch writes; ln -f writes name-2";
const NEEDS_NO_TRACER = 'grep -q "^TracerPid:.0" /proc/self/status || exit 3';

const wrappedStore = (commands: string) => `
import store from "./store.mjs";
const SCRIPT = ${JSON.stringify(`${commands}; exec "$@"`)};
export default {
  ...store,
  commands: (node, cluster) => store.commands(node, cluster).map((each) => ({ ...each, words: ["sh", "-c", SCRIPT, "sh", ...each.words] })),
};
`;

const SCENARIO = `
name: power
about: An acknowledged write survives a power failure.
protocols: [raft]
steps:
  - restart: 0,1,2 --track-writes
  - { submit: set x 1, as: first, within: 1m }
  - kill: 0,1,2 --power-failure
  - restart: 0,1,2
  - { submit: get x, as: second, within: 1m }
`;

const STORE_SCENARIO = `
name: power
about: An acknowledged write survives a power failure.
f: 0
steps:
  - restart: 0 --track-writes
  - { submit: hello, within: 1m }
  - kill: 0 --power-failure
  - restart: 0
`;

const TEST_FLAGS = ["--f", "0", "--faults", "power-failure", "--budget", "1ms", "--no-fail-if-short", "--seed", "1", "--json"];

/** From version 22 on, a traced Node.js writes compiled code, which would count as unsynced files outside its folder. */
const WITHOUT_CACHE = { NODE_DISABLE_COMPILE_CACHE: "1" };

describe("a power failure", function () {
  this.timeout(300_000);
  let lab: Lab;
  const textOf = (...names: string[]) => readFileSync(join(lab.dir, ...names), "utf8");
  const diskIn = () => diskOfNode(lab.dir, join(lab.dir, "node"));

  /** Runs each script as a program of its own, in the folder `node`. */
  async function afterScripts(...scripts: readonly string[]) {
    await beginTracking(diskIn());
    for (const script of scripts) runTracked(script);
    return discardUnsynced(diskIn());
  }

  function runTracked(script: string): void {
    const disk = diskIn();
    const [program = "", ...words] = trackingWords(disk);
    const env = { ...process.env, ...WITHOUT_CACHE };
    const { status, stderr } = spawnSync(program, [...words, process.execPath, "-e", script], { cwd: disk.folder, env });
    expect(status, String(stderr)).to.equal(0);
  }

  /** The store, after these commands of a shell. */
  function storeAfter(commands: string): void {
    storeThat(lab, "works");
    writeFileSync(join(lab.dir, "wrapped.mjs"), wrappedStore(commands));
  }

  if (process.platform !== "linux") {
    it("is refused, because it needs Linux", () => void expect(whyNoPowerFailure()).to.contain("needs Linux"));
    return;
  }

  beforeEach(async () => {
    lab = await Lab.open();
    Object.assign(lab.env, WITHOUT_CACHE);
    mkdirSync(join(lab.dir, "node"));
  });
  afterEach(async () => {
    await lab.run("down");
    await lab.close();
  });

  it("undoes the appends, overwrites and truncations that a real program has not synced, and nothing else", async () => {
    for (const name of ["log", "cut", "replaced"]) writeFileSync(join(lab.dir, "node", name), "0000");
    const discarded = await afterScripts(`
      const log = fs.openSync("log", "r+");
      fs.writevSync(log, [Buffer.from("a"), Buffer.from("b")]);
      fs.fdatasyncSync(log);
      fs.writeSync(log, "XYZXYZ", 1);
      fs.writeFileSync("cut", "x");
      fs.writeFileSync("new", 'ä, "b")', { flush: true });
      fs.renameSync("new", "replaced");
      fs.appendFileSync("replaced", "x");`);
    expect(["log", "cut", "replaced"].map((name) => textOf("node", name))).to.eql(["ab00", "0000", 'ä, "b")']);
    expect([discarded.bytes, discarded.spared]).to.eql([8, []]);
  });

  it("spares a file that another program has synced, and all files outside the folder", async () => {
    for (const name of ["hard", "soft"]) writeFileSync(join(lab.dir, name), "");
    linkSync(join(lab.dir, "hard"), join(lab.dir, "node", "hard"));
    symlinkSync("../soft", join(lab.dir, "node", "soft"));
    const writes = 'for (const name of ["hard", "soft", "shared"]) fs.appendFileSync(name, "x")';
    const { files, spared } = await afterScripts(writes, 'fs.fsyncSync(fs.openSync("shared"))');
    expect([textOf("hard"), textOf("soft"), textOf("node", "shared")]).to.eql(["x", "x", "x"]);
    expect([files, spared]).to.eql([[], ["hard", "shared", "soft"]]);
    renameSync(join(lab.dir, "node"), join(lab.dir, "moved"));
    symlinkSync("moved", join(lab.dir, "node"));
    expect(await beginTracking(diskIn()).catch(String)).to.contain("is a link");
  });

  it("names each file whose content the trace doesn't explain, and no file that is synced", async () => {
    for (const name of ["untouched", "changed"]) writeFileSync(join(lab.dir, "node", name), "old");
    await beginTracking(diskIn());
    runTracked(`
      for (const [name, flush] of [["synced", true], ["unsynced", false]]) {
        fs.writeFileSync("draft", name, { flush });
        fs.linkSync("draft", name);
        fs.unlinkSync("draft");
      }
      fs.writeFileSync("../far", "x");
      fs.writeFileSync("../far-synced", "x", { flush: true });
      fs.writeFileSync("../moved", "x");
      fs.renameSync("../moved", "moved");`);
    for (const name of ["changed", "foreign"]) writeFileSync(join(lab.dir, "node", name), "new");
    const { files, whySpared } = discardUnsynced(diskIn());
    expect(files).to.eql([]);
    const untraced = { changed: "untraced", foreign: "untraced", moved: "untraced" };
    expect(whySpared).to.eql({ ...untraced, unsynced: "hard-link", "../far": "outside" });
  });

  it("names a shared file, whichever program has left it unsynced", async () => {
    const [a, b] = ["a", "b"].map((name) => `fs.appendFileSync("${name}", "x");`);
    const [syncsA, syncsB] = ["a", "b"].map((name) => `fs.appendFileSync("${name}", "x", { flush: true });`);
    expect((await afterScripts(`${syncsA}${b}`, `${a}${syncsB}`)).whySpared).to.eql({ a: "shared", b: "shared" });
  });

  it("keeps what was synced under a second name that is gone", async () => {
    writeFileSync(join(lab.dir, "node", "log"), "");
    linkSync(join(lab.dir, "node", "log"), join(lab.dir, "node", "alias"));
    const { spared } = await afterScripts(`
      fs.appendFileSync("log", "x");
      fs.fsyncSync(fs.openSync("alias"));
      fs.unlinkSync("alias");`);
    expect([textOf("node", "log"), spared]).to.eql(["x", ["log"]]);
  });

  it("names a folder that it can't list", async () => {
    await beginTracking(diskIn());
    runTracked(
      'const of = (name) => Buffer.from(name, "latin1"); fs.mkdirSync(of("café")); fs.writeFileSync(of("café/log"), "x")',
    );
    expect(discardUnsynced(diskIn()).whySpared).to.eql({ "caf\uFFFD": "inaccessible" });
  });

  it("spares and names all files if the record is gone", async () => {
    await beginTracking(diskIn());
    runTracked('fs.writeFileSync("log", "x")');
    rmSync(diskIn().records, { recursive: true });
    expect(discardUnsynced(diskIn()).whySpared).to.eql({ log: "no-record" });
  });

  it("fills no hole of a sparse file, and names a huge file only if it has changed", async () => {
    const sizes = { sparse: 64 << 20, huge: 2 ** 31, "huge-idle": 2 ** 31 };
    for (const [name, size] of Object.entries(sizes)) {
      writeFileSync(join(lab.dir, "node", name), "old");
      truncateSync(join(lab.dir, "node", name), size);
    }
    const blocksIn = (folder: string) => sum(filesBelow(folder), (path) => statSync(path).blocks);
    await beginTracking(diskIn());
    expect(blocksIn(diskIn().records)).to.be.below(1000);
    runTracked('for (const name of ["sparse", "huge"]) fs.writeSync(fs.openSync(name, "r+"), "new")');
    const { files, whySpared } = discardUnsynced(diskIn());
    expect([files, whySpared]).to.eql([["sparse"], { huge: "too-large" }]);
    expect([textOf("node", "sparse").slice(0, 4), textOf("node", "sparse").length]).to.eql(["old\0", sizes.sparse]);
    expect(blocksIn(diskIn().folder)).to.be.below(1000);
  });

  for (const [durability, value] of [
    ["fsync", "1"],
    ["buffered", null],
  ] as const)
    it(`${value === null ? "loses" : "keeps"} an acknowledged write of replicas with --durability ${durability}`, async () => {
      await lab.create({ protocol: "raft", durability });
      await lab.ok("up", "--detach");
      expect((await lab.run("kill", "all", "--power-failure")).stderr).to.contain("restart 0,1,2 --track-writes");
      await lab.ok("restart", "all", "--track-writes");
      expect((await lab.run("kill", "all", "--power-failure", "--at-height", "1")).stderr).to.contain("all its replicas at once");
      await lab.value("set x 1");
      expect(await lab.ok("kill", "all", "--power-failure")).to.match(/has lost [\d,]+ unsynced bytes/);
      await lab.ok("restart", "all");
      expect((await lab.submit("get x")).results[0]?.value ?? null).to.equal(value);
    });

  it("is a step of a scenario, whose replicas then sync their logs", async () => {
    writeFileSync(join(lab.dir, "power.yaml"), SCENARIO);
    expect(await lab.ok("scenario", "run", "power.yaml")).to.contain("are killed (--power-failure)");
    const { stdout, stderr } = await lab.run("scenario", "run", "power.yaml", "--sim");
    expect(stdout + stderr).to.contain("omit --sim");
  });

  it("names the files that it has left alone in bft test", async () => {
    storeAfter(LINKS);
    const { notTested, live } = JSON.parse(await lab.ok("test", "--node", "./wrapped.mjs", ...TEST_FLAGS));
    expect(notTested[0]).to.match(/^power failures in .*"writes"/);
    expect(live.spared).to.include("writes");
  });

  it("names the spared files beside the verdicts of a scenario and of a later check", async () => {
    storeAfter(LINKS);
    writeFileSync(join(lab.dir, "power.yaml"), STORE_SCENARIO);
    expect(await lab.ok("scenario", "run", "power.yaml", "--node", "./wrapped.mjs")).to.match(/not tested .*"writes"/);
    await lab.ok("up", "--detach", "--node", "./wrapped.mjs", "--f", "0");
    await lab.ok("restart", "0", "--track-writes");
    await lab.ok("submit", "hello");
    expect(await lab.ok("kill", "0", "--power-failure")).to.contain('"writes" (has had a hard link)');
    await lab.ok("restart", "0");
    expect(await lab.ok("check")).to.match(/not tested: .*"writes"/);
    expect(JSON.parse(await lab.ok("check", "--json")).spared[0].files).to.include("writes");
    await lab.ok("down");
    await lab.ok("up", "--detach", "--fresh", "--node", "./wrapped.mjs", "--f", "0");
    expect(existsSync(join(lab.cluster, "spared.jsonl"))).to.equal(false);
  });

  it("is not tried on a node that cannot run with tracked writes, and that is no finding", async () => {
    storeAfter(NEEDS_NO_TRACER);
    const { stdout } = await lab.run("test", "--node", "./wrapped.mjs", ...TEST_FLAGS);
    const { findings, notTried, live } = JSON.parse(stdout);
    expect([findings, notTried.includes("power-failure")]).to.eql([[], true]);
    expect(live.whyNot["power-failure"]).to.contain("did not start under strace");
  });

  it("doesn't excuse a node that fails without tracked writes too", async () => {
    storeAfter("test -e started && exit 3; touch started");
    await lab.ok("up", "--detach", "--node", "./wrapped.mjs", "--f", "0");
    expect((await lab.run("restart", "0", "--track-writes")).stderr).to.contain("did not start");
    expect((await lab.run("check")).stdout).to.contain("replica 0 has failed");
  });

  it("hits a node only while its writes are tracked, and the cluster is set up only once", async () => {
    const inNode = (name: string) => textOf(".bft", "replica-0", "node", name);
    writeFileSync(join(lab.dir, "toy.mjs"), NODE_FILE);
    await lab.ok("up", "--detach", "--node", "./toy.mjs", "--app", TOY);
    await lab.ok("restart", "0", "--track-writes", "--no-wait");
    await until("the node has written again", () => inNode("unsynced") === "bb");
    const { discarded } = JSON.parse(await lab.ok("kill", "0", "--power-failure", "--json"));
    expect([inNode("synced"), inNode("unsynced"), discarded.files.includes("unsynced")]).to.eql(["aa", "b", true]);
    await lab.ok("down");
    await lab.ok("up", "--detach");
    expect((await lab.run("kill", "0", "--power-failure")).stderr).to.contain("needs tracked writes");
    expect(textOf("set-up")).to.equal("once");
  });
});
