import { expect } from "chai";
import { AgreedOrder } from "../../src/client/executed.ts";

const batch = (seq: number) => ({ seq, requests: [] });

describe("the order of executed batches", () => {
  it("begins with a batch that a lying replica cannot choose", () => {
    for (const claim of [0, 9, 1e9]) {
      const order = new AgreedOrder(2, 3);
      order.begins(0, claim);
      order.begins(1, 8);
      order.begins(2, 10);
      order.begins(3, 10);
      for (const seq of [9, 10, 11]) order.reports(1, batch(seq));
      for (const replica of [2, 3]) order.reports(replica, batch(11));
      expect([order.take()?.seq, order.hasGap], `claim ${claim}`).to.deep.equal([11, false]);
    }
  });

  it("has a gap if a quorum has executed a batch but too few replicas have reported it", () => {
    const order = new AgreedOrder(2, 3);
    for (const replica of [0, 1, 2]) order.begins(replica, 0);
    order.reports(0, batch(1));
    expect([order.take(), order.hasGap]).to.deep.equal([null, false]);
    for (const replica of [1, 2]) order.ends(replica);
    for (const replica of [1, 2]) order.begins(replica, 5);
    expect([order.take(), order.hasGap]).to.deep.equal([null, true]);
  });

  it("follows the next cluster, and uses its quorum", () => {
    const order = new AgreedOrder(2, 3);
    for (const replica of [0, 1, 2]) order.begins(replica, 0);
    for (const replica of [0, 1]) order.reports(replica, batch(1));
    order.continues(1, 3, 5);
    expect(order.take()?.seq, "the old cluster decided this").to.equal(1);
    for (const replica of [0, 1]) order.reports(replica, batch(2));
    expect(order.take()).to.equal(null);
    order.reports(4, batch(2));
    expect(order.take()?.seq).to.equal(2);
  });
});
