import { expect } from "chai";
import { FAULT_SIGNS } from "../../src/pass/faults.ts";
import { exitCodeFrom, type StoredObserved, unexcused, unmetIn } from "../../src/pass/judge.ts";
import { type Count, REQUIREMENTS, SUBJECTS, type Subject } from "../../src/pass/requirements.ts";

const SEEN = [{ seen: 1, of: 1 }];
const MISSED = [{ seen: 0, of: 1 }];

function observed(subject: Subject, changes: Record<string, readonly Count[] | undefined> = {}): StoredObserved {
  return { subject, counts: { ...Object.fromEntries(SUBJECTS[subject].requires.map((name) => [name, SEEN])), ...changes } };
}
const missingIn = (...args: Parameters<typeof unmetIn>) => unmetIn(...args).map(({ requirement }) => requirement);

describe("the table of what a pass needs", () => {
  it("has no row that no subject requires", () => {
    const required = new Set(Object.values(SUBJECTS).flatMap(({ requires }) => requires));
    expect([...required]).to.have.members(Object.keys(REQUIREMENTS));
  });

  for (const [subject, { requires }] of Object.entries(SUBJECTS) as [Subject, (typeof SUBJECTS)[Subject]][])
    it(`lets "${subject}" pass only with a count for each of its requirements`, () => {
      expect(missingIn([observed(subject)])).to.deep.equal([]);
      for (const requirement of requires)
        for (const counts of [MISSED, undefined])
          expect(missingIn([observed(subject, { [requirement]: counts })])).to.deep.equal([requirement]);
    });

  it("names each fault that was asked for in vain, beside one that has happened", () => {
    for (const name of Object.keys(FAULT_SIGNS)) {
      const fault = [
        { name: "another", seen: 9 },
        { name, seen: 0 },
      ];
      const unmet = unmetIn([observed("seeds", { fault })]);
      expect(unmet.map(({ text }) => text)).to.deep.equal([`you asked for the fault ${name}, but it never happened`]);
      expect(exitCodeFrom({ hasFailed: false }, unmet)).to.equal(2);
    }
  });

  it("adds up the counts of shards before it asks for half of the occasions", () => {
    const shard = (seen: number, of: number) => observed("application", { chains: [{ seen, of }] });
    expect(missingIn([shard(0, 3), shard(4, 5)])).to.deep.equal([]);
    expect(missingIn([shard(0, 3), shard(3, 4)])).to.deep.equal(["chains"]);
  });

  it("leaves to the merge what another shard could still see, but not an error", () => {
    expect(missingIn([observed("application", { load: MISSED, fault: MISSED })], "part")).to.deep.equal([]);
    expect(missingIn([observed("test", { parts: MISSED })], "part")).to.deep.equal(["parts"]);
  });

  it("excuses only what has lacked time in each shard", () => {
    const shard = (lacksTime: boolean) =>
      observed("protocol", { fault: [{ name: "pause", seen: 0, why: "because", lacksTime }] });
    expect(unexcused(unmetIn([shard(true), shard(true)]), false)).to.have.length(0);
    expect(unexcused(unmetIn([shard(true), shard(false)]), false)).to.have.length(1);
  });
});
