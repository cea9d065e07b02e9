import { mock } from "node:test";
import { expect } from "chai";
import { ProgressLine } from "../../src/sim/lines.ts";

describe("the line of progress", () => {
  it("appears every two minutes, however long the work takes", () => {
    const silences: number[] = [];
    let minute = 0;
    let latest = 0;
    mock.method(performance, "now", () => minute * 60_000);
    mock.method(process.stderr, "write", () => {
      silences.push(minute - latest);
      latest = minute;
      return true;
    });
    try {
      const line = new ProgressLine(true);
      for (; minute < 90; minute++) line.update(() => "working");
    } finally {
      mock.restoreAll();
    }
    expect(Math.max(...silences, minute - latest)).to.be.at.most(2);
  });
});
