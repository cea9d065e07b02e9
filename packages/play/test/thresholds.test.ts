import { addProtocol } from "@bft/core/protocols";
import { expect } from "chai";
import { loadFiveOfSix } from "../../../test/support/five-of-six.ts";
import { factsOf } from "../src/run/run.ts";
import { freePlay } from "../src/text/chapters.ts";

describe("the page about a file that decides with more votes than a quorum", () => {
  it("teaches the declared threshold", () => {
    const facts = factsOf(loadFiveOfSix(), 1, 6);
    expect(facts.quorum).to.equal(4);
    expect(freePlay(facts).ask).to.include("5 replicas must agree");
  });
});

describe("the page about a file that needs fewer prepares than a quorum", () => {
  it("waits for the declared number", () => {
    const ballot = { seq: "number", view: "number", digest: "digest" };
    const same = Object.keys(ballot);
    addProtocol("./few.js", {
      tolerates: "lies",
      phases: ["propose", "prepare", "commit"],
      messages: { propose: { ...ballot, batch: "batch" }, prepare: ballot, commit: ballot },
      certificates: { prepared: { of: "prepare", same, votes: ({ faults }) => faults }, committed: { of: "commit", same } },
      start: () => ({ advance() {} }),
    });
    expect(factsOf("./few.js", 1).needed).to.deep.equal({ first: 1, last: 3, voters: 3 });
  });
});
