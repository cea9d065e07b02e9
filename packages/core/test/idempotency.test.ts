import {
  callOrdered,
  callService,
  clientId,
  idempotencyOperation,
  MerkleStore,
  type OperationResult,
  PrefixStore,
  SERVICES,
  type Service,
  seqNum,
  succeeded,
} from "@bft/core";
import { expect } from "chai";
import { TestCluster } from "./support/cluster.ts";

class Replica {
  readonly whole = new MerkleStore();
  readonly #service: Service;

  constructor(name: string) {
    this.#service = SERVICES.get(name) as Service;
  }

  ask(operations: readonly string[], call = callOrdered): readonly OperationResult[] {
    const host = { service: this.#service, store: this.whole };
    return call(host, new PrefixStore(this.whole, "s/"), { client: clientId(0), seq: seqNum(1) }, operations);
  }
}

describe("idempotency keys", () => {
  it("a request repeated with the same key is not executed again", () => {
    const replica = new Replica("counter");
    const add = [idempotencyOperation("a", "f"), "add 5", "frob"];
    const first = replica.ask(add);
    expect(first.map(({ ok, value }) => (ok ? value : "refused"))).to.deep.equal(["executed", "5", "refused"]);
    replica.ask(["add 1"]);
    expect(replica.ask(add)).to.deep.equal([succeeded("repeated"), ...first.slice(1)]);
    expect(replica.ask(["get"])).to.deep.equal([succeeded("6")]);
  });

  it("a key with a time outlasts 10,000 later keys for ten minutes", () => {
    const replica = new Replica("counter");
    const add = (key: string, now: number) => replica.ask([idempotencyOperation(key, "f", now), "add 1"])[0]?.value;
    for (let count = 0; count <= 10_001; count++) add(`key${count}`, 0);
    add("young", 599_999);
    expect(add("key0", 599_999)).to.equal("repeated");
    add("old", 600_000);
    expect([add("key2", 600_000), add("key0", 600_000)]).to.deep.equal(["repeated", "executed"]);
  });

  it("a key cannot be reused for other operations", () => {
    const replica = new Replica("counter");
    replica.ask([idempotencyOperation("a", "one"), "add 5"]);
    expect(replica.ask([idempotencyOperation("a", "other"), "add 6"])[0]?.value).to.match(/used for other operations/);
    expect(replica.ask(["get"])).to.deep.equal([succeeded("5")]);
  });

  it("if the results of a request are too long to store, the request has no effect", () => {
    const replica = new Replica("kv");
    replica.ask([`set x ${"v".repeat(5000)}`]);
    const results = replica.ask([idempotencyOperation("a", "f"), "set y 1", "get x"]);
    expect(results.map(({ ok }) => ok)).to.deep.equal([false, false, false]);
    expect(replica.ask(["get y"])).to.deep.equal([succeeded(null)]);
  });

  it("only the latest 10,000 keys are remembered", () => {
    const replica = new Replica("counter");
    for (let i = 0; i <= 10_000; i++) replica.ask([idempotencyOperation(`key-${i}`, "f"), "add 1"]);
    const size = replica.whole.size;
    expect(replica.ask([idempotencyOperation("key-1", "f"), "add 1"])[0]).to.deep.equal(succeeded("repeated"));
    expect(replica.ask([idempotencyOperation("key-0", "f"), "add 1"])[0]).to.deep.equal(succeeded("executed"));
    expect(replica.whole.size).to.equal(size);
  });

  for (const [title, wrong] of Object.entries({
    "an empty key": "",
    "a key with a space": "a b",
    "a key with an accent": "\u00e9",
    "a key of 129 characters": "k".repeat(129),
  }))
    it(`${title} is rejected`, () => {
      expect(new Replica("counter").ask([idempotencyOperation(wrong, "f"), "add 1"]).every(({ ok }) => !ok)).to.equal(true);
    });

  it("a replica doesn't store the key of an unordered read", () => {
    const replica = new Replica("kv");
    expect(replica.ask([idempotencyOperation("a", "f"), "get x"], callService)[0]?.ok).to.equal(false);
    expect(replica.whole.size).to.equal(0);
  });

  it("a cluster answers a repeated request with the same result", () => {
    const cluster = new TestCluster({ service: SERVICES.get("counter") as Service });
    const add = [idempotencyOperation("a", "f"), "add 5"];
    expect(cluster.ask(add).results).to.deep.equal([succeeded("executed"), succeeded("5")]);
    expect(cluster.ask(add).results).to.deep.equal([succeeded("repeated"), succeeded("5")]);
    expect(cluster.ask([idempotencyOperation("a", "g"), "add 5"]).results[1]?.ok).to.equal(false);
  });
});
