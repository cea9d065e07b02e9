import {
  clientId,
  MerkleStore,
  OperationError,
  type OperationResult,
  PrefixStore,
  refused,
  SERVICES,
  type Service,
  StepBudget,
  seqNum,
  succeeded,
} from "@bft/core";
import { expect } from "chai";
import * as fc from "fast-check";
import { TestCluster } from "./support/cluster.ts";

const service = (name: string) => SERVICES.get(name) as Service;

/** Runs operations one by one on the same store. Returns their values, with a mark on refusals. */
function run(name: string, operations: readonly string[], store = new PrefixStore(new MerkleStore(), "s/")): (string | null)[] {
  return operations.map((operation) => {
    const context = { client: clientId(0), seq: seqNum(1), steps: new StepBudget() };
    const { ok, value } = service(name).execute(store, operation, context);
    return ok ? value : `refused: ${value}`;
  });
}

describe("the kv service", () => {
  const cases: readonly (readonly [title: string, operations: readonly string[], last: string | null | RegExp])[] = [
    ["get returns null for a missing key", ["get x"], null],
    ["set stores the rest of the line as the value", ["set x a b  c", "get x"], "a b  c"],
    ["set can store an empty value", ["set x ", "get x"], ""],
    ["del reports that it deleted a key", ["set x 1", "del x"], "deleted"],
    ["del returns null for a missing key", ["del x"], null],
    ["cas replaces a value that matches", ["set x 1", "cas x 1 2", "get x"], "2"],
    ["cas keeps a value that doesn't match", ["set x 1", "cas x 3 2", "get x"], "1"],
    ['cas returns "no" for a missing key', ["cas x 1 2"], "no"],
    ["scan lists the matching entries in key order", ["set ab 1", "set b 2", "set aa 3", "scan a"], "aa=3\nab=1"],
    ["scan with an empty prefix lists every key", ["set b 2", "set a 1", "scan "], "a=1\nb=2"],
    ["refuses an unknown operation", ["frob x"], /^refused: kv has no operation "frob"/],
    ["refuses an empty operation", [""], /^refused/],
    ["refuses set without a value", ["set x"], /^refused: expected "set <key> <value>", got "set x"/],
    ["refuses get with two keys", ["get x y"], /^refused/],
    ["refuses cas with too few arguments", ["cas x 1"], /^refused/],
    ["refuses scan with two prefixes", ["scan a b"], /^refused/],
  ];
  for (const [title, operations, last] of cases)
    it(title, () => {
      const value = run("kv", operations).at(-1);
      if (last instanceof RegExp) expect(value).to.match(last);
      else expect(value).to.equal(last);
    });

  it("scan returns at most 100 entries", () => {
    const values = run("kv", [...Array.from({ length: 150 }, (_, i) => `set k${i} 1`), "scan k"]);
    expect(values.at(-1)?.split("\n")).to.have.lengthOf(100);
  });
});

describe("the counter service", () => {
  it("adds numbers and rejects sums that are too large", () => {
    expect(run("counter", ["get", "add 5", "add -2", "get"])).to.deep.equal(["0", "5", "3", "3"]);
    const far = run("counter", [...Array.from({ length: 10 }, () => "add 999999999999999"), "get"]);
    expect(far.at(-2)).to.match(/^refused: .* is too large/);
    expect(Number(far.at(-1))).to.equal(9 * 999_999_999_999_999);
    for (const odd of ["add", "add x", "add 1.5", "add 1234567890123456", "frob"])
      expect(run("counter", [odd])[0]).to.match(/^refused/);
  });
});

