import type { Fault } from "@bft/basics/faults";
import { range } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import type { ReplicaStatus } from "@bft/replica";
import { quietPlan, SimulatedCluster } from "@bft/sim/interactive";
import { expect } from "chai";
import { Waiting } from "../../../replica/src/replica/waiting.ts";
import { failoverLimit } from "../../src/look/failover-wait.ts";
import type { ClusterModel } from "../../src/model/model.ts";
import { newModel, observe } from "../../src/model/observe.ts";
import { verdictOf } from "../../src/model/verdict.ts";
import { facts, isDown, isPaused, reported, runs, status } from "../support/fixtures.ts";

const LOOK_EVERY_MS = 500;

/** A simulated cluster in which f replicas have failed that lead one after the other, and then a request has come. */
class Outage {
  readonly #cluster: SimulatedCluster;
  readonly #facts: ClusterModel["facts"];
  readonly #waiting: readonly Waiting[];
  readonly #liars: readonly number[];

  constructor(protocol: string, faults: number, how: "kill" | "pause" | "silent", viewTimeoutMs = 1500) {
    const plan = quietPlan({ protocol, faults, service: "kv", seed: 1 });
    const cluster = new SimulatedCluster({ ...plan, settings: { ...plan.settings, viewChangeTimeoutMs: viewTimeoutMs } });
    const { quorum } = protocolNamed(protocol).quorums(plan.replicas, faults);
    this.#cluster = cluster;
    this.#facts = { ...facts(), protocol, faults, quorum, addresses: range(plan.replicas).map(String), viewTimeoutMs };
    this.#waiting = range(plan.replicas).map((id) => new Waiting({ inspect: () => cluster.status(id) }, () => cluster.now));
    cluster.obey({ kind: "submit", client: 0, operations: ["set x 1"] });
    cluster.runTo(4 * viewTimeoutMs);
    const replicas = range(faults, cluster.status(0).primary).map((id) => id % plan.replicas);
    const fault = how === "silent" ? { kind: "byzantine", replicas, behaviour: how } : { kind: how, replicas };
    cluster.obey(fault as Fault);
    this.#liars = how === "silent" ? replicas : [];
    cluster.obey({ kind: "submit", client: 0, operations: ["set x 2"] });
  }

  /** Yields what `bft status` sees, twice a second until the request is answered. */
  *looks(): Generator<ClusterModel> {
    const cluster = this.#cluster;
    while (cluster.events.filter(({ kind }) => kind === "answered").length < 2) {
      expect(cluster.now, "the request is answered in the end").to.be.below(1_000_000);
      yield this.#look();
      cluster.runTo(cluster.now + LOOK_EVERY_MS);
    }
  }

  #look(): ClusterModel {
    const { now, world } = this.#cluster;
    const { protocol, addresses } = this.#facts;
    const seen = this.#waiting.flatMap((waiting, id) => {
      const machine = this.#cluster.status(id);
      const member = world.replicas[id];
      if (machine === null || member === undefined) return [(member?.up ? isPaused : isDown)(id, now)];
      const timers = member.timers.all().map(({ name, due }) => ({ timer: name, dueInMs: due - now }));
      const behaviour = this.#liars.includes(id) ? "silent" : null;
      const own = { protocol, machine, timers, behaviour, waitedMs: waiting.ms, formerLeaders: waiting.formerLeaders };
      return [runs(id, now), reported(status(id, addresses.length, own), now)];
    });
    return seen.reduce(observe, newModel(this.#facts, now));
  }
}

