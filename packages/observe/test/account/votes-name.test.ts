import { expect } from "chai";
import { votesName } from "../../src/account/words.ts";

describe("the plural of a vote in an account", () => {
  it("is the same as on other screens, unless the vote is named with a verb", () => {
    expect(["ready", "relay", "commit", "accepted"].map(votesName)).to.deep.equal(["readies", "relays", "commits", "votes"]);
  });
});
