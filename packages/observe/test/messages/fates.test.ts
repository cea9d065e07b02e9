import { wordsOf } from "@bft/core/protocols";
import { expect } from "chai";
import { FateReader } from "../../src/messages/fates.ts";
import { shortNewViewReader } from "../../src/messages/short-new-views.ts";

const VOTE = { kind: "prepare", view: 0, seq: 1, digest: "d" };
const sent = { kind: "sent", replica: 1, id: "v", to: [0], statement: VOTE };
const relayed = { kind: "relayed", replica: 2, id: "v", to: [0], signer: "replica 1", message: "prepare" };
const took = (via: number) => ({ kind: "took", replica: 0, id: "v", via: `replica ${via}` });
const dropped = (more: object) => ({ kind: "dropped", replica: 0, id: "v", from: "replica 1", reason: "duplicate", ...more });
const link = (fault: string | null, drops?: string[]) => ({ kind: "link-fault", replica: 1, towards: [0], fault, drops });

/** The events are a millisecond apart. */
function fatesOf(...events: readonly object[]): readonly string[] {
  const reader = new FateReader(wordsOf("pbft"));
  const copies = new Set(events.flatMap((event, at) => reader.observe({ ...event, at })));
  return [...copies].map(({ from, fate, because }) => `${from}: ${fate}${because === null ? "" : `, ${because}`}`);
}

describe("the fate of a message", () => {
  it("is unknown until its receiver or its link tells", () => {
    expect(fatesOf(sent)).to.deep.equal(["replica 1: unknown"]);
    expect(fatesOf(link("drop 0.5"), sent, sent, took(1))).to.deep.equal([
      "replica 1: taken",
      "replica 1: unknown, its link has faults (drop 0.5)",
    ]);
  });

  it("is lost on a cut link, even if a later copy arrives", () => {
    expect(fatesOf(link("cut", ["*"]), sent, link(null), sent, took(1))).to.deep.equal([
      "replica 1: lost, its link is cut",
      "replica 1: taken",
    ]);
  });

  it("is dropped on the link that the drop names, and not on the one that was used first", () => {
    const drop = dropped({ via: "replica 2", isUnread: true });
    expect(fatesOf(sent, relayed, drop)).to.deep.equal(["replica 1: unknown", "replica 2: dropped, duplicate"]);
  });

  it("stays taken if the drop of a repetition follows at once", () => {
    expect(fatesOf(sent, took(1), dropped({ via: "replica 1", isUnread: true }))[0]).to.equal("replica 1: taken");
    expect(fatesOf(sent, took(1), dropped({ via: "replica 1" }))).to.deep.equal(["replica 1: dropped, duplicate"]);
  });

  it("is corrected by a later arrival, if the drop of an earlier release names no link", () => {
    expect(fatesOf(sent, dropped({}))).to.deep.equal(["replica 1: dropped, duplicate"]);
    expect(fatesOf(sent, dropped({}), took(1))).to.deep.equal(["replica 1: taken"]);
  });
});

describe("the short new-view in a trace of an earlier release", () => {
  const whole = { kind: "new-view", view: 1, viewChanges: [], prePrepares: [{ seq: 1, digest: "d" }] };
  const meaningAfter = (...before: readonly object[]) =>
    [
      ...before,
      { kind: "view-entered", replica: 1, view: 1 },
      { ...sent, statement: whole },
      { ...sent, id: "s", statement: { kind: "other", message: "short-new-view" } },
    ]
      .map(shortNewViewReader())
      .at(-1).standsFor;

  it("says what the whole one has said, unless its primary lies", () => {
    expect(meaningAfter()).to.equal(whole);
    expect(meaningAfter({ kind: "behaves", replica: 1, behaviour: "equivocate" })).to.equal(undefined);
  });
});
