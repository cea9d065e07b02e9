import {
  callService,
  clientId,
  MerkleStore,
  type MultiResults,
  multiText,
  type OperationResult,
  PrefixStore,
  SERVICES,
  type Service,
  StepBudget,
  seqNum,
} from "@bft/core";
import { expect } from "chai";

/** The kv service with its own state. */
class Kv {
  readonly whole = new MerkleStore();
  readonly #store = new PrefixStore(this.whole, "s/");

  ask(...operations: readonly string[]): readonly OperationResult[] {
    const host = { service: SERVICES.get("kv") as Service, store: this.whole };
    return callService(host, this.#store, { client: clientId(0), seq: seqNum(1) }, operations);
  }

  /** Executes the operations and returns the last value. If that operation was refused, the value begins with `refused:`. */
  last(...operations: readonly string[]): string | null | undefined {
    const result = this.ask(...operations).at(-1);
    return result?.ok === false ? `refused: ${result.value}` : result?.value;
  }
}

describe("the kv service: keys with deadlines", () => {
  it("a purge removes only expired keys", () => {
    const kv = new Kv();
    expect(kv.last("put x 1000 always 1", "put y 2000 always 2", "purge 999")).to.equal("1000");
    expect(kv.last("get x")).to.equal("1");
    expect(kv.last("purge 1000")).to.equal("2000");
    expect(kv.last("get x")).to.equal(null);
    expect(kv.last("purge 5000")).to.equal(null);
    expect(kv.whole.size, "nothing is left of them").to.equal(0);
  });

  for (const [operation, deadline] of [
    ["set x 2", "never"],
    ["put x never always 2", "never"],
    ["put x keep always 2", "1000"],
    ["incr x 1", "1000"],
    ["append x 1", "1000"],
    ["cas x 1 2", "1000"],
    ["expire x never always", "never"],
    ["expire x 3000 always", "3000"],
  ] as const)
    it(`after "put x 1000 always 1" and "${operation}", the deadline is "${deadline}"`, () => {
      const kv = new Kv();
      kv.ask("put x 1000 always 1", operation);
      expect(kv.last("deadline x")).to.equal(deadline);
      kv.ask("purge 1000");
      expect(kv.last("get x") === null, "it is gone").to.equal(deadline === "1000");
    });

  it("a deadline does not outlive its key", () => {
    const kv = new Kv();
    kv.ask("put x 1000 always 1", "del x", "set x 2", "purge 1000");
    expect(kv.last("get x")).to.equal("2");
    kv.ask("clear", "set x 3", "purge 9000");
    expect(kv.last("get x")).to.equal("3");
  });

  it("the entries that store deadlines aren't listed as keys", () => {
    const kv = new Kv();
    kv.ask("put b 1000 always 1", "set a 2", "set \u0001 3");
    expect(kv.last("scan ")).to.equal("\u0001=3\na=2\nb=1");
    expect(kv.last("keys 10")).to.equal('{"keys":["\\u0001","a","b"],"next":null}');
  });

  it("a purge removes at most 500 keys", () => {
    const kv = new Kv();
    for (let i = 0; i < 600; i++) kv.ask(`put k${i} ${i + 1} always 1`);
    expect(kv.last("purge 9000")).to.equal("501");
    expect(kv.last("purge 9000")).to.equal(null);
  });

  it("after `sweep`, no later operation of the same request sees an expired key", () => {
    const kv = new Kv();
    for (let i = 0; i < 4000; i += 500) kv.ask(...Array.from({ length: 500 }, (_, j) => `put k${i + j} 1000 always 1`));
    let sweeps = 0;
    for (let last = kv.ask("sweep 1000", "get k3999")[1]; last?.ok !== true; last = kv.ask("sweep 1000", "get k3999")[1]) {
      expect(last?.value).to.match(/^the operations of this request used more than/);
      sweeps += 1;
    }
    expect(sweeps).to.be.within(1, 8);
    expect(kv.whole.size).to.equal(0);
    expect(kv.ask("put x 2000 always 1", "sweep 1999", "get x").map(({ value }) => value)).to.deep.equal(["ok", "0 2000", "1"]);
  });

  it("`watch-keys` keeps a key's stamp until the key is written, and the write costs no more steps for that", () => {
    const kv = new Kv();
    expect(kv.last("watch-keys a never x", "watch-keys b never x y")).to.equal('["a","b"]');
    const steps = new StepBudget();
    const context = { client: clientId(0), seq: seqNum(1), steps };
    SERVICES.get("kv")?.execute(new PrefixStore(kv.whole, "s/"), "set x 1", context);
    expect(steps.used, "as in 0.13.0: one write, and one look for a deadline").to.equal(200);
    expect(kv.last("watch-keys c never x y")).to.equal('["c","b"]');
  });

  it("`prolong` moves the deadline of a key that has one", () => {
    const kv = new Kv();
    expect(kv.last("prolong x 1")).to.equal(null);
    expect(kv.last("set x 1", "prolong x 1")).to.equal(null);
    expect(kv.last("put x 1000 always 1", "prolong x 500", "deadline x")).to.equal("1500");
    expect(kv.last("prolong x -2000", "get x")).to.equal(null);
    expect(kv.whole.size).to.equal(0);
  });

  for (const wrong of [
    "prolong x soon",
    "prolong x",
    "sweep",
    "sweep never",
    "put x 1 always",
    "put x soon always 1",
    "put x never sometimes 1",
    "expire x 1",
    "expire x 1 gt,sometimes",
    "purge",
    "purge never",
    "keys 0",
    "keys x",
    "deadline",
    "incr x",
  ])
    it(`the service rejects the malformed operation "${wrong}"`, () => {
      expect(new Kv().last("set x 1", wrong)).to.match(/^refused: expected/);
    });
});

describe("the kv service: listing and deleting all keys", () => {
  it("the pages of `keys` contain each key exactly once", () => {
    const kv = new Kv();
    const names = Array.from({ length: 100 }, (_, i) => `key-${100 + i}`);
    kv.ask(...names.map((name) => `set ${name} 1`));
    const found: string[] = [];
    for (let next: string | null = ""; next !== null;) {
      const page = JSON.parse(kv.last(next === "" ? "keys 30" : `keys 30 ${next}`) ?? "") as {
        keys: string[];
        next: string | null;
      };
      expect(page.keys.length).to.be.at.most(30);
      found.push(...page.keys);
      next = page.next;
    }
    expect(found).to.deep.equal(names);
  });

  it("`keys` and `clear` stop before the request runs out of steps", () => {
    const kv = new Kv();
    for (let i = 0; i < 200; i++) kv.ask(`set k${100 + i} ${"v".repeat(60_000)}`);
    expect(kv.last("keys 1000")).to.match(/"next":"k1\d\d"/);
    let [calls, last]: [number, string | null | undefined] = [0, ""];
    for (; last !== null; calls++) last = kv.last(last === "" ? "clear" : `clear ${last}`);
    expect(calls).to.be.above(1);
    expect(kv.whole.size).to.equal(0);
  });
});

describe("the kv service: `empty`", () => {
  it("`empty` removes either all keys or none", () => {
    const kv = new Kv();
    kv.ask("set x 1", "put y 1000 always 1", "empty");
    expect(kv.whole.size).to.equal(0);
    for (let i = 0; i < 100; i++) kv.ask(`set k${i} ${"v".repeat(60_000)}`);
    expect(kv.last("empty")).to.match(/^refused: the operation used more than/);
    expect(kv.whole.size).to.equal(100);
  });
});

describe("the kv service: `add`", () => {
  it("`add` quickly rejects a long string of digits that ends with a letter", () => {
    const long = `${"1".repeat(60_000)}x`;
    const before = process.cpuUsage();
    expect(new Kv().last(`add x ${long}`)).to.equal("refused: value is not a valid float");
    expect(new Kv().last(`set x ${long}`, "add x 1")).to.equal("refused: value is not a valid float");
    // A pattern that backtracks needs seconds. Unlike the time on a clock, processor time doesn't grow on a busy machine.
    expect(process.cpuUsage(before).user / 1000, "milliseconds").to.be.below(1000);
  });
});

describe("the kv service: `sum`", () => {
  for (const [before, by, sum] of [
    ["0", "0.0033333333333333335", "0.00333333333333333"],
    ["0.1", "0.2", "0.3"],
    ["1e308", "-1", `${"9".repeat(308)}`],
    ["1", "5e-324", "1"],
    ["0.02439024390243902", "-0.024390243902439025", "-0.00000000000000001"],
    ["0", "-0.024390243902439025", "-0.02439024390243903"],
    ["5.", ".5", "5.5"],
    ["-1", "1E0", "0"],
    ["1", "+inf", "refused: increment would produce NaN or Infinity"],
    ["1", "nan", "refused: value is not a valid float"],
    ["1", ".", "refused: value is not a valid float"],
    ["1 ", "1", "refused: value is not a valid float"],
    ["0x1", "1", "refused: value is not a valid float"],
    ["1", "1e99999", "refused: value is not a valid float"],
    ["1", `${"1".repeat(60_000)}x`, "refused: value is not a valid float"],
  ] as const)
    it(`${before} and ${by.slice(0, 30)} make ${sum.slice(0, 50)}`, () => {
      expect(new Kv().last(`set x ${before}`, `sum x ${by}`)).to.equal(sum);
    });
});

describe("the kv service: `multi`", () => {
  const results = (text: string | null | undefined) => JSON.parse(text ?? "null") as MultiResults | null;

  it("`multi` executes its operations only if every key in `if` has the expected value", () => {
    const kv = new Kv();
    expect(results(kv.last(multiText({ if: { x: null }, do: ["set x 1", "incr x 1"] })))).to.deep.equal(["ok", "2"]);
    expect(kv.last(multiText({ if: { x: "1" }, do: ["set x 9"] }))).to.equal(null);
    expect(kv.last(multiText({ if: { x: "2" }, do: ["get x"] }))).to.equal('["2"]');
  });

  it("if one operation in a `multi` is invalid, the others still take effect", () => {
    const kv = new Kv();
    const all = results(
      kv.last("set x a", multiText({ do: ["set y 1", "incr x 1", `set ${"k".repeat(300)} 1`, "frob", "set z 1"] })),
    );
    expect(all?.map((each) => (typeof each === "object" ? "refused" : each))).to.deep.equal([
      "ok",
      "refused",
      "refused",
      "refused",
      "ok",
    ]);
    expect(kv.last("get z")).to.equal("1");
  });

  it("`multi` changes nothing if the request runs out of steps", () => {
    const kv = new Kv();
    kv.ask(`set large ${"v".repeat(65_000)}`);
    const reads = new Array<string>(100).fill("get large");
    expect(kv.last(multiText({ do: ["set x 1", ...reads] }))).to.match(/^refused: the operation used more than/);
    expect(kv.last("get x")).to.equal(null);
  });

  it("a `multi` with 20,000 tiny operations runs out of steps", () => {
    const tiny = multiText({ do: new Array<string>(20_000).fill("") });
    expect(new Kv().last(tiny)).to.match(/^refused: the operation used more than/);
  });

  for (const wrong of ["multi", "multi x", "multi []", 'multi {"do":[1]}', 'multi {"do":[],"if":{"x":1}}', "multi null"])
    it(`the service rejects the malformed operation "${wrong}"`, () => {
      expect(new Kv().last(wrong)).to.match(/^refused: expected/);
    });
});
