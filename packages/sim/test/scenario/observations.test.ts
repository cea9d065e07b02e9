import type { TraceEvent } from "@bft/core";
import { parseScenario, runScenario, type Stage } from "@bft/sim/scenario";
import { expect } from "chai";
import { judgeProperty } from "../../src/scenario/play/observations.ts";
import { TinyStage } from "./support/tiny-stage.ts";

describe("the judgement of a scenario's expectations", () => {
  it("claims nothing about nodes that could not be read", async () => {
    const parsed = parseScenario("{ name: mine, about: Silence., steps: [{ expect: { not executed: 1 } }] }");
    if (!parsed.ok) expect.fail(JSON.stringify(parsed.problems));
    const stage: Stage = new TinyStage();
    const [statuses, judgement] = [await stage.look(), await stage.judge()];
    const nodes = { evidence: [], unseen: [], unknown: [{ checker: "agreement", why: "no blocks" }] };
    stage.look = async () => statuses.map((status) => status && { ...status, lastExecuted: null });
    stage.judge = async () => ({ ...judgement, nodes });
    const outcome = await runScenario(parsed.scenario, stage, false, () => undefined);
    expect(outcome).to.include({ verdict: "failed", agreement: "unknown" });
    expect(outcome.entries[1]?.why).to.contain("cannot be read");
  });

  it("is not final while the replicas disagree only on digests, not on operations", () => {
    const isFinal = (one: string, other: string) => {
      const events = [one, other].map((operation, replica): TraceEvent => {
        const requests = [{ client: 0 as never, timestamp: 1 as never, operations: [operation], results: [] }];
        return { kind: "executed", at: 0, replica, seq: 2, view: 0, digest: `${replica}`, requests };
      });
      const violations = [{ checker: "agreement", at: 0, what: "two digests at 2.", replicas: [0, 1], seq: 2 }];
      const cost = { messages: 0, operations: 0 };
      const judgement = { violations, events, linearizable: true, cost, lies: 1 };
      const verdict = judgeProperty("agreement", "broken", judgement);
      expect(verdict.holds).to.equal(true);
      return verdict.isFinal;
    };
    expect([isFinal("set x 1", "set x 1"), isFinal("set x 1", "set x 2")]).to.deep.equal([false, true]);
  });
});
