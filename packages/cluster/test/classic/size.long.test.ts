import { CLASSICS } from "@bft/core/classics";
import { expect } from "chai";
import { sizeWarning } from "../../src/classic/size.ts";

const oral = CLASSICS["oral-messages"];

/** The trial ends at a count of messages, however busy the computer is. */
const HOUR_MS = 3_600_000;
const warningOf = (classic, size, purpose) => sizeWarning(classic, size, purpose, HOUR_MS);

describe("the size of a classic", () => {
  it("gets no warning if each instance is cheap", () => {
    for (const classic of Object.values(CLASSICS))
      expect(warningOf(classic, { replicas: 11, faults: 2 }, "search"), classic.title).to.equal(null);
  });

  it("gets a warning if one round has too many messages", () => {
    expect(warningOf(oral, { replicas: 16, faults: 5 }, "run")).to.contain(
      "f = 5, one replica sends more than 1,024 messages in a round",
    );
  });

  it("can be too large for a search, but not for one instance", () => {
    expect(warningOf(oral, { replicas: 10, faults: 3 }, "search")).to.contain("more than 256 messages");
    expect(warningOf(oral, { replicas: 10, faults: 3 }, "run")).to.equal(null);
  });

  it("gets a warning if the coins hardly ever agree", () => {
    expect(warningOf(CLASSICS["ben-or"], { replicas: 51, faults: 10 }, "run")).to.contain(
      "more than 100,000 messages, so an instance might not finish",
    );
  });

  it("gets a warning if the rules loop", () => {
    const looping = {
      ...oral,
      start() {
        for (;;);
      },
    };
    // The trial has the processor for all of its time, however busy the computer is.
    const { cpuUsage } = process;
    process.cpuUsage = () => ({ user: 100_000, system: 0 });
    try {
      expect(sizeWarning(looping, { replicas: 7, faults: 2 }, "run", 100)).to.contain("took more than 0.1 s");
    } finally {
      process.cpuUsage = cpuUsage;
    }
  });
});
