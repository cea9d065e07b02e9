import type { Observation } from "@bft/cluster/model/model";
import type { Chart } from "@bft/observe/chart";
import { expect } from "chai";
import { isComplete } from "../../src/play/live-server.ts";

function replica(id: number, lastExecuted: number, behaviour: string | null = null, answers = true): Observation {
  return { id, answers, status: { behaviour, machine: { lastExecuted } } } as unknown as Observation;
}

function executedBy(...replicas: readonly number[]): Pick<Chart, "executions"> {
  return { executions: replicas.map((id) => ({ replica: id, seq: 5 })) } as unknown as Pick<Chart, "executions">;
}

describe("the chart for `bft play --live`", () => {
  const all = [0, 1, 2, 3].map((id) => replica(id, 5));

  it("is complete once it shows the latest execution on every honest, up-to-date replica", () => {
    expect(isComplete(executedBy(0, 1, 2), 5, all)).to.equal(false);
    expect(isComplete(executedBy(0, 1, 2, 3), 5, all)).to.equal(true);
  });

  it("does not wait for faulty or lagging replicas", () => {
    expect(
      isComplete(executedBy(0), 5, [replica(0, 5), replica(1, 5, null, false), replica(2, 5, "amnesia"), replica(3, 4)]),
    ).to.equal(true);
  });
});
