import type { UntimedEvent } from "@bft/core";
import { expect } from "chai";
import { Knowledge } from "../../../observe/src/checkers/knowledge.ts";
import { flood, tooEarly } from "../../../observe/src/checkers/program.ts";
import { executes, FACTS, invokes, request } from "../../../observe/test/checkers/support/trace.ts";

const says = (replica: number, id: string): UntimedEvent => {
  return { kind: "sent", id, replica, to: [1, 2, 3], statement: { kind: "other", message: id } };
};
const hears = (replica: number, from: number, id: string): UntimedEvent => {
  const via = `replica ${from}`;
  return { kind: "took", replica, id, via, signer: via, message: id, view: null, seq: null, timestamp: null };
};

describe("the rule that nobody executes a request before a quorum knows of it", () => {
  // No copy of the client's own message has arrived anywhere. Replica 0 passes the request on.
  const trace = [
    invokes(0, 1),
    says(0, "proposal"),
    hears(1, 0, "proposal"),
    says(1, "vote"),
    hears(3, 1, "vote"),
    executes(3, 1, "D", { requests: [request(0, 1)] }),
  ];
  const findings = (liars: readonly number[]) => {
    const checker = tooEarly(new Knowledge({ ...FACTS, liars }));
    return trace.map((event, at) => checker.observe({ at, ...event })).filter((each) => each !== null);
  };

  it("counts those who know of it only from a liar", () => {
    expect(findings([0])).to.deep.equal([]);
  });

  it("does not count those whom nobody can have told", () => {
    expect(findings([])).to.have.length(1);
  });
});

describe("the limit on messages", () => {
  /** Each step lasts `stepMs`, and has one timer and so many messages. */
  function isFlood(steps: number, stepMs: number, messagesIn: (step: number) => number): boolean {
    const checker = flood(1_000, new Knowledge(FACTS));
    for (let step = 0; step < steps; step++) {
      const at = step * stepMs;
      checker.observe({ at, kind: "timer-fired", replica: 0, timer: "gossip" });
      for (let left = messagesIn(step); left > 0; left--)
        if (checker.observe({ at, ...hears(0, 1, "hello") }) !== null) return true;
    }
    return false;
  }

  it("lets replicas repeat themselves for as long as they wait, even with fast clocks", () => {
    expect(isFlood(200, 50, () => 100)).to.equal(false);
    expect(isFlood(1_000, 0.1, () => 20)).to.equal(false);
  });

  it("stops replicas that answer each message with several, even after a long quiet time", () => {
    expect(isFlood(1_011, 5, (step) => (step < 1_000 ? 0 : 2 ** (step - 1_000)))).to.equal(true);
  });
});
