import { gridRows, rangeOf, type SlotPhase, selectableRange } from "@bft/cluster/model/slots";
import type { SlotStatus } from "@bft/core";
import { expect } from "chai";
import { allUp, isDown, seen, slot, status } from "../../../cluster/test/support/fixtures.ts";
import { accountsAfter, lying } from "../account/examples.ts";

const half: Partial<SlotStatus> = { executed: false, committed: false, prepared: false, prepares: [0], commits: [] };

/** Returns the phase of one slot at each replica, as the grid shows it. */
function phasesOf(slots: readonly (Partial<SlotStatus> | null)[], lastExecuted = 0): readonly SlotPhase[] {
  const model = seen(
    allUp(1, (id, n) => {
      const own = slots[id] ?? null;
      return status(id, n, { machine: { lastExecuted, slots: own === null ? [] : [slot(1, n, own)] } });
    }),
  );
  return gridRows(model.replicas, { first: 1, last: 1 }, []).flat();
}

describe("the slot grid", () => {
  it("shows the progress of a slot at each replica", () => {
    const phases = phasesOf([{ executed: false }, { ...half, prepared: true }, half, null]);
    expect(phases).to.deep.equal(["committed", "prepared", "pre-prepared", "nothing"]);
  });

  it("shows a slot as executed even without reported votes", () => {
    expect(phasesOf([null, null, null, null], 1)).to.deep.equal(["executed", "executed", "executed", "executed"]);
  });

  it("takes the liars and their victims from the account of a number", () => {
    const { replicas } = seen(allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: 1 } })));
    const shown = (liar: number) =>
      gridRows(replicas, { first: 1, last: 1 }, accountsAfter([lying("equivocate", liar), "set x 1"])).flat();
    expect(shown(0)).to.deep.equal(["lied", "executed", "executed", "deceived"]);
    expect(shown(2)).to.deep.equal(["executed", "executed", "lied", "executed"]);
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
    expect(gridRows(model.replicas, { first: 4, last: 4 }, [])[2]).to.deep.equal(["nothing"]);
  });
});
