import { range, SERVICES, type Service, succeeded } from "@bft/core";
import { checkHistory, modelOf } from "@bft/observe";
import { expect } from "chai";
import { historyFrom, type Line } from "./support.ts";

const kv = SERVICES.get("kv") as Service;
const concurrent = (textOf: (client: number) => string) => range(40).map((client): Line => [client, 1, 2, textOf(client)]);

describe("the linearizability search with a small budget", () => {
  function verdictAfter(operations: readonly string[], ...lines: readonly Line[]): string {
    const initial = modelOf(kv).run(null, { client: 0, operations }).state;
    return checkHistory(historyFrom(lines), { service: { ...kv }, initial, budget: 20_000 }).verdict;
  }

  it("splits by key, even for a cluster's copy of the service", () => {
    expect(verdictAfter([], ...concurrent((i) => `incr k${i} 1 -> 1`), [0, 3, 4, "get k1 -> 2"])).to.equal("violated");
  });

  it("knows which values an inherited state has", () => {
    const writes = concurrent((i) => `set x ${i} -> ok`);
    expect(verdictAfter(["set x old"], ...writes, [40, 1, 2, "get x -> old"])).to.equal("linearizable");
    for (const wrong of ["old", "other", "-"])
      expect(verdictAfter(["set x old"], ...writes, [40, 3, 4, `get x -> ${wrong}`]), wrong).to.equal("violated");
  });

  it("lets a sweep remove a key whose deadline was inherited", () => {
    const reads: readonly Line[] = [
      [1, 1, 2, "get x -> 1"],
      [1, 3, 4, "get x -> -"],
    ];
    expect(verdictAfter(["put x 5 always 1"], [0, 1, null, "sweep 9"], ...reads)).to.equal("linearizable");
    expect(verdictAfter(["put x 5 always 1"], ...reads)).to.equal("violated");
  });

  it("counts the work of a costly service", () => {
    let calls = 0;
    const execute: Service["execute"] = (store, operation, { steps }) => {
      calls += 1;
      steps.spend(900_000);
      store.put(operation, "");
      return succeeded("ok");
    };
    const history = historyFrom([...concurrent((i) => `k${i} -> ok`), [0, 3, 4, "k0 -> wrong"]]);
    expect(checkHistory(history, { service: { name: "slow", usage: "", execute }, budget: 20_000 }).verdict).to.equal("unknown");
    expect(calls).to.be.below(100);
  });

  it("keeps a violation if the time ends during its explanation", () => {
    const history = historyFrom([...range(200).map((i): Line => [0, i, i, `set x ${i} -> ok`]), [1, 300, 301, "get x -> no"]]);
    expect(checkHistory(history, { service: kv, budget: 20_000, watch: () => "1 s" }).verdict).to.equal("violated");
  });
});
