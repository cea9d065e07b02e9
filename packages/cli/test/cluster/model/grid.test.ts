import type { SlotStatus } from "@bft/core";
import { expect } from "chai";
import { gridRows, rangeOf, type SlotPhase, selectableRange } from "../../../src/cluster/model/slots.js";
import { allUp, isDown, reported, type StatusOther, seen, slot, status } from "../../support/fixtures.js";

const half: Partial<SlotStatus> = { executed: false, committed: false, prepared: false, prepares: [0], commits: [] };

/** Returns the phase of one slot at each replica, as the grid shows it. */
function phasesOf(slots: readonly (Partial<SlotStatus> | null)[], lastExecuted = 0): readonly SlotPhase[] {
  const model = seen(
    allUp(1, (id, n) => {
      const own = slots[id] ?? null;
      return status(id, n, { machine: { lastExecuted, slots: own === null ? [] : [slot(1, n, own)] } });
    }),
  );
  return gridRows(model.replicas, { first: 1, last: 1 }).flat();
}

describe("the slot grid", () => {
  it("shows the progress of a slot at each replica", () => {
    const phases = phasesOf([{ executed: false }, { ...half, prepared: true }, half, null]);
    expect(phases).to.deep.equal(["committed", "prepared", "pre-prepared", "nothing"]);
  });

  it("shows a slot as executed even without reported votes", () => {
    expect(phasesOf([null, null, null, null], 1)).to.deep.equal(["executed", "executed", "executed", "executed"]);
  });

  it("distinguishes a deceived replica from the primary that lied to it", () => {
    const other = { ...half, digest: "ff" };
    expect(phasesOf([half, half, other, half])).to.deep.equal(["lied", "pre-prepared", "deceived", "pre-prepared"]);
    expect(phasesOf([{ executed: false }, other, other, other])).to.deep.equal(["lied", "deceived", "deceived", "deceived"]);
  });

  describe("if a backup voted for another batch than most", () => {
    /** Only replica 0's report names replica 3, as if replica 3 had not kept the batch. */
    const accused = (of: (id: number) => StatusOther) =>
      allUp(1, (id, n) =>
        status(id, n, { machine: { slots: [slot(1, n, { ...half, contrary: id === 0 ? [3] : [] })] }, ...of(id) }),
      );
    const shown = (actions: Parameters<typeof seen>[0]) => {
      const phases = gridRows(seen(actions).replicas, { first: 1, last: 1 }).flat();
      return [phases[0], phases[3]];
    };

    it("marks it as a liar if it has told lies, even if it is honest again or has restarted", () => {
      const lying = accused((id) => (id === 3 ? { behaviour: "wrong-digest", liesTold: 1 } : {}));
      expect(shown(lying), "while it lies").to.deep.equal(["pre-prepared", "lied"]);
      expect(shown(accused((id) => (id === 3 ? { liesTold: 1 } : {}))), "honest again").to.deep.equal(["pre-prepared", "lied"]);
      const restarted = reported(status(3, 4, { pid: 2003 }));
      expect(shown([...lying, isDown(3), restarted]), "restarted").to.deep.equal(["pre-prepared", "lied"]);
    });

    it("marks the primary as the liar if the backup has not lied before", () => {
      const about = (id: number) => (id === 3 ? { behaviour: "silent", liesTold: 0 } : {});
      expect(shown(accused(about))).to.deep.equal(["lied", "deceived"]);
    });

    it("marks the primary as the liar if there is proof only against the primary", () => {
      const both = (id: number) => ({ liesTold: id === 0 || id === 3 ? 1 : 0, convicted: id === 1 ? [0] : [] });
      expect(shown(accused(both))).to.deep.equal(["lied", "deceived"]);
      expect(shown(accused((id) => ({ ...both(id), convicted: id === 1 ? [0, 3] : [] })))).to.deep.equal([
        "pre-prepared",
        "lied",
      ]);
    });

    it("marks the primary as the liar if the backup still has the other batch, even if it lies now", () => {
      const other = (id: number) =>
        id === 3 ? { liesTold: 5, behaviour: "silent", machine: { slots: [slot(1, 4, { ...half, digest: "ff" })] } } : {};
      expect(shown(accused(other))).to.deep.equal(["lied", "deceived"]);
    });
  });

  it("ignores a replica's accusations against others if that replica has the wrong batch", () => {
    expect(phasesOf([{ ...half, contrary: [3] }, half, half, null])[3]).to.equal("deceived");
    expect(phasesOf([half, half, half, { ...half, digest: "ff", contrary: [0, 1, 2] }])).to.deep.equal([
      "lied",
      "pre-prepared",
      "pre-prepared",
      "deceived",
    ]);
  });

  it("does not compare batches from different views", () => {
    expect(phasesOf([{ view: 1, executed: false }, { ...half, digest: "ff" }, null, null])).to.not.include.members([
      "lied",
      "deceived",
    ]);
  });

  it("limits how far back the user can scroll", () => {
    const at = (tops: readonly number[]) =>
      seen(allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: tops[id] ?? 0 } }))).replicas;
    expect(selectableRange(at([0, 0, 0, 0]), 3, 60)).to.equal(null);
    expect(selectableRange(at([7, 7, 7, 7]), 3, 60)).to.deep.equal({ first: 1, last: 7 });
    expect(selectableRange(at([1000, 999, 999, 1]), 3, 60)).to.deep.equal({ first: 745, last: 1000 });
    expect(selectableRange(at([5, 0, 0, 0]), 3, 60)?.last).to.equal(5);
  });

  it("does not follow a single replica that is far ahead", () => {
    const replicas = seen(allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: id === 2 ? 1500 : 1000 } }))).replicas;
    expect(selectableRange(replicas, 3, 60)?.last).to.equal(1015);
  });

  it("shows the newest slots, unless the cursor is on an older slot", () => {
    const reach = { first: 1, last: 100 };
    expect(rangeOf(reach, 40, null)).to.deep.equal({ first: 61, last: 100 });
    expect(rangeOf(reach, 40, 90)).to.deep.equal({ first: 61, last: 100 });
    expect(rangeOf(reach, 40, 10)).to.deep.equal({ first: 10, last: 49 });
    expect(rangeOf({ first: 1, last: 3 }, 40, null)).to.deep.equal({ first: 1, last: 3 });
  });

  it("forgets the reports of a stopped replica", () => {
    const model = seen([...allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: 4 } })), isDown(2)]);
    expect(gridRows(model.replicas, { first: 4, last: 4 })[2]).to.deep.equal(["nothing"]);
  });
});
