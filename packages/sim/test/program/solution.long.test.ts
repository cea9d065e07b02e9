import { planOf, STAGES } from "@bft/grader";
import { judge } from "@bft/sim/program";
import { expect } from "chai";
import { scaled } from "../../../../test/support/profile.js";
import { PbftProgram, protocolOf } from "./support.js";

/** `bft grade --stage 8` has time for all of them. */
const RANDOM_WORLDS = scaled(1, 3);

/** Here, liars exchange requests in the messages. They don't find them in the bytes that the built-in PBFT sends. */
const EXCHANGES = /one thing here, another there/;

describe("the built-in PBFT as a program", () => {
  for (const [index, { title, tests }] of STAGES.entries())
    it(`passes stage ${index + 1}: ${title}`, () => {
      const protocol = protocolOf("pbft as a program", () => new PbftProgram());
      for (const test of tests) {
        let lies = 0;
        for (let world = 0; world < (test.isRandom ? RANDOM_WORLDS : scaled(1, test.worlds.length)); world++) {
          const { failure, wasLiedTo } = judge(protocol, planOf(protocol, test, world, 1), test);
          expect(failure?.what, `${test.title}, world ${world + 1}`).to.equal(undefined);
          lies += Number(wasLiedTo);
        }
        if (test.hasLiars && !EXCHANGES.test(test.title)) expect(lies, `worlds with a lie: ${test.title}`).to.be.above(0);
      }
    });

  it("the stages have 100 points in total", () => {
    const points = STAGES.flatMap(({ tests }) => tests.map((test) => test.points));
    expect(points.reduce((sum, each) => sum + each, 0)).to.equal(100);
  });
});
