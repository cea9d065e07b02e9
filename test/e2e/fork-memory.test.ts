import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { range } from "@bft/core";
import { ClusterClient } from "@bft/replica";
import { expect } from "chai";
import { Lab, PATIENCE_MS, until } from "../support/lab.ts";

describe("a fork on real processes", () => {
  let lab: Lab;
  const opened: ClusterClient[] = [];
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(async () => {
    await opened.pop()?.close();
    await lab.close();
  });

  const json = async (...args: string[]) => JSON.parse((await lab.run(...args, "--json")).stdout);
  const cause = async () => (await json("status")).verdict.cause;

  it("is reported by each command until bft up --fresh, also without traces", async () => {
    await lab.up({ trace: "off", viewChangeMs: 60_000 });
    await lab.ok("byzantine", "0,1", "collude");
    // The fork also splits what the replicas know of this client, so that its later requests might get no answer.
    // It therefore stays open, which makes all other calls borrow another identity.
    const forked = await ClusterClient.open(lab.cluster);
    opened.push(forked);
    await forked.submit(["set x 4"], { timeoutMs: PATIENCE_MS });
    const hasExecuted = async (id: number) => (await lab.status(id)).machine.lastExecuted >= 1;
    await until("both correct replicas have executed", async () => (await hasExecuted(2)) && hasExecuted(3));
    for (const id of [0, 1]) await lab.lie(id, null);
    await until("the fork shows", async () => "fork" in (await json("submit", "get x")));
    const { kind: _, ...fork } = await cause();
    expect(fork).to.deep.include({ seq: 1, replicas: [2, 3], differs: "batch", areCorrect: true });
    for (const count of range(34)) await lab.submit(`set y ${count}`);
    await lab.restart(3);
    expect(await cause()).to.deep.include(fork);
    expect((await json("submit", "get y")).fork).to.deep.equal(fork);
    expect((await lab.run("submit", "get y", "--quiet")).stderr).to.contain("replicas 2 and 3 have diverged");
    expect(await json("explain")).to.deep.include({ kind: "diverged", seq: 1, fork });
    expect((await lab.run("explain")).stdout).to.contain("--from 2");
    const { checks } = await json("check", "--within", "1s");
    expect(checks.find(({ name }) => name === "agreement")).to.include({ verdict: "violated", seq: 1 });
    await opened.pop()?.close();
    await lab.down();
    await lab.ok("up", "--fresh", "--detach");
    expect((await cause()).kind).to.not.equal("fork");
  });

  it("is no violation if one side is a liar that nobody has watched, even after the liar has lost its disk", async () => {
    await lab.up({ protocol: "raft", trace: "off", viewChangeMs: 3_000 });
    await lab.submit("set x 1");
    const leader = await lab.leader();
    await lab.lie(leader, "invent-operation");
    await lab.submit("set x 2");
    await lab.restart(leader);
    await lab.submit("set y 1");
    await until("the fork shows", async () => (await json("status", "--log")).verdict.cause.kind === "fork");
    expect(await cause()).to.include({ areCorrect: false });
    await lab.down();
    rmSync(join(lab.cluster, `replica-${leader}`), { recursive: true });
    const { checks, liars } = await json("check", "--within", "1s");
    expect([liars, checks.filter(({ verdict }) => verdict === "violated")]).to.deep.equal([[leader], []]);
  });

  it("is taken from the verdicts of a check, and a damaged file is named and left alone", async () => {
    const { clusterId } = await lab.create();
    const file = join(lab.cluster, "verdicts.json");
    const agreement = { name: "agreement", verdict: "violated", why: "", replicas: [3, 2], seq: 7 };
    writeFileSync(file, JSON.stringify({ clusterId, checks: [agreement] }));
    expect(await cause()).to.deep.include({ kind: "fork", seq: 7, replicas: [2, 3] });
    writeFileSync(file, "{");
    expect(await lab.ok("status")).to.contain("verdicts.json is damaged");
    expect(readFileSync(file, "utf8")).to.equal("{");
  });
});
