import { expect } from "chai";
import { decide } from "../../src/runtime/start-up/superblock.ts";
import { type Deciding, explore, HISTORIES } from "./place.ts";

describe("what a replica is, whatever happens to its folder", () => {
  for (const isSpread of [false, true])
    for (const history of HISTORIES)
      it(`never votes twice ${isSpread ? "on several machines" : "on one machine"}, as ${history.map((key) => key ?? "no member").join(", then ")}`, () => {
        const { problem, roles, states } = explore(isSpread, history);
        expect(problem).to.equal(null);
        expect(states).to.be.greaterThan(100);
        expect([...roles]).to.include("member");
      });

  /** Each breaks one part of the decision, as earlier releases did. */
  const FAULTS: Readonly<Record<string, Deciding>> = {
    "the record names a log before it exists": (found, isNew) => {
      const decision = decide(found, isNew);
      const isRecord = ({ kind }: { readonly kind: string }) => kind === "write-record";
      const { changes } = decision;
      return { ...decision, changes: [...changes.filter(isRecord), ...changes.filter((change) => !isRecord(change))] };
    },
    "a lost log counts as a new one": (found, isNew) => {
      const decision = decide(found, isNew);
      if (decision.role !== "member" || found.record === null) return decision;
      const whole = { ...decision.record, logs: decision.record.logs.map((log) => ({ ...log, lost: false })) };
      const changes = decision.changes.map((change) => (change.kind === "write-record" ? { ...change, record: whole } : change));
      return { ...decision, record: whole, changes };
    },
    "the others forget of whom they have heard": (found, isNew) => decide(found, isNew === null ? null : true),
    "a key that a command has left makes a member wait": (found, isNew) =>
      found.keys.includes("B") && found.cluster.key === "A" ? { role: "waits", changes: [] } : decide(found, isNew),
    "names are not synced": (found, isNew) => {
      const decision = decide(found, isNew);
      return { ...decision, changes: decision.changes.filter(({ kind }) => kind !== "sync") };
    },
  };
  for (const [fault, deciding] of Object.entries(FAULTS))
    it(`this exploration finds out if ${fault}`, () => {
      const problems = [false, true].flatMap((isSpread) =>
        HISTORIES.map((history) => explore(isSpread, history, deciding).problem),
      );
      expect(problems.filter((problem) => problem !== null)).to.not.deep.equal([]);
    });
});
