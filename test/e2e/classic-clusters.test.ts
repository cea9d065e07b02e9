import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { AdminClient } from "@bft/replica";
import { connect } from "bft-cli/client";
import { expect } from "chai";
import { Lab, PATIENCE_MS, until } from "../support/lab.ts";
import { inManual } from "../support/project.ts";

/** A broadcast in which all believe the sender. */
const GULLIBLE = `export default {
  problem: "broadcast", values: ["attack", "retreat"], replicas: () => 3, rounds: () => 1, messages: { order: { value: "value" } },
  start: (replica) => ({
    send() { if (replica.id === 0) replica.tell({ kind: "order", value: replica.input }); },
    receive() { replica.output(replica.heard({ kind: "order" }).get(0).value); },
  }),
};`;

describe("classics on real processes", () => {
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  /** A round ends once all have spoken, so a long one costs nothing, and no busy machine misses it. */
  const up = (protocol: string, ...flags: string[]) =>
    lab.ok("up", "--detach", "--protocol", protocol, "--round", "10m", ...flags);
  const write = (file: string, text: string) => writeFileSync(join(lab.dir, file), text);

  async function json(...args: string[]) {
    const { code, stdout } = await lab.run(...args, "--json");
    return { code, ...JSON.parse(stdout) };
  }

  async function expectRefusal(command: string, words: string): Promise<void> {
    const { code, stdout, stderr } = await lab.run(...command.split(" "));
    expect(stdout + stderr, command)
      .to.match(/^error: [^\n]+\n$/)
      .and.contain(words);
    expect(code, command).to.be.oneOf([1, 2]);
  }

  it("runs phase king with a liar, and gives each submit an instance of its own", async () => {
    await up("phase-king");
    expect(await lab.ok("byzantine", "1")).to.contain("draws a value for each receiver");
    expect(await lab.ok("submit", "1 0 1 0")).to.match(/LIAR.*round 6.*output.*agreement, validity and termination hold/s);
    const together = await Promise.all(
      ["0 1 0 0", "1 0 1 1", "0,0,0,0\r\n"].map((line) => lab.feed(line, "submit", "--json", "-")),
    );
    const runs = together.map(({ stdout }) => JSON.parse(stdout));
    expect(runs.map(({ instance }) => instance)).to.have.members([2, 3, 4]);
    expect(runs.map(({ outputs }) => outputs.join())).to.deep.equal(["0,,0,0", "1,,1,1", "0,,0,0"]);
    expect(await lab.ok("status")).to.contain("READY with 3 of 4");
    await lab.ok("dashboard", "--svg", "screen.svg");
    expect(readFileSync(join(lab.dir, "screen.svg"), "utf8")).to.match(/instance.*LIAR.*propose.*termination/s);
    expect((await lab.status(1)).liesTold).to.be.above(0);
    await lab.ok("down");
    expect(await lab.ok("check")).to.contain("4 of 4 instances");
    await lab.ok("up", "--detach");
    expect(await json("submit", "1", "1", "1", "1")).to.deep.include({ code: 0, instance: 5, liars: [], outputs: [1, 1, 1, 1] });
    await lab.ok("byzantine", "1,2");
    expect(await json("submit", "1 1 1 1")).to.include({
      code: 2,
      summary: "assumption broken: replicas 1 and 2 lie, but f = 1",
    });
    expect(await json("check")).to.include({ code: 2, verdict: "unknown" });
  });

  it("lets a traitor defeat three generals", async () => {
    await up("oral-messages", "--replicas", "3");
    await lab.ok("byzantine", "2", "wrong-value");
    expect(await json("submit", "1")).to.deep.include({ code: 1, verdict: "violated", outputs: [1, 0, null] });
    await lab.ok("kill", "all");
    expect(await json("check")).to.include({ code: 1, summary: "violated: agreement, validity" });
    expect(await lab.ok("trace", "--seq", "1")).to.contain("needs 4 replicas for f = 1, not 3");
  });

  it("takes the generals' words as inputs", async () => {
    await up("oral-messages", "--replicas", "3");
    expect(await json("submit", "attack")).to.deep.include({ outputs: [1, 1, 1] });
    expect(await json("submit", "Retreat")).to.deep.include({ outputs: [0, 0, 0] });
  });

  it("gives a signature of an earlier instance no weight, and keeps a killed replica out of its instance", async () => {
    await up("dolev-strong");
    await lab.ok("byzantine", "2", "old-signatures");
    await lab.ok("submit", "0");
    // The others wait for the liar, because they have dropped its packet.
    expect(await json("submit", "1", "--timeout", "1ms")).to.include({ code: 2, instance: 2, verdict: "open" });
    await until("the old signature is dropped", async () => (await lab.status(0)).dropped["false-signature"] === 1);
    await lab.ok("kill", "0");
    await lab.ok("restart", "0");
    const again = AdminClient.use(
      lab.cluster,
      0,
      (admin) => admin.ask("begin", { instance: 2, input: 0, absent: [] }),
      PATIENCE_MS,
    );
    expect(await again.catch(String)).to.contain("old-instance");
    await lab.ok("byzantine", "2", "--off");
    expect(await lab.ok("submit", "--quiet", "1")).to.equal("1 1 1\n");
    expect(await json("trace", "--seq", "2")).to.deep.include({ down: [0], liars: [2] });
  });

  it("ends rounds by the clock, and calls a missed round a broken assumption", async () => {
    await lab.ok("up", "--detach", "--protocol", "dolev-strong", "--round", "1s");
    // On a busy machine, other messages can be late too. That must never be called a violation.
    const untilSubmitSays = (words: RegExp) =>
      until(`bft submit says ${words}`, async () => words.test((await json("submit", "1")).summary));
    await lab.ok("partition", "2");
    await untilSubmitSays(/^assumption broken: a message from correct replica 0 to replica 2 missed round 1/);
    await lab.ok("kill", "2");
    await untilSubmitSays(/^agreement, validity and termination hold$/);
    expect(await json("check")).to.include({ code: 2, verdict: "unknown" });
  });

  it("runs Bracha's broadcast without a replica, and without its sender", async () => {
    await up("bracha");
    await lab.ok("kill", "3");
    expect(await json("submit", "1")).to.deep.include({ code: 0, down: [3], outputs: [1, 1, 1, null] });
    await lab.ok("restart", "3");
    await lab.ok("pause", "0");
    expect(await json("submit", "1")).to.deep.include({ code: 0, down: [0], withoutOutput: [0, 1, 2, 3] });
    await lab.ok("resume", "0");
    await lab.ok("down");
    expect(await lab.ok("check")).to.match(/totality +holds +1 of 2 instances/);
  });

  it("lets Ben-Or decide with real coins", async () => {
    await up("ben-or");
    await lab.ok("kill", "5");
    const { code, outputs, coins } = await json("submit", "1 0 1 0 1 0");
    expect(code).to.equal(0);
    expect(outputs.join("")).to.be.oneOf(["00000", "11111"]);
    expect(coins).to.have.length.at.least(5);
  });

  it("runs a user's classic against a user's lie, and survives an error in its rules", async () => {
    write("mine.js", GULLIBLE);
    write(
      "split.js",
      'export default (message, to) => (to === 1 && message.round === 1 ? { ...message, value: "retreat" } : undefined);',
    );
    write("mute.js", "export default () => null;");
    await up("./mine.js");
    await lab.ok("byzantine", "0", "./mute.js");
    expect((await json("submit", "attack")).summary).to.match(/^the rules of replica 1 failed: TypeError.*mine\.js:5/);
    await lab.ok("byzantine", "0", "./split.js");
    expect(await json("submit", "attack")).to.deep.include({ code: 1, outputs: [null, "retreat", "attack"] });
  });

  it("refuses bad input, and all that needs a log, in one sentence and without a change", async () => {
    write("mine.js", GULLIBLE);
    write("e.yaml", "name: e\nprotocols: [./mine.js]\nreplicas: [4]\nload: { until: saturation }\n");
    const { version } = await lab.create({ protocol: "phase-king", classic: { replicas: undefined, roundMs: undefined } });
    expect(version, "a version that 0.7.0 refuses").to.equal(7);
    const files = () => [
      readFileSync(join(lab.cluster, "cluster.json"), "utf8"),
      ...readdirSync(lab.dir, { recursive: true }).sort(),
    ];
    const before = files();
    const needLogs = [
      ...[
        "backup saved",
        "bench",
        "byzantine client",
        "client add ann",
        "client list",
        "client revoke ann",
        "evidence",
        "explain",
      ],
      ...[
        "gateway --http 8080",
        "grow",
        "shrink",
        "replace 1",
        "replay 0",
        "service upgrade ./mine.js",
        "test --live bracha",
        "play --live --no-open",
      ],
      ...["submit --read 1", "up --service bank", "up --fresh --protocol bracha --clients 40"],
      ...["bench --fresh", "sim run", "sim slowdown", "sim shrink --seed 1"].map((command) => `${command} --protocol ./mine.js`),
      ...["scenario run", "compare"].map((command) => `${command} equivocating-primary --protocol bracha`),
    ];
    for (const command of needLogs) await expectRefusal(command, "needs a log");
    expect((await lab.run("experiment", "run", "e.yaml")).stderr).to.contain("e.yaml:2:13: this needs a log");
    expect(await connect({ dir: lab.cluster }).catch((error) => error)).to.include({ code: "no-log", mayHaveExecuted: false });
    expect((await json("kill", "1", "--at-height", "3")).error.code).to.equal("no-log");
    await expectRefusal("submit 1 0", "needs 4 inputs, one for each replica, but got 2");
    await expectRefusal("submit 1 0 2 0", 'must be 0 or 1, not "2"');
    await expectRefusal("submit 1 0 1 0", "is not running");
    await expectRefusal("up --replicas 5", "has 4 replicas and f = 1");
    await expectRefusal("up --trace off", "come from its traces");
    await expectRefusal("up --fresh --round 1s", "only for a single-shot protocol");
    await expectRefusal("up --fresh --protocol bracha --replicas 2 --f 2", "f must be less than the number of replicas");
    expect(files()).to.deep.equal(before);
  });

  it("replays the transcript in the manual, and passes none that breaks an assumption", async () => {
    const [text = ""] = /purpose: A traitor[^`]+/.exec(readFileSync(inManual("write-a-transcript"), "utf8")) ?? [];
    async function replay(transcript: string) {
      write("run.txt", transcript);
      const { code, stdout } = await lab.run("sim", "replay", "run.txt", "--trace", "run.jsonl");
      return `${code} ${stdout}`;
    }
    expect(await replay(text)).to.match(/^1 .*agreement and validity violated: replica 0 outputs 1, but replica 1 outputs 0/s);
    await expectRefusal("trace --file run.jsonl", "needs a log");
    await expectRefusal("sim shrink run.txt", "which the search shrinks itself");
    expect(await replay(text.replace("value: 0", "value: 1"))).to.match(/^0 .*termination hold/s);
    expect(await replay(text.replace("script:", "script:\n0 ms  part 0 from 1"))).to.match(/^2 .*assumption broken/s);
  });
});
