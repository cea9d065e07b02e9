import type { ProtocolName } from "@bft/core";
import { type Answer, type Judgement, parseScenario, runScenario, SimStage, type Stage } from "@bft/sim/scenario";
import { expect } from "chai";

const PROTOCOLS: readonly ProtocolName[] = ["pbft", "multipaxos", "raft"];

/** The virtual time within which a quiet cluster answers, even if it has to elect a leader first. */
const SOON_MS = 10_000;

function stageOf(protocol: ProtocolName, seed = 1): Stage {
  return new SimStage({ protocol, faults: 1, service: "kv", seed });
}

/** Waits in virtual time until there is a leader. */
async function ready(protocol: ProtocolName, seed = 1): Promise<Stage> {
  const stage = stageOf(protocol, seed);
  await stage.wait(2_000);
  return stage;
}

async function ask(stage: Stage, ...operations: readonly string[]): Promise<Answer> {
  const request = await stage.submit(operations, null);
  const end = stage.now + SOON_MS;
  while (stage.answer(request) === null && stage.now < end) await stage.wait(10);
  const answer = stage.answer(request);
  if (answer === null) throw new Error(`no answer to ${operations.join("; ")}`);
  return answer;
}

async function leaderOf(stage: Stage): Promise<number> {
  return (await stage.look()).findIndex((status) => status?.isPrimary === true);
}

function checkersOf({ violations }: Judgement): readonly string[] {
  return violations.map(({ checker }) => checker);
}

/** Plays a run with a lie, a partition and a crash. Returns everything that is known at the end. */
async function everything(protocol: ProtocolName, seed: number): Promise<string> {
  const stage = await ready(protocol, seed);
  const results: unknown[] = [await ask(stage, "set x 1")];
  const leader = await leaderOf(stage);
  await stage.cause({ kind: "byzantine", replicas: [leader], behaviour: "equivocate" });
  results.push(await stage.submit(["set x 2"], null));
  await stage.wait(3_000);
  await stage.cause({ kind: "byzantine", replicas: [leader], behaviour: null });
  await stage.cause({ kind: "partition", groups: [[leader]] });
  await stage.wait(500);
  await stage.cause({ kind: "kill", replicas: [leader] });
  await stage.cause({ kind: "heal" });
  await stage.cause({ kind: "restart", replicas: [leader] });
  await stage.wait(SOON_MS);
  results.push(stage.answer(1), stage.now, await stage.look(), await stage.judge());
  return JSON.stringify(results);
}

