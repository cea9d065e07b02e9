import { distinct, range, stakeOf } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { type Choices, drawPlan, LASTING } from "../../src/loop/draw.ts";
import { drawLongPlan, livesOn } from "../../src/loop/lifetime.ts";
import { FAULT_NAMES } from "../../src/loop/rates.ts";
import { sizeOf, smallerPlans } from "../../src/loop/shrink.ts";
import {
  after,
  fitted,
  isCondition,
  type Move,
  NOTHING,
  namesOf,
  type Plan,
  repairsOf,
  type Step,
} from "../../src/loop/steps.ts";

const pbft = protocolNamed("pbft");
const USUAL: Choices = { system: pbft.quorums(4, 1), faults: FAULT_NAMES, lies: ["silent"], upgrade: { app: "next" } };
const plansOf = (choices: Choices) => range(20).map((seed) => drawPlan(seed, choices));

/** Each step of the plan, with the faults that are in effect before it. */
function* walk({ episodes, loadSeed }: Plan, replicas = 4) {
  let now = NOTHING;
  const aimed = (step: Move[number]): Step => {
    if (isCondition(step)) return { kind: "wait", ms: 1 };
    if (step.kind === "any-lie") return { kind: "byzantine", replicas: [step.replica], behaviour: "tx-omit", seed: 0 };
    if (step.kind !== "aim") return step;
    return {
      kind: "kill",
      replicas: [step.replica],
      at: { kind: step.at, text: "x", skip: 0 },
      ...(step.only && { only: step.only }),
    };
  };
  function* play(move: Move) {
    for (const wanted of move)
      for (const step of fitted(aimed(wanted), now)) {
        const isFault = step.kind !== "wait" && step.kind !== "load" && step.kind !== "check";
        const names = isFault ? namesOf(step, now, replicas) : [];
        yield { step, now, names: wanted.kind === "blocks" ? ["outage" as const] : names };
        now = after(now, step);
      }
  }
  for (const { moves, stayDown } of episodes) {
    yield* play(moves.flat());
    yield* play(repairsOf(now, stayDown, loadSeed));
  }
}

describe("the plan of a run on real processes", () => {
  const namesIn = (choices: Choices) =>
    distinct(plansOf(choices).flatMap((plan) => [...walk(plan)].flatMap(({ names }) => names)));

  it("has each fault that is allowed, and no other", () => {
    expect(namesIn(USUAL)).to.have.members([...FAULT_NAMES]);
    expect(namesIn({ ...USUAL, faults: ["pause", "restart"] })).to.have.members(["pause", "restart"]);
  });

  for (const system of [USUAL.system, pbft.quorums(7, 2), { ...pbft.quorums(4, 1), faults: 3, stakes: [4, 3, 2, 1] }])
    it(`checks only under load, and with at most f = ${system.faults} down, wiped or lying, even after shrinking`, () => {
      let withDown = 0;
      for (const plan of plansOf({ ...USUAL, system }).flatMap((each) => [each, ...[...smallerPlans(each)].slice(0, 3)])) {
        const faulty: number[] = [];
        for (const { step, now, names } of walk(plan, system.replicas)) {
          if ("replicas" in step && names.some((name) => LASTING.includes(name))) faulty.push(...step.replicas);
          if (step.kind !== "check") continue;
          expect({ ...now, down: [] }).to.eql({ ...NOTHING, hasLoad: true });
          expect(stakeOf(system, new Set([...faulty, ...now.down]))).to.be.at.most(system.faults);
          withDown += now.down.length;
        }
      }
      expect(withDown).to.be.above(0);
    });

  it("keeps lasting faults within f, and leaves c further replicas down", () => {
    const system = { ...pbft.quorums(6, 1), crashes: 1 };
    const counts = plansOf({ ...USUAL, system }).flatMap((plan) => {
      const steps = [...walk(plan, system.replicas)];
      const lasting = new Set<number>();
      return steps.flatMap(({ step, now, names }) => {
        if ("replicas" in step && names.some((name) => LASTING.includes(name))) for (const id of step.replicas) lasting.add(id);
        expect(lasting.size).to.be.at.most(1);
        return step.kind === "check" ? new Set([...lasting, ...now.down]).size : [];
      });
    });
    expect(Math.max(...counts)).to.equal(2);
  });

  it("lives on in every second job and shard, and after the first quarter of the budget", () => {
    const first = { job: 0, shard: 1, spent: 0 };
    const changes = [{}, { spent: 0.2 }, { job: 2 }, { job: 1 }, { shard: 2 }, { spent: 0.3 }];
    expect(changes.map((change) => livesOn({ ...first, ...change }))).to.eql([false, false, false, true, true, true]);
  });

  it("has no lie in a long life, unless that is the only fault", () => {
    const namesWith = (faults: Choices["faults"]) =>
      distinct([...walk(drawLongPlan(1, { ...USUAL, faults }))].flatMap(({ names }) => names));
    expect(namesWith(["pause", "lie"])).to.eql(["pause"]);
    expect(namesWith(["lie"])).to.eql(["lie"]);
  });

  it("lets the power fail only after an answer that the tracked replicas have given", () => {
    const moves = drawPlan(1, { ...USUAL, faults: ["power-failure"] }).episodes.flatMap((episode) => episode.moves);
    const kinds = moves.map((move) => move.map(({ kind }) => kind).join(" ")).filter((each) => each.includes("kill"));
    expect(distinct(kinds)).to.eql(["restart joined served wait kill restart wait"]);
  });

  it("first tries a power failure alone, although other faults came later", () => {
    const [power, later] = [[{ kind: "kill", replicas: [1], powerFailure: true }], [{ kind: "restart", replicas: [1] }]] as const;
    const [first, second] = smallerPlans({ loadSeed: 1, episodes: [{ moves: [later, power, later], stayDown: [] }] }, [1]);
    expect([first, second].map((plan) => plan?.episodes[0]?.moves)).to.eql([[power], [later]]);
  });

  it("shrinks to the two faults that a finding needs", () => {
    let plan = drawPlan(1, USUAL);
    const movesOf = ({ episodes }: Plan) => episodes.flatMap(({ moves }) => moves);
    const needed = movesOf(plan).filter((_, index) => index === 1 || index === 5);
    const shows = (each: Plan) => needed.every((move) => movesOf(each).includes(move));
    for (const _ of range(sizeOf(plan))) plan = [...smallerPlans(plan)].find(shows) ?? plan;
    expect([sizeOf(plan), movesOf(plan)]).to.eql([2, needed]);
  });
});
