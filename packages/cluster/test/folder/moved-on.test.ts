import { setImmediate } from "node:timers/promises";
import { byzantineQuorums } from "@bft/core";
import { expect } from "chai";
import { type Answer, hasMovedOn } from "../../src/folder/moved-on.ts";

const never = () => new Promise<never>(() => {});

/** The answers arrive in this order, and the other replicas are silent. */
function verdictAfter(answers: readonly Answer[], { isGraceOver = false, system = byzantineQuorums(4, 1) } = {}) {
  const grace = isGraceOver ? setImmediate() : never();
  const verdict = hasMovedOn(
    system,
    async (id) => answers[id] ?? never(),
    () => grace,
  );
  return Promise.race([verdict, setImmediate("waits")]);
}

describe("a folder that might be from before a change of the members", () => {
  it("follows although the replaced replica and a liar answer first", async () => {
    expect(await verdictAfter(["member", "moved", "moved", "moved"])).to.equal(true);
    expect(await verdictAfter(["member", "member", "moved", "moved"])).to.equal(true);
  });

  it("waits for no silent host once the answers are clear", async () => {
    expect(await verdictAfter(["member", "member", "member"])).to.equal(false);
    expect(await verdictAfter(["moved", "moved"])).to.equal(true);
  });

  it("stays if only a liar has moved, or nobody answers", async () => {
    expect(await verdictAfter(["moved", "member", "member", "member"])).to.equal(false);
    expect(await verdictAfter(["moved", "member", "member", "none"])).to.equal(false);
    expect(await verdictAfter(["none", "none", "none", "none"])).to.equal(false);
  });

  it("asks the only replica that is left", async () => {
    expect(await verdictAfter(["none", "moved", "none", "none"])).to.equal(true);
  });

  it("gives silent hosts only a short time in an outage", async () => {
    expect(await verdictAfter(["member"])).to.equal("waits");
    expect(await verdictAfter(["member"], { isGraceOver: true })).to.equal(false);
    expect(await verdictAfter(["member", "moved"], { isGraceOver: true })).to.equal(true);
  });

  it("weighs the answers by stake", async () => {
    const system = byzantineQuorums(4, 3, [1, 1, 4, 4]);
    expect(await verdictAfter(["moved", "moved", "member", "member"], { system })).to.equal(false);
  });
});
