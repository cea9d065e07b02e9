import { type Entry, type Outcome, parseScenario, runScenario, type Scenario } from "@bft/sim/scenario";
import { expect } from "chai";
import { TinyStage } from "./support/tiny-stage.ts";

function scenarioOf(steps: string): Scenario {
  const result = parseScenario(`name: mine\nabout: A test.\nprotocols: [pbft]\nsteps:\n${steps}`);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.scenario;
}

async function play(steps: string, withoutLies = false): Promise<{ stage: TinyStage; outcome: Outcome }> {
  const stage = new TinyStage();
  const reported: Entry[] = [];
  const outcome = await runScenario(scenarioOf(steps), stage, withoutLies, (entry) => reported.push(entry));
  expect(reported, "each entry is reported immediately").to.deep.equal(outcome.entries);
  return { stage, outcome };
}

/** The entries for the steps in the file, without the start and the end. */
function rows({ entries }: Outcome): readonly (readonly [string, string])[] {
  return entries.flatMap(({ step, verdict, did }) => (step === null ? [] : [[verdict, did] as const]));
}

describe("the scenario runner", () => {
  it("carries out the steps in order, and reports what each one did", async () => {
    const { stage, outcome } = await play(`- submit: set x 1
  as: one
- kill: f backups
- submit: [set y 2, get x]
- restart: down
- partition: primary
- wait: 1s
- heal
- submit: get x
  gives: 1`);
    expect(stage.calls).to.deep.equal([
      "submit set x 1",
      "kill 1",
      "submit set y 2; get x",
      "restart 1",
      "partition 0 1,2,3",
      "heal",
      "submit get x",
    ]);
    expect(rows(outcome)).to.deep.equal([
      ["done", 'the client submits "set x 1" (one) and gets "ok" (sequence number 1, 25 ms)'],
      ["done", "replica 1 is killed"],
      ["done", 'the client submits "set y 2" and "get x" and gets "ok" and "1" (sequence number 2, 25 ms)'],
      ["done", "replica 1 is restarted"],
      ["done", "the network is partitioned: {0} | {1, 2, 3}"],
      ["done", "1 s passed"],
      ["done", "all links work again"],
      ["held", 'the client submits "get x" and gets "1" (sequence number 3, 25 ms)'],
    ]);
    expect(outcome).to.deep.include({ verdict: "held", agreement: "held", divergence: null, linearizable: true, liars: [] });
    expect(outcome.requests.map(({ name, answer }) => [name, answer?.seq])).to.deep.equal([
      ["one", 1],
      [null, 2],
      [null, 3],
    ]);
    expect(outcome.cost).to.deep.equal({ messages: 30, operations: 3, lies: 0 });
    expect(outcome.entries[0]).to.deep.include({ kind: "start", did: "4 replicas are up; replica 0 is the primary of view 0" });
    expect(outcome.entries.at(-1)).to.deep.include({ kind: "end", verdict: "held" });
    expect(stage.isClosed, "the runner must not close the stage").to.equal(false);
  });

  it("uses a different client for each name", async () => {
    const { stage, outcome } = await play("- submit: set x 1\n  by: Alice\n- submit: get x\n  by: Bob\n- submit: get x");
    expect(stage.calls).to.deep.equal(["submit by Alice: set x 1", "submit by Bob: get x", "submit get x"]);
    expect(rows(outcome)[0]?.[1]).to.match(/^Alice submits "set x 1" and gets "ok"/);
    expect(outcome.requests.map(({ step, client }) => [step, client])).to.deep.equal([
      [1, "Alice"],
      [2, "Bob"],
      [3, null],
    ]);
  });

  it("assigns a different replica to each name", async () => {
    const { stage, outcome } = await play(`- cast: { old: primary, one: backup, two: another backup, late: last backup }
- kill: one
- kill: backup
- restart: one,two
- kill: old,late`);
    expect(rows(outcome)[0]).to.deep.equal([
      "done",
      "old is replica 0, one is replica 1, two is replica 2 and late is replica 3",
    ]);
    expect(stage.calls).to.deep.equal(["kill 1", "kill 2", "restart 1,2", "kill 0,3"]);
  });

  it("lets an unanswered request complete later", async () => {
    const { outcome } = await play(`- kill: 0,1
- submit: set x 1
  as: stuck
  answer: none
  within: 2s
- expect: { unanswered: stuck }
- restart: last down
- wait until: { answered: stuck, primary: changed }
- expect: { answered: stuck, executed: stuck, primary: changed }
- expect: { not executed: 2, on: all, phase: executed }`);
    expect(outcome.verdict, JSON.stringify(rows(outcome), null, 1)).to.equal("held");
    expect(rows(outcome)[1]?.[1]).to.match(/no answer within 2 s$/);
    expect(rows(outcome)[4]?.[1]).to.match(/^after 25 ms: stuck answered; replica 1 is the primary of view 1/);
  });

  it("names no time limit if a request fails before it", async () => {
    const stage = Object.assign(new TinyStage(), { refusal: () => "no replica can take a request" });
    const { entries } = await runScenario(scenarioOf("- kill: 0,1\n- submit: set x 1"), stage, false, () => {});
    const failed = entries.find(({ verdict }) => verdict === "failed");
    expect(failed?.did).to.include("no replica can take a request");
    expect(failed?.why).to.equal("expected an answer, but the request has failed");
  });

  const failing: readonly (readonly [title: string, steps: string, step: number, why: RegExp])[] = [
    [
      "a missing answer",
      "- kill: 0,1\n- submit: set x 1\n  within: 1s",
      2,
      /^expected an answer within 1 s, but there was none$/,
    ],
    [
      "an answer that was not expected",
      "- submit: set x 1\n  answer: none",
      1,
      /^expected no answer within 3 s, but there was one$/,
    ],
    ["a wrong result", "- submit: get x\n  gives: 1", 1, /^expected the answer "1", got no value$/],
    ["an unexpected refusal", "- submit: fail\n  gives: null", 1, /^expected the answer no value, got refused \(not allowed\)$/],
    ["a forbidden result", "- submit: get x\n  gives: { not: null }", 1, /^expected any answer except no value/],
    ["a condition that is never met", "- wait until: { executed: 1 }\n  within: 1s", 1, /^this did not happen in time$/],
    [
      "a request that was not executed",
      "- expect: { executed: 1, on: 2 }",
      1,
      /^replica 2 has executed up to 0 \(checked: sequence number 1\)$/,
    ],
    [
      "a phase that was not reached",
      "- expect: { phase: prepared, on: 0 }",
      1,
      /^no replica has a sequence number for the request yet$/,
    ],
    ["a missing view change", "- expect: { primary: changed }", 1, /^replica 0 is the primary of view 0$/],
    ["an expectation for a replica that is down", "- kill: 3\n- expect: { executed: 0, on: 3 }", 2, /^no such replica is up$/],
    ["a missing violation of agreement", "- expect: { agreement: broken }", 1, /^expected agreement broken; agreement held$/],
    [
      "missing evidence",
      "- byzantine: 3 silent\n- expect: { evidence: liars }",
      2,
      /^expected evidence against replica 3; there is no evidence/,
    ],
  ];
  for (const [title, steps, number, why] of failing)
    it(`reports a failure because of ${title}`, async () => {
      const { outcome } = await play(steps);
      const failed = outcome.entries.filter(({ verdict }) => verdict === "failed");
      expect(failed.map(({ step }) => step)).to.deep.equal([number]);
      expect(failed[0]?.why).to.match(why);
      expect(outcome.verdict).to.equal("failed");
    });

  const LIE = "- submit: set x 1\n- byzantine: primary equivocate\n- submit: set x 2\n";

  it("reports where and why agreement broke", async () => {
    const { outcome } = await play(`${LIE}- expect: { agreement: broken }`);
    expect(outcome.entries.find(({ kind }) => kind === "expect")).to.deep.include({
      verdict: "held",
      did: 'agreement broken (sequence number 2, replicas 1 and 3): replica 1 executed "set x 2", replica 3 executed "another"',
      why: "two digests at 2. The quorums meet only in the liar.",
    });
    expect(outcome).to.deep.include({ verdict: "held", agreement: "broken", liars: [0] });
    expect(outcome.divergence).to.deep.equal({
      seq: 2,
      sides: [
        { replica: 1, view: 0, operations: ["set x 2"] },
        { replica: 3, view: 0, operations: ["another"] },
      ],
    });
    expect(outcome.cost.lies).to.equal(1);
    expect(outcome.violations).to.have.length(1);
  });

  it("reports an unexpected violation as a failure", async () => {
    const { outcome } = await play(LIE);
    expect(outcome.verdict).to.equal("failed");
    expect(outcome.entries.at(-1)).to.deep.include({ kind: "end", verdict: "failed" });
    expect(outcome.entries.at(-1)?.why).to.match(/^no step expects a violation\. two digests at 2\./);
  });

  it("doesn't pass without the evidence for each check", async () => {
    for (const lacking of [{ linearizable: null }, { unknown: [{ checker: "trace", why: "it ends early" }] }]) {
      const stage = new TinyStage();
      const judgement = await stage.judge();
      stage.judge = async () => ({ ...judgement, ...lacking });
      const { verdict, entries } = await runScenario(scenarioOf("- heal"), stage, false, () => undefined);
      expect([verdict, entries.at(-1)?.did]).to.deep.equal(["unknown", "PBFT violated no check (all replicas are correct)"]);
    }
  });

  it("returns the verdict 'unknown' if the liar never lied", async () => {
    const { outcome } = await play("- byzantine: 3 silent\n- submit: set x 1");
    expect(outcome).to.deep.include({ verdict: "unknown", agreement: "held", liars: [3] });
    expect((await play("- submit: set x 1")).outcome.verdict, "no replica was supposed to lie").to.equal("held");
  });

  it("can skip all steps that turn replicas into liars", async () => {
    const steps = `${LIE}- wait until: { executed: 9 }
- expect: { agreement: broken, evidence: liars, executed: 9 }
- expect: { evidence: liars }
- submit: get x
  gives: another
- kill: liars
- submit: get x
  answer: none`;
    const { stage, outcome } = await play(steps, true);
    expect(stage.calls.some((call) => call.startsWith("byzantine"))).to.equal(false);
    expect(outcome, JSON.stringify(rows(outcome), null, 1)).to.deep.include({
      verdict: "held",
      agreement: "held",
      withoutLies: true,
      liars: [],
      divergence: null,
    });
    expect(rows(outcome).map(([verdict]) => verdict)).to.deep.equal([
      "done",
      "skipped",
      "done",
      "skipped",
      "held",
      "skipped",
      "done",
      "done",
      "done",
    ]);
    expect(rows(outcome)[4]?.[1]).to.equal("agreement held");
    expect(outcome.entries.at(-1)?.did).to.match(/passed all checks \(all replicas are correct\)$/);
    expect(stage.calls).to.include("kill 0");
  });

  const impossible: readonly (readonly [title: string, steps: string, why: RegExp])[] = [
    ["the crash of a replica that is already down", "- kill: 1\n- kill: 1", /^replica 1 is already down$/],
    ["the restart of replicas that are still up", "- restart: 1,2", /^replicas 1 and 2 are still up$/],
    ["a step that selects no replica", "- restart: down", /^no replica matches this at the moment$/],
    [
      "a step that selects more replicas than there are",
      "- kill: 1,2\n- kill: 2 backups",
      /^expected 2 of "backups", but there are only 1 at the moment$/,
    ],
    ["a partition with only one group", "- partition: all", /^all replicas are in one group, so there is no link to cut$/],
    [
      "a partition with a replica in two groups",
      "- partition: 0,1 1,2",
      /^replica 1 is in two groups; remove it from one of them$/,
    ],
    ["an unknown behaviour", "- byzantine: 0 seq-gap", /^there is no behaviour seq-gap$/],
    [
      "a step that needs a primary when there is none",
      "- kill: all\n- kill: primary",
      /^after 15 s, most replicas still don't follow the same primary$/,
    ],
  ];
  for (const [title, steps, why] of impossible)
    it(`stops at ${title}`, async () => {
      const { stage, outcome } = await play(`${steps}\n- submit: never`);
      expect(outcome.verdict).to.equal("not-run");
      expect(outcome.entries.at(-1)).to.deep.include({ did: "the step could not be carried out", verdict: "failed" });
      expect(outcome.entries.at(-1)?.why).to.match(why);
      expect(stage.calls).to.not.include("submit never");
    });

  it("stops a scenario after five minutes", async () => {
    const steps = Array.from({ length: 8 }, () => "- wait until: { executed: 1 }\n  within: 1m").join("\n");
    const { stage, outcome } = await play(steps);
    expect(outcome.verdict).to.equal("not-run");
    expect(outcome.entries.at(-1)?.why).to.equal("the scenario takes too long, so the remaining steps are not carried out");
    expect(stage.now).to.be.within(300_000, 301_000);
  });

  it("rejects a protocol that the scenario does not support", async () => {
    const error = await runScenario(scenarioOf("- heal"), new TinyStage("raft"), false, () => undefined).catch(
      (reason: unknown) => reason,
    );
    expect(error).to.be.instanceOf(RangeError);
    expect(String(error)).to.match(/mine does not support raft; it supports: pbft/);
  });
});
