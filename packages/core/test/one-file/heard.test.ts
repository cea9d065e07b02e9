import { Random } from "@bft/basics/random";
import { range } from "@bft/core";
import { expect } from "chai";
import type { Replica } from "../../src/runtime/one-file/interface.ts";
import { replicaWith } from "../support/hosted.ts";

describe("heard()", () => {
  it("gives each sender's latest fitting message, also when many views have failed at one height", () => {
    const { hosted, replicas } = replicaWith(() => ({ advance() {} }));
    const replica = replicas.at(-1) as Replica;
    const random = new Random(1);
    const latest = new Map<string, unknown>();
    for (const step of range(900)) {
      const [from, kind, view] = [random.below(3), random.pick(["a", "b"]), step >> 3];
      hosted.hear([from, { kind, seq: 1, view, step }]);
      for (const fields of [{ seq: 1 }, { seq: 1, kind }, { seq: 1, view }, { seq: 1, view, kind }]) {
        const keyOf = (sender: number) => JSON.stringify([sender, fields]);
        latest.set(keyOf(from), step);
        // The second search can be answered from the first one, which the rules might have changed.
        (replica.heard(fields) as Map<number, unknown>).clear();
        const steps = range(3).map((sender) => replica.heard(fields).get(sender)?.["step"]);
        expect(steps).to.deep.equal(range(3).map((sender) => latest.get(keyOf(sender))));
      }
    }
  });
});
