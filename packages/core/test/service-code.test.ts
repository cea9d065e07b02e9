import {
  type ClientId,
  CODE_VERSION_OPERATION,
  callOrdered,
  codeIn,
  codeOperations,
  MerkleStore,
  OperationError,
  PrefixStore,
  type ReplicaId,
  replicaPrincipal,
  rootDigest,
  type SeqNum,
  type Service,
} from "@bft/core";
import { expect } from "chai";
import { ArrivingState } from "../src/runtime/crash-tolerant/state-parts.ts";
import { leafGroups } from "../src/state/store/merkle.ts";
import { portsOf } from "./support/keys.ts";

const digestOf = (code: string) => `${code.length}:${code.codePointAt(0)}`;

/** A service whose code is a word. It answers each operation with this word. */
function saying(word: string, builds: string[] = []): Service {
  return {
    name: "word",
    usage: "",
    execute: (store, operation) => ({ ok: true, value: `${word} ${store.get(operation) ?? ""}`.trim() }),
    migrate(store) {
      store.put("from", word);
      if (word === "unwilling") throw new OperationError("not now");
      if (word === "ready" && store.get("ready") === undefined) throw new OperationError("not ready");
    },
    builder: {
      isFromOperator: (command, signature) => signature === `${command.length}`,
      isOrderForNow: () => false,
      digestOf,
      serviceOf(version, code) {
        builds.push(version);
        const text = code();
        if (text.startsWith("broken")) throw new OperationError("it is broken");
        return saying(text, builds);
      },
    },
  };
}

