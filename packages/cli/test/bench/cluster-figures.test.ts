import { expect } from "chai";
import { status } from "../../../cluster/test/support/fixtures.ts";
import { clusterFigures } from "../../src/bench/measurement.ts";

const before = [0, 1].map((id) => status(id));
const after = before.map(({ id }) =>
  status(id, 4, {
    cpuMs: 400 + 50,
    diskMs: 50 + 5,
    signatures: { made: 100 + 30, checked: 100 + 70 },
    messagesOut: 100 + 20,
    bytesOut: 4_000,
    operationsExecuted: 10,
    machine: { lastExecuted: 5 },
  }),
);

describe("a benchmark's statistics about the replicas", () => {
  it("show what each replica did between two status reports", () => {
    expect(clusterFigures(before, after, 10, 20).replicas[1]).to.deep.equal({
      replica: 1,
      operations: 10,
      batches: 5,
      messagesOut: 20,
      bytesOut: 4_000,
      cpuMs: 50,
      signed: 30,
      verified: 70,
      diskMs: 5,
    });
  });

  it("omit a replica that restarted between two status reports", () => {
    expect(clusterFigures([status(0)], [{ ...status(0), pid: 9 }], 10, 20).replicas).to.deep.equal([]);
  });

  it("include averages per operation for messages, signatures, and CPU time", () => {
    const costs = { messages: 4, bytes: 800, signed: 6, verified: 14, cpuMs: 5, clientCpuMs: 2 };
    expect(clusterFigures(before, after, 10, 20).perOperation).to.deep.equal(costs);
    expect(clusterFigures(before, after, 0, 20).perOperation).to.equal(null);
    expect(clusterFigures([], [], 10, 20).perOperation).to.equal(null);
  });

  it("take the batch size from the replica that executed the most batches", () => {
    expect(clusterFigures(before, after, 10, 20).operationsPerBatch).to.equal(2);
    expect(clusterFigures([], [], 10, 20).operationsPerBatch).to.equal(null);
  });
});
