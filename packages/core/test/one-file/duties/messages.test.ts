import { range } from "@bft/core";
import { expect } from "chai";
import type { Rules } from "../../../src/runtime/one-file/interface.ts";
import { RESENT_MAX } from "../../../src/runtime/one-file/replica/interpreter.ts";
import { fromThree, type Own, resentBy, running } from "../../support/duties.ts";
import { certified, reasonsIn } from "../../support/hosted.ts";

describe("A message with attached evidence", () => {
  // Without `attached`, this table would have no limit, because a vote would contain votes.
  const table = {
    messages: { vote: { signed: { view: "number" }, attached: { qc: "qc | null" } }, go: { view: "number", qc: "qc | null" } },
    certificates: { qc: { of: "vote", same: ["view"] } },
  };
  const vote = (view: number) => ({ kind: "vote", view });
  const evidence = (view: number, of = view - 1) => ({ kind: "vote-evidence", view, qc: certified("qc", vote(of)) });
  const start = () => {
    const got: string[] = [];
    const rules = (replica: Own): Rules => ({
      justifies: ({ view, qc }) => view === 0 || qc?.view === view - 1,
      onMessage: (message, from) =>
        message.kind === "go"
          ? replica.tell({ ...message, kind: "vote" })
          : got.push(`${from} ${message["view"]} ${message["qc"]?.view}`),
    });
    return { ...running(table, rules), got };
  };

  it("reaches the rules as one message, in whichever order its halves come", () => {
    const { hosted, seen, got } = start();
    hosted.hear([0, vote(1)], [1, evidence(1)]);
    expect([got, seen.replica.heard(vote(1)).size, seen.replica.heard({ view: 1 }).size]).to.deep.equal([[], 0, 0]);
    hosted.hear([0, evidence(1)], [1, vote(1)]);
    expect(got).to.deep.equal(["0 1 0", "1 1 0"]);
    expect(seen.replica.heard(vote(1)).get(0))
      .to.include(vote(1))
      .and.to.have.nested.property("qc.view", 0);
  });

  it("counts for a certificate only with evidence that justifies it, which the certificate leaves out", () => {
    const { hosted, seen } = start();
    hosted.hear(...fromThree(vote(2)), [0, evidence(2)], [1, evidence(2)], [2, evidence(2, 0)]);
    expect([seen.replica.certificate("qc", { view: 2 }), reasonsIn(hosted.machine.effects)]).to.deep.equal([null, ["refused"]]);
    hosted.hear([2, evidence(2)]);
    expect(seen.replica.certificate("qc", { view: 2 })?.votes[0]?.message).to.deep.equal(vote(2));
  });

  it("needs the rule that checks it", () => {
    expect(() => running(table)).to.throw("vote has attached fields, so start() must return the rule justifies()");
  });

  it("travels alone if nothing is attached", () => {
    const { hosted, got } = start();
    expect(hosted.hear([0, { kind: "go", view: 0, qc: null }])).to.deep.equal([vote(0)]);
    expect(hosted.hear([0, { ...evidence(1), kind: "go" }]).map(({ kind }) => kind)).to.deep.equal(["vote-evidence", "vote"]);
    expect(got).to.deep.equal(["3 0 undefined", "3 1 0"]);
  });
});

describe("The options of a message", () => {
  /** The replica enters the view of each `go`, and votes as that says. */
  const start = (options: object) => {
    const row = { seq: "number", view: "number", isFor: "boolean" };
    const table = {
      messages: { vote: { signed: row, ...options }, go: row },
      certificates: { qc: { of: "vote", same: ["view", "isFor"] } },
    };
    const rules = (replica: Own): Rules => ({
      onMessage(message) {
        if (message.kind !== "go") return;
        replica.view = message["view"];
        replica.tell({ ...message, kind: "vote" });
      },
    });
    return running(table, rules);
  };
  const go = (view: number, isFor = true) => [view % 3, { kind: "go", seq: 1, view, isFor }] as const;
  const vote = (view: number, isFor: boolean) => ({ kind: "vote", seq: 1, view, isFor });

  it("resend keeps the messages of so many views", () => {
    const { hosted } = start({ resend: 2 });
    hosted.hear(go(0), go(1), go(2));
    expect(resentBy(hosted).map(({ view }) => view)).to.deep.equal([1, 2]);
    expect(hosted.hear(go(1))).to.deep.equal([]);
  });

  it("resend has a limit", () => {
    const { hosted } = start({ resend: Number.POSITIVE_INFINITY });
    for (const view of range(RESENT_MAX + 10)) hosted.hear(go(view));
    expect(resentBy(hosted).map(({ view }) => view)).to.deep.equal(range(RESENT_MAX + 1, 9));
  });

  it('counts: "each" resends both votes of a view, even after a restart', () => {
    const { hosted, restarted } = start({ counts: "each" });
    hosted.hear(go(0), go(0, false));
    expect(resentBy(restarted()).map(({ isFor }) => isFor)).to.deep.equal([true, false]);
  });

  for (const later of [100, 400])
    it(`counts: "first" ignores the second vote also after ${later} later ones, but takes a resent first vote`, () => {
      const { hosted, seen } = start({ counts: "first" });
      const heardIn = (view: number) => seen.replica.heard({ kind: "vote", view }).get(0)?.["isFor"];
      for (let view = 0; view <= later; view++) hosted.hear([0, vote(view, false)]);
      const displaced = later - 100;
      expect([heardIn(0), heardIn(displaced)]).to.deep.equal([undefined, undefined]);
      hosted.hear([0, vote(0, true)], [0, vote(displaced, true)]);
      expect([heardIn(0), heardIn(displaced)]).to.deep.equal([undefined, undefined]);
      hosted.hear([0, vote(displaced, false)]);
      expect(heardIn(displaced)).to.equal(false);
    });

  it('counts: "first" ignores the second vote of a sender in a view, but not that of the next view', () => {
    const { hosted, seen } = start({ counts: "first" });
    hosted.hear([0, vote(0, false)], ...fromThree(vote(0, true)), ...fromThree(vote(1, true)));
    expect(seen.replica.heard({ kind: "vote", view: 0 }).get(0)?.["isFor"]).to.equal(false);
    expect([0, 1].map((view) => seen.replica.certificate("qc", { view, isFor: true }) !== null)).to.deep.equal([false, true]);
  });
});