describe("the bank service", () => {
  it("transfers money between accounts", () => {
    expect(run("bank", ["open a 10", "open b 0", "transfer a b 4", "balance a", "balance b", "total"])).to.deep.equal([
      "10",
      "0",
      "6",
      "6",
      "4",
      "10",
    ]);
  });

  it("counts all accounts, however many there are", () => {
    const store = new PrefixStore(new MerkleStore(), "s/");
    for (let account = 0; account < 10_001; account++) store.put(`a${account}`, "2");
    expect(run("bank", ["total"], store)).to.deep.equal(["20002"]);
  });

  for (const odd of [
    "open a 1",
    "transfer a b 11",
    "transfer a nobody 1",
    "transfer nobody a 1",
    "balance nobody",
    "transfer a b -1",
    "transfer a b 1.5",
    "open  1",
    "open c x",
    "frob",
  ])
    it(`rejects "${odd}" and changes nothing`, () => {
      const store = new PrefixStore(new MerkleStore(), "s/");
      run("bank", ["open a 10", "open b 0"], store);
      const before = store.scan("", null, 9);
      expect(run("bank", [odd], store)[0]).to.match(/^refused/);
      expect(store.scan("", null, 9)).to.deep.equal(before);
    });

  it("transfers never change the total or make a balance negative", async () => {
    const account = fc.constantFrom("a", "b", "c");
    const transfer = fc.tuple(account, account, fc.nat(30)).map(([from, to, amount]) => `transfer ${from} ${to} ${amount}`);
    await fc.assert(
      fc.property(fc.array(transfer, { maxLength: 60 }), (transfers) => {
        const store = new PrefixStore(new MerkleStore(), "s/");
        run("bank", ["open a 10", "open b 20", "open c 30", ...transfers], store);
        expect(run("bank", ["total"], store)).to.deep.equal(["60"]);
        for (const [, balance] of store.scan("", null, 9)) expect(Number(balance)).to.be.at.least(0);
      }),
    );
  });
});

describe("a failing service", () => {
  /** Writes before it fails, so that a missing rollback would show. */
  const faulty = (fail: () => unknown): Service => ({
    name: "faulty",
    usage: "",
    execute: (store, operation) => {
      if (operation === "look") return succeeded(store.get("trace") ?? "no trace");
      store.put("trace", "left");
      return fail() as OperationResult;
    },
  });

  const mistakes: readonly (readonly [title: string, fail: () => unknown, value: RegExp])[] = [
    [
      "the service's own error",
      () => fail(Object.assign(new Error("out of stock"), { name: "ShopError" })),
      /^ShopError: out of stock$/,
    ],
    ["a long error", () => fail(Object.assign(new Error("x".repeat(1000)), { name: "ShopError" })), /^ShopError: x{50,}$/],
    ["an error with a lone surrogate", () => fail(new Error("a\ud800b")), /^(Error: a.b|the service failed)$/],
    ["a thrown string", () => fail("why"), /^the service failed$/],
    ["a thrown null", () => fail(null), /^the service failed$/],
    // Clients see only the name of such an error, because its text depends on the version of the engine.
    ["an error from the JavaScript engine", () => (null as unknown as { x(): void }).x(), /^TypeError$/],
    ["an overlong result", () => succeeded("x".repeat(300_000)), /^the result has \d+ bytes/],
    ["a result with a lone surrogate", () => succeeded("a\ud800"), /not well-formed/],
    ["a result that begins with a byte order mark", () => succeeded("\uFEFFa"), /byte order mark/],
    ["a numeric value", () => ({ ok: true, value: 5 }), /no result/],
    ["a missing value", () => ({ ok: true }), /no result/],
    ["a missing result", () => undefined, /^TypeError$/],
  ];
  for (const [title, make, value] of mistakes)
    it(`${title} becomes a failed result`, () => {
      const cluster = new TestCluster({ service: faulty(make) });
      const { results } = cluster.ask(["write", "look"]);
      expect(results[0]?.ok).to.equal(false);
      expect(results[0]?.value).to.match(value);
      expect(results[1]).to.deep.equal(succeeded("no trace"));
    });

  it("the `ok` field of a result is always a boolean", () => {
    for (const [ok, expected] of [
      ["yes", false],
      [1, false],
      [true, true],
    ] as const) {
      const cluster = new TestCluster({ service: faulty(() => ({ ok, value: "v" })) });
      expect(cluster.ask("x").results).to.deep.equal([{ ok: expected, value: "v" }]);
    }
  });

  it("an operation fails if the request's results would be too large in total", () => {
    const cluster = new TestCluster({ service: faulty(() => succeeded("x".repeat(100_000))) });
    const { results } = cluster.ask(["a", "b", "c", "d"]);
    expect(results.map(({ ok }) => ok)).to.deep.equal([true, true, false, false]);
  });

  it("a rejected operation doesn't change the state", () => {
    const cluster = new TestCluster({ service: faulty(() => refused("no")) });
    expect(cluster.ask(["write", "look"]).results.map(({ value }) => value)).to.deep.equal(["no", "no trace"]);
  });

  it("a client sees the text of an OperationError", () => {
    const cluster = new TestCluster({ service: faulty(() => fail(new OperationError("the shop is closed"))) });
    expect(cluster.ask("write").results).to.deep.equal([{ ok: false, value: "the shop is closed" }]);
  });
});

function fail(error: unknown): never {
  throw error as Error;
}
