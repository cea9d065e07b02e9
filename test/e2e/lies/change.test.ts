import { until } from "../../support/lab.ts";
import { LiarLab } from "./support/liar-lab.ts";
import { OCCASIONS } from "./support/occasions.ts";

describe("lies while the members of a real cluster change", () => {
  let liars: LiarLab;

  before(async () => {
    liars = await LiarLab.open(1);
  });
  after(() => liars.close());

  for (const behaviour of OCCASIONS.change)
    it(`cause no wrong answer (${behaviour})`, () =>
      liars.lie(behaviour, [3], async (hasLied) => {
        await liars.work();
        await liars.lab.ok("replace", "2");
        await until("the liar has lied", async () => {
          await liars.work();
          return hasLied();
        });
      }));

  it("leave all replicas with the same state", () => liars.expectAllWell());
});
