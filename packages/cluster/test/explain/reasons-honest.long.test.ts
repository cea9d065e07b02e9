import { PROTOCOL_NAMES } from "@bft/core/protocols";
import { drawPlan, simulate } from "@bft/sim";
import { expect } from "chai";
import { seeds } from "../../../../test/support/profile.ts";
import { wordsOfReason } from "../../src/explain/reasons.ts";

/** Crashes, lost disks, faulty links and view changes can happen, but nobody lies. */
const HONEST = { liars: 0, "lying-clients": 0 } as const;
const SEEDS = 2;

describe("the explanation of dropped messages", () => {
  for (const protocol of PROTOCOL_NAMES)
    it(`accuses no replica in ${SEEDS} runs of ${protocol} without liars`, () => {
      const seen = new Map<string, number>();
      for (const seed of seeds(SEEDS, SEEDS))
        simulate(drawPlan(seed, { ...HONEST, protocol }), (event) => {
          if (event.kind === "dropped") seen.set(event.reason, (seen.get(event.reason) ?? 0) + 1);
        });
      const kinds = [...seen.keys()].map((reason) => `${wordsOfReason(protocol, reason).kind} ${reason}`).sort();
      expect(kinds.filter((each) => each.startsWith("fault"))).to.deep.equal([]);
      for (const kind of ["repeat", "timing"]) expect(kinds.join("; "), "such reasons were given").to.contain(kind);
    });

  it("blames a replica that sends wrong batches", () => {
    const faults = new Set<string>();
    for (let seed = 1; seed <= 3; seed++)
      simulate(drawPlan(seed, { ...HONEST, liars: 1, behaviour: "wrong-batch" }), (event) => {
        if (event.kind === "dropped" && wordsOfReason("pbft", event.reason).kind === "fault") faults.add(event.reason);
      });
    expect([...faults]).to.include("batch-digest-mismatch");
  });
});
