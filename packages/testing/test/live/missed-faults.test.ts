import type { NamedFault } from "@bft/basics/pass/faults";
import { unexcused, unmetIn } from "@bft/basics/pass/judge";
import { expect } from "chai";
import { requestedCounts } from "../../src/report/live-coverage.ts";

function shard(requested: NamedFault, faults: Record<string, number>, whyNot = {}) {
  const fault = requestedCounts([requested], { faults: { kill: 9, ...faults }, whyNot });
  return { subject: "protocol", counts: { decision: [{ seen: 1 }], fault } } as const;
}

describe("a fault that a flag has asked for", () => {
  it("prevents a pass if no shard has caused it", () => {
    const without = shard("app-lie", {}, { "app-lie": "it had no chance" });
    expect(unmetIn([without]).map(({ text }) => text)).to.deep.equal([
      "you asked for the fault app-lie, but it never happened: it had no chance",
    ]);
    expect(unmetIn([without, shard("app-lie", { "app-lie": 1 })])).to.deep.equal([]);
  });

  it("is excused by --no-fail-if-short only if it was not drawn, and is no lie", () => {
    const shards = [shard("pause", {}), shard("pause", {}, { pause: "refused" }), shard("app-lie", {})];
    expect(shards.map((each) => unexcused(unmetIn([each]), false).length)).to.deep.equal([0, 1, 1]);
  });
});
