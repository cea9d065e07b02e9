import { range } from "@bft/core";
import { expect } from "chai";
import { answerTo, readAnswer, readRequest } from "../../src/abci/named.ts";
import { LINES } from "../../src/engine/lines.ts";
import { Mempool } from "../../src/engine/mempool.ts";
import { ToyChain } from "./in-process.ts";

const bytesOf = (texts: readonly string[]) => texts.map((text) => Buffer.from(text));
const answer = (code: number) => readAnswer("CheckTx", answerTo("CheckTx", { code }));

/** The calls to an application that refuses each transaction that begins with `bad`. */
function batchesFor(mempool: Mempool, texts: readonly string[]): readonly (readonly string[])[] {
  const batches: string[][] = [];
  for (const offered = bytesOf(texts); offered.length > 0;) {
    const admitted = mempool.admit(offered, 100, LINES["0.38"]);
    for (const tx of admitted) mempool.note(tx, answer(Number(tx.toString().startsWith("bad"))), -1n);
    if (admitted.length > 0) batches.push(admitted.map(String));
  }
  return batches;
}

describe("the calls of CheckTx that leave together", () => {
  it("lack a transaction that is too large, or that the cache has", () => {
    const mempool = new Mempool();
    expect(batchesFor(mempool, ["a", "x".repeat(100), "b"])).to.deep.equal([["a", "b"]]);
    expect(batchesFor(mempool, ["c", "a", "d"])).to.deep.equal([["c", "d"]]);
  });

  it("end before a repeated transaction, which gets a second call only if the first has refused it", () => {
    expect(batchesFor(new Mempool(), ["a", "bad", "a", "bad", "b"])).to.deep.equal([
      ["a", "bad"],
      ["bad", "b"],
    ]);
  });

  it("end where the mempool might be full, so that a refusal makes room for the next transaction", () => {
    const mempool = new Mempool();
    batchesFor(mempool, range(4_998).map(String));
    expect(batchesFor(mempool, ["a", "bad", "b", "c"])).to.deep.equal([["a", "bad"], ["b"]]);
  });

  it("end before a transaction that they might push out of the cache", () => {
    const mempool = new Mempool();
    for (const tx of bytesOf(range(10_000).map(String))) mempool.noteExecuted(tx, true);
    expect(batchesFor(mempool, ["a", "0"])).to.deep.equal([["a"], ["0"]]);
  });

  it("are all those of a height, for all nodes (CheckTxAsync in abci/client/socket_client.go)", () => {
    const { value } = new ToyChain().chain.play({ txs: ["a=1", "b=2"] }).next();
    const calls = (Array.isArray(value) ? value : []).map(({ node, request }) => [
      node,
      String(readRequest("CheckTx", request).tx),
    ]);
    expect(calls).to.deep.equal(range(4).flatMap((node) => ["a=1", "b=2"].map((tx) => [node, tx])));
  });
});
