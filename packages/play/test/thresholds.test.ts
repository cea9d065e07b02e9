import { expect } from "chai";
import { loadFiveOfSix } from "../../../test/support/five-of-six.js";
import { factsOf } from "../src/run/run.js";
import { freePlay } from "../src/text/chapters.js";

describe("the page about a file that decides with more votes than a quorum", () => {
  it("teaches the declared threshold", () => {
    const facts = factsOf(loadFiveOfSix(), 1, 6);
    expect(facts.quorum).to.equal(4);
    expect(freePlay(facts).ask).to.include("5 replicas must agree");
  });
});
