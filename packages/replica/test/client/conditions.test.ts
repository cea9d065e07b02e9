import { expect } from "chai";
import { Conditions } from "../../src/client/conditions.ts";

describe("the wait of a client", () => {
  it("reads what has arrived while the process was suspended, before it gives up", async () => {
    const conditions = new Conditions();
    let isAnswered = false;
    const waiting = conditions.until(() => isAnswered, 1).then(() => isAnswered);
    // Like a suspension, this makes the timer overdue. It then fires before the answer is read.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150);
    setTimeout(() => {
      isAnswered = true;
      conditions.checkSoon();
    }, 2);
    expect(await waiting).to.equal(true);
  });

  it("goes on for as long as its extension says", async () => {
    const more = [1, 1, 0];
    await new Conditions().until(
      () => false,
      1,
      async () => more.shift() ?? 0,
    );
    expect(more).to.deep.equal([]);
  });

  it("ends with the answer, even while its extension is being asked", async () => {
    const conditions = new Conditions();
    let isAnswered = false;
    const answerMeanwhile = () => {
      isAnswered = true;
      conditions.checkSoon();
      return new Promise<number>(() => {});
    };
    expect(await conditions.until(() => isAnswered, 1, answerMeanwhile)).to.equal(1);
  });
});
