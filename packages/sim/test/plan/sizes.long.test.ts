import { range } from "@bft/core";
import { ALL_PROTOCOL_NAMES, protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { seeds } from "../../../../test/support/profile.ts";
import { drawPlan } from "../../src/random-plans/draw.ts";
import { simulate } from "../../src/run/simulate.ts";

// test/regression/mutants/catalogue/shared/sizes.ts shows that such runs catch a quorum that hasn't grown.
describe("clusters with more replicas than f needs", () => {
  for (const protocol of ALL_PROTOCOL_NAMES) {
    const { replicasFor, toleratesLies } = protocolNamed(protocol);
    const spares = toleratesLies ? [1, 2] : [1];

    it(`are among the first random plans of ${protocol}`, () => {
      const drawn = range(100, 1).map((seed) => drawPlan(seed, { protocol }));
      expect(drawn.map(({ replicas, faults }) => replicas - replicasFor(faults))).to.include.members(spares);
    });

    for (const replicas of spares.map((spare) => replicasFor(1) + spare))
      it(`keep the guarantees of ${protocol} with ${replicas} replicas`, () => {
        for (const seed of seeds(1, 20)) {
          const command = `bft sim replay --protocol ${protocol} --f 1 --set replicas=${replicas} --set size=small --seed ${seed}`;
          expect(simulate(drawPlan(seed, { protocol, f: 1, replicas, size: "small" })).violation, command).to.equal(null);
        }
      });
  }
});
