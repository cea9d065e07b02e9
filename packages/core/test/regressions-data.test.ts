import { decodeWire, encodeNode, encodeWire, MerkleStore, type OperationResult, type Service, type Snapshot } from "@bft/core";
import { expect } from "chai";
import * as fc from "fast-check";
import { anyCharacter } from "../../../test/support/characters.ts";
import { begun, clientWith, replyOf } from "./support/clients.ts";
import { TestCluster } from "./support/cluster.ts";
import { ports } from "./support/forge.ts";

/** Former bugs in the handling of data. Each test failed before its bug was fixed. */
describe("regressions: data from clients and services", () => {
  it("well-formed text is rejected only if it begins with U+FEFF", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: anyCharacter, maxLength: 100 }), fc.constantFrom("", "\uFEFF"), (text, mark) => {
        const value = (mark + text + "x".repeat(64)).toWellFormed();
        const decoded = decodeWire(encodeWire([value]), { depthMax: 2, itemsMax: 2 });
        expect(decoded.ok ? decoded.message : decoded.error.code).to.deep.equal(
          value.startsWith("\uFEFF") ? "payload-bad-utf8" : [value],
        );
        if (value.startsWith("\uFEFF")) expect(() => new MerkleStore().put("k", value)).to.throw(/byte order mark/);
      }),
    );
  });

  it("a state transfer still works after a value that begins with U+FEFF was rejected", () => {
    const cluster = new TestCluster();
    cluster.kill(3);
    expect(cluster.ask(`set x \uFEFF${"a".repeat(100)}`).results[0]?.ok).to.equal(false);
    for (let i = 0; i < 24; i++) cluster.ask(`set y ${i}`);
    cluster.start(3);
    cluster.run(3000);
    expect(cluster.status(3).lastExecuted).to.equal(25);
  });

  it("a request that is too large for a batch doesn't cause a view change", () => {
    const cluster = new TestCluster({ config: { batchOperationsMax: 64, operationBytesMax: 4096 } });
    cluster.submit(
      Array.from({ length: 60 }, (_, i) => `set k${i} ${"x".repeat(4000)}`),
      0,
    );
    cluster.run(5000);
    expect(cluster.ask("get x", 1, 5000).results).to.deep.equal([{ ok: true, value: null }]);
    expect(cluster.status(2).view).to.equal(0);
  });

  it("no client can create a state node that is larger than a frame (8 MiB)", () => {
    const cluster = new TestCluster({
      config: { operationBytesMax: 65_536, batchBytesMax: 1 << 20, checkpointInterval: 18, clientWindow: 64 },
    });
    cluster.ask(`set x ${"\u0001".repeat(65_000)}`);
    for (let i = 0; i < 17; i++) cluster.ask(["get x", "get x"]);
    const stable = cluster.effectsOf(0, "checkpoint-stable")[0];
    expect(largestNode(stable?.state ?? null))
      .to.be.greaterThan(60_000)
      .and.at.most(8 << 20);
  });

  const odd: readonly (readonly [title: string, execute: () => unknown, expected: (result: OperationResult) => boolean])[] = [
    ["returns a malformed result", () => ({ ok: "yes", value: "1" }), ({ ok }) => typeof ok === "boolean"],
    ["throws a TypeError", () => (null as unknown as { x: () => void }).x(), ({ value }) => !/null/.test(value ?? "")],
  ];

  for (const [title, execute, expected] of odd) {
    it(`a client gets a valid result from a service that ${title}`, () => {
      const service: Service = { name: "odd", usage: "", execute: execute as Service["execute"] };
      const [result] = new TestCluster({ service }).ask("x").results;
      expect(result !== undefined && expected(result)).to.equal(true);
    });
  }

  it("a client rejects an operation that can't be encoded as UTF-8", () => {
    const client = clientWith();
    expect(() => client.step({ kind: "submit", operations: ["set x \ud800"] })).to.throw(RangeError, /well-formed/);
    expect(client.step({ kind: "submit", operations: ["set x 1"] })[0]).to.deep.equal({ kind: "submitted", timestamp: 1 });
  });

  it("a fast read is retried as an ordered read only if the client's window has room", () => {
    const client = begun(clientWith({ answers: 3, window: 2, reads: "fast" }));
    client.step({ kind: "submit", operations: ["set x 1"] });
    client.step({ kind: "submit", operations: ["get x"], readOnly: true });
    expect(client.canSubmit).to.equal(false);
    const kinds = () => client.step({ kind: "timer-fired", timer: "retry 3" }).map(({ kind }) => kind);
    expect(kinds(), "it waits for room").to.include("start-timer").and.not.include("fell-back");
    for (const from of [0, 1, 2]) client.step(replyOf(from, 2));
    expect(kinds()).to.include("fell-back");
  });
});

function largestNode(node: Snapshot): number {
  if (node === null) return 0;
  const own = encodeNode(node, ports.hash).length;
  return node.kind === "leaf" ? own : Math.max(own, ...node.slots.map((child) => largestNode(child)));
}
