import { expect } from "chai";
import { rateOf } from "../../src/model/model.ts";
import { observe } from "../../src/model/observe.ts";
import { allUp, facts, isDown, isPaused, reported, runs, START_MS, seen, status } from "../support/fixtures.ts";

describe("the cluster model", () => {
  it("computes rates from the counters of the last two seconds", () => {
    const at = (ms: number, messages: number, operations: number) =>
      reported(status(0, 4, { messagesIn: messages, messagesOut: messages, operationsExecuted: operations }), START_MS + ms);
    const model = seen([runs(0), at(0, 0, 0), at(1000, 500, 100), at(2000, 1000, 200)]);
    const rate = ({ replicas: [first] }: typeof model, counter: "messages" | "operations") => first && rateOf(first, counter);
    expect(rate(model, "messages")).to.equal(1000);
    expect(rate(model, "operations")).to.equal(100);
    const later = observe(model, at(3000, 1000, 200));
    expect(rate(later, "messages")).to.equal(500);
  });

  it("shows no rate immediately after a replica restarts", () => {
    const model = seen([
      runs(0),
      reported(status(0, 4, { messagesIn: 900 })),
      reported(status(0, 4, { messagesIn: 3, messagesOut: 0 }), START_MS + 500),
    ]);
    expect(model.replicas.map((replica) => rateOf(replica, "messages"))).to.deep.equal([null, null, null, null]);
  });

  it("forgets a replica's reports when its process ends", () => {
    const model = seen([...allUp(), isDown(2)]);
    expect(model.replicas[2]).to.include({ process: "down", answers: false, status: null, pid: null });
    expect(model.feed.entries.at(-1)?.text).to.equal("replica 2 is down");
  });

  it("keeps the last status of a paused replica", () => {
    const model = seen([...allUp(), isPaused(1)]);
    expect(model.replicas[1]).to.include({ process: "paused", answers: false });
    expect(model.replicas[1]?.status?.id).to.equal(1);
    const resumed = [runs(1, START_MS + 100), reported(status(1), START_MS + 200)].reduce(observe, model);
    expect(resumed.replicas[1]).to.include({ process: "running", answers: true });
    expect(resumed.feed.entries.map(({ text }) => text)).to.deep.equal(["replica 1 is paused", "replica 1 continues"]);
  });

  it("follows a change of the members, and does not report the broken connections that come with it", () => {
    const link = { kind: "link", replica: 1, up: false } as const;
    const before = seen([...allUp(), reported(status(0), START_MS, [link])]);
    expect(before.feed.entries).to.have.length(1);
    const model = observe(before, { kind: "members", atMs: START_MS + 100, facts: facts(2), seq: 9, added: [2, 4, 5, 6] });
    expect(model.replicas.map(({ process }) => process)).to.deep.equal(
      [0, 1, 2, 3, 4, 5, 6].map((id) => ([0, 1, 3].includes(id) ? "running" : "unknown")),
    );
    const text = "after sequence number 9, the cluster continues with 7 replicas (f = 2); new: replicas 2, 4, 5 and 6";
    expect(model.feed.entries.map((entry) => entry.text)).to.deep.equal([text]);
  });

  it("reports no event for a replica that is already running when monitoring begins", () => {
    expect(seen(allUp()).feed.entries).to.deep.equal([]);
  });

  it("treats a running replica as silent after three seconds without a report", () => {
    const model = seen(allUp());
    expect(observe(model, { kind: "tick", atMs: START_MS + 2900 }).replicas[0]?.answers).to.equal(true);
    expect(observe(model, { kind: "tick", atMs: START_MS + 3100 }).replicas[0]?.answers).to.equal(false);
  });

  it("records how long requests have been waiting without progress", () => {
    const waiting = (atMs: number, lastExecuted: number, queued: number) =>
      reported(status(1, 4, { machine: { lastExecuted, queued } }), atMs);
    const first = seen([...allUp(), waiting(START_MS + 100, 0, 2)]);
    expect(first.waitingSinceMs).to.equal(START_MS + 100);
    const still = observe(first, waiting(START_MS + 5000, 0, 3));
    expect(still.waitingSinceMs).to.equal(START_MS + 100);
    const moved = observe(still, waiting(START_MS + 5100, 1, 1));
    expect(moved.waitingSinceMs).to.equal(START_MS + 5100);
    expect(observe(moved, waiting(START_MS + 5200, 2, 0)).waitingSinceMs).to.equal(null);
  });

  it("reports new batches after the sequence numbers restart from 1", () => {
    const executed = (seq: number) => ({ kind: "executed", seq, view: 0, operations: 1, first: `set x ${seq}` }) as const;
    const before = seen(
      allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: 40 } })).concat(
        reported(status(0, 4, { machine: { lastExecuted: 40 } }), START_MS, [executed(40)]),
      ),
    );
    const after = allUp().reduce(observe, before);
    const restarted = observe(after, reported(status(0, 4, { machine: { lastExecuted: 1 } }), START_MS + 900, [executed(1)]));
    expect(restarted.feed.entries.map(({ text }) => text)).to.deep.equal([
      "sequence number 40 executed: set x 40",
      "sequence number 1 executed: set x 1",
    ]);
  });
});
