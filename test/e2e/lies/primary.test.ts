import { until } from "../../support/lab.ts";
import { LiarLab } from "./support/liar-lab.ts";
import { OCCASIONS } from "./support/occasions.ts";

/** Only these replicas lie, one at a time, so `bft check` can compare the other two. */
const LIARS = [0, 1];

describe("a lying primary in a real cluster", () => {
  let liars: LiarLab;

  before(async () => {
    liars = await LiarLab.open(1);
  });
  after(() => liars.close());

  for (const behaviour of OCCASIONS.primary) {
    it(`clients get correct answers while the primary lies (${behaviour})`, async () => {
      await liars.lieAsPrimary(behaviour, [await liars.primaryAmong(LIARS)]);
    });
  }

  for (const behaviour of OCCASIONS["next-primary"]) {
    it(`a view change succeeds even if the next primary lies (${behaviour})`, async () => {
      const before = await liars.primaryAmong(LIARS.map((id) => (id + 3) % 4));
      const liar = (before + 1) % 4;
      await liars.lie(behaviour, [liar], async (hasLied) => {
        await until("the liar has lied", async () => {
          await liars.workPastCheckpoint();
          await liars.depose(await liars.primary(), async (primary) => primary !== liar && hasLied());
          return hasLied();
        });
      });
    });
  }

  it("all replicas have the same state after primaries have lied", () => liars.expectAllWell());
});