describe("a simulated stage", () => {
  for (const protocol of PROTOCOLS) {
    it(`answers requests in order (${protocol})`, async () => {
      const stage = await ready(protocol);
      const before = (await stage.judge()).cost;
      expect(await ask(stage, "set x 1")).to.deep.include({ results: [{ ok: true, value: "ok" }] });
      const second = await ask(stage, "set x 2", "get x");
      expect(second.results).to.deep.equal([
        { ok: true, value: "ok" },
        { ok: true, value: "2" },
      ]);
      expect(second.latencyMs, "a few links of 1 to 2 ms").to.be.within(2, 20);
      const judgement = await stage.judge();
      expect(judgement).to.deep.include({ violations: [], linearizable: true, lies: 0 });
      expect(before.operations).to.equal(0);
      expect(judgement.cost.operations).to.equal(3);
      expect(judgement.cost.messages).to.be.above(before.messages);
    });

    it(`always gives the same result for the same seed (${protocol})`, async () => {
      const first = await everything(protocol, 7);
      expect(await everything(protocol, 7)).to.equal(first);
      expect(await everything(protocol, 8)).to.not.equal(first);
    });

    it(`restarts a killed replica from its disk (${protocol})`, async () => {
      const stage = await ready(protocol);
      const { seq } = await ask(stage, "set x 1");
      await stage.wait(1_000);
      const leader = await leaderOf(stage);
      await stage.cause({ kind: "kill", replicas: [leader] });
      expect((await stage.look())[leader]).to.equal(null);
      expect((await ask(stage, "get x")).results).to.deep.equal([{ ok: true, value: "1" }]);
      await stage.cause({ kind: "restart", replicas: [leader] });
      expect((await stage.look())[leader]?.lastExecuted, "as it was when it died").to.be.at.least(seq);
      expect((await stage.judge()).violations).to.deep.equal([]);
    });

    it(`blocks all messages between the groups of a partition (${protocol})`, async () => {
      const stage = await ready(protocol);
      const all = (await stage.look()).map((_, id) => id);
      await stage.cause({ kind: "partition", groups: all.map((id) => [id]) });
      const request = await stage.submit(["set x 1"], null);
      await stage.wait(SOON_MS);
      expect(stage.answer(request)).to.equal(null);
      await stage.cause({ kind: "heal" });
      await stage.wait(3 * SOON_MS);
      expect(stage.answer(request)?.results).to.deep.equal([{ ok: true, value: "ok" }]);
      expect((await stage.judge()).violations).to.deep.equal([]);
    });
  }

  it("lets a new partition replace the previous one", async () => {
    const stage = await ready("pbft");
    await stage.cause({ kind: "partition", groups: [[0, 1]] });
    const request = await stage.submit(["set x 2"], null);
    await stage.wait(SOON_MS);
    expect(stage.answer(request), "neither side has a quorum").to.equal(null);
    await stage.cause({ kind: "partition", groups: [[3]] });
    await stage.wait(3 * SOON_MS);
    expect(stage.answer(request), "replicas 0, 1 and 2 are in the same group").to.not.equal(null);
  });

  it("delivers all missed messages when a paused replica resumes", async () => {
    const stage = await ready("pbft");
    await stage.cause({ kind: "pause", replicas: [3] });
    expect((await stage.look())[3]).to.equal(null);
    const { seq } = await ask(stage, "set x 1");
    await stage.cause({ kind: "resume", replicas: [3] });
    expect((await stage.look())[3]?.lastExecuted).to.equal(seq);
  });

  it("can delay or drop the messages on a link", async () => {
    const slow = { delayMs: 200, jitterMs: 0, drop: 0, duplicate: 0, reorder: 0 };
    const stage = await ready("pbft");
    const fast = (await ask(stage, "set x 1")).latencyMs;
    for (const to of [1, 2, 3]) await stage.cause({ kind: "link", from: [0], to: [to], impairment: slow });
    await stage.cause({ kind: "partition", groups: [[3]] });
    expect((await ask(stage, "set x 2")).latencyMs).to.be.above(fast + 200);
    await stage.cause({ kind: "heal" });
    expect((await ask(stage, "set x 3")).latencyMs).to.be.below(fast + 200);
    await stage.cause({ kind: "link", from: [0, 1, 2, 3], to: [0, 1, 2, 3], impairment: { ...slow, drop: 1 } });
    const request = await stage.submit(["set x 4"], null);
    await stage.wait(SOON_MS);
    expect(stage.answer(request)).to.equal(null);
    await stage.cause({ kind: "link", from: [0, 1, 2, 3], to: [0, 1, 2, 3], impairment: null });
    await stage.wait(3 * SOON_MS);
    expect(stage.answer(request)).to.not.equal(null);
  });

  it("can turn a replica into a liar and back", async () => {
    const stage = await ready("raft");
    await ask(stage, "set x 0");
    const leader = await leaderOf(stage);
    await stage.cause({ kind: "byzantine", replicas: [leader], behaviour: "equivocate" });
    await ask(stage, "set x 1");
    await ask(stage, "set x 2");
    // The last entries of a log can wait for a busy disk.
    await stage.wait(500);
    const during = await stage.judge();
    expect(during.lies).to.be.above(0);
    expect(checkersOf(during)).to.include("agreement");
    for (const { replicas } of during.violations) expect(replicas).to.not.include(leader);
    await stage.cause({ kind: "byzantine", replicas: [leader], behaviour: null });
    await ask(stage, "set x 3");
    const after = await stage.judge();
    expect(after.lies, "an honest replica tells none").to.equal(during.lies);
    expect(checkersOf(after), "judging again forgets nothing").to.include("agreement");
    expect(after.events.filter(({ kind }) => kind === "behaves")).to.have.length(2);
  });

  it("makes a liar honest again after a restart", async () => {
    const stage = await ready("pbft");
    await stage.cause({ kind: "byzantine", replicas: [3], behaviour: "silent" });
    await stage.cause({ kind: "restart", replicas: [2, 3] });
    const { events } = await stage.judge();
    expect(events.flatMap((event) => (event.kind === "behaves" ? [[event.replica, event.behaviour]] : []))).to.deep.equal([
      [3, "silent"],
      [3, null],
    ]);
    await stage.cause({ kind: "kill", replicas: [2] });
    expect((await ask(stage, "set x 1")).seq, "a quorum needs it now").to.equal(1);
  });

  it("reports a wrong answer as a violation of linearizability", async () => {
    const stage = await ready("raft");
    await ask(stage, "set x 1");
    await stage.cause({ kind: "byzantine", replicas: [await leaderOf(stage)], behaviour: "wrong-reply" });
    const { results } = await ask(stage, "get x");
    expect(results).to.not.deep.equal([{ ok: true, value: "1" }]);
    expect((await stage.judge()).linearizable).to.equal(false);
  });

  it("rejects unknown behaviours and services", async () => {
    const error = await stageOf("pbft")
      .cause({ kind: "byzantine", replicas: [0], behaviour: "no-such-lie" })
      .catch((reason: unknown) => reason);
    expect(error).to.be.instanceOf(RangeError);
    expect(() => new SimStage({ protocol: "pbft", faults: 1, service: "nothing", seed: 1 })).to.throw(
      RangeError,
      'unknown service "nothing"; available services:',
    );
  });

  for (const protocol of PROTOCOLS)
    it(`replaces, adds and removes replicas, which keep the data (${protocol})`, async () => {
      const parsed = parseScenario(`name: members
about: The members change.
protocols: [${protocol}]
steps:
  - submit: set x 1
  - replace: one backup
  - grow: 2
  - kill: f backups
  - submit: get x
    gives: 1
  - restart: down
  - shrink: 1
  - submit: get x
    gives: 1
  - expect: { safety: held }
`);
      if (!parsed.ok) throw new Error(parsed.problems[0]?.message);
      const stage = stageOf(protocol);
      const { verdict, entries } = await runScenario(parsed.scenario, stage, false, () => undefined);
      expect(verdict, JSON.stringify(entries)).to.equal("held");
      expect(stage.system).to.include({ faults: 1, replicas: protocol === "pbft" ? 4 : 3 });
    });
});
