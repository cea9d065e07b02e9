import { range, type TraceEvent } from "@bft/core";
import { expect } from "chai";
import { heardBefore } from "../../src/grade/story.ts";
import { lineText } from "../../src/terminal/line.ts";

describe("what a replica had heard before it executed something", () => {
  const took = (at: number, message: string, via: string) => ({ at, kind: "took", replica: 0, message, via }) as TraceEvent;
  const executed = { at: 99, kind: "executed", replica: 0, seq: 1, requests: [] } as unknown as TraceEvent;
  const before = (...events: TraceEvent[]) =>
    heardBefore(0, 1, [...events, executed], 100)
      .slice(2)
      .map((line) => lineText(line).trim());

  it("names each sender once, and says who has said it several times", () => {
    const lines = before(took(1, "vote", "replica 2"), took(2, "vote", "replica 1"), took(3, "vote", "replica 2"));
    expect(lines).to.deep.equal(["3 ms  vote  from 1, 2 (2 times)"]);
  });

  it("counts the earlier messages that it leaves out", () => {
    const lines = before(...range(11).map((at) => took(at, `vote ${at}`, "replica 1")));
    expect(lines).to.deep.equal(["… 3 earlier messages", ...range(8, 3).map((at) => `${at} ms  vote ${at}  from 1`)]);
  });
});
