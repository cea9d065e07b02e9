import { expect } from "chai";
import { range } from "../src/base/collections.ts";
import type { ReplicaId } from "../src/base/ids.ts";
import { Turns } from "../src/runtime/recovery/turns.ts";

describe("the turns of the replicas that help one that is behind", () => {
  it("gives each replica two intervals in a round, even if two liars keep offering themselves", () => {
    const turns = new Turns();
    const ahead = [1, 2, 3, 4] as ReplicaId[];
    const asked = range(8).map((interval) => {
      const source = turns.choose((1 + (interval % 2)) as ReplicaId, ahead);
      turns.onInterval(false);
      return source;
    });
    expect(asked).to.deep.equal([1, 2, 1, 2, 3, 3, 4, 4]);
  });

  it("keeps asking the only replica that can help", () => {
    const turns = new Turns();
    for (const _ of range(5)) {
      expect(turns.choose(2 as ReplicaId, [2 as ReplicaId])).to.equal(2);
      turns.onInterval(true);
    }
  });

  it("gives answers more time on a slow link, until one comes quickly", () => {
    const turns = new Turns();
    for (const _ of range(3)) turns.onOverdue();
    turns.onAnswered(5);
    expect(turns.grace).to.equal(8);
    turns.onAnswered(0);
    expect(turns.grace).to.equal(4);
  });
});
