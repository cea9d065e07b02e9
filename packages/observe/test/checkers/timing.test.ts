import type { UntimedEvent } from "@bft/core";
import { expect } from "chai";
import type { Timing } from "../../src/checkers/checker.ts";
import { longestWaitMs } from "../../src/checkers/timing.ts";
import { Checks } from "../../src/protocols/checks.ts";
import { accepts, asksForView, entersView, executes, FACTS, invokes, request, status } from "./support/trace.ts";

type Timed = readonly [at: number, event: UntimedEvent];

const TIMING: Timing = {
  faults: 1,
  viewChangeTimeoutMs: 1000,
  statusIntervalMs: 200,
  clientRetryMs: 300,
  batchMs: 10,
  serviceMs: 100,
};
const TIMELY = { ...FACTS, timing: TIMING, liars: [0], historyComplete: false };

/** Returns the first violation in events at these times, or `holds`. */
function check(facts: typeof TIMELY | typeof FACTS, events: readonly Timed[], end = 0): string {
  const checks = new Checks(facts);
  for (const [at, event] of events) {
    const found = checks.observe({ at, ...event });
    if (found !== null) return `${found.checker}: ${found.what}`;
  }
  const found = checks.finish(end);
  return found === null ? "holds" : `${found.checker}: ${found.what}`;
}

describe("the longest time for which f liars can delay a request", () => {
  const ideal = { ...TIMING, statusIntervalMs: 0, clientRetryMs: 0, serviceMs: 0 };

  it("is (9 · 2^(f-1) - 1) timeouts, as docs/start/guarantees.md says", () => {
    for (const [faults, timeouts] of [
      [1, 8],
      [2, 17],
      [3, 35],
    ] as const)
      expect(longestWaitMs({ ...ideal, faults }, 0)).to.equal(timeouts * 1000);
  });

  it("doubles with each view change before the request, except the first", () => {
    expect([1, 2, 3].map((changes) => longestWaitMs(ideal, changes))).to.deep.equal([8000, 16_000, 32_000]);
  });
});

describe("the bounded-wait checker", () => {
  /** The sum of 300 ms until every replica knows the request, 8 timeouts, 4 status intervals, and 100 ms of work. */
  const BOUND = 9200;

  it("reports a request that is overdue while other requests are answered", () => {
    const events: readonly Timed[] = [
      [5, invokes(0, 1)],
      [6, invokes(1, 1)],
      [5 + BOUND, accepts(1, 1, 1)],
      [6 + BOUND, invokes(1, 2)],
    ];
    expect(check(TIMELY, events)).to.equal(
      `bounded-wait: request 0/1 ["set x 1"], submitted at 5 ms, was not answered within ${BOUND} ms, although the network delivers messages in time.`,
    );
  });

  it("reports a request that is overdue when the trace ends", () => {
    expect(check(TIMELY, [[0, invokes(0, 1)]], BOUND)).to.equal("holds");
    expect(check(TIMELY, [[0, invokes(0, 1)]], BOUND + 1)).to.match(/^bounded-wait: request 0\/1/);
  });

  it("allows for longer timeouts after view changes", () => {
    const events: readonly Timed[] = [
      [0, asksForView(2, 1)],
      [1, entersView(2, 1)],
      [2, asksForView(2, 2)],
      [3, status(2)],
      [10, invokes(0, 1)],
    ];
    const facts = { ...TIMELY, liars: [0, 1] };
    expect(check(facts, events, 10 + BOUND + 8000)).to.equal("holds");
    expect(check(facts, events, 10 + BOUND + 8001)).to.match(/^bounded-wait/);
  });

  it("sets no time limit for requests from a lying client", () => {
    const liar: UntimedEvent = { kind: "client-behaves", client: 0, behaviour: "accomplice" };
    const lying: readonly Timed[] = [
      [0, liar],
      [1, invokes(0, 1)],
    ];
    expect(check(TIMELY, lying, 100_000)).to.equal("holds");
    expect(check({ ...TIMELY, timing: null }, [[0, invokes(0, 1)]], 100_000)).to.equal("holds");
  });
});

describe("the slow-primary checker", () => {
  const LATE_MS = 950;
  /** The checker accepts 2 · (16 + 1) late requests: a backup judges 16 requests, and the largest batch has one. */
  const MOST = 34;

  /**
   * Returns the events for `count` consecutive requests. Each request is executed just before the next one is sent, and follows
   * `empty` batches without requests.
   */
  function served(count: number, everyMs: number, { empty = 0, replicas = [1, 2, 3] } = {}): readonly Timed[] {
    return Array.from({ length: count }, (_, i): readonly Timed[] => {
      const [asked, done, number] = [i * everyMs, (i + 1) * everyMs - 1, i + 1];
      const seq = number * (empty + 1);
      const idle = Array.from({ length: empty }, (_, each) =>
        replicas.flatMap((id) => [executes(id, seq - empty + each, "null"), status(id)]),
      );
      const executed = replicas.flatMap((id) => [
        executes(id, seq, `D${number}`, { requests: [request(0, number)] }),
        status(id),
      ]);
      return [
        [asked, invokes(0, number)],
        ...idle.flat().map((each): Timed => [done - 300, each]),
        ...executed.map((each): Timed => [done, each]),
        [done, accepts(0, number, seq)],
      ];
    }).flat();
  }

  it("reports a primary that delays every request without being busy", () => {
    expect(check(TIMELY, served(MOST, LATE_MS))).to.equal("holds");
    expect(check(TIMELY, served(MOST + 1, LATE_MS))).to.equal(
      "slow-primary: replica 0 is still the primary of view 0, although the last 35 requests waited for it while it had nothing else to do.",
    );
  });

  it("does not count empty batches as work", () => {
    expect(check(TIMELY, served(MOST + 1, LATE_MS, { empty: 2 }))).to.match(/^slow-primary/);
  });

  it("accepts a primary that serves some requests on time", () => {
    expect(check(TIMELY, served(MOST + 1, 800))).to.equal("holds");
    const soon = served(MOST + 1, LATE_MS).map(([at, event]): Timed => {
      const isLateAsked = event.kind === "invoked" && event.timestamp === 20;
      return [isLateAsked ? at + 900 : at, event];
    });
    expect(check(TIMELY, soon)).to.equal("holds");
  });

  it("does not report a slow primary while a backup lags behind", () => {
    expect(check(TIMELY, served(MOST + 1, LATE_MS, { replicas: [1, 2] }))).to.equal("holds");
  });
});

describe("the needless-view-change checker with f liars", () => {
  it("reports an attempt to replace a correct primary", () => {
    expect(check({ ...TIMELY, liars: [2] }, [[0, asksForView(1, 1)]])).to.match(
      /^needless-view-change: replica 1 asked for view 1 although nothing was wrong/,
    );
  });

  it("accepts a second view change after a lying primary is replaced", () => {
    const events: readonly Timed[] = [
      [0, asksForView(1, 1)],
      [1, entersView(1, 1)],
      [2, asksForView(1, 2)],
    ];
    expect(check(TIMELY, events)).to.equal("holds");
  });
});
