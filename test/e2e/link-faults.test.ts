import type { ReplicaStatus } from "@bft/replica";
import { expect } from "chai";
import { Lab, until } from "../support/lab.ts";

const ALL = [0, 1, 2, 3];

/** The output of `bft partition`, `bft link` and `bft heal` with --json. */
interface LinkFaultOutput {
  readonly groups: readonly (readonly number[])[];
  readonly told: readonly number[];
  readonly notTold: readonly { readonly replica: number; readonly state: string }[];
  readonly done: boolean;
}

type Counter = keyof ReplicaStatus["links"][number]["faultCounts"];

describe("link faults on a running cluster", () => {
  let lab: Lab;

  /** These tests use one cluster. Each ends with four correct replicas and no link faults. */
  before(async () => {
    lab = await Lab.open();
    await lab.up({ service: "counter" });
  });
  after(() => lab.close());

  /** Returns how many messages from `from` to `to` a fault has affected so far. */
  async function affected(from: number, to: number, what: Counter): Promise<number> {
    return (await lab.status(from)).links.find(({ replica }) => replica === to)?.faultCounts[what] ?? 0;
  }

  async function viewOf(id: number): Promise<number> {
    return (await lab.status(id)).machine.view;
  }

  it("a cluster replaces a partitioned primary, which later catches up", async () => {
    expect(await lab.value("add 1")).to.equal("1");
    expect(await lab.ok("partition", "0", "1,2,3")).to.match(/cut: replica 0 \| replicas 1, 2 and 3\n.*bft heal/);
    const { view, agreed, results } = await lab.submit("add 1");
    expect(results).to.deep.equal([{ ok: true, value: "2" }]);
    expect(view, "the primary was replaced").to.be.at.least(1);
    expect(agreed).to.not.include(0);
    for (const other of [1, 2, 3]) {
      expect(await affected(0, other, "cut"), `lost on the way to ${other}`).to.be.greaterThan(0);
      expect(await affected(other, 0, "cut"), `lost on the way from ${other}`).to.be.greaterThan(0);
    }
    expect((await lab.status(0)).machine.lastExecuted, "it has executed nothing new").to.equal(1);
    expect(await lab.ok("status")).to.match(
      /\b0\/3, 3 cut\b[\s\S]*replica 0 to replicas 1, 2 and 3: cut \(\d+ messages cut off\)[\s\S]*serves: .*cut off/,
    );

    expect(JSON.parse(await lab.ok("heal", "--json"))).to.deep.equal({ told: ALL, notTold: [], done: true });
    const { seq } = await lab.submit("add 1");
    await lab.converge(ALL, seq);
    await until("the old primary is in the new view", async () => (await viewOf(0)) === (await viewOf(1)));
    const executed = await Promise.all(ALL.map(async (id) => (await lab.status(id)).machine.lastExecuted));
    expect(new Set(executed).size, `executed: ${executed}`).to.equal(1);
    await lab.kill(1);
    expect(await lab.value("get"), "with the old primary needed for a quorum").to.equal("3");
    await lab.restart(1);
  });

  it("a cluster replaces a primary that can receive messages but not send them", async () => {
    const primary = await lab.leader();
    const [next = 0, ...others] = ALL.filter((id) => id !== primary);
    const { view } = (await lab.status(primary)).machine;
    const before = { sent: await affected(primary, next, "cut"), received: await affected(next, primary, "cut") };
    await lab.ok("partition", `${primary}`, [next, ...others].join(), "--one-way");
    const { results } = await lab.submit("add 1");
    expect((await lab.submit("add 1")).view).to.be.greaterThan(view);
    expect(await affected(primary, next, "cut")).to.be.greaterThan(before.sent);
    expect(await affected(next, primary, "cut"), "the other direction works").to.equal(before.received);
    const { seq } = await lab.submit("add 1");
    await lab.converge([primary], seq);
    await lab.heal();
    await lab.kill(next);
    expect(await lab.value("get"), "its votes count again").to.equal(`${Number(results[0]?.value) + 2}`);
    await lab.restart(next);
  });

  it("bft submit explains why a cluster split in half cannot answer", async () => {
    const value = Number(await lab.value("get"));
    const before = await affected(0, 1, "cut");
    await lab.ok("partition", "0,1", "2,3");
    const { code, stderr } = await lab.run("submit", "add 1", "--timeout", "2s");
    expect(code).to.equal(1);
    const [error = "", ...explained] = stderr.trim().split("\n");
    expect(error).to.match(/no 2 matching answers within 2 s.*bft heal/);
    expect(explained.join(), "the reason").to.match(/links are cut/);
    const across = [await affected(0, 2, "cut"), await affected(2, 0, "cut")];
    expect(Math.max(...across)).to.be.greaterThan(0);
    expect(await affected(0, 1, "cut"), "links inside a half work").to.equal(before);
    expect(await lab.ok("status")).to.match(/does not serve: STALLED: links are cut.*bft heal/);
    await lab.heal();
    const { seq, results } = await lab.submit("get");
    expect(results[0]?.value).to.be.oneOf([`${value}`, `${value + 1}`]);
    await lab.converge(ALL, seq);
  });

  it("bft status and bft bench don't count a cluster as down while it depends on a liar", async () => {
    const liar = await lab.leader();
    // The liar tells the truth to the first two of the others.
    const last = ALL.findLast((id) => id !== liar) ?? 0;
    await lab.lie(liar, "equivocate");
    await lab.cutOff(last);
    const verdict = `might serve: UNKNOWN: depends on replica ${liar}, which lies`;
    await until("bft status knows all replicas", async () => (await lab.ok("status")).includes(verdict));
    const { agreed } = await lab.submit("add 0");
    expect(agreed).to.not.include(last);
    const { stdout, stderr } = await lab.run("bench", "--duration", "100ms", "--warm-up", "1ms", "--clients", "1");
    expect(stdout, stderr).to.match(/measured for 100 ms/);
    await lab.lie(liar, null);
    await lab.heal();
    await lab.converge(ALL, (await lab.submit("get")).seq);
  });

  it("a cluster executes every operation once despite faulty links", async () => {
    const flags = ["--drop", "0.2", "--duplicate", "0.2", "--reorder", "0.2", "--delay", "2ms", "--jitter", "3ms"];
    await lab.ok("link", "0", "1", ...flags);
    const impairment = { drop: 0.2, duplicate: 0.2, reorder: 0.2, delayMs: 2, jitterMs: 3 };
    for (const id of [0, 1]) expect((await lab.status(id)).links[0]?.fault, "both directions").to.deep.include(impairment);
    for (const id of ALL) await lab.link(id, { kind: "impair", towards: ALL.filter((other) => other !== id), impairment });
    const { results } = await lab.submit("add 1");
    const first = Number(results[0]?.value);
    for (let count = 1; count <= 10; count++) expect(await lab.value("add 1")).to.equal(String(first + count));
    const links = (await Promise.all(ALL.map((id) => lab.status(id)))).flatMap((status) => status.links);
    expect(links.map(({ fault }) => fault?.drop)).to.deep.equal(Array(12).fill(0.2));
    for (const what of ["dropped", "duplicated", "reordered", "delayed"] as const)
      expect(
        links.reduce((sum, { faultCounts }) => sum + faultCounts[what], 0),
        what,
      ).to.be.greaterThan(0);
    await lab.heal();
    await lab.converge(ALL, (await lab.submit("get")).seq);
  });

  it("bft partition and bft heal name the replicas that they cannot reach", async () => {
    await lab.ok("partition", "3");
    expect((await lab.status(3)).links.map(({ fault }) => fault?.cut)).to.deep.equal([true, true, true]);
    await lab.kill(3);
    const twoWay = JSON.parse(await lab.ok("partition", "0,1,2", "3", "--json")) as LinkFaultOutput;
    expect(twoWay).to.deep.include({ told: [0, 1, 2], notTold: [{ replica: 3, state: "down" }], done: true });
    const oneWay = await lab.run("partition", "3", "--one-way");
    expect(oneWay.code).to.equal(1);
    expect(oneWay.stderr).to.match(/replica 3 is down, .*\nthe change is incomplete; restart it with: bft restart 3/);
    expect(
      (await lab.status(0)).links.map(({ fault }) => fault),
      "the last partition replaced the others",
    ).to.deep.equal([null, null, null]);

    await lab.restart(3);
    expect(
      (await lab.status(3)).links.map(({ fault }) => fault),
      "faults end with the process",
    ).to.deep.equal([null, null, null]);

    const impairment = { drop: 0.5, duplicate: 0, reorder: 0, delayMs: 0, jitterMs: 0 };
    await lab.link(0, { kind: "impair", towards: [1], impairment });
    await lab.ok("pause", "0");
    const healed = await lab.run("heal");
    expect(healed.code).to.equal(1);
    expect(healed.stderr).to.match(/replica 0 is paused, so it keeps its link faults\nresume it with: bft resume 0/);
    await lab.ok("resume", "0");
    expect((await lab.status(0)).links[0]?.fault, "kept").to.deep.include({ drop: 0.5 });
    await lab.heal();
    expect((await lab.status(0)).links[0]?.fault).to.equal(null);
  });
});
