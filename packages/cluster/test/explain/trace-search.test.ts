import type { ClientId, Digest, SeqNum, Timestamp, TraceEvent, View } from "@bft/core";
import { expect } from "chai";
import { searchFor } from "../../src/explain/trace-search.ts";
import { REQUEST } from "./support.ts";

let at = 0;
function event(untimed: object): TraceEvent {
  at += 1;
  return { at, ...untimed } as TraceEvent;
}

const d = "ab".repeat(32) as Digest;
const executed = (replica: number, seq: number, ok = true) =>
  event({
    kind: "executed",
    replica,
    seq: seq as SeqNum,
    view: 1 as View,
    digest: d,
    requests: [
      {
        client: 3 as ClientId,
        timestamp: (5 + seq) as Timestamp,
        operations: ["x"],
        results: [{ ok, value: ok ? null : "no such account" }],
      },
    ],
  });
const sent = (replica: number, id: string, statement: object) => event({ kind: "sent", replica, id, to: [], statement });
const dropped = (replica: number, id: string | null, reason: string) =>
  event({ kind: "dropped", replica, id, from: "replica 1", message: "prepare", reason });

function searched(search: ReturnType<typeof searchFor>, events: readonly TraceEvent[]) {
  for (const each of events) search.observe(each);
  return search.facts(null);
}

describe("the search for a subject in a trace", () => {
  it("finds a request's sequence number and outcome", () => {
    const facts = searched(searchFor(REQUEST, null), [executed(0, 11), executed(0, 12), executed(2, 12, false)]);
    expect(facts.seq).to.equal(12);
    expect(facts.requests).to.deep.equal([{ client: 3, timestamp: 17 }]);
    expect(facts.executed.map(({ replica }) => replica)).to.deep.equal([0, 2]);
    expect(facts.serviceRefused).to.equal("no such account");
    expect([...facts.lastExecuted]).to.deep.equal([
      [0, 12],
      [2, 12],
    ]);
  });

  it("counts a refusal even if the trace lists it before the refused message", () => {
    const facts = searched(searchFor({ kind: "seq", seq: 12 }, 12), [
      dropped(2, "aa", "view-old"),
      sent(1, "aa", { kind: "prepare", view: 0, seq: 12, digest: d }),
      sent(1, "bb", { kind: "prepare", view: 0, seq: 13, digest: d }),
      dropped(2, "aa", "view-old"),
      dropped(2, "bb", "view-old"),
      dropped(2, null, "budget-exceeded"),
    ]);
    expect(facts.refusals).to.deep.equal([{ replica: 2, from: "replica 1", message: "prepare", reason: "view-old", count: 2 }]);
    expect([...facts.voted]).to.deep.equal([[1, { kind: "prepare", view: 0 }]]);
  });

  it("gives no sequence number for an unexecuted request, but finds refused messages about it", () => {
    const facts = searched(searchFor(REQUEST, 12), [
      sent(0, "aa", { kind: "pre-prepare", view: 0, seq: 12, digest: d }),
      dropped(2, "aa", "batch-missing"),
    ]);
    expect(facts.seq).to.equal(null);
    expect(facts.refusals.map(({ reason }) => reason)).to.deep.equal(["batch-missing"]);
  });

  it("keeps only the most recent dropped messages in memory", () => {
    const search = searchFor({ kind: "seq", seq: 12 }, 12);
    search.observe(sent(1, "old", { kind: "commit", view: 0, seq: 12, digest: d }));
    search.observe(sent(1, "new", { kind: "commit", view: 0, seq: 12, digest: d }));
    search.observe(dropped(2, "old", "duplicate"));
    for (let i = 0; i < 120_000; i++) search.observe(dropped(2, `x${i}`, "duplicate"));
    search.observe(dropped(3, "new", "duplicate"));
    expect(search.facts(null).refusals.map(({ replica }) => replica)).to.deep.equal([3]);
  });

  it("finds the replicas that received or answered a request", () => {
    const search = searchFor(REQUEST, null);
    const took = (replica: number, signer: string) =>
      event({ kind: "took", replica, id: "cc", via: signer, signer, message: "request", view: null, seq: null, timestamp: 17 });
    const replied = (replica: number, value: string) =>
      event({ kind: "replied", replica, id: "r", client: 3, timestamp: 17, seq: 12, view: 0, results: [{ ok: true, value }] });
    search.observeClient(event({ kind: "invoked", client: 3, timestamp: 17, operations: [], readOnly: false }));
    search.observeClient(event({ kind: "answered", client: 4, timestamp: 17, seq: 12, results: [] }));
    const facts = searched(search, [took(0, "client 3"), took(1, "client 4"), replied(0, "1"), replied(1, "1"), replied(2, "2")]);
    expect(facts.took).to.deep.equal([0]);
    expect(new Set(facts.replies.map(({ answer }) => answer)).size).to.equal(2);
    expect(facts.invoked).to.equal(true);
    expect(facts.answered, "it was another client's").to.equal(false);
  });

  it("names replicas that signed contradictory messages about the subject", () => {
    const vote = (seq: number) => ({ kind: "commit", view: 0, seq, digest: d });
    const evidence = (accused: number, seq: number) =>
      event({ kind: "evidence", replica: 0, accused, first: vote(seq), second: vote(seq) });
    expect(searched(searchFor({ kind: "seq", seq: 12 }, 12), [evidence(3, 12), evidence(2, 13)]).accused).to.deep.equal([3]);
  });
});
