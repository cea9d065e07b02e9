import { expect } from "chai";
import { until } from "../../support/lab.ts";
import { LiarLab } from "./support/liar-lab.ts";
import { OCCASIONS } from "./support/occasions.ts";

/** Only this replica ever lies, so `bft check` can judge the others. */
const LIAR = 2;

describe("a lying backup in a real cluster", () => {
  let liars: LiarLab;

  before(async () => {
    liars = await LiarLab.open(1);
  });
  after(() => liars.close());

  /** On a busy machine, the view can change without a reason, and then the liar can be the primary. */
  async function toBackup(): Promise<void> {
    await liars.primaryAmong(liars.replicas.filter((id) => id !== LIAR));
  }

  for (const behaviour of OCCASIONS.backup) {
    it(`clients get correct answers while a backup lies (${behaviour})`, async () => {
      await toBackup();
      await liars.lie(behaviour, [LIAR], liars.workUntil);
    });
  }

  for (const behaviour of OCCASIONS.restart) {
    it(`is honest again after a restart (${behaviour})`, async () => {
      await liars.beginToLie(behaviour, [LIAR], liars.workUntil);
      await liars.lab.restart(LIAR);
      await liars.work();
      await until("it has caught up", async () => {
        const executed = (await liars.statuses()).map(({ machine }) => machine.lastExecuted);
        return executed.every((each) => each >= Math.max(...executed));
      });
      expect((await liars.lab.status(LIAR)).behaviour, "a restarted replica is honest").to.equal(null);
    });
  }

  it("a correct replica finds evidence against a backup that sends conflicting votes", async () => {
    await toBackup();
    await liars.lie("double-vote", [LIAR], liars.workUntil);
    await until("a correct replica has the evidence", () => liars.lab.events(LIAR + 1).includes("evidence"));
  });

  for (const behaviour of OCCASIONS.source) {
    it(`cannot prevent a state transfer (${behaviour})`, async () => {
      const lagging = LIAR - 1;
      // A replica that has sent a state keeps the batches after it for a while. This one might still have them from the test before.
      await liars.lab.restart(LIAR);
      await liars.lie(behaviour, [LIAR], (hasLied) =>
        liars.missWindow(
          lagging,
          LIAR,
          async () => (await hasLied()) && (behaviour !== "wrong-chunks" || (await wrongNodes(lagging)) > 0),
        ),
      );
    });
  }

  /** Returns how many wrong nodes of the state tree a replica has received from the liar. */
  async function wrongNodes(lagging: number): Promise<number> {
    const reasons = await liars.against(lagging, LIAR);
    return (reasons["node-digest-mismatch"] ?? 0) + (reasons["node-malformed"] ?? 0);
  }

  it("all replicas have the same state after a backup has lied", () => liars.expectAllWell());
});
