import type { TraceEvent } from "@bft/core";
import { expect } from "chai";
import { drawPlan } from "../../src/plan/draw.js";
import { knowledgeBehind, liesIn } from "../../src/program/explain.js";

describe("what a replica had heard before it executed something", () => {
  const took = (at: number, message: string, via: string) => ({ at, kind: "took", replica: 0, message, via }) as TraceEvent;
  const executed = { at: 99, kind: "executed", replica: 0, seq: 1, requests: [] } as unknown as TraceEvent;
  const before = (...events: TraceEvent[]) =>
    knowledgeBehind({ checker: "", what: "", at: 99, replicas: [0], seq: 1 }, [...events, executed])[0];

  it("names each sender once, and says who has said it several times", () => {
    const [vote] = before(took(1, "vote", "replica 2"), took(2, "vote", "replica 1"), took(3, "vote", "replica 2"))?.heard ?? [];
    expect(vote).to.deep.equal({ text: "vote", at: 3, from: ["replica 1", "replica 2 (2 times)"] });
  });

  it("counts the earlier messages that it leaves out", () => {
    const found = before(...Array.from({ length: 11 }, (_, at) => took(at, `vote ${at}`, "replica 1")));
    expect(found?.heard.map(({ at }) => at)).to.deep.equal([3, 4, 5, 6, 7, 8, 9, 10]);
    expect(found?.earlier).to.equal(3);
  });
});

describe("the lies in a world", () => {
  it("are named once each, also those that begin later", () => {
    const plan = drawPlan(1, { protocol: "pbft", liars: 0 });
    const behave = (behaviour: string | null) => ({ at: 5, kind: "behave", replica: 2, behaviour, accomplices: [] }) as const;
    expect(liesIn(plan)).to.deep.equal([]);
    const lies = liesIn({
      ...plan,
      liars: [{ replica: 0, behaviour: "equivocate" }],
      actions: [behave("equivocate"), behave(null), behave("equivocate")],
    });
    expect(lies.map((sentence) => sentence.slice(0, 25))).to.deep.equal([
      "Replica 0 is a liar that ",
      "Replica 2 is a liar that ",
    ]);
  });
});
