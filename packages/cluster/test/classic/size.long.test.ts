import { CLASSICS } from "@bft/core/classics";
import { expect } from "chai";
import { sizeWarning } from "../../src/classic/size.js";

const oral = CLASSICS["oral-messages"];

describe("the size of a classic", () => {
  it("gets no warning if each instance is cheap", () => {
    for (const classic of Object.values(CLASSICS))
      expect(sizeWarning(classic, { replicas: 11, faults: 2 }, "search"), classic.title).to.equal(null);
  });

  it("gets a warning if one round has too many messages", () => {
    expect(sizeWarning(oral, { replicas: 16, faults: 5 }, "run")).to.contain(
      "f = 5, one replica sends more than 1,024 messages in a round",
    );
  });

  it("can be too large for a search, but not for one instance", () => {
    expect(sizeWarning(oral, { replicas: 10, faults: 3 }, "search")).to.contain("more than 256 messages");
    expect(sizeWarning(oral, { replicas: 10, faults: 3 }, "run")).to.equal(null);
  });

  it("gets a warning if the coins hardly ever agree", () => {
    expect(sizeWarning(CLASSICS["ben-or"], { replicas: 51, faults: 10 }, "run")).to.contain("might not finish");
  });
});
