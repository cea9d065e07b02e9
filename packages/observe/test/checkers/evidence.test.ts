import type { Statement, UntimedEvent } from "@bft/core";
import { expect } from "chai";
import { evidence } from "../../src/checkers/evidence.ts";
import { Knowledge } from "../../src/checkers/knowledge.ts";
import { FACTS } from "./support/trace.ts";

const digest = (name: string) => name.repeat(64);
const says = (replica: number, id: string, statement: Statement): UntimedEvent => ({
  kind: "sent",
  id,
  replica,
  to: [],
  statement,
});
const commit = (view: number, seq: number, name = "a"): Statement => ({ kind: "commit", view, seq, digest: digest(name) });
const viewChange = (newView: number, prepared: readonly { view: number; seq: number }[] = [], stableSeq = 0): Statement => ({
  kind: "view-change",
  newView,
  stableSeq,
  prepared: prepared.map((each) => ({ ...each, digest: digest("a") })),
});

/** Runs only this checker, because others might report the same violations. */
function found(...trace: readonly UntimedEvent[]): readonly string[] {
  const knowledge = new Knowledge(FACTS);
  const checker = evidence(knowledge);
  return trace.flatMap((event, at) => {
    knowledge.note({ at, ...event });
    return checker.observe({ at, ...event })?.what ?? [];
  });
}

describe("the evidence checker", () => {
  it("reports a correct replica that signs two contradictory messages", () => {
    expect(found(says(1, "a", commit(0, 5)), says(1, "b", commit(0, 5, "b")))).to.deep.equal([
      "the rule two-commits would convict the correct replica 1 because of two messages (commit, commit) at sequence number 5, view 0.",
    ]);
    expect(found(says(1, "a", viewChange(1)), says(1, "b", viewChange(1)))).to.have.lengthOf(1);
    expect(found(says(1, "a", commit(0, 5)), says(1, "b", viewChange(1)))[0]).to.include("hidden-certificate");
  });

  it("accepts messages that do not contradict each other", () => {
    expect(
      found(
        says(1, "a", commit(0, 5)),
        says(1, "a", commit(0, 5)),
        says(1, "b", commit(1, 5, "b")),
        says(1, "c", viewChange(2, [{ view: 1, seq: 5 }])),
        says(1, "c", viewChange(2, [{ view: 1, seq: 5 }])),
        says(2, "d", commit(0, 5, "b")),
        says(3, "e", commit(0, 4)),
        says(3, "f", viewChange(1, [], 4)),
      ),
    ).to.deep.equal([]);
  });

  it("ignores contradictory messages from a liar", () => {
    const lies: UntimedEvent = { kind: "behaves", replica: 1, behaviour: "double-vote" };
    expect(found(lies, says(1, "a", commit(0, 5)), says(1, "b", commit(0, 5, "b")))).to.deep.equal([]);
  });

  it("reports a new-view that contradicts a pre-prepare from the same primary", () => {
    const newView = (name: string): Statement => ({
      kind: "new-view",
      view: 1,
      viewChanges: [],
      prePrepares: [{ seq: 5, digest: digest(name) }],
    });
    const prePrepare: Statement = { kind: "pre-prepare", view: 1, seq: 5, digest: digest("a") };
    expect(found(says(1, "a", newView("b")), says(1, "b", prePrepare))[0]).to.include("two-pre-prepares");
    expect(found(says(1, "a", newView("a")), says(1, "b", prePrepare), says(1, "a", newView("a")))).to.deep.equal([]);
  });

  it("reports two different replies to one ordered request", () => {
    const replied = (value: string, ordered: boolean, id = value): UntimedEvent => {
      const about = { client: 0, timestamp: 3, seq: 5, view: 0, ordered };
      return { kind: "replied", id, replica: 1, ...about, results: [{ ok: true, value }] };
    };
    expect(found(replied("a", true), replied("b", true))[0]).to.include(
      "because of two messages (reply, reply) at sequence number 5",
    );
    expect(found(replied("a", true), replied("a", true, "c"), replied("b", false), replied("c", false))).to.deep.equal([]);
  });

  it("ignores contradictory checkpoints in a cluster with more than f liars", () => {
    const lies = [2, 3].map((replica): UntimedEvent => ({ kind: "behaves", replica, behaviour: "collude" }));
    const checkpoint = (name: string): Statement => ({ kind: "checkpoint", seq: 8, stateDigest: digest(name) });
    const twice = [says(1, "a", checkpoint("a")), says(1, "b", checkpoint("b"))];
    expect(found(...lies, ...twice)).to.deep.equal([]);
    expect(found(...lies.slice(1), ...twice)[0]).to.include("two-checkpoints");
    expect(found(...lies, says(1, "a", commit(0, 5)), says(1, "b", commit(0, 5, "b")))[0]).to.include("two-commits");
  });

  const lost: UntimedEvent = { kind: "disk-lost", replica: 1 };

  it("lets a replica contradict its earlier view-changes after a disk loss", () => {
    const before = says(1, "a", viewChange(1));
    expect(found(before, lost, says(1, "b", viewChange(1)))).to.deep.equal([]);
    expect(found(before, lost, says(1, "b", viewChange(1)), says(1, "b", viewChange(1)))).to.deep.equal([]);
    expect(found(before, lost, says(1, "b", viewChange(1)), says(1, "c", viewChange(1)))[0]).to.include("two-view-changes");
    expect(found(before, lost, lost, says(1, "b", viewChange(1)), says(2, "c", viewChange(1)))).to.deep.equal([]);
  });

  it("lets a replica vote in an earlier view after a disk loss", () => {
    const trace = [says(1, "a", viewChange(3)), says(1, "b", commit(2, 5))] as const;
    expect(found(...trace)[0]).to.include("hidden-certificate");
    expect(found(trace[0], lost, trace[1])).to.deep.equal([]);
    expect(found(lost, ...trace)[0]).to.include("hidden-certificate");
  });

  it("reports a replica that contradicts a commit from before a disk loss", () => {
    expect(found(says(1, "a", commit(0, 5)), lost, says(1, "b", commit(0, 5, "b")))).to.have.lengthOf(1);
    expect(found(says(1, "a", commit(0, 5)), lost, says(1, "b", viewChange(1)))[0]).to.include("hidden-certificate");
    expect(found(says(1, "a", commit(0, 5)), lost, says(1, "b", viewChange(1, [], 5)))).to.deep.equal([]);
  });
});
