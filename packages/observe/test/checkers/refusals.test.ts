import type { UntimedEvent } from "@bft/core";
import { expect } from "chai";
import { check, FACTS } from "./support/trace.ts";

describe("the checker for refused messages", () => {
  const dropped = (from: string, reason: string): UntimedEvent => {
    return { kind: "dropped", replica: 0, id: null, from, message: "view-change", reason };
  };
  const fault = dropped("replica 1", "view-change-bad-certificate");

  it("reports a message of a correct replica that proves a fault", () => {
    expect(check(FACTS, fault)).to.equal(
      "refusals: replica 0 refused a message of the correct replica 1 (view-change), because its set P contains an invalid prepared certificate.",
    );
  });

  it("names the rule of a user's protocol that has refused the message", () => {
    const refused: UntimedEvent = { kind: "dropped", replica: 0, id: null, from: "replica 1", message: "own", reason: "refused" };
    expect(check({ ...FACTS, protocol: "hotstuff" }, refused)).to.equal(
      "refusals: replica 0 refused a message of the correct replica 1, because according to accepts() in the protocol's code, no correct replica sends it.",
    );
  });

  it("accepts faulty messages of clients, other reasons, and all refusals in live traces or in a cluster with a liar", () => {
    expect(check(FACTS, dropped("client 1", "not-from-the-client"), dropped("replica 1", "view-old"))).to.equal("holds");
    expect(check({ ...FACTS, liars: [3] }, fault)).to.equal("holds");
    expect(check({ ...FACTS, exactOrder: false }, fault)).to.equal("holds");
  });
});
