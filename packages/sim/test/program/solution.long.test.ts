import { planOf, STAGES } from "@bft/grader";
import { judge } from "@bft/sim/program";
import { expect } from "chai";
import { SEED, scaled } from "../../../../test/support/profile.ts";
import { PbftProgram, protocolOf } from "./support.ts";

/** `bft grade --stage 8` has time for all of them. */
const RANDOM_WORLDS = 3;
const ONE_WORLD_IS_ENOUGH = scaled(true, false);

/** Here, liars exchange requests in the messages. They don't find them in the bytes that the built-in PBFT sends. */
const EXCHANGES = /one thing here, another there/;

describe("the built-in PBFT as a program", () => {
  for (const [index, { title, tests }] of STAGES.entries())
    it(`passes stage ${index + 1}: ${title}`, () => {
      const protocol = protocolOf("pbft as a program", () => new PbftProgram());
      for (const test of tests) {
        const needsLie = test.hasLiars && !EXCHANGES.test(test.title);
        let lies = 0;
        for (let world = 0; world < (test.isRandom ? RANDOM_WORLDS : test.worlds.length); world++) {
          const { failure, wasLiedTo } = judge(planOf(protocol, test, world, SEED), test);
          expect(failure?.what, `${test.title}, world ${world + 1}`).to.equal(undefined);
          lies += Number(wasLiedTo);
          if (ONE_WORLD_IS_ENOUGH && (wasLiedTo || !needsLie)) break;
        }
        if (needsLie) expect(lies, `worlds with a lie: ${test.title}`).to.be.above(0);
      }
    });

  it("the stages have 100 points in total", () => {
    const points = STAGES.flatMap(({ tests }) => tests.map((test) => test.points));
    expect(points.reduce((sum, each) => sum + each, 0)).to.equal(100);
  });
});
