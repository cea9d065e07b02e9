import type { TraceEvent } from "@bft/core";
import { expect } from "chai";
import { Durability } from "../../src/check/durability.ts";
import type { ClusterFacts } from "../../src/model/model.ts";
import { allUp, facts, isDown, seen, slot, status } from "../support/fixtures.ts";

const ANSWERED = [{ client: 0, timestamp: 7, seq: 4, after: 3 }];

/** Four replicas that have executed so much. Null is a replica that is down. */
function at(...executed: readonly (number | null)[]) {
  const up = allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: executed[id] ?? 0, slots: [] } }));
  return seen([...up, ...executed.flatMap((each, id) => (each === null ? isDown(id) : []))]);
}

/** These replicas have executed a request with this timestamp at sequence number 4. */
function after(replicas: readonly number[], timestamp: number, answered = ANSWERED, other: Partial<ClusterFacts> = {}) {
  const durability = new Durability({ ...facts(), ...other }, answered);
  const requests = [{ client: 0, timestamp, operations: [], results: [] }];
  for (const replica of replicas)
    durability.observe({ at: 0, kind: "executed", replica, seq: 4, view: 0, digest: "d", requests } as unknown as TraceEvent);
  return durability;
}

describe("the durability of an answered request", () => {
  const verdictAt = (...executed: readonly (number | null)[]) => after([], 7).ofReplicas(at(...executed), []).verdict;

  it("is violated if all replicas have gone back, but accuses none of them", () => {
    expect(after([], 7).ofReplicas(at(1, 1, 0, 1), [])).to.deep.include({ verdict: "violated", seq: 2, replicas: [] });
  });

  it("holds although some replicas are behind or down", () => {
    expect([verdictAt(4, 5, 0, 1), verdictAt(4, 4, null, 1)]).to.deep.equal(["holds", "holds"]);
  });

  it("is unknown if a quorum lacks the request, but another replica has it, or might have it", () => {
    expect([verdictAt(4, 1, 1, 1), verdictAt(null, 1, 1, 1)]).to.deep.equal(["unknown", "unknown"]);
  });

  it("is not violated while the replicas still have its proposal", () => {
    const voted = seen(allUp(1, (id, n) => status(id, n, { machine: { lastExecuted: 3, slots: [slot(4)] } })));
    expect(after([], 7).ofReplicas(voted, []).verdict).to.equal("unknown");
  });

  it("weighs the replicas by stake", () => {
    const durability = after([], 7, ANSWERED, { stakes: [4, 3, 2, 1], faults: 3, quorum: 7 });
    const verdicts = [at(4, 1, 1, 1), at(1, 1, 4, 4)].map((model) => durability.ofReplicas(model, []).verdict);
    expect(verdicts).to.deep.equal(["holds", "unknown"]);
  });

  it("is judged without the client's history if more than f replicas have executed the request", () => {
    const verdicts = [[0], [0, 1]].map((replicas) => after(replicas, 7, []).ofReplicas(at(1, 1, 1, 1), []).verdict);
    expect(verdicts).to.deep.equal(["holds", "violated"]);
  });

  it("is violated if a later request has got its sequence number, even without a trace", () => {
    const later = { client: 1, timestamp: 1, seq: 4, after: 4 };
    expect(after([], 7, [...ANSWERED, later]).ofRecords([])).to.include({ verdict: "violated", seq: 4 });
  });

  it("is violated if another request has taken its place, unless only a liar or one host says so", () => {
    expect(after([2], 7).ofRecords([]).verdict).to.equal("holds");
    expect(after([2], 8).ofReplicas(at(9, 9, 9, 9), [])).to.include({ verdict: "violated", seq: 4 });
    expect(after([2], 8).ofRecords([2]).verdict).to.equal("holds");
    expect(after([2], 8, ANSWERED, { isSpread: true }).ofRecords([]).verdict).to.equal("holds");
  });
});
