import type { TraceEvent } from "@bft/core";
import { expect } from "chai";
import * as fc from "fast-check";
import { mergedCausally } from "../../src/trace/merge.ts";

const other = { view: null, seq: null, timestamp: null, message: "prepare" } as const;

function sent(replica: number, id: string, at: number, to: readonly number[] = []): TraceEvent {
  return { at, kind: "sent", replica, id, to, statement: { kind: "other", message: "x" } };
}

function took(replica: number, id: string, at: number, via: number): TraceEvent {
  const name = `replica ${via}`;
  return { at, kind: "took", replica, id, via: name, signer: name, ...other };
}

/** A run that could really happen, with the events of each replica in order. */
interface Run {
  readonly streams: readonly TraceEvent[][];
}

const REPLICAS = 4;

/** Generates runs in which each message is received some time after it was sent, and in which the clocks disagree. */
const runs = fc
  .tuple(
    fc.array(fc.record({ from: fc.nat(REPLICAS - 1), to: fc.nat(REPLICAS - 1), wait: fc.nat(6) }), { maxLength: 60 }),
    fc.array(fc.integer({ min: -1000, max: 1000 }), { minLength: REPLICAS, maxLength: REPLICAS }),
  )
  .map(([messages, skews]): Run => {
    const streams: TraceEvent[][] = Array.from({ length: REPLICAS }, () => []);
    const due = new Map<number, (() => void)[]>();
    let now = 0;
    for (const [index, { from, to, wait }] of messages.entries()) {
      now += 1;
      for (const arrive of due.get(index) ?? []) arrive();
      streams[from]?.push(sent(from, `m${index}`, now + (skews[from] ?? 0), [to]));
      const arrive = () => streams[to]?.push(took(to, `m${index}`, now + (skews[to] ?? 0), from));
      if (to !== from) due.set(index + 1 + wait, [...(due.get(index + 1 + wait) ?? []), arrive]);
    }
    for (const [index, arrivals] of due) if (index >= messages.length) for (const arrive of arrivals) arrive();
    return { streams };
  });

/** Returns the messages that were received before they were sent. */
function takenTooEarly(events: readonly TraceEvent[]): readonly string[] {
  const all = new Set(events.flatMap((event) => (event.kind === "sent" ? event.id : [])));
  const before = new Set<string>();
  return events.flatMap((event) => {
    if (event.kind === "sent") before.add(event.id);
    return event.kind === "took" && all.has(event.id) && !before.has(event.id) ? event.id : [];
  });
}

function expectAllInOrder(merged: readonly TraceEvent[], streams: readonly (readonly TraceEvent[])[]): void {
  expect(merged).to.have.length(streams.flat().length);
  for (const stream of streams) expect(merged.filter((event) => stream.includes(event))).to.deep.equal(stream);
}

describe("a causal merge of traces", () => {
  it("shows each send before the matching receive", async () => {
    await fc.assert(
      fc.property(runs, ({ streams }) => {
        const merged = [...mergedCausally(streams)];
        expectAllInOrder(merged, streams);
        expect(takenTooEarly(merged)).to.deep.equal([]);
      }),
      { numRuns: 300 },
    );
  });

  it("is sorted by time if all clocks agree", () => {
    const streams = [
      [sent(0, "a", 1), sent(0, "b", 5)],
      [took(1, "a", 2, 0), sent(1, "c", 3)],
    ];
    expect([...mergedCausally(streams)].map(({ at }) => at)).to.deep.equal([1, 2, 3, 5]);
  });

  it("puts client and replica events in causal order even if their clocks disagree", () => {
    const about = { client: 3, timestamp: 7 };
    const client: TraceEvent[] = [
      { at: 90, kind: "invoked", ...about, operations: ["set x 1"], readOnly: false },
      { at: 91, kind: "answered", ...about, seq: 1, results: [] },
    ];
    const named = { via: "client 3", signer: "client 3", message: "request", view: null, seq: null, timestamp: 7 };
    const replica: TraceEvent[] = [
      { at: 1, kind: "took", replica: 0, id: "r", ...named },
      { at: 200, kind: "replied", replica: 0, id: "a", ...about, seq: 1, view: 0, ordered: true, results: [] },
    ];
    expect([...mergedCausally([client, replica])].map(({ kind }) => kind)).to.deep.equal([
      "invoked",
      "took",
      "replied",
      "answered",
    ]);
  });

  it("misplaces only one message if the events of lying replicas form a cycle", () => {
    const liar = [took(0, "b", 1, 1), sent(0, "a", 2)];
    const accomplice = [took(1, "a", 3, 0), sent(1, "b", 4)];
    const correct = [sent(2, "m", 900), sent(2, "n", 901)];
    const receiver = [took(3, "m", 5, 2), took(3, "n", 6, 2)];
    const streams = [liar, accomplice, correct, receiver];
    const merged = [...mergedCausally(streams)];
    expectAllInOrder(merged, streams);
    const wrong = takenTooEarly(merged);
    expect(wrong, "only one message, and it is from a liar").to.have.length(1);
    expect(["a", "b"]).to.include(wrong[0]);
  });

  it("if the record of a sent message is lost, does not mistake a later copy for it", () => {
    const start = { view: 0, lastExecuted: 0, lowWaterMark: 0, abstaining: false };
    const restarted: TraceEvent[] = [
      { at: 1, kind: "crashed", replica: 0 },
      { at: 90, kind: "started", replica: 0, ...start },
      sent(0, "m", 91),
    ];
    const merged = [...mergedCausally([restarted, [took(1, "m", 2, 0), sent(1, "vote", 50)]])];
    expect(merged.map(({ at }) => at)).to.deep.equal([1, 2, 50, 90, 91]);
  });

  it("contains every event", async () => {
    const names = fc.constantFrom("a", "b", "c");
    const events = fc.array(
      fc.tuple(fc.constantFrom("sent", "took"), names, fc.integer({ min: 0, max: 50 }), fc.nat(2)).map(([kind, id, at, via]) => {
        return kind === "sent" ? sent(0, id, at) : took(0, id, at, via);
      }),
      { maxLength: 20 },
    );
    await fc.assert(
      fc.property(fc.array(events, { maxLength: 4 }), fc.integer({ min: 1, max: 8 }), (streams, ahead) => {
        expectAllInOrder([...mergedCausally(streams, ahead)], streams);
      }),
      { numRuns: 300 },
    );
  });

  it("limits how far ahead it searches for the event that sends a message", () => {
    const far = [...Array.from({ length: 10 }, (_, at) => sent(0, `x${at}`, 100 + at)), sent(0, "m", 200)];
    const streams = [far, [took(1, "m", 1, 0)]];
    expect([...mergedCausally(streams, 4)][0]).to.deep.include({ kind: "took" });
    expect(takenTooEarly([...mergedCausally(streams, 20)])).to.deep.equal([]);
  });
});
