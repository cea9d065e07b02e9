import { drawPlan, type Pins, PLAN_OPTIONS, type Plan, twinsPlan, twinsScenarios } from "@bft/sim";
import { expect } from "chai";
import { CALM } from "../../src/random-plans/options.ts";
import { factsOf } from "../../src/run/facts.ts";

const many = (count: number, pins: Pins = {}): Plan[] => Array.from({ length: count }, (_, seed) => drawPlan(seed, pins));
const kinds = (plan: Plan) => new Set(plan.actions.map(({ kind }) => kind));
const wipedIn = ({ actions }: Plan) =>
  new Set(actions.flatMap((action) => (action.kind === "wipe" || action.kind === "damage" ? [action.replica] : [])));

describe("the plan generator", () => {
  it("always makes the same plan for the same seed", () => {
    expect(drawPlan(5, {})).to.deep.equal(drawPlan(5, {}));
    expect(drawPlan(5, {})).to.not.deep.equal({ ...drawPlan(6, {}), seed: 5 });
  });

  it("picks a random subset of the fault types (swarm testing)", () => {
    const plans = many(300);
    const share = (holds: (plan: Plan) => boolean) => plans.filter(holds).length / plans.length;
    for (const kind of [
      "crash",
      "power-cut",
      "wipe",
      "cut",
      "clog",
      "cut-client",
      "mend",
      "slow",
      "restart",
      "restart-client",
    ] as const)
      expect(
        share((plan) => kinds(plan).has(kind)),
        kind,
      ).to.be.within(0.1, 0.9);
    expect(share(({ network }) => network.drop > 0)).to.be.within(0.2, 0.7);
    expect(share(({ network }) => network.duplicate > 0)).to.be.within(0.2, 0.7);
    expect(share(({ liars }) => liars.length > 0)).to.be.within(0.3, 0.8);
    expect(share(({ lyingClients }) => lyingClients.length > 0)).to.be.within(0.1, 0.4);
    expect(share((plan) => factsOf(plan).calm)).to.be.within(0.02, 0.3);
    expect(share(({ heal, replicas }) => heal.core.length < replicas)).to.be.within(0.2, 0.95);
  });

  it("accepts a view change if requests overtake each other and the last one waits too long", () => {
    const busy = { clients: 2, window: 8, "delay-ms": 50, "timeout-ms": 1_000, pipeline: 2, batch: 1, reorder: true } as const;
    const isCalm = (pins: Pins) => factsOf(drawPlan(1, { ...CALM, ...busy, ...pins })).calm;
    expect(isCalm({})).to.equal(false);
    expect(isCalm({ reorder: false })).to.equal(true);
    expect(isCalm({ pipeline: 4, batch: 16 })).to.equal(true);
  });

  it("lets at most f replicas lie or lose their disks", () => {
    for (const plan of many(500)) {
      expect(plan.liars.length + wipedIn(plan).size, `seed ${plan.seed}`).to.be.at.most(plan.faults);
      for (const { replica } of plan.liars) expect(plan.heal.core).to.not.include(replica);
      expect(plan.heal.core.length).to.be.at.least(Math.ceil((plan.replicas + plan.faults + 1) / 2));
    }
  });

  for (const protocol of ["multipaxos", "raft"] as const)
    it(`adds no liars, and wipes only a minority of the disks (${protocol})`, () => {
      const plans = many(500, { protocol });
      for (const plan of plans) {
        const { seed, replicas, faults, liars, twins, settings, heal } = plan;
        const wiped = wipedIn(plan);
        expect(wiped.size, `seed ${seed}`).to.be.at.most(faults);
        expect([...liars, ...twins], `seed ${seed}`).to.deep.equal([]);
        expect(settings.reads).to.equal("ordered");
        expect(replicas).to.be.within(2 * faults + 1, 2 * faults + 3);
        expect(2 * heal.core.length).to.be.greaterThan(replicas);
      }
      const share = (holds: (plan: Plan) => boolean) => plans.filter(holds).length / plans.length;
      expect(share(({ actions }) => actions.some(({ kind }) => kind === "wipe"))).to.be.within(0.3, 0.7);
      // In a contested election, messages can take as long as the timeout.
      const contested = ({ network, settings }: Plan) => network.delayMsMax >= settings.viewChangeTimeoutMs;
      expect(share(contested)).to.be.within(0.1, 0.5);
      expect(share((plan) => factsOf(plan).calm)).to.be.within(0.02, 0.3);
      expect(many(50, { protocol, liars: 1 }).every(({ liars }) => liars.length === 1)).to.equal(true);
    });

  it("sorts the actions by time, and schedules none after the network heals", () => {
    for (const { actions, heal } of many(100)) {
      for (const [i, { at }] of actions.entries()) expect(at).to.be.within(actions[i - 1]?.at ?? 0, heal.at);
    }
  });

  it("applies a pinned option without changing the others", () => {
    const free = drawPlan(11, {});
    const pinned = drawPlan(11, { drop: 0.123 });
    expect(pinned).to.deep.equal({ ...free, network: { ...free.network, drop: 0.123 } });
    expect(many(20, { f: 2, replicas: 8 }).every(({ faults, replicas }) => faults === 2 && replicas === 8)).to.equal(true);
    expect(many(20, { crashes: 0, wipes: 0 }).some((plan) => kinds(plan).has("crash") || kinds(plan).has("wipe"))).to.equal(
      false,
    );
  });

  it("accepts every option as text, but rejects invalid values", () => {
    const texts: Readonly<Record<string, readonly [string, string | null]>> = {
      mode: ["twins", "chess"],
      protocol: ["pbft", "vote"],
      scene: ["old-values", "sunset"],
      service: ["bank", "shop"],
      reads: ["fast", "slow"],
      auth: ["macs", "none"],
      began: ["earlier", "later"],
      calls: ["shared", "together"],
      size: ["small", "tiny"],
      reorder: ["true", "yes"],
      steady: ["false", "1"],
      "keep-up": ["true", "always"],
      compact: ["false", "0"],
      healed: ["idle", "quiet"],
      "batch-bytes": ["2000", "1000"],
      behaviour: ["silent", null],
      "client-behaviour": ["any", null],
      "timeout-ms": ["200", "5"],
      drop: ["0.25", "1.5"],
      duplicate: ["0", "-1"],
      late: ["1", "often"],
      skew: [".2", "2"],
    };
    for (const { name, summary, parse } of PLAN_OPTIONS) {
      const [good, bad] = texts[name] ?? ["1", "1.5"];
      expect(String(parse(good)).length, name).to.be.greaterThan(0);
      if (bad !== null) expect(() => parse(bad), name).to.throw(RangeError, new RegExp(`^${name} must be .*"${bad}"$`));
      expect(summary.length).to.be.greaterThan(10);
    }
  });

  for (const [name, pins, error] of [
    ["fewer than 3f+1 replicas for PBFT", { f: 2, replicas: 6 }, /at least|>= 3f\+1 = 7/],
    ["more liars than replicas", { liars: 31, replicas: 4, f: 1 }, /there cannot be 31 liars among 4 replicas/],
    [
      "an unknown behaviour",
      { liars: 1, behaviour: "fib" },
      /unknown behaviour "fib"; list the known ones with: bft byzantine --list/,
    ],
    ["links for each view in PBFT", { mode: "views" }, /mode=views supports only protocols with certificates/],
    ["fewer than 2f+1 replicas for Raft", { protocol: "raft", f: 2, replicas: 4 }, />= 2f\+1 = 5/],
  ] as const)
    it(`rejects ${name}`, () => {
      expect(() => drawPlan(1, pins)).to.throw(RangeError, error);
    });

  it("in twins mode, uses the seed to select a Twins scenario", () => {
    expect(drawPlan(7, { mode: "twins", rounds: 1 })).to.deep.equal({ ...twinsPlan(6, 1), seed: 7 });
    expect(() => drawPlan(twinsScenarios(1) + 1, { mode: "twins", rounds: 1 })).to.throw(RangeError, /numbers 0 to 63, got 64/);
  });

  it("in views mode, chooses for each view what gets lost, unless the user decides about that", () => {
    const losing = (plan: Plan) => plan.actions.filter((action) => action.kind === "lose" && action.view !== undefined).length;
    // In a few long runs, nothing gets lost.
    const short = many(10, { mode: "views", protocol: "tendermint" }).filter(({ heal }) => heal.at < 10_000);
    expect(short.length).to.be.greaterThan(5);
    for (const plan of short) expect(losing(plan)).to.be.greaterThan(10);
    const drawn = many(20, { protocol: "tendermint" }).filter((plan) => losing(plan) > 0);
    expect(drawn.length).to.be.within(3, 17);
    const calmer = many(10, { mode: "views", protocol: "hotstuff", f: 1, liars: 3, crashes: 0 });
    expect(calmer.filter((plan) => losing(plan) > 0 || kinds(plan).has("crash"))).to.deep.equal([]);
    expect(many(20, { protocol: "tendermint", cuts: 0 }).filter((plan) => losing(plan) > 0)).to.deep.equal([]);
  });

  it("in fuzz mode, makes f replicas mutate their messages", () => {
    for (const mode of ["fuzz-small", "fuzz-any"] as const)
      for (const plan of many(20, { mode })) {
        expect(plan.liars.map(({ behaviour }) => behaviour)).to.deep.equal(Array.from({ length: plan.faults }, () => mode));
        for (const kind of ["crash", "wipe", "slow"] as const) expect(kinds(plan).has(kind)).to.equal(false);
      }
  });

  it("wipes the disks of two different replicas if the `wipes` option is 2", () => {
    for (const plan of many(20, { f: 2, liars: 0, wipes: 2 })) expect(wipedIn(plan).size).to.equal(2);
  });

  it("lets replicas start late or without their files, and all of them lose power, if the `mishaps` option is not 0", () => {
    const plans = many(40, { mishaps: 3 }).filter(({ heal }) => heal.core.length > 0);
    for (const kind of ["install", "mislay", "power-cut"] as const)
      expect(plans.filter((plan) => kinds(plan).has(kind)).length, kind).to.be.greaterThan(5);
    for (const plan of plans) {
      expect(plan.heal.trials?.at(-1)).to.deep.equal({ kind: "blackout" });
      expect(plan.liars.length + wipedIn(plan).size).to.be.at.most(plan.faults);
    }
  });

  it("requires no progress from a cluster with more than f liars", () => {
    expect(drawPlan(1, { f: 1, liars: 2 }).heal.core).to.deep.equal([]);
  });
});
