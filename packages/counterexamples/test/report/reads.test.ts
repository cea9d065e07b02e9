import { simulate } from "@bft/sim";
import { expect } from "chai";
import { planFor } from "../../../search/src/driver/plan.ts";
import { ask, at, cutClient, HEAL_LINKS } from "../../../sim/src/plan/actions.ts";
import { explainPlan } from "../../src/index.ts";

describe("the story of a stall", () => {
  it("doesn't name a read that got its answer after it fell back to ordering", () => {
    const calm = planFor({ f: 1, protocol: "pbft" }, []);
    const read = { kind: "submit", client: 0, operations: ["get x"], readOnly: true } as const;
    const tooMany = [2, 3].map((replica) => ({ kind: "wipe", replica }) as const);
    const plan = {
      ...calm,
      network: { ...calm.network, drop: 0 },
      settings: { ...calm.settings, reads: "fast", clientRetryMs: 100 },
      actions: [
        ...at(0, ask(0, "set x 1")),
        ...at(500, cutClient(0, 2, 3)),
        ...at(501, read),
        ...at(2_000, HEAL_LINKS),
        ...at(4_000, tooMany),
      ],
      heal: { at: 5_000, core: [0, 1, 2, 3], withinMs: 1_000 },
    } as const;
    const kinds = new Set<string>();
    simulate(plan, ({ kind }) => kinds.add(kind));
    expect([...kinds]).to.include.members(["fell-back", "answered"]);
    expect(explainPlan(plan)?.headline).to.match(/"set healed\d yes" has no answer/);
  });
});