describe("a request that waits for several faulty leaders", () => {
  const cases = [
    ["pbft", 5, "kill", 1500],
    ["pbft", 4, "silent", 5000],
    ["tendermint", 5, "pause", 1500],
    ["mysticeti", 3, "kill", 8000],
  ] as const;
  for (const [protocol, faults, how, viewTimeoutMs] of cases)
    it(`is no stall, and keeps its command waiting: ${protocol}, f = ${faults}, ${how}, timeout ${viewTimeoutMs} ms`, () => {
      const usualMs = Math.max(10_000, 6 * viewTimeoutMs);
      const told: string[] = [];
      const limitIn = failoverLimit(usualMs, (why) => told.push(why));
      const causes = new Set<string>();
      let waitedMs = 0;
      for (const model of new Outage(protocol, faults, how, viewTimeoutMs).looks()) {
        const { kind, cause } = verdictOf(model);
        expect(kind, `after ${waitedMs} ms`).to.not.equal("stalled");
        causes.add(cause.kind);
        if (waitedMs >= usualMs) expect(limitIn(model), `after ${waitedMs} ms`).to.be.above(waitedMs);
        waitedMs += LOOK_EVERY_MS;
      }
      expect([...causes]).to.include("failover");
      expect(told).to.have.length(waitedMs > usualMs ? 1 : 0);
    });
});

describe("the verdict on a long wait", () => {
  const TIMER = [{ timer: "view-change", dueInMs: 1000 }];

  /** Seven replicas, of which 0 is down and 1 lies. A request has waited at all others. */
  function modelAfter(waitedMs: number, own: (id: number) => Partial<ReplicaStatus>, more = {}, primary = 1): ClusterModel {
    const machine = { view: primary, primary, isPrimary: false, queued: 1 };
    const others = range(6, 1).map((id) =>
      status(id, 7, { machine, waitedMs, behaviour: id === 1 ? "silent" : null, ...own(id) }),
    );
    const seen = [isDown(0), ...others.flatMap((each) => [runs(each.id), reported(each)])];
    return seen.reduce(observe, newModel({ ...facts(2), viewTimeoutMs: 1500, ...more }, 0));
  }
  const causeAfter = (...given: Parameters<typeof modelAfter>) => verdictOf(modelAfter(...given)).cause.kind;

  it("names the faulty replicas and the view", () => {
    const { headline, why, serves, cause } = verdictOf(modelAfter(12_000, () => ({ timers: TIMER })));
    expect([headline, why, serves]).to.deep.equal([
      "WAITING for 12 s",
      "replica 0 down and replica 1 lying; the others advance past faulty primaries, now at view 1",
      null,
    ]);
    expect(cause).to.deep.equal({
      kind: "failover",
      view: 1,
      voters: range(5, 2),
      limitMs: 16_000,
      requests: 1,
      waitedMs: 12_000,
    });
  });

  it("is a stall after 2^f more view timeouts, however busy a lying leader keeps the timers", () => {
    const own = () => ({ timers: TIMER, formerLeaders: [{ leader: 0, agoMs: 0 }] });
    expect([15_999, 16_000].map((ms) => causeAfter(ms, own))).to.deep.equal(["failover", "requests-stuck"]);
    expect(failoverLimit(10_000, () => {})(modelAfter(16_000, own))).to.equal(0);
  });

  it("is a stall if nobody gives up on a faulty leader, or if only f replicas say so", () => {
    expect(causeAfter(10_000, () => ({}))).to.equal("requests-stuck");
    expect(causeAfter(10_000, (id) => ({ timers: id <= 3 ? TIMER : [] }))).to.equal("requests-stuck");
  });

  it("is a stall if a correct leader has had its time", () => {
    const since = (agoMs: number) => causeAfter(12_000, () => ({ timers: TIMER, formerLeaders: [{ leader: 1, agoMs }] }), {}, 2);
    expect([500, 10_000].map(since)).to.deep.equal(["failover", "requests-stuck"]);
  });

  it("counts turns, and not stake, for its limit", () => {
    const stakes = { stakes: [100, 200, 200, 200, 200, 200, 200], faults: 433, quorum: 867 };
    const { cause } = verdictOf(modelAfter(12_000, () => ({ timers: TIMER }), stakes));
    expect(cause).to.include({ kind: "failover", limitMs: 16_000 });
  });

  it("doesn't prolong a wait without a quorum", () => {
    const model = observe(
      modelAfter(12_000, () => ({ timers: TIMER })),
      isDown(2),
    );
    expect(failoverLimit(10_000, () => {})(model)).to.equal(0);
  });
});
