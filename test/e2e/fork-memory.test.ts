import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { range } from "@bft/core";
import { expect } from "chai";
import { Lab, until } from "../support/lab.js";

describe("a fork on real processes", () => {
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  const json = async (...args: string[]) => JSON.parse((await lab.run(...args, "--json")).stdout);
  const cause = async () => (await json("status")).verdict.cause;

  it("is reported by each command until bft up --fresh, also without traces", async () => {
    await lab.up({ trace: "off", viewChangeMs: 60_000 });
    await lab.ok("byzantine", "0,1", "collude");
    await lab.submit("set x 4");
    await until("the fork shows", async () => "fork" in (await json("submit", "get x")));
    const { kind: _, ...fork } = await cause();
    expect(fork).to.deep.include({ seq: 1, replicas: [2, 3], differs: "batch", areCorrect: true });
    for (const id of [0, 1]) await lab.lie(id, null);
    for (const count of range(34)) await lab.submit(`set y ${count}`);
    await lab.restart(3);
    expect(await cause()).to.deep.include(fork);
    expect((await json("submit", "get y")).fork).to.deep.equal(fork);
    expect((await lab.run("submit", "get y", "--quiet")).stderr).to.contain("replicas 2 and 3 have diverged");
    expect(await json("explain")).to.deep.include({ kind: "diverged", seq: 1, fork });
    expect((await lab.run("explain")).stdout).to.contain("--from 2");
    const { checks } = await json("check", "--within", "1s");
    expect(checks.find(({ name }) => name === "agreement")).to.include({ verdict: "violated", seq: 1 });
    await lab.down();
    await lab.ok("up", "--fresh", "--detach");
    expect((await cause()).kind).to.not.equal("fork");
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
