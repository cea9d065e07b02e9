import { ALL_PROTOCOL_NAMES, protocolNamed } from "@bft/core/protocols";
import { CHECKER_GROUPS } from "@bft/observe";
import { drawPlan, simulate } from "@bft/sim";
import { expect } from "chai";

/** The simulator lists a protocol's checkers when a plan leaves out an unknown one. */
function checkersOf(protocol: string): readonly string[] {
  try {
    simulate({ ...drawPlan(1, { protocol }), without: ["unknown"] });
    return [];
  } catch (error) {
    return /its checkers are: (.*)/.exec(String(error))?.[1]?.split(", ") ?? [];
  }
}

describe("the catalogue of checkers", () => {
  it("describes each checker of the built-in protocols with a log", () => {
    const described = Object.values(CHECKER_GROUPS).flatMap(Object.keys);
    for (const protocol of ALL_PROTOCOL_NAMES.filter((name) => protocolNamed(name).classic === undefined)) {
      const checkers = checkersOf(protocol).filter((name) => !name.startsWith("invariant:"));
      expect(checkers, protocol).to.include("agreement");
      expect(described, protocol).to.include.members(checkers);
    }
  });
});
