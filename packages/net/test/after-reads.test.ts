import { expect } from "chai";
import { afterAllReads } from "../src/after-reads.js";

describe("the work that follows the reads of a turn", () => {
  it("runs in order, before what it causes, and leaves new work to the next turn", async () => {
    const steps: string[] = [];
    await new Promise<void>((resolve) => {
      for (const name of ["a", "b"])
        afterAllReads(() => {
          steps.push(`check ${name}`);
          queueMicrotask(() => steps.push(`deliver ${name}`));
          afterAllReads(() => {
            steps.push(`later ${name}`);
            resolve();
          });
        });
    });
    expect(steps).to.deep.equal(["check a", "check b", "deliver a", "deliver b", "later a", "later b"]);
  });
});
