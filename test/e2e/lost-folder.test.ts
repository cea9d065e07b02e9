import { execFileSync, spawn } from "node:child_process";
import {
  chownSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { orNull } from "@bft/basics/errors";
import { nodesIn } from "@bft/nodes";
import { ClusterPaths, loadCluster, processesOf } from "@bft/replica";
import { expect } from "chai";
import { plainEnvironment } from "../support/environment.ts";
import { finished, isAlive, Lab, until } from "../support/lab.ts";
import { matrix } from "../support/profile.ts";
import { inProject } from "../support/project.ts";

const NODES = [
  ...["--node", inProject("test", "e2e", "nodes", "stand-in.ts")],
  ...["--app", fileURLToPath(new URL("nodes/toy-node.ts", import.meta.url))],
];

function typedIn(cwd: string, ...args: string[]) {
  const bin = inProject("packages", "cli", "bin", "bft.js");
  return finished(spawn(process.execPath, [bin, ...args], { cwd, env: plainEnvironment() }));
}

describe("a cluster's processes and its folder", () => {
  let lab: Lab;
  let pids: readonly number[] = [];
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(async () => {
    for (const pid of pids.filter(isAlive)) process.kill(pid, "SIGKILL");
    pids = [];
    await lab.close();
  });

  async function up(...flags: string[]): Promise<void> {
    await lab.ok("up", "--detach", ...flags);
    pids = lab.pids();
  }
  const allEnd = () => until("all processes have ended", () => !pids.some(isAlive));

  function logOf(id: number) {
    const lines = readFileSync(new ClusterPaths(lab.cluster).textLog(id), "utf8").trimEnd().split("\n");
    return lines.map((line) => JSON.parse(line));
  }

  async function whyDown() {
    const { replicas } = JSON.parse((await lab.run("status", "--json")).stdout);
    return replicas.map((replica: { whyDown: string | null }) => replica.whyDown);
  }

  async function foregroundUp() {
    const child = lab.spawn("up");
    const ended = finished(child);
    await until("it serves", async () => (await lab.run("status")).stdout.includes("4 of 4 up"));
    // The replicas serve a moment before the command notices it and gives up its lock.
    await until("the start is over", () => !existsSync(new ClusterPaths(lab.cluster).start));
    return { child, ended };
  }

  it("in a subfolder, commands name the cluster above, and bft up leaves it alone", async () => {
    await up();
    const cwd = join(lab.dir, "src", "deep");
    mkdirSync(cwd, { recursive: true });
    const typed = (...args: string[]) => typedIn(cwd, ...args);
    for (const command of ["status", "down"])
      expect(await typed(command)).to.include({
        code: 1,
        stderr: "error: there is no cluster in .bft, but one is running in ../../.bft; to use it, add: --dir ../../.bft\n",
      });
    const { stderr } = await typed("up", "--detach", "--fresh");
    expect((await typed("down")).code).to.equal(0);
    expect(stderr).to.contain("another cluster is running in ../../.bft; to stop it: bft down --dir ../../.bft");
    expect(pids.filter(isAlive)).to.have.length(4);
  });

  for (const [kind, flags] of [
    ["replicas", []],
    ["nodes", NODES],
  ] as const)
    it(`after a move, the ${kind} stop, bft status says why, and bft up continues`, async () => {
      await up(...flags);
      const moved = join(lab.dir, "moved");
      renameSync(lab.cluster, moved);
      await allEnd();
      expect(await lab.ok("status", "--dir", moved)).to.contain(`its folder was moved from ${lab.cluster} while it ran`);
      expect(readdirSync(lab.dir), "nothing writes to the old place").to.deep.equal(["moved"]);
      await lab.ok("up", "--detach", "--dir", moved);
      expect(await lab.ok("down", "--dir", moved)).to.match(/^stopped replicas 0/);
    });

  it("a replica whose lock file is replaced or deleted logs why it ends, and bft status shows that", async () => {
    await up();
    const paths = new ClusterPaths(lab.cluster);
    copyFileSync(paths.process(1), join(lab.dir, "copy"));
    renameSync(join(lab.dir, "copy"), paths.process(1));
    rmSync(paths.process(2));
    await until("two replicas have ended", () => pids.filter(isAlive).length === 2);
    const reasons = [1, 2].map((id) => logOf(id).at(-1).whyEnded);
    expect(reasons[0]).to.contain(`${paths.process(1)} was replaced`);
    expect(reasons[1]).to.contain(`${paths.process(2)} was deleted`);
    rmSync(paths.textLog(1));
    expect(await whyDown()).to.deep.equal([null, ...reasons, null]);

    await lab.restart(2);
    await lab.kill(2);
    expect((await whyDown())[2], "the reason for an earlier end").to.equal(null);
  });

  it("a replica that an uncaught error ends leaves that error for bft status", async () => {
    writeFileSync(join(lab.dir, "bug.cjs"), 'process.on("SIGUSR2", () => { throw new Error("a planted bug"); });');
    lab.env["NODE_OPTIONS"] = `--require ${JSON.stringify(join(lab.dir, "bug.cjs"))}`;
    await up();
    for (const pid of pids) process.kill(pid, "SIGUSR2");
    await allEnd();
    expect((await whyDown())[0]).to.contain("a planted bug");
  });

  it("each line of a replica's log names its writer, also if it is about a link", async () => {
    await lab.up();
    const lines = logOf(0);
    expect(new Set(lines.map(({ replica }) => replica))).to.deep.equal(new Set([0]));
    expect(lines.map(({ peer }) => peer)).to.include.members([1, 2, 3]);
  });

  it("after a project is renamed, its nodes run its application in the new place", async () => {
    const [before, after] = [join(lab.dir, "before"), join(lab.dir, "after")];
    mkdirSync(before);
    expect((await typedIn(before, "up", "--detach", ...NODES)).code).to.equal(0);
    expect((await typedIn(before, "down")).code).to.equal(0);
    renameSync(before, after);
    mkdirSync(before);
    expect(nodesIn(join(after, ".bft"))?.config.cwd).to.equal(after);
  });

  it("bft down ends a paused supervisor whose files are gone, and says so", async function () {
    // Only /proc shows a process whose files are gone.
    if (process.platform !== "linux") this.skip();
    await up(...NODES);
    for (const pid of pids) process.kill(pid, "SIGSTOP");
    rmSync(lab.cluster, { recursive: true, maxRetries: 5 });
    expect(await lab.ok("down")).to.match(/^stopped the nodes; /);
    expect(pids.filter(isAlive)).to.deep.equal([]);
  });

  it("if the folder is emptied, the replicas end, and bft down ends a paused one", async function () {
    // Only /proc shows a process whose files are gone.
    if (process.platform !== "linux") this.skip();
    await up();
    await lab.ok("pause", "2");
    for (const name of readdirSync(lab.cluster)) rmSync(join(lab.cluster, name), { recursive: true, maxRetries: 5 });
    await until("only the paused replica is left", () => pids.filter(isAlive).length === 1);
    expect((await lab.run("status")).stderr).to.match(/are gone, but it still has 1 process; stop everything with: bft down\n$/);
    expect(await lab.ok("down")).to.match(/^stopped replica 2; the files in .* are damaged or gone\n$/);
    expect(pids.filter(isAlive)).to.deep.equal([]);
  });

  it("bft down stops the replicas even if cluster.json is damaged", async () => {
    await up();
    writeFileSync(new ClusterPaths(lab.cluster).config, "{");
    expect(await lab.ok("down")).to.match(/^stopped replicas 0 to 3; /);
    expect(pids.filter(isAlive)).to.deep.equal([]);
  });

  it("a replica whose socket was deleted answers again", async () => {
    await up();
    rmSync(new ClusterPaths(lab.cluster).adminSocket(1));
    await until("it answers", async () => (await lab.status(1)).id === 1);
    expect(lab.pids()).to.deep.equal(pids);
  });

  for (const next of matrix([["--detach"], []], (_, index) => index === 0))
    it(`a suspended bft up doesn't stop the cluster of a later bft up ${next.join("")}`, async () => {
      const old = await foregroundUp();
      old.child.kill("SIGSTOP");
      const down = await lab.run("down");
      expect([down.code, down.stderr]).to.deep.equal([
        0,
        "bft up has not ended, perhaps because it is suspended; it no longer controls the cluster\n",
      ]);
      await (next.length > 0 ? up() : foregroundUp());
      pids = lab.pids();
      for (const signal of ["SIGHUP", "SIGCONT"] as const) old.child.kill(signal);
      expect((await old.ended).stderr).to.contain("this command no longer controls the cluster");
      expect(await lab.value("set x 1")).to.equal("ok");
      expect(pids.filter(isAlive)).to.have.length(4);
      expect((await lab.run("down")).stderr, "a later bft up keeps its lifeline, and ends").to.equal("");
    });

  it("a bft up whose replicas were all killed ends when another one takes over", async () => {
    const old = await foregroundUp();
    await lab.ok("kill", "all");
    await up();
    expect((await old.ended).stderr).to.contain("this command no longer controls the cluster");
    expect(pids.filter(isAlive)).to.have.length(4);
  });

  /** Only root can become another user, and mount a disk. */
  describe("on a shared machine", () => {
    before(function () {
      if (process.platform !== "linux" || process.getuid?.() !== 0) this.skip();
    });
    // The limit on processes counts all of a user's, so each run of the tests needs a user of its own.
    const uid = 100_000 + process.pid;
    function asUser(args: readonly string[], limits: readonly string[] = []) {
      chownSync(lab.dir, uid, uid);
      const bin = inProject("packages", "cli", "bin", "bft.js");
      const user = [`--reuid=${uid}`, `--regid=${uid}`, "--clear-groups"];
      const words = [...user, "prlimit", ...limits, process.execPath, bin, ...args];
      return finished(spawn("setpriv", words, { cwd: lab.dir, env: { ...plainEnvironment(), HOME: lab.dir } }));
    }

    it("root can't start a replica in a user's running cluster, nor with sudo in a stopped one", async () => {
      expect((await asUser(["up", "--detach"])).code).to.equal(0);
      pids = lab.pids();
      const refusal = `belongs to user ${uid}, who could not stop a replica that runs as root; use this command as that user`;
      expect((await lab.run("restart", "1")).stderr).to.contain(refusal);
      expect(pids.filter(isAlive)).to.have.length(4);
      await lab.ok("down");
      lab.env["SUDO_UID"] = `${uid}`;
      expect((await lab.run("up", "--detach")).stderr).to.contain(refusal);
    });

    it("a replica that runs as root is not called down, and bft down says that it is left", async () => {
      await asUser(["up", "--detach"]);
      const { pid } = await lab.restart(1);
      pids = lab.pids();
      const asRoot = `runs as root (process ${pid}); to stop it: sudo bft down`;
      expect((await asUser(["status"])).stdout).to.contain(`replica 1 is out of reach: it ${asRoot}`);
      expect(await asUser(["down"])).to.include({
        code: 1,
        stderr: `error: stopped replicas 0, 2 and 3, but replica 1 ${asRoot}\n`,
      });
      await lab.ok("down");
      const [, command = ""] = /to take it back: sudo (find .*)/.exec((await asUser(["status"])).stdout) ?? [];
      execFileSync("sh", ["-c", command]);
      expect((await asUser(["up", "--detach"])).stderr).to.contain("all replicas are up");
    });

    it("after sudo bft up, the user's commands say that the replicas run as root", async () => {
      await up();
      for (const command of ["status", "down"]) {
        const { code, stderr } = await asUser([command]);
        expect([code, stderr.split("replicas 0 to 3").slice(1)]).to.deep.equal([
          1,
          [" run as root; to stop them: sudo bft down\n"],
        ]);
      }
    });

    it("if the limit on processes is too low, bft up starts nothing, and it and bft status name the limit", async () => {
      const limit =
        /4 replicas need 44 threads, but your limit on processes \(ulimit -u\) allows 40, and \d+ are in use; raise it/;
      await asUser(["up", "--detach"]);
      await asUser(["down"]);
      const before = await loadCluster(lab.cluster);
      for (const flags of [[], ["--fresh"]]) {
        const { code, stderr } = await asUser(["up", "--detach", ...flags], ["--nproc=40"]);
        expect(stderr).to.match(limit);
        expect([code, processesOf(lab.cluster), await loadCluster(lab.cluster)]).to.deep.equal([1, [], before]);
      }
      expect((await asUser(["status"], ["--nproc=40"])).stderr).to.match(limit);
    });

    it("without free inodes, bft status names them, and bft down still ends everything", async () => {
      mkdirSync(lab.cluster);
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=300m,nr_inodes=300,mode=700", "tmpfs", lab.cluster]);
      try {
        const { ended } = await foregroundUp();
        pids = lab.pids();
        for (let count = 0; orNull(() => writeFileSync(join(lab.cluster, `filler-${count}`), "")) !== null;) count += 1;
        expect((await lab.run("status")).stderr).to.contain("has no room for more files (inodes; see df -i)");
        expect(await lab.ok("down")).to.match(/^stopped replicas |is not running/);
        expect([(await ended).code, pids.filter(isAlive)]).to.deep.equal([0, []]);
      } finally {
        execFileSync("umount", ["--lazy", lab.cluster]);
      }
    });
  });
});
