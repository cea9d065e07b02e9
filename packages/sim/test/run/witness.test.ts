import { type ClientId, SERVICES, type Service, type Timestamp, treeOf } from "@bft/core";
import { checkHistory, ExecutedOrder, type History, STEPS_MAX } from "@bft/observe";
import { expect } from "chai";

const kv = SERVICES.get("kv") as Service;

/**
 * Each line has the form `client/id operation -> result @ invoked-returned`. The result `?` means that there was no answer, and
 * `.` means no value.
 */
function history(...lines: readonly string[]): History {
  return lines.map((line) => {
    const [, client, id, operation = "", value, invoked, returned] =
      /^(\d+)\/(\d+) (.+) -> (\S+) @ (\d+)-(\d+)$/.exec(line) ?? expect.fail(line);
    return {
      client: Number(client),
      id: Number(id),
      operations: [operation],
      readOnly: operation.startsWith("get"),
      invoked: Number(invoked),
      returned: value === "?" ? null : Number(returned),
      results: value === "?" ? null : [{ ok: true, value: value === "." ? null : (value ?? "") }],
    };
  });
}

/** Each line has the form `client/id operation`, in the order of execution. The trace shows the last one first. */
function executed(...lines: readonly string[]): ExecutedOrder {
  const order = new ExecutedOrder();
  for (const [index, line] of [...lines.entries()].reverse()) {
    const [, client, id, operation = ""] = /^(\d+)\/(\d+) (.+)$/.exec(line) ?? expect.fail(line);
    const request = {
      client: Number(client) as ClientId,
      timestamp: Number(id) as Timestamp,
      operations: [operation],
      results: [],
    };
    order.add({ at: 0, kind: "executed", replica: 0, seq: index + 1, view: 0, digest: "", requests: [request] });
  }
  return order;
}

const WRITES = ["0/1 set x 1", "1/1 set x 2"];

describe("the linearizability check that uses the order of execution", () => {
  const cases: readonly [string, readonly string[], History, boolean][] = [
    ["an empty history", [], [], true],
    ["consecutive writes", WRITES, history("0/1 set x 1 -> ok @ 1-2", "1/1 set x 2 -> ok @ 3-4"), true],
    ["concurrent writes", WRITES, history("0/1 set x 1 -> ok @ 1-9", "1/1 set x 2 -> ok @ 2-3"), true],
    [
      "consecutive writes that were executed in reverse order",
      WRITES,
      history("0/1 set x 1 -> ok @ 5-6", "1/1 set x 2 -> ok @ 1-2"),
      false,
    ],
    ["a write with a wrong result", WRITES, history("0/1 set x 1 -> no @ 1-2", "1/1 set x 2 -> ok @ 3-4"), false],
    ["an executed write without an answer", WRITES, history("0/1 set x 1 -> ? @ 1-0", "1/1 set x 2 -> ok @ 3-4"), true],
    [
      "a read of the old value during a write",
      WRITES,
      history("0/1 set x 1 -> ok @ 1-2", "1/1 set x 2 -> ok @ 3-9", "2/1 get x -> 1 @ 4-5"),
      true,
    ],
    [
      "a read of a value that was written later",
      WRITES,
      history("0/1 set x 1 -> ok @ 1-2", "2/1 get x -> 2 @ 3-4", "1/1 set x 2 -> ok @ 5-6"),
      false,
    ],
    [
      "a read of a value that was already overwritten",
      WRITES,
      history("0/1 set x 1 -> ok @ 1-2", "1/1 set x 2 -> ok @ 3-4", "2/1 get x -> 1 @ 5-6"),
      false,
    ],
    ["a read that misses a completed write", WRITES, history("0/1 set x 1 -> ok @ 1-2", "2/1 get x -> . @ 3-4"), false],
    [
      "two reads that go back in time",
      WRITES,
      history("0/1 set x 1 -> ok @ 1-9", "1/1 set x 2 -> ok @ 1-9", "2/1 get x -> 2 @ 2-3", "2/2 get x -> 1 @ 4-5"),
      false,
    ],
    ["an answered write that no replica executed", ["1/1 set x 2"], history("0/1 set x 1 -> ok @ 1-2"), false],
    [
      "a write that was executed twice",
      ["0/1 set x 1", "1/1 set x 2", "0/1 set x 1"],
      history("0/1 set x 1 -> ok @ 1-2", "1/1 set x 2 -> ok @ 3-4", "1/2 get x -> 1 @ 5-6"),
      false,
    ],
    [
      "a read of a value that its client never submitted",
      ["0/1 set x 1", "0/2 set x 2"],
      history("0/1 set x 1 -> ok @ 1-2", "1/2 get x -> 2 @ 5-6"),
      false,
    ],
  ];
  for (const [title, order, seen, holds] of cases)
    it(`${holds ? "accepts" : "rejects"} ${title}`, () => {
      expect(executed(...order).explains(seen, kv)).to.equal(holds);
      // The general search must also accept this history.
      if (holds) expect(checkHistory(seen, { service: kv, budget: STEPS_MAX }).verdict).to.equal("linearizable");
    });

  it("can begin with a later state, even if some old batches are missing", () => {
    const order = executed("0/1 set x 0", "0/2 set x 1", "1/1 get x");
    const old = { at: 0, kind: "executed", replica: 0, seq: 101, view: 0, digest: "", requests: [] } as const;
    const later = new ExecutedOrder();
    for (const seq of [2, 7, 8]) later.add({ ...old, seq });
    expect([order.first, later.first, new ExecutedOrder().first]).to.deep.equal([1, 7, null]);
    const root = treeOf([["s/x", "1"]]);
    expect(order.explains(history("1/1 get x -> 1 @ 5-6"), kv, { seq: 2, root })).to.equal(true);
    expect(order.explains(history("1/1 get x -> 0 @ 5-6"), kv, { seq: 2, root })).to.equal(false);
  });

  it("accepts a read of what a client without a history wrote", () => {
    const seen = history("0/1 set x 1 -> ok @ 1-2", "1/2 get x -> 2 @ 5-6");
    expect(executed("0/1 set x 1", "7/1 set x 2").explains(seen, kv)).to.equal(true);
  });
});
