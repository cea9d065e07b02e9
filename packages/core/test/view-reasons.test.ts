import { readViewReason, viewReasonText } from "@bft/core";
import { expect } from "chai";

describe("the reason for a view change", () => {
  const STORED = {
    "request 0/3 was not executed within 1500 ms": { kind: "request-late", request: "0/3", ms: 1500 },
    "request 0/3 was not executed within 6000 ms, although others were": {
      kind: "request-passed-over",
      request: "0/3",
      ms: 6000,
    },
    "2 replicas ask for view 1 or later": { kind: "others-ask", count: 2, view: 1 },
    "leader 1 hands over": { kind: "leader-stops", replica: 1 },
    "this replica is about to stop": { kind: "stops" },
  };

  it("is written and read as the traces of earlier releases have it", () => {
    expect(Object.values(STORED).map(viewReasonText)).to.deep.equal(Object.keys(STORED));
    expect(Object.keys(STORED).map(readViewReason)).to.deep.equal(Object.values(STORED));
  });

  it("is unknown for any other sentence", () => {
    expect(readViewReason("leader 1 hands over the keys")).to.equal(null);
  });
});
