import { expect } from "chai";
import { type Fault, KINDS, planOf } from "./plan.ts";

const COUNT = 200;

function taken(faults: Iterator<Fault, never>): readonly Fault[] {
  return Array.from({ length: COUNT }, () => faults.next().value);
}

describe("the fault plan of the soak test", () => {
  it("is reproducible from its seed", () => {
    const drawn = (seed: number) => taken(planOf(seed, "pbft", []).late);
    expect(drawn(1)).to.deep.equal(drawn(1));
    expect(drawn(1)).not.to.deep.equal(drawn(2));
  });

  it("begins with one fault of each kind", () => {
    const kinds = taken(planOf(1, "pbft", []).early).map(({ kind }) => kind);
    expect(kinds.slice(0, KINDS.length)).to.have.members(KINDS);
  });

  it("keeps all other faults the same if one kind of fault is left out", () => {
    const all = taken(planOf(1, "raft", []).late).filter(({ kind }) => kind !== "kill");
    expect(taken(planOf(1, "raft", ["kill"]).late).slice(0, all.length)).to.deep.equal(all);
  });

  it("after the first quarter of the test, never stops or restarts one chosen replica", () => {
    const { longLived, late } = planOf(1, "pbft", []);
    const ended = taken(late).flatMap(({ begin, end }) =>
      [...begin, ...end].flatMap((step) => {
        if (step.kind === "damage") return step.replica;
        return step.kind === "bft" && ["kill", "restart", "down"].includes(step.args[0] ?? "")
          ? Number(step.args[1] ?? longLived)
          : [];
      }),
    );
    expect(new Set(ended)).to.have.property("size", 3);
    expect(ended).not.to.include(longLived);
  });
});
