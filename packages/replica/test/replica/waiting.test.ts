import type { MachineStatus } from "@bft/core";
import { expect } from "chai";
import { Waiting } from "../../src/replica/waiting.ts";

describe("how long requests have waited at a replica", () => {
  it("counts from the first timer that finds the oldest request, until any request is executed", () => {
    let nowMs = 0;
    let timestamps = [1];
    const inspect = () => ({ waiting: timestamps.map((timestamp) => ({ client: 0, timestamp })) }) as unknown as MachineStatus;
    const waiting = new Waiting({ inspect }, () => nowMs);
    const after = (ms: number) => {
      nowMs += ms;
      return waiting.ms;
    };
    waiting.onTimer();
    timestamps = [1, 2];
    expect(after(4_000)).to.equal(4_000);
    waiting.onExecuted();
    expect([after(500), after(500)]).to.deep.equal([0, 500]);
    timestamps = [2];
    expect([after(500), after(500)]).to.deep.equal([0, 500]);
    timestamps = [];
    expect(after(500)).to.equal(0);
    nowMs += 500;
    timestamps = [3];
    waiting.onRequest();
    waiting.onTimer();
    expect(after(700)).to.equal(700);
  });
});
