import { programProtocol } from "@bft/sim/program";
import { expect } from "chai";
import { type Choice, ungraded } from "../src/grade.ts";

const ALL: Choice = { stage: null, test: null, world: null, seed: 7 };

/** The tests for a program that answers its first line in this way. */
function testsFor(name: string, answer: readonly object[]) {
  const start = () => ({ ask: () => JSON.stringify(answer), end() {} });
  return ungraded(ALL, "", programProtocol(name, start).core.toleratesLies);
}

describe("the tests of a program", () => {
  it("are all tests, but those with liars only if it tolerates lies", () => {
    const all = ungraded(ALL, "");
    expect(testsFor("student", [])).to.deep.equal(all);
    const some = testsFor("engine", [{ do: "declare", tolerates: "crashes" }]);
    expect(some).to.have.length.within(1, all.length - 1);
    expect(all).to.deep.include.members([...some]);
  });
});
