import { CUT } from "@bft/basics/faults";
import { expect } from "chai";
import { actionsOfFault } from "../../src/plan/actions.ts";
import { networkOf } from "../../src/world/network.ts";
import { Scheduler } from "../../src/world/scheduler.ts";
import { WHOLE } from "../support/network.ts";

describe("the simulated network", () => {
  it("an impairment of a link replaces an earlier one, even one that lost everything, but does not end a partition", () => {
    const network = networkOf(1, 4, WHOLE, new Scheduler());
    const arrives = (to: number) => typeof network.send(0, to, "any", () => undefined) === "number";
    const sound = { delayMs: 0, jitterMs: 0, drop: 0, duplicate: 0, reorder: 0 };
    const impair = (to: number, change: Partial<typeof sound>) => {
      const fault = { kind: "link", from: [0], to: [to], oneWay: true, impairment: { ...sound, ...change } } as const;
      for (const action of actionsOfFault(fault, 4)) {
        if (action.kind === "cut") network.cut(action.from, action.to, action.partition);
        if (action.kind === "impair") network.impair(action.from, action.to, action.impairment);
      }
    };
    for (const action of actionsOfFault({ kind: "partition", groups: [[0, 1]], oneWay: false }, 4))
      if (action.kind === "cut") network.cut(action.from, action.to, action.partition);
    for (const to of [1, 2]) impair(to, { drop: 1 });
    expect([1, 2].map(arrives)).to.deep.equal([false, false]);
    for (const to of [1, 2]) impair(to, { delayMs: 50 });
    expect([1, 2].map(arrives)).to.deep.equal([true, false]);
    network.healLinks();
    expect(arrives(2)).to.equal(true);
  });

  it("an impairment with a kind spares the other kinds, and is no cut", () => {
    const network = networkOf(1, 4, WHOLE, new Scheduler());
    const send = (kind: string) => network.send(0, 1, kind, () => undefined);
    const impairment = { ...CUT, kind: "commit" };
    expect(actionsOfFault({ kind: "link", from: [0], to: [1], impairment }, 4)[0]?.kind).to.equal("impair");
    network.impair([0], [1], impairment);
    expect(send("commit")).to.equal("dropped");
    expect(send("prepare")).to.be.a("number");
    network.impair([0], [1], { ...impairment, drop: 0, delayMs: 5_000 });
    expect(send("commit")).to.be.at.least(5_000);
    expect(send("prepare")).to.be.below(5_000);
  });

  it("an impairment with a list affects each of its kinds", () => {
    const network = networkOf(1, 4, WHOLE, new Scheduler());
    network.impair([0], [1], { ...CUT, kind: "pre-prepare,commit" });
    const isDropped = (kind: string) => network.send(0, 1, kind, () => undefined) === "dropped";
    expect(["pre-prepare", "prepare", "commit", "committed"].filter(isDropped)).to.deep.equal(["pre-prepare", "commit"]);
  });

  it("a link can lose what is about one view: one kind of message, or all", () => {
    const network = networkOf(1, 4, WHOLE, new Scheduler());
    network.lose("commit", [0], [1], 3);
    network.lose("message", [0], [2], 3);
    const arrives = (to: number, kind: string, view: number | null) =>
      typeof network.send(0, to, kind, () => undefined, { name: kind, id: () => `${kind} ${view}`, view: () => view }) ===
      "number";
    expect([arrives(1, "commit", 3), arrives(1, "commit", 2), arrives(1, "prepare", 3)]).to.deep.equal([false, true, true]);
    expect([arrives(2, "commit", 3), arrives(2, "prepare", 3), arrives(2, "status", null)]).to.deep.equal([false, false, true]);
    // Sent again, the same message arrives.
    expect([arrives(1, "commit", 3), arrives(2, "commit", 3)]).to.deep.equal([true, true]);
  });
});
