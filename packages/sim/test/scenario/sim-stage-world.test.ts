import type { UntimedEvent } from "@bft/core";
import { expect } from "chai";
import { quietPlan } from "../../src/plan/plan.ts";
import { World } from "../../src/world/world.ts";

describe("a simulated world that runs step by step", () => {
  it("drops a liar's unreadable messages", () => {
    const plan = quietPlan({ protocol: "pbft", faults: 1, service: "kv", seed: 1 });
    const refused: string[] = [];
    const tell = (event: UntimedEvent) => {
      if (event.kind === "lost") refused.push(event.from);
    };
    const world = new World(plan, tell, true);
    const submit = () => world.carryOut({ kind: "submit", client: 0, operations: ["set x 1"], readOnly: false });
    world.begin();
    submit();
    world.scheduler.runTo(1_000);
    expect(world.clients[0]?.answered).to.equal(1);
    expect(refused).to.deep.equal([]);
    world.carryOut({ kind: "behave", replica: 2, behaviour: "edge-values", accomplices: [2] });
    for (let more = 0; more < 20; more++) submit();
    world.scheduler.runTo(30_000);
    expect(world.replicas[2]?.lies).to.be.above(0);
    expect(new Set(refused), "bytes that nobody can read").to.deep.equal(new Set(["replica 2"]));
    expect(world.clients[0]?.answered).to.equal(21);
    expect(world.scheduler.now, "time goes as far as it was asked to").to.equal(30_000);
  });
});
