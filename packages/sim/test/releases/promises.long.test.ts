import { range, type TraceEvent, without } from "@bft/core";
import { expect } from "chai";
import { ask, at, killAll, lag, restart } from "../../src/plan/actions.ts";
import { type Action, type Plan, quietPlan } from "../../src/plan/plan.ts";
import { simulate } from "../../src/run/simulate.ts";
import { fromRelease060 } from "./releases.ts";

const ALL = range(4);

function planOf(protocol: string, actions: readonly Action[], more: Partial<Plan> = {}): Plan {
  const quiet = quietPlan({ protocol, faults: more.faults ?? 1, stakes: more.stakes, service: "kv", seed: 1 });
  const heal = { at: 8_000, core: ALL, withinMs: 15_000 };
  return { ...quiet, clients: 1, actions: actions.toSorted((a, b) => a.at - b.at), heal, ...more };
}

/** The cluster begins under release 0.6.0. Each replica is upgraded at its time, if that is within the run. */
function upgraded(plan: Plan, timeOf: (id: number) => number): Plan {
  const upgrades = range(plan.replicas).flatMap((replica) => at(timeOf(replica), { kind: "upgrade", replica }));
  const actions = [...plan.actions, ...upgrades].toSorted((a, b) => a.at - b.at);
  return fromRelease060({ ...plan, actions, settings: { ...plan.settings, ...(plan.stakes && { began: "earlier" }) } });
}

const NEVER = () => 1e9;
const brokenIn = (plan: Plan) => simulate(plan).violation?.checker ?? null;
const writes = (count: number, everyMs: number) => range(count).flatMap((nth) => at(nth * everyMs, ask(0, `set x ${nth}`)));

describe("a DAG in which only one replica has executed a join", () => {
  // The slow links let one replica commit with a message that the others don't have yet.
  for (const [protocol, late] of Object.entries({ mysticeti: [1, 2], bullshark: [2] })) {
    const join = [
      ...writes(1, 0),
      ...at(500, lag([0], late, 120), lag([0, 1, 2], [3], 300), { kind: "wipe", replica: 3 }, restart(3)),
      ...at(500, { kind: "strike", milestone: "epoch", fault: "isolate", ms: 8_000 }),
    ];
    const plan = planOf(protocol, join);

    it(`is stranded by release 0.6.0, and recovers with the upgrade (${protocol})`, () => {
      expect(brokenIn(upgraded(plan, NEVER))).to.equal("liveness");
      expect(brokenIn(upgraded(plan, () => 7_000))).to.equal(null);
    });

    it(`goes on, with or without a restart (${protocol})`, () => {
      expect(brokenIn(plan)).to.equal(null);
      expect(brokenIn(planOf(protocol, [...join, ...at(7_000, killAll(ALL), ALL.map(restart))]))).to.equal(null);
    });
  }
});

describe("leaders by stake", () => {
  const staked = { stakes: [4, 3, 2, 1], faults: 3 };

  it("let Mysticeti commit with 4,3,2,1 while one replica is down and one lies", () => {
    const faults = { liars: [{ replica: 3, behaviour: "split-votes" }], heal: { at: 8_000, core: [0, 1], withinMs: 30_000 } };
    const plan = planOf("mysticeti", [...at(0, killAll([2])), ...writes(8, 1_000)], { ...staked, ...faults });
    expect(brokenIn(upgraded(plan, NEVER))).to.equal("liveness");
    expect(brokenIn({ ...plan, settings: { ...plan.settings, leaders: "by-head" } })).to.equal("liveness");
    expect(brokenIn(plan)).to.equal(null);
  });

  it("let a replica that is a quorum alone work off the requests that have piled up in another one's turn", () => {
    const requests = range(760).flatMap((nth) => at(1, ask(nth % 12, `set x ${nth}`)));
    const cluster = { stakes: [1_000, 1, 1, 1], faults: 334, clients: 12, heal: { at: 100, core: [0], withinMs: 50_000 } };
    const plan = planOf("tendermint", [...at(0, killAll([1, 2, 3])), ...requests], cluster);
    expect(brokenIn({ ...plan, settings: { ...plan.settings, batchOperationsMax: 1 } })).to.equal(null);
  });

  for (const protocol of ["tendermint", "bullshark", "mysticeti"]) {
    it(`spare ${protocol} the timeouts of ten small replicas that are down`, () => {
      const stakes = [100, 100, 100, 100, ...Array(10).fill(1)];
      const actions = [...at(0, killAll(without(range(14), ...ALL))), ...writes(8, 200)];
      const plan = planOf(protocol, actions, { stakes, faults: 136, heal: { at: 1_600, core: ALL, withinMs: 5_000 } });
      expect(brokenIn(upgraded(plan, NEVER))).to.equal("liveness");
      expect(brokenIn(plan)).to.equal(null);
    });

    it(`begin in a busy cluster of 0.6.0 only once its last replica is upgraded (${protocol})`, () => {
      const plan = upgraded(planOf(protocol, writes(80, 100), staked), (id) => 1_000 * (id + 1));
      const proposals: { at: number; leader: number }[] = [];
      const observe = (event: TraceEvent) => {
        if (event.kind === "leader-decided") proposals.push(event);
        if (event.kind === "sent" && event.statement.kind === "pre-prepare") proposals.push({ ...event, leader: event.replica });
      };
      expect(simulate(plan, observe).violation).to.equal(null);
      const shareOfSmallest = (from: number, to: number) => {
        const all = proposals.filter((each) => each.at >= from && each.at < to);
        return all.filter(({ leader }) => leader === 3).length / all.length;
      };
      expect(shareOfSmallest(1_000, 4_000)).to.be.closeTo(0.25, 0.07);
      expect(shareOfSmallest(5_000, 8_000)).to.be.closeTo(0.1, 0.05);
    });
  }
});
