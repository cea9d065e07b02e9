import { ONLY_NEEDS_NODES } from "@bft/basics/faults";
import { protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { whyNever } from "../../src/loop/choices.ts";
import { FAULT_NAMES } from "../../src/loop/rates.ts";

describe("a fault that a test cannot draw", () => {
  it("is explained without the flag --only of bft kill", () => {
    const choices = { system: protocolNamed("pbft").quorums(4, 1), faults: FAULT_NAMES, lies: [], upgrade: {} };
    const why = whyNever("kill-app", choices, { whyNot: () => ONLY_NEEDS_NODES });
    expect(why).to.equal("it needs nodes whose application is a program of its own (--node)");
  });
});
