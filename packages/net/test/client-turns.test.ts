import { CLIENTS_TURN_MS } from "@bft/core";
import { expect } from "chai";
import { ClientTurns } from "../src/client-turns.ts";

describe("the work that follows the reads of a turn", () => {
  it("runs in order, before what it causes, and leaves new work to the next turn", async () => {
    const turns = new ClientTurns(() => 0, CLIENTS_TURN_MS);
    const steps: string[] = [];
    await new Promise<void>((resolve) => {
      for (const name of ["a", "b"])
        turns.add(() => {
          steps.push(`check ${name}`);
          queueMicrotask(() => steps.push(`deliver ${name}`));
          turns.add(() => {
            steps.push(`later ${name}`);
            resolve();
          });
        });
    });
    expect(steps).to.deep.equal(["check a", "check b", "deliver a", "deliver b", "later a", "later b"]);
  });

  it("ends a turn when its time is used up, and begins the next with the clients that had to wait", async () => {
    let now = 0;
    const turns = new ClientTurns(() => now, CLIENTS_TURN_MS);
    const steps: string[] = [];
    const work = (name: string, then?: () => void) =>
      turns.add(() => {
        steps.push(name);
        now += CLIENTS_TURN_MS / 2;
        then?.();
      });
    await new Promise<void>((resolve) => {
      work("a", () => work("a again", resolve));
      work("b");
      work("c");
      setImmediate(() => steps.push(`a replica for ${turns.latestMs} ms`));
    });
    expect(steps).to.deep.equal(["a", "b", `a replica for ${CLIENTS_TURN_MS} ms`, "c", "a again"]);
    expect(turns.latestMs).to.equal(0);
  });
});
