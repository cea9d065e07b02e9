import type { TraceEvent } from "@bft/core";
import { type Plan, simulate, twinsPlan, twinsScenarios } from "@bft/sim";
import { expect } from "chai";

/** The processes on the side of process 4 (the copy) in the first round of a plan, and those on the other side. */
function sides({ actions }: Plan): { readonly here: readonly number[]; readonly away: readonly number[] } {
  const cut = actions.find((action) => action.kind === "cut");
  return cut?.kind === "cut" && cut.at === 0 ? { here: cut.to, away: cut.from } : { here: [0, 1, 2, 3, 4], away: [] };
}

/** The scenarios with one round in which the twin and its copy are on different sides, each with another replica. */
function divided(): readonly Plan[] {
  return Array.from({ length: twinsScenarios(1) }, (_, index) => twinsPlan(index, 1)).filter((plan) => {
    const { here, away } = sides(plan);
    return away.includes(plan.twins[0] as number) && away.length > 1 && here.length > 1;
  });
}

/**
 * The replicas that got a message from `sender` while the network was cut. Messages from before the cut or after the heal do not
 * count.
 */
function receivedFrom(plan: Plan, sender: number, message = ""): readonly number[] {
  const receivers = new Set<number>();
  simulate(plan, (event) => {
    if (event.kind !== "delivered" || event.from !== `replica ${sender}` || !event.message.startsWith(message)) return;
    if (event.at <= plan.network.delayMsMax || event.at >= plan.heal.at) return;
    if (event.to.startsWith("replica ")) receivers.add(Number(event.to.slice("replica ".length)));
  });
  return [...receivers].sort();
}

/**
 * The same scenario, but with two twins: replicas 0 and 1, whose copies are processes 4 and 5. That is more than f = 1, so
 * progress is not guaranteed.
 */
function twoTwins(index: number, rounds: number): Plan {
  const plan = twinsPlan(index, rounds);
  const processes = [0, 1, 2, 3, 4, 5];
  const splits = Array.from({ length: rounds }, (_, round) => {
    const at = (round * plan.heal.at) / rounds;
    const choice = Math.floor((index * 7_919) / 32 ** round) % 32;
    const away = processes.filter((process) => ((choice >> process) & 1) === 1);
    const here = processes.filter((process) => !away.includes(process));
    return [
      { at, kind: "mend" } as const,
      { at, kind: "cut", from: away, to: here } as const,
      { at, kind: "cut", from: here, to: away } as const,
    ];
  });
  const submissions = plan.actions.filter(({ kind }) => kind === "submit");
  const actions = [...splits.flat(), ...submissions].sort((a, b) => a.at - b.at);
  return { ...plan, twins: [0, 1], actions, heal: { ...plan.heal, core: [] } };
}

describe("the systematic Twins scenarios", () => {
  for (const [rounds, total] of [
    [1, 64],
    [2, 1_024],
  ] as const)
    it(`cover ${total} different cases with ${rounds === 1 ? "one round" : `${rounds} rounds`}`, () => {
      expect(twinsScenarios(rounds)).to.equal(total);
      const plans = Array.from({ length: total }, (_, index) => twinsPlan(index, rounds));
      const different = new Set(plans.map(({ twins, actions }) => JSON.stringify([twins, actions])));
      expect(different.size).to.equal(total);
      for (let twin = 0; twin < 4; twin++)
        expect(
          plans.filter(({ twins }) => twins.length === 1 && twins[0] === twin),
          `twin ${twin}`,
        ).to.have.length(total / 4);
    });

  it("are always the same for the same index", () => {
    expect(twinsPlan(1_000, 3)).to.deep.equal(twinsPlan(1_000, 3));
  });

  for (const [what, index, rounds, message] of [
    ["a negative index", -1, 1, "with 1 rounds, the Twins scenarios have the numbers 0 to 63, got -1"],
    ["an index past the end", 1_024, 2, "with 2 rounds, the Twins scenarios have the numbers 0 to 1023, got 1024"],
    ["a fractional index", 1.5, 1, "with 1 rounds, the Twins scenarios have the numbers 0 to 63, got 1.5"],
  ] as const)
    it(`are not defined for ${what}`, () => {
      expect(() => twinsPlan(index, rounds)).to.throw(RangeError, message);
    });
});

describe("the two copies of a twinned replica", () => {
  it("run under the same replica number", () => {
    const started: number[] = [];
    const note = (event: TraceEvent) => event.kind === "started" && started.push(event.replica);
    const plan = twinsPlan(1, 1);
    simulate(plan, note);
    expect(started.sort()).to.deep.equal([0, 1, 2, 3, plan.twins[0] as number].sort());
  });

  it("can talk to different sides of a partition", () => {
    const plans = divided();
    expect(plans.length).to.be.greaterThan(8);
    for (const plan of plans) {
      const twin = plan.twins[0] as number;
      const others = [0, 1, 2, 3].filter((id) => id !== twin);
      expect(receivedFrom(plan, twin), `seed ${plan.seed}`).to.deep.equal(others);
      const { away } = sides(plan);
      const without = receivedFrom({ ...plan, twins: [], heal: { ...plan.heal, core: [0, 1, 2, 3] } }, twin);
      expect(without, "one replica is on one side only").to.deep.equal(others.filter((id) => away.includes(id)));
    }
  });

  it("can both act as the primary", () => {
    const plans = divided().filter(({ twins }) => twins[0] === 0);
    expect(plans.length).to.be.greaterThan(2);
    for (const plan of plans) expect(receivedFrom(plan, 0, "pre-prepare "), `seed ${plan.seed}`).to.deep.equal([1, 2, 3]);
  });
});

describe("the Twins scenarios", () => {
  it("cause no violation if one of four replicas has a twin", () => {
    let views = 0;
    for (let index = 0; index < 60; index++) {
      const { violation, stats } = simulate(twinsPlan(index, 3));
      expect(violation, `scenario ${index}`).to.equal(null);
      expect(stats.answered, `scenario ${index}`).to.be.at.least(12);
      if (stats.view > 0) views += 1;
    }
    expect(views, "scenarios with view changes").to.be.greaterThan(10);
  });

  it("work for other protocols, in their smallest cluster, and one twin is enough to break Raft", () => {
    const { violation, plan, stats } = simulate(twinsPlan(1, 2, "tendermint"));
    expect([violation, plan.replicas, stats.answered > 0]).to.deep.equal([null, 4, true]);
    expect(twinsScenarios(2, "raft")).to.equal(3 * 8 * 8);
    expect([0, 1, 2, 3].map((index) => simulate(twinsPlan(index, 3, "raft")).violation?.checker)).to.include("agreement");
  });

  it("can break agreement if two of four replicas have twins", () => {
    let found: string | undefined;
    for (let index = 0; index < 400 && found === undefined; index++) {
      const { violation } = simulate(twoTwins(index, 3));
      if (violation?.checker === "agreement") found = violation.what;
    }
    expect(found).to.match(/meet only in the liars 0 and 1: 2 replicas lie, but f = 1/);
  });
});
