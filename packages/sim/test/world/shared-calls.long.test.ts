import { isCrowdedOut, range } from "@bft/core";
import { expect } from "chai";
import { drawPlan } from "../../src/random-plans/draw.ts";
import { simulate } from "../../src/run/simulate.ts";

const LOAD = { calls: "shared", f: 1, requests: 40, bursts: 4, batch: 16, steps: 400_000, "lying-clients": 0 } as const;

describe("simulated calls that share requests", () => {
  for (const protocol of ["pbft", "raft"])
    it(`break no rule of ${protocol}, and replicas know which requests are shared`, () => {
      let crowdedOut = 0;
      for (const seed of range(6, 1)) {
        const marks = new Map<string, boolean | undefined>();
        const { violation } = simulate(drawPlan(seed, { ...LOAD, protocol }), (event) => {
          if (event.kind === "invoked") marks.set(`${event.client}/${event.timestamp}`, event.shared);
          if (event.kind === "fell-back")
            marks.set(`${event.client}/${event.timestamp}`, marks.get(`${event.client}/${event.from}`));
          for (const { client, timestamp, shared, results } of event.kind === "executed" ? event.requests : []) {
            expect(shared, `seed ${seed}, request ${client}/${timestamp}`).to.equal(marks.get(`${client}/${timestamp}`));
            if (shared) crowdedOut += results.filter(isCrowdedOut).length;
          }
        });
        expect(violation, `seed ${seed}`).to.equal(null);
      }
      expect(crowdedOut).to.be.above(0);
    });
});