describe("the code of a service", () => {
  let store: MerkleStore;
  const service = saying("first");
  const run = (...operations: readonly string[]) => {
    const context = { client: 0 as ClientId, seq: 1 as SeqNum };
    return callOrdered({ service, store }, new PrefixStore(store, "s/"), context, operations).map(({ value }) => value);
  };
  const change = (before: number, code: string, sign = (command: string) => `${command.length}`) =>
    codeOperations(before, code, digestOf(code), sign).map((operation) => run(operation)[0]);

  beforeEach(() => {
    store = new MerkleStore();
  });

  it("changes once its last piece has arrived, and the data stays", () => {
    const long = "x".repeat(40_000);
    expect(run("from")).to.deep.equal(["first"]);
    expect(change(0, long)).to.deep.equal([...Array(6).fill(null), "version 1"]);
    expect(run("from")).to.deep.equal([`${long} ${long}`]);
    expect(codeIn(store)).to.equal(long);
    expect(change(1, "third")).to.deep.equal([null, null, "version 2"]);
    expect([run(CODE_VERSION_OPERATION), run("from")]).to.deep.equal([[`2 ${digestOf("third")}`], ["third third"]]);
    // The old code is gone.
    expect(store.scan("u/", "u0", 100).map(([key]) => key)).to.deep.equal(["u/2/0", "u/2/final", "u/now"]);
  });

  it("stays if somebody else wants to change it, or if the operator repeats an old command", () => {
    expect(change(0, "other", () => "forged")).to.deep.equal(Array(3).fill("only the operator can change the code"));
    change(0, "second");
    expect(change(0, "second")).to.deep.equal(Array(3).fill("the service already has version 1; try again"));
    expect(run(codeOperations(1, "third", digestOf("third"), String)[0] ?? "", "from")).to.deep.equal(
      Array(2).fill("new code needs a request of its own"),
    );
    expect(run("from")).to.deep.equal(["second second"]);
  });

  it("can contain any character at any place", () => {
    const emoji = "😀".repeat(20_000);
    for (const [before, code] of [emoji, `x${emoji}`].entries()) {
      expect(change(before, code).at(-1)).to.equal(`version ${before + 1}`);
      expect(codeIn(store)).to.equal(code);
    }
  });

  it("stays if a piece cannot be stored", () => {
    expect(change(0, "\ufeffsecond")[1]).to.match(/must be well-formed/);
    expect(run("from")).to.deep.equal(["first"]);
  });

  it("stays if some of its pieces belong to other code", () => {
    const operations = (code: string) => codeOperations(0, code, digestOf(code), (command) => `${command.length}`);
    const [final = "", piece = "", start = ""] = operations("second");
    run(final);
    run(piece);
    // The operator has sent this piece earlier, and anybody can repeat it.
    run(operations("another")[1] ?? "");
    expect(run(start)).to.deep.equal(["somebody else has sent other code at the same time; try again"]);
    expect(run("from")).to.deep.equal(["first"]);
  });

  it("does not come from a replica that only claims that the operator has started it", () => {
    change(0, "second");
    const accepts = () => {
      const root = store.snapshot();
      const ports = portsOf(replicaPrincipal(0 as ReplicaId));
      const arriving = new ArrivingState();
      for (const leaves of leafGroups(root, 1 << 20)) arriving.add(leaves, ports.hash);
      return typeof arriving.finish(rootDigest(root, ports.hash), { ports, service }) !== "string";
    };
    expect(accepts()).to.equal(true);
    store.put("u/1/0", "other");
    expect(accepts(), "other code").to.equal(false);
    store.put("u/now", `1 1 ${digestOf("other")} forged`);
    expect(accepts(), "another signature").to.equal(false);
    store.put("u/now", `1 1 ${digestOf("other")}`);
    expect(accepts(), "no signature").to.equal(false);
    store.put("u/now", `1 1 ${digestOf("other")} forged`);
    expect(() => run("from"), "a state from another source").to.throw(OperationError, "only the operator can change the code");
  });

  it("of an earlier release, whose state lacks the signature, still executes until the operator starts it again", () => {
    change(0, "second");
    store.put("u/now", `1 1 ${digestOf("second")}`);
    expect([run("from"), run(CODE_VERSION_OPERATION)]).to.deep.equal([["second second"], ["1 "]]);
    store.put("s/from", "later");
    expect(change(1, "second").at(-1)).to.equal("version 2");
    expect(run("from"), "the data is not converted again").to.deep.equal(["second later"]);
    store.put("u/now", `2 1 ${digestOf("third")}`);
    expect(() => run("from")).to.throw(OperationError, "somebody else has sent other code");
  });

  it("stays if the new code is broken or cannot convert the data", () => {
    expect(change(0, "broken").at(-1)).to.equal("it is broken");
    expect(change(1, "unwilling").at(-1)).to.equal("not now");
    expect([run("from"), run(CODE_VERSION_OPERATION)]).to.deep.equal([["first"], ["2  2"]]);
    expect(store.scan("u/", "u0", 100)).to.deep.equal([["u/refused", "2 2"]]);
  });

  it("stays if somebody repeats a refused order once the data allows it", () => {
    const orders = (before: number) => codeOperations(before, "ready", digestOf("ready"), (command) => `${command.length}`);
    expect(orders(0).map((order) => run(order)[0])).to.deep.equal([null, null, "not ready"]);
    store.put("s/ready", "yes");
    expect(orders(0).map((order) => run(order)[0])).to.deep.equal(Array(3).fill("this order is out of date; try again"));
    expect(run("from")).to.deep.equal(["first"]);
    expect(orders(1).map((order) => run(order)[0])).to.deep.equal([null, null, "version 1"]);
    expect(run(CODE_VERSION_OPERATION)).to.deep.equal([`2 ${digestOf("ready")} 1`]);
  });

  it("changes as before for the orders of earlier releases, so that replicas with their logs reach the same state", () => {
    const [, ...orders] = codeOperations(0, "ready", digestOf("ready"), (command) => `${command.length}`);
    expect(orders.map((order) => run(order)[0])).to.deep.equal([null, "not ready"]);
    expect(store.scan("u/", "u0", 100)).to.deep.equal([["u/1/0", "ready"]]);
    store.put("s/ready", "yes");
    expect(run(orders[1] ?? "")).to.deep.equal(["version 1"]);
  });
});
