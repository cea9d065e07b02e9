import { expect } from "chai";
import { measureFor } from "../../src/bench/measurement.ts";

function answered(at: number, latencyMs = 1, refused: number | null = 0) {
  return { operations: 2, dueMs: at - latencyMs, atMs: at, refused };
}

describe("a benchmark measurement", () => {
  it("counts only answers that arrive during the measurement", () => {
    const measurement = measureFor(1_000);
    for (const at of [-1, 0, 500, 999, 1_000]) measurement.add(answered(at));
    const { operations, requests, seconds, operationsPerSecond } = measurement.figures(1_000);
    expect({ operations, requests, seconds, operationsPerSecond }).to.deep.equal({
      operations: 6,
      requests: 3,
      seconds: 1,
      operationsPerSecond: 6,
    });
  });

  it("reports latency percentiles to three significant digits", () => {
    const measurement = measureFor(100_000);
    for (let ms = 1; ms <= 1_000; ms++) measurement.add(answered(50_000, ms));
    const { latencyMs } = measurement.figures(100_000);
    expect(latencyMs?.p50).to.be.closeTo(500, 1);
    expect(latencyMs?.p99).to.be.closeTo(990, 1);
    expect(latencyMs?.max).to.be.closeTo(1_000, 1);
    expect(latencyMs?.min).to.be.closeTo(1, 0.01);
  });

  it("counts unanswered requests separately", () => {
    const measurement = measureFor(1_000);
    measurement.add(answered(1, 1, 2));
    measurement.add(answered(2, 1, null));
    expect(measurement.figures(1_000)).to.deep.include({ refused: 2, unanswered: 1, requests: 1, operations: 2 });
    expect(measureFor(1).figures(1).latencyMs).to.equal(null);
  });

  it("divides its duration into slices of at least 0.1 seconds", () => {
    const measurement = measureFor(400);
    for (const at of [0, 50, 150, 399]) measurement.add(answered(at, 5));
    const { timeline } = measurement.figures(400);
    const latencies = [5, 5, null, 5];
    expect(timeline).to.deep.equal({
      sliceMs: 100,
      operationsPerSecond: [40, 20, 0, 20],
      medianMs: latencies,
      p99Ms: latencies,
    });
    expect(measureFor(600_000).figures(600_000).timeline.operationsPerSecond).to.have.lengthOf(60);
  });

  it("calculates rates from the actual duration, not the planned one", () => {
    const measurement = measureFor(10_000);
    for (const at of [10, 20]) measurement.add(answered(at));
    const { seconds, operationsPerSecond, timeline } = measurement.figures(500);
    expect({ seconds, operationsPerSecond }).to.deep.equal({ seconds: 0.5, operationsPerSecond: 8 });
    expect(timeline.operationsPerSecond).to.have.lengthOf(3);
  });
});
