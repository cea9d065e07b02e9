import { type LinkImpairment, SOUND } from "@bft/basics/faults";
import { refuse } from "@bft/basics/parsed";
import { expect } from "chai";
import { parseExperiment } from "../../src/perf/index.ts";
import { wire } from "./wire.ts";

/** Sends one message of each kind, and returns the kinds in the order of their arrival. */
function arrivalsWith(impairment: Partial<LinkImpairment>): readonly string[] {
  const { links, send, finish } = wire({});
  links.obey({ kind: "impair", from: [0], to: [1], impairment: { ...SOUND, ...impairment } });
  const arrived: string[] = [];
  for (const kind of ["prepare", "commit", "checkpoint"]) send(100, () => arrived.push(kind), kind);
  finish();
  return arrived;
}

describe("a link fault with --kind in an experiment", () => {
  it("drops only these kinds", () => {
    expect(arrivalsWith({ drop: 1, kind: "prepare,commit" })).to.deep.equal(["checkpoint"]);
  });

  it("delays only these kinds, which keep their order while the others overtake them", () => {
    const arrived = arrivalsWith({ delayMs: 50, jitterMs: 500, kind: "prepare,commit" });
    expect(arrived).to.deep.equal(["checkpoint", "prepare", "commit"]);
  });

  it("must name kinds that each protocol of the experiment has", () => {
    const faults = 'faults: { mute: ["link 0 1 --drop 1 --kind prepare,commit @1s"] }';
    const read = (protocols: string) =>
      parseExperiment(`name: x\nprotocols: [${protocols}]\nreplicas: [4]\nload: { rate: 5 }\n${faults}\n`, () =>
        refuse("no file"),
      );
    expect(read("pbft").ok).to.equal(true);
    expect(JSON.stringify(read("pbft, raft"))).to.contain("replicas of Raft send each other no");
  });
});
