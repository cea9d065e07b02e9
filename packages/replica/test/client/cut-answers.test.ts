import { clientId, MerkleStore, multiText, range, SERVICES, type SeqNum, type Service, StepBudget } from "@bft/core";
import { expect } from "chai";
import { withCutsMarked } from "../../src/client/cut-answers.ts";

describe("an answer of kv", () => {
  const store = new MerkleStore();
  for (const i of range(150)) store.put(`many${i}`, "1");
  for (const i of range(99)) store.put(`few${i}`, "two\nlines");
  store.put("text", "line\n".repeat(200));

  function marks(operations: readonly string[], service = "kv") {
    const context = { client: clientId(0), seq: 1 as SeqNum, steps: new StepBudget() };
    const results = operations.map((operation) => (SERVICES.get("kv") as Service).execute(store, operation, context));
    return withCutsMarked({ service, module: null }, operations, results).map(({ mayBeCut }) => mayBeCut);
  }

  it("is marked as cut if a scan has reached its limit, also inside a transaction", () => {
    const nested = multiText({ do: ["get text", multiText({ do: ["scan many"] })] });
    expect(marks(["scan many", "scan", "get few1", nested])).to.deep.equal([true, true, undefined, true]);
  });

  it("has no mark if it is complete, however many lines its values have", () => {
    const operations = ["scan few", "scan text", "get text", multiText({ do: ["get text", "scan few"] })];
    expect(marks(operations)).to.deep.equal(operations.map(() => undefined));
  });

  it("says nothing about another service's operation of that name", () => {
    expect(marks(["scan many"], "shop")).to.deep.equal([undefined]);
  });
});
