import { planOf, STAGES } from "@bft/grader";
import { judge } from "@bft/sim/program";
import { expect } from "chai";
import { PbftProgram, protocolOf } from "./support.js";

/** `bft grade --stage 8` has time for all of them. */
const RANDOM_WORLDS = 3;

/** Of each test, the first, the middle and the last world. `ALL_WORLDS=1 npm test -- <this file>` tries all. */
const isChosen = (world: number, count: number) => "ALL_WORLDS" in process.env || [0, count >> 1, count - 1].includes(world);

/** Here, liars exchange requests in the messages. They don't find them in the bytes that the built-in PBFT sends. */
const EXCHANGES = /one thing here, another there/;

describe("the built-in PBFT as a program", () => {
  for (const [index, { title, tests }] of STAGES.entries())
    it(`passes stage ${index + 1}: ${title}`, () => {
      const protocol = protocolOf("pbft as a program", () => new PbftProgram());
      for (const test of tests) {
        let lies = 0;
        const count = test.isRandom ? RANDOM_WORLDS : test.worlds.length;
        const needsLie = test.hasLiars && !EXCHANGES.test(test.title);
        for (let world = 0; world < count; world++) {
          // Some lies never reach this program, so try further worlds until one has.
          if (!isChosen(world, count) && (lies > 0 || !needsLie)) continue;
          const { failure, wasLiedTo } = judge(protocol, planOf(protocol, test, world, 1), test);
          expect(failure?.what, `${test.title}, world ${world + 1}`).to.equal(undefined);
          lies += Number(wasLiedTo);
        }
        if (needsLie) expect(lies, `worlds with a lie: ${test.title}`).to.be.above(0);
      }
    });

  it("the stages have 100 points in total", () => {
    const points = STAGES.flatMap(({ tests }) => tests.map((test) => test.points));
    expect(points.reduce((sum, each) => sum + each, 0)).to.equal(100);
  });
});
