import { addSimProtocol, type Line, ProgramError, programProtocol } from "@bft/sim/program";
import { expect } from "chai";
import { ungraded } from "../src/grade.ts";
import { doesNothing, STAGES_PLAYED } from "../src/idle.ts";

const FAILED = ungraded({ stage: null, test: null, world: null, seed: 1 }, "").filter(({ stage }) => stage <= STAGES_PLAYED);
const TIMER = { do: "timer", name: "view", ms: 500 };

type Init = Extract<Line, { type: "init" }>;

function protocolFor(name: string, react: (line: Line, init: Init) => object | false) {
  const protocol = programProtocol(name, () => {
    let init: Init;
    function ask(text: string): string {
      const line: Line = JSON.parse(text);
      if (line.type === "init") init = line;
      return JSON.stringify([react(line, init) || []].flat());
    }
    return { ask, end() {} };
  });
  addSimProtocol(protocol);
  return protocol;
}

describe("the later stages", () => {
  it("are left out for a program that does nothing, unless a test has passed or has no result", () => {
    const protocol = protocolFor("idle", () => false);
    expect(doesNothing(protocol, FAILED)).to.equal(true);
    for (const failed of [null, { world: null, because: "", isUnfinished: true } as const]) {
      const results = FAILED.map((result, index) => (index === 1 ? { ...result, failed } : result));
      expect(doesNothing(protocol, results)).to.equal(false);
    }
  });

  const ACTIVE: Readonly<Record<string, Parameters<typeof protocolFor>[1]>> = {
    "acts only in a cluster of seven": ({ type }, { n }) => type === "request" && n === 7 && TIMER,
    "acts only as the last backup": ({ type }, { n, id }) => type === "request" && n === 4 && id === 3 && TIMER,
    "crashes as the first primary"({ type }, { id }) {
      if (type === "request" && id === 0) throw new ProgramError("ended instead of answering");
      return false;
    },
  };
  for (const [name, react] of Object.entries(ACTIVE))
    it(`are played for a program that ${name}, because it might earn points in them`, () => {
      expect(doesNothing(protocolFor(name, react), FAILED)).to.equal(false);
    });
});
