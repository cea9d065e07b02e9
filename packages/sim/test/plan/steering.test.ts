import { drawPlan, Steering } from "@bft/sim";
import { expect } from "chai";
import { lyingReplicas } from "../../src/plan/plan.ts";

describe("a steered hunt", () => {
  /** For each seed up to `count`, returns the earlier seed that it copies, or null. Only seed 5 reaches a rare situation. */
  function choices(count: number, steers: boolean): (number | null)[] {
    const steering = new Steering(1, steers);
    return Array.from({ length: count }, (_, index) => {
      const seed = index + 1;
      const like = steering.choose(seed);
      steering.learn(seed, seed === 5 ? ["common", "rare"] : ["common"]);
      return like;
    });
  }

  it("bases about half of its plans on seeds that reached rare situations", () => {
    const all = choices(1064, true);
    expect(all.slice(0, 64)).to.deep.equal(Array(64).fill(null));
    const later = all.slice(64);
    expect(later.filter((like) => like === null).length).to.be.within(400, 600);
    expect(later.filter((like) => like === 5).length).to.be.within(400, 600);
    expect(choices(1064, false)).to.deep.equal(Array(1064).fill(null));
  });

  it("can choose a plan without waiting for the previous 64 seeds", () => {
    const steering = new Steering(10, true);
    expect([10, 73, 74, 138].map((seed) => steering.needs(seed))).to.deep.equal([-54, -54, 10, 74]);
  });

  it("gives a derived plan the original cluster but different actions", () => {
    for (let like = 1; like <= 200; like++) {
      const [one, other] = [drawPlan(like, {}), drawPlan(like + 1_000, { like })];
      expect(other.seed).to.equal(like + 1_000);
      expect([other.protocol, other.faults, other.replicas, other.clients]).to.deep.equal([
        one.protocol,
        one.faults,
        one.replicas,
        one.clients,
      ]);
      expect(lyingReplicas(other).length).to.equal(lyingReplicas(one).length);
      expect(other.liars[0]?.behaviour).to.equal(one.liars[0]?.behaviour);
      expect(other.actions).to.not.deep.equal(one.actions);
    }
    expect(drawPlan(7, { like: 3, f: 2 }).faults, "pinned options take precedence").to.equal(2);
  });
});
