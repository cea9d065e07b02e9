import { clientId, MerkleStore, PrefixStore, SERVICES, StepBudget, seqNum } from "@bft/core";
import { expect } from "chai";
import { BENCH_SERVICES, type BenchPlan, type BenchService, workloadFor } from "../../src/bench/workload.ts";

const plan: BenchPlan = {
  clients: 1,
  outstanding: 1,
  ratePerSecond: null,
  operationsPerRequest: 10,
  readShare: 0.5,
  fastReads: false,
  valueBytes: 20,
  keys: 10,
  distribution: "uniform",
  warmUpMs: 0,
  durationMs: 1_000,
  faults: [],
};

/** Returns a generator of pseudo-random numbers, which are the same in every run. */
function sequence(): () => number {
  let state = 1;
  return () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
}

function requests(count: number, other: Partial<BenchPlan>, service: BenchService = "kv") {
  const workload = workloadFor({ ...plan, ...other }, service, sequence());
  return Array.from({ length: count }, () => workload.next());
}

describe("the workload generator", () => {
  for (const service of BENCH_SERVICES)
    it(`generates only operations that the ${service} service accepts`, () => {
      const workload = workloadFor(plan, service, sequence());
      const store = new PrefixStore(new MerkleStore(), "s/");
      const execute = (operation: string) =>
        SERVICES.get(service)?.execute(store, operation, { client: clientId(0), seq: seqNum(1), steps: new StepBudget() });
      const all = [...workload.preparation, ...Array.from({ length: 50 }, () => workload.next().operations).flat()];
      for (const operation of all) expect(execute(operation), operation).to.include({ ok: true });
    });

  it("uses the planned number of operations per request and the planned share of reads", () => {
    const all = requests(200, {});
    expect(all.every(({ operations, readOnly }) => operations.length === 10 && !readOnly)).to.equal(true);
    const reads = all.flatMap(({ operations }) => operations).filter((operation) => operation.startsWith("get "));
    expect(reads.length).to.be.within(850, 1_150);
  });

  it("always transfers money between two different accounts", () => {
    const transfers = requests(50, { readShare: 0 }, "bank").flatMap(({ operations }) => operations);
    for (const [from, to] of transfers.map((each) => each.split(" ").slice(1))) expect(from).to.not.equal(to);
  });

  it("never combines writes with fast reads in one request", () => {
    for (const { operations, readOnly } of requests(50, { fastReads: true }))
      expect(operations.every((operation) => operation.startsWith(readOnly ? "get " : "set "))).to.equal(true);
  });

  it("writes unique values of the planned size", () => {
    const values = requests(20, { readShare: 0 }).flatMap(({ operations }) => operations.map((each) => each.split(" ")[2] ?? ""));
    expect(values.every((value) => value.length === 20)).to.equal(true);
    expect(new Set(values).size).to.equal(values.length);
  });

  it("chooses keys according to the planned distribution", () => {
    const counts = (distribution: BenchPlan["distribution"]) => {
      const all = requests(1_000, { distribution, readShare: 1 }).flatMap(({ operations }) => operations);
      return Array.from({ length: 10 }, (_, key) => all.filter((operation) => operation === `get bench-${key}`).length);
    };
    expect(Math.max(...counts("uniform")) / Math.min(...counts("uniform"))).to.be.below(1.4);
    const [first = 0, , , , , , , , , last = 0] = counts("zipf");
    // The expected ratio is 10 ^ 0.99.
    expect(first / last).to.be.within(7, 13);
  });
});
