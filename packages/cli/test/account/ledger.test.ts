import { batchName, findingsOf, Ledger, rulesOf, stepsOf } from "@bft/observe/account";
import { expect } from "chai";
import { accountsAfter, eventsAfter, lying } from "./examples.ts";

describe("the account of a sequence number", () => {
  it("has none of the view changes and liars of earlier ones, even if the ledger keeps no other account", () => {
    const ledger = new Ledger(rulesOf("pbft", 4, 1), new Set([2]));
    const orders = [lying("silent", 0), "set x 1", { kind: "restart", replicas: [0] } as const, "set x 2"];
    for (const event of eventsAfter(orders, "pbft", 1, 2500)) ledger.observe(event);
    const account = ledger.accountOf(2);
    expect(account?.acts.map(({ kind }) => kind)).to.deep.equal(["round"]);
    expect(account && findingsOf(account)).to.deep.equal([]);
  });

  it("gives different names to two batches with the same operation, and says that a repeat was skipped", () => {
    const account = accountsAfter([lying("collude", 0, 1), "get x", "get x"])[1];
    expect(account?.batches.map(({ digest }) => batchName(account, digest))).to.deep.equal(["get x", "another get x"]);
    expect(account && stepsOf(account).at(-1)?.text).to.match(/replica \d skipped (another )?"get x" as a repeat/);
  });

  it("prefers a proven name of a batch to an unproven one, whichever comes first", () => {
    const events = eventsAfter(["set x 1"], "pbft", 1, 2500);
    const { digest } = events.find((event) => event.kind === "executed");
    const unproven = { digest, operations: ["set x 2"], count: 1, isUnproven: true };
    // A busy primary leaves its batches unnamed.
    const unnamed = events.map((event) => ({ ...event, batches: undefined }));
    for (const trace of [events, unnamed]) {
      const ledger = new Ledger(rulesOf("pbft", 4, 1));
      ledger.name(unproven);
      for (const event of trace) ledger.observe(event);
      ledger.name(unproven);
      expect(batchName(ledger.accountOf(1), digest)).to.equal("set x 1");
    }
  });

  it("does not let the client accept replies if its history has no answer", () => {
    const ledger = new Ledger(rulesOf("pbft", 4, 1));
    for (const event of eventsAfter(["set x 1"], "pbft", 1, 2500)) if (event.kind !== "answered") ledger.observe(event);
    const account = ledger.accountOf(1);
    expect(account?.replies).to.have.length(4);
    expect(account && stepsOf(account).at(-1)?.text).to.contain("The client has no answer");
  });
});
