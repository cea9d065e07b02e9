import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { answerTimeoutOf, loadCluster, type SubmitOutcome } from "@bft/replica";
import type { Outcome } from "@bft/sim/scenario";
import { expect } from "chai";
import { Lab, until } from "../support/lab.ts";
import { matrix } from "../support/profile.ts";
import { inManual, inProject } from "../support/project.ts";

const RIVALS = ["cas seat free Alice", "cas seat free Bob"];
/** No leader is replaced, even on a busy host. */
const PATIENT = { viewChangeMs: 60_000 };
/** For each protocol, a kind of message without which nothing is decided. */
const VOTES = Object.entries({
  pbft: "commit",
  multipaxos: "accepted",
  raft: "appended",
  hotstuff: "vote",
  tendermint: "precommit",
  bullshark: "ack",
  mysticeti: "block",
});

type Row = Readonly<{ seq: number; differs: boolean; entries: readonly { kind: string }[] }>;

describe("the flags for a lecture", () => {
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  const json = async (...args: string[]) => JSON.parse((await lab.run(...args, "--json")).stdout);
  const rows = async (): Promise<readonly Row[]> => (await json("status", "--log")).log.rows;
  async function race(...args: string[]): Promise<readonly Partial<SubmitOutcome>[]> {
    const { stdout } = await lab.run("submit", "--race", ...args, "--json");
    return JSON.parse(`[${stdout.trim().split("\n")}]`);
  }

  for (const [protocol, kind] of matrix(VOTES, ([name]) => name === "tendermint"))
    it(`a scenario stops ${protocol} by dropping each ${kind}, on real and simulated replicas`, async () => {
      const steps = [
        { submit: "set x 0" },
        { link: "0 all --drop 1 --kind successor" },
        { link: "all 1 --drop 1 --kind successor" },
        { submit: "set x 1" },
        { link: `all all --drop 1 --kind successor,${kind}` },
        { submit: "set x 2", answer: "none", within: "1s" },
      ];
      writeFileSync(join(lab.dir, "s.yaml"), JSON.stringify({ name: "s", about: "No votes.", protocols: [protocol], steps }));
      for (const place of [["--sim"], []]) {
        const { stdout } = await lab.run("scenario", "run", "./s.yaml", ...place, "--json");
        const [{ entries, unmet }]: [Outcome] = JSON.parse(stdout.trimEnd().split("\n").at(-1) ?? "").outcomes;
        expect(entries.find(({ step }) => step === 6)?.verdict).to.equal("held");
        // Nobody sends a successor here, so these faults must let all else pass.
        expect(unmet.map(({ text }) => /step (\d) .* has affected no (\w+)/.exec(text)?.slice(1).join(" "))).to.eql([
          "2 message",
          "3 message",
          "5 successor",
        ]);
      }
    });

  it("a link that drops one kind is named with that kind, and is no cut", async () => {
    await lab.up(PATIENT);
    expect((await json("link", "all", "primary", "--drop", "1", "--kind", "checkpoint")).links).to.have.length(6);
    expect((await json("link", "all", "all", "--drop", "1", "--kind", "checkpoint")).links).to.have.length(12);
    expect(await lab.value("set x 1")).to.equal("ok");
    expect((await json("status")).verdict.serves).not.to.equal(false);
    const words = "checkpoint messages 100% dropped";
    expect(await lab.ok("status")).to.contain(words);
    await until("the chart names the kind", async () => (await lab.run("trace", "--json")).stdout.includes(words));
    expect((await json("link", "0", "1", "--drop", "1", "--kind", "vote")).error.message).to.contain("prepare, commit");
    const { impairment } = await json("link", "--kind", "prepare,status", "0", "1", "--drop", "1", "--kind", "commit");
    expect(impairment.kind).to.equal("prepare,status,commit");
    const { stderr } = await lab.run("link", "0", "1", "--drop", "1", "--kind", "checkpoint");
    expect(stderr).to.contain("use --kind prepare,status,commit,checkpoint");
  });

  it("primary names a group, heal ignores a paused replica without faults, and a silent liar blocks no submit", async () => {
    await lab.up(PATIENT);
    expect((await lab.run("submit", "set x = 5")).stderr).to.contain('try: bft submit "set x 5"');
    expect((await lab.run("submit", "SET x 1")).stderr).to.contain("operations are in lower case");
    expect((await lab.run("submit", "put x 1")).stderr).to.contain("the gateway's form of set");
    expect(await lab.value("get x")).to.equal("= 5");
    expect((await json("partition", "primary")).groups).to.deep.equal([[0], [1, 2, 3]]);
    await lab.heal();
    await lab.pause(3);
    expect(await json("heal")).to.deep.include({ done: true, notTold: [] });
    await lab.kill(3);
    await lab.lie(2, "silent");
    lab.spawn("submit", "set x 2");
    await until("the primary has the request", async () => (await lab.status(0)).machine.waiting.length > 0);
  });

  it("two colluding liars sell the seat twice, and the log shows that even after a restart", async () => {
    await lab.up(PATIENT);
    await lab.submit("set seat free");
    await lab.ok("byzantine", "0,1", "collude");
    const answers = await race(...RIVALS);
    expect(answers.map(({ client, seq, results }) => [client, seq, results?.[0]?.value])).to.deep.equal([
      [0, 2, "yes"],
      [1, 2, "yes"],
    ]);
    await lab.down();
    await lab.up();
    expect((await rows()).find(({ differs }) => differs)?.seq).to.equal(2);
  });

  for (const protocol of matrix(["tendermint", "hotstuff", "multipaxos"], (_, index) => index === 0))
    it(`an equivocating leader of ${protocol} proposes both rivals for one number`, async () => {
      await lab.up({ protocol, viewChangeMs: 5_000 });
      await lab.submit("set seat free");
      await lab.lie(await lab.leader(), "equivocate");
      const said = (await lab.ok("submit", "--race", ...RIVALS)).replace(/\s+/g, " ");
      const proposed = /proposes "(.*?)" to .*?"(.*?)" to/.exec(said)?.slice(1);
      expect(proposed, said).to.have.members(RIVALS);
    });

  it("the log of a replica that has fetched its state has a gap, and no difference", async () => {
    await lab.upTuned({ checkpointInterval: 4 }, PATIENT);
    await lab.kill(3);
    for (let count = 0; count < 13; count++) await lab.submit(`set x ${count}`);
    expect((await rows())[0]?.entries[3]?.kind).to.equal("unknown");
    // The others would otherwise send what has waited in their links.
    await lab.down();
    await lab.up();
    await lab.converge([0, 1, 2, 3], 13);
    const after = (await rows()).filter(({ entries }) => entries[3]?.kind === "executed");
    expect(after.map(({ seq, differs }) => [seq, differs])).to.deep.equal([[13, false]]);
  });

  it("the manual's recipe with forget-accepted loses an answered operation", async () => {
    const recipe = /### Lose an answered.*?```\n(.*?)\n```/s.exec(readFileSync(inManual("faults"), "utf8"))?.[1] ?? "";
    for (const line of recipe.split("\n").slice(0, -1)) {
      const [, ...words] = Array.from(line.matchAll(/"(.*?)"|\S+/g), ([word, quoted]) => quoted ?? word);
      await lab.ok(...words);
    }
    expect(await lab.leader()).to.equal(2);
    const [, second] = await race("get x", "get x", "--timeout", "5s");
    expect(second?.results).to.deep.equal([{ ok: true, value: "1" }]);
  });

  it("--view-timeout is stored in an existing cluster, overrides --regions, and makes commands wait longer", async () => {
    expect(answerTimeoutOf(await lab.create({ protocol: "raft" }))).to.equal(10_000);
    await lab.ok("up", "--detach", "--view-timeout", "20s", "--regions", "us-west-2,eu-west-1");
    const config = await loadCluster(lab.cluster);
    expect([config.timeouts.viewChangeMs, answerTimeoutOf(config)]).to.deep.equal([20_000, 120_000]);
    expect((await json("up", "--view-timeout", "5s")).error.message).to.contain("to change its settings, stop it first");
    expect((await json("up", "--view-timeout", "2h")).error.code).to.equal("misuse");
  });

  it("--checkpoint-interval sets the interval of a new cluster, whose chart then has a checkpoint", async () => {
    const refusal = async (...args: string[]) => (await json("up", "--detach", ...args)).error.message;
    expect(await refusal("--checkpoint-interval", "1")).to.contain("from 2 to 512");
    expect(await refusal("--checkpoint-interval", "512", "--f", "10")).to.match(/too long: .*; choose at most \d+$/);
    expect(await refusal("--checkpoint-interval", "2", "--protocol", "bracha")).to.contain("has no checkpoints");
    await lab.ok("up", "--detach", "--checkpoint-interval", "2");
    expect(await refusal("--checkpoint-interval", "4")).to.contain("interval of 2, which cannot change to 4");
    await lab.submit("set x 1");
    await lab.submit("set x 2");
    await until("the chart has a stable checkpoint", async () => (await lab.run("trace", "--seq", "2")).stdout.includes("h = 2"));
    expect(await lab.ok("trace", "--seq", "2")).to.match(/^ ?checkpoint .*[▶◀▷◁]/m);
  });

  it("two commands cause a view change with a request that is prepared, but not committed", async () => {
    await lab.ok("up", "--detach");
    await lab.ok("link", "1,2", "all", "--drop", "1", "--kind", "prepare", "--one-way");
    await lab.ok("submit", "set x 1", "--timeout", "45s");
    const told = async (): Promise<string> => (await json("trace", "--view", "1")).explanation?.join(" ") ?? "";
    await until("the chart has the new-view", async () => (await told()).includes("enter view 1"));
    expect(await told()).to.match(/that "set x 1" was prepared as sequence number 1\. No correct replica has executed it/);
    expect((await json("explain", "--view", "1")).error.message).to.contain("trace --view 1");
  });

  const app = fileURLToPath(new URL("nodes/toy-node.ts", import.meta.url));
  const others = {
    nodes: ["--node", inProject("test", "e2e", "nodes", "stand-in.ts"), "--app", app],
    "single-shot protocols": ["--protocol", "bracha"],
  };
  for (const [name, flags] of Object.entries(others))
    it(`${name} refuse these flags`, async () => {
      const refusal = async (...args: string[]) => (await json(...args)).error.message;
      expect(await refusal("up", "--detach", ...flags, "--view-timeout", "5s")).to.contain("--view-timeout");
      expect(await refusal("up", "--detach", ...flags, "--checkpoint-interval", "2")).to.contain("--checkpoint-interval");
      await lab.ok("up", "--detach", ...flags);
      expect(await refusal("link", "0", "all", "--delay", "1s", "--kind", "echo")).to.contain("omit --kind");
      expect(await refusal("submit", "--race", ...RIVALS)).to.contain("omit --race");
      expect(await refusal("status", "--log")).to.contain("omit --log");
      await lab.ok("down");
    });
});
