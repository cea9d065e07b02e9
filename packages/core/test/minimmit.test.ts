import { range } from "@bft/core";
import { addProtocol } from "@bft/core/protocols";
import { expect } from "chai";
import minimmit from "../src/protocols/one-file/minimmit.ts";
import { certified, OneFileReplica, reasonsIn } from "./support/hosted.ts";

addProtocol("./minimmit.js", minimmit);
const replica = () => new OneFileReplica("./minimmit.js", 5, undefined, { replicas: 6 });
const nullify = (view: number) => ({ kind: "nullify", view });
const skip = (view: number) => ({ nullification: certified("nullification", nullify(view)) });
/** Proves the views from 9 to 40. */
const newView = { kind: "new-view", view: 41, notarization: null, skipped: range(32, 9).map(skip) };

describe("Minimmit", () => {
  const vote = { kind: "vote", view: 1, height: 1, digest: null, id: "0".repeat(64) };

  it("votes for a notarized block before it leaves the view, even if the block has not arrived", () => {
    expect(replica().hear([0, vote], [1, vote], [2, vote])).to.deep.include(vote);
  });

  it("casts no such vote after it has given up on the view", () => {
    const late = replica();
    late.ask("x");
    late.fire("view");
    expect(late.hear([0, vote], [1, vote], [2, vote])).to.not.deep.include(vote);
  });
});

describe("Minimmit after a long outage (unlike the paper)", () => {
  it("proves only the latest skipped views, so its messages still fit", () => {
    const ahead = replica();
    for (const view of range(40, 1)) ahead.hear([0, nullify(view)], [1, nullify(view)], [2, nullify(view)]);
    ahead.ask("x");
    const told = ahead.fire("view").find(({ kind }) => kind === "new-view");
    expect([told?.["view"], told?.["skipped"].length]).to.deep.equal([41, 32]);
  });

  it("believes that earlier views were nullified only if f+1 replicas say so", () => {
    const late = replica();
    late.hear([0, newView]);
    expect(late.machine.status.view).to.equal(1);
    late.hear([1, newView]);
    expect(late.machine.status.view).to.equal(41);
  });

  it("keeps its own proofs of skipped views if a liar shows a later parent without them", () => {
    const ahead = replica();
    for (const view of [1, 2]) ahead.hear([0, nullify(view)], [1, nullify(view)], [2, nullify(view)]);
    const notarization = certified("notarization", { kind: "vote", view: 1, height: 1, digest: null, id: "0".repeat(64) });
    ahead.hear([1, { kind: "new-view", view: 3, notarization, skipped: [] }]);
    ahead.ask("x");
    const told = ahead.fire("view").find(({ kind }) => kind === "new-view");
    expect([told?.["view"], told?.["notarization"] !== null, told?.["skipped"].length]).to.deep.equal([3, true, 1]);
  });

  it("does not adopt further fields from a liar's list", () => {
    const late = replica();
    late.hear([0, { ...newView, view: 2, skipped: [{ ...skip(1), pad: "x" }] }]);
    expect([reasonsIn(late.machine.effects), late.machine.status.view]).to.deep.equal([["malformed"], 1]);
  });
});
