import { renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { idOf } from "@bft/testing/folder/ids";
import { expect } from "chai";
import { Checkout, singleReplica, tendermintWith } from "../support/checkout.ts";
import { finished, Lab } from "../support/lab.ts";

const ALONE = ["./replica", "--f", "0", "--jobs", "1", "--seed", "1"];

/** A statement that runs `action` in only one process, once bft has prepared its folder. */
const once = (action: string) =>
  `if os.path.exists("bft-test/replica/known.txt") and not os.path.exists("done"): os.mkdir("done"); ${action}`;

describe("bft test in a job of CI", function () {
  this.timeout(600_000);
  let lab: Lab;
  let job: Checkout;
  beforeEach(async () => {
    lab = await Lab.open();
    job = new Checkout(lab.dir);
  });
  afterEach(() => lab.close());

  for (const name of ["SIGTERM", "SIGINT", "SIGHUP"])
    it(`finds no crash if ${name} also ends the program`, async () => {
      job.write("replica", singleReplica(once(`[os.kill(id, signal.${name}) for id in (int(open("pid").read()), os.getpid())]`)));
      const search = job.spawn("test", ...ALONE, "--budget", "5m", "--json");
      job.write("pid", `${search.pid}`);
      const { code, stdout } = await finished(search);
      expect({ code, ...JSON.parse(stdout) }).to.deep.include({ code: 130, findings: [], obstacles: [], unconfirmedRuns: [] });
      expect(job.transcriptsIn("bft-test/replica/findings")).to.deep.equal([]);
    });

  it("gives its verdict at a signal in the middle of a run that would take an hour", async () => {
    const signalOnce = once('os.kill(int(open("pid").read()), signal.SIGINT)');
    const isSearched = 'os.path.exists("done")';
    const echo = 'actions.append({"do": "send", "to": "all", "body": {}})';
    // Each message takes a second, and causes further ones.
    const source = singleReplica(`${signalOnce}\n        if ${isSearched}: ${echo}`).replace(
      "    print(",
      `    elif line["type"] == "message" and line["from"] != me: __import__("time").sleep(1); ${echo}\n    print(`,
    );
    job.write("replica", source.replace("done = set(", 'me = line["id"]; done = set('));
    const search = job.spawn("test", "./replica", "--jobs", "1", "--seed", "1", "--budget", "1h", "--json");
    job.write("pid", `${search.pid}`);
    const { code, stdout } = await finished(search);
    expect({ code, ...JSON.parse(stdout) }).to.deep.include({ code: 130, outcome: "interrupted", findings: [] });
  });

  it("gets no pass from bft sim run for a program that acts differently when a run is repeated", async () => {
    const run = async (code: number, value: string) => {
      job.write("replica", singleReplica(`actions.append({"do": "send", "to": "all", "body": {"n": ${value}}})`));
      return JSON.parse(
        (await job.run(code, "sim", "run", "--protocol", "./replica", "--f", "0", "--seeds", "1", "--json")).stdout,
      );
    };
    expect(await run(0, "7")).to.not.have.property("different");
    expect(await run(2, "os.getpid()"))
      .to.deep.include({ violations: [], unconfirmed: [], missing: null })
      .and.have.property("different");
  });

  it("reports what a killed shard has found, and saves a crash that doesn't repeat as unconfirmed", async () => {
    job.write("replica", singleReplica("first(None)"));
    await job.testUntilFinding("bft-test/replica/findings", ...ALONE, "--shard", "1/1");
    rmSync(join(job.dir, "bft-test/replica/findings"), { recursive: true });
    expect((await job.test(1, "merge", "./replica")).shards?.missing).to.deep.equal([{ shard: 1, why: "not finished" }]);

    rmSync(join(job.dir, "bft-test/replica/known.txt"));
    job.write("replica", singleReplica(once("os.kill(os.getpid(), signal.SIGKILL)")));
    const { findings, unconfirmedRuns, obstacles } = await job.test(2, "./replica", "--replay-only");
    expect(findings).to.deep.equal([]);
    expect(obstacles.join()).to.include("not when its run was repeated");
    await job.run(0, "sim", "replay", `${unconfirmedRuns[0]?.file}`, "--protocol", "./replica");
  });

  it("knows a crash by its id of release 0.7.0, but no other crash that had the same id", async () => {
    const folder = "src/bft-test/mine.ts";
    job.write("src/mine.ts", tendermintWith("first(null);"));
    await job.testUntilFinding(`${folder}/findings`, "src/mine.ts", "--jobs", "1", "--seed", "1");
    const [found = ""] = job.transcriptsIn(`${folder}/findings`);
    const text = job.read(`${folder}/findings/${found}`);
    rmSync(join(job.dir, folder), { recursive: true });
    const kept = `${folder}/findings/LOCK.TXT`;
    const symptom = "RangeError: Tendermint failed: TypeError: Cannot read properties of null (reading 'digest') (mine.ts:N:N)";
    job.write(`${folder}/known.txt`, `${idOf({ checker: "broke", symptom, needs: [] })} no lock yet\n`);
    job.write(kept, text);
    await job.test(1, "src/mine.ts", "--replay-only");
    await job.run(1, "sim", "replay", kept);

    job.write(kept, text.replace(/^# symptom:.*/m, ""));
    job.write("src/mine.ts", `\n${tendermintWith("first(null);")}`);
    expect((await job.test(0, "src/mine.ts", "--replay-only")).notes.join()).to.include(found.replace(".txt", ""));
    renameSync(join(job.dir, kept), join(job.dir, folder, "findings", "lock"));
    job.write("src/mine.ts", tendermintWith("second(null);"));
    await job.test(1, "src/mine.ts", "--replay-only");
  });

  it("warns of findings that git ignores or that it doesn't replay, and of a short search", async () => {
    job.git("init");
    job.write(".gitignore", "raft\n");
    job.write("bft-test/raft/findings/lock.log", "");
    const { stdout, stderr } = await job.run(2, "test", "raft", "--seed", "1", "--jobs", "1", "--budget", "1ms");
    expect(stderr).to.include("git ignores bft-test/raft/findings").and.include('line 1 of .gitignore to "/raft"');
    expect(stdout)
      .to.match(/^could not test: .*too short/)
      .and.include("lock.log");
    job.write(".gitignore", "/raft\n*.txt\n!bft-test/**\n");
    expect(
      (await job.run(0, "test", "raft", "--seed", "1", "--jobs", "1", "--budget", "1ms", "--no-fail-if-short")).stderr,
    ).to.not.include("git ignores");
  });
});
