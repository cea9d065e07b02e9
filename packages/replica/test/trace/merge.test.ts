import { type ClientId, NO_OPERATION, type Timestamp, type TraceEvent } from "@bft/core";
import { expect } from "chai";
import { withUnknown } from "../../src/collection/cluster-trace.ts";
import type { ReadHistories } from "../../src/trace/history-reader.ts";
import { mergedByTime } from "../../src/trace/merge.ts";

const NOTHING: ReadHistories = {
  events: [],
  ended: false,
  since: null,
  earlier: new Set(),
  acknowledged: [],
  covered: [],
  damage: [],
};

function crashed(replica: number, at: number): TraceEvent {
  return { kind: "crashed", replica, at };
}

function executes(timestamp: number, at = 5, operation = "set x 1"): TraceEvent {
  const request = { client: 2 as ClientId, timestamp: timestamp as Timestamp, operations: [operation], results: [] };
  return { kind: "executed", replica: 0, at, seq: 1, view: 0, digest: "ab", requests: [request] };
}

function finder(histories: ReadHistories, elsewhere = new Set<number>()) {
  const found = {
    unknownRequests: 0,
    requestsElsewhere: 0,
    withMissing: (events: readonly TraceEvent[]): Iterable<TraceEvent> => withUnknown(events, histories, elsewhere, found),
  };
  return found;
}

const invoked: TraceEvent = { kind: "invoked", client: 2, at: 4, timestamp: 7, operations: ["set x 1"], readOnly: false };

describe("a merged trace", () => {
  it("sorts the events of all processes by time", () => {
    const merged = mergedByTime([
      [crashed(0, 1), crashed(0, 3), crashed(0, 3)],
      [],
      [crashed(2, 1), crashed(2, 2), crashed(2, 9)],
    ]);
    expect([...merged].map((event) => ["replica" in event ? event.replica : null, event.at])).to.deep.equal([
      [0, 1],
      [2, 1],
      [2, 2],
      [0, 3],
      [0, 3],
      [2, 9],
    ]);
  });

  it("adds the missing invocation of a request just before that request is first executed", () => {
    const unknown = finder(NOTHING);
    const events = [...unknown.withMissing([executes(7, 5), executes(7, 6)])];
    expect(events.map(({ kind }) => kind)).to.deep.equal(["invoked", "executed", "executed"]);
    expect(events[0]).to.deep.equal({ ...invoked, at: 5 });
    expect(unknown.unknownRequests).to.equal(1);
  });

  it("contains each invocation only once", () => {
    const unknown = finder(NOTHING);
    expect([...unknown.withMissing([invoked, executes(7)])]).to.deep.equal([invoked, executes(7)]);
    expect(unknown.unknownRequests).to.equal(0);
  });

  it("adds no invocation for a request that the client never made", () => {
    const unknown = finder({ ...NOTHING, covered: [{ client: 2, first: 5, last: 9 }] });
    expect([...unknown.withMissing([executes(7)])].map(({ kind }) => kind)).to.deep.equal(["executed"]);
    expect([...unknown.withMissing([executes(10)])].map(({ kind }) => kind)).to.deep.equal(["invoked", "executed"]);
  });

  const excused: readonly (readonly [string, ReadHistories])[] = [
    ["a request from before a reboot", { ...NOTHING, earlier: new Set(["2:7"]) }],
    [
      "a request from a lying client",
      { ...NOTHING, events: [{ at: 0, kind: "client-behaves", client: 2, behaviour: "b" } as const] },
    ],
  ];
  for (const [title, histories] of excused)
    it(`does not count ${title} as missing from the client's history`, () => {
      const unknown = finder(histories);
      expect([...unknown.withMissing([executes(7)])]).to.have.length(2);
      expect(unknown.unknownRequests).to.equal(0);
    });

  it("counts requests of programs with client files apart, because those never keep a history", () => {
    const unknown = finder(NOTHING, new Set([2]));
    expect([...unknown.withMissing([executes(7)])]).to.have.length(2);
    expect([unknown.unknownRequests, unknown.requestsElsewhere]).to.deep.equal([0, 1]);
  });

  it("does not count a new replica that says it is ready as a client without a history", () => {
    const unknown = finder(NOTHING);
    expect([...unknown.withMissing([executes(7, 5, NO_OPERATION)])]).to.have.length(2);
    expect(unknown.unknownRequests).to.equal(0);
  });
});
