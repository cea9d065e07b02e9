import { expect } from "chai";
import type { Json } from "../../src/program/lines.ts";
import { Stock } from "../../src/program-lies/stock.ts";

const line = (from: number, body: Json) => ({ type: "message", from, body, sig: `${from} ${JSON.stringify(body)}` });
const votes = (view: number, digest = "a") => [0, 1, 2].map((from) => line(from, { type: "prepare", view, digest }));
const proof = (view: number) => ({ view, votes: votes(view) });

function stockOf(lines: readonly Json[]): Stock {
  const stock = new Stock();
  for (const each of lines) stock.add(each);
  return stock;
}

describe("what a liar can put into a field of a program's message", () => {
  const stock = stockOf([line(1, { type: "change", view: 1, lock: proof(0) })]);

  it("includes an old certificate, also where the truth is null", () => {
    expect(stock.alternativesTo(proof(7), "lock")).to.deep.equal([proof(0)]);
    expect(stock.alternativesTo(null, "lock")).to.deep.equal([proof(0)]);
  });

  it("includes a part of the same shape from another field, but no number from one", () => {
    expect(stock.alternativesTo(proof(7), "reason")).to.deep.equal([proof(0)]);
    expect(stock.alternativesTo(7, "view")).to.have.members([0, 1]);
    expect(stock.alternativesTo(7, "seq")).to.deep.equal([]);
  });

  it("includes certificates that it collects from single votes", () => {
    const single = stockOf([...votes(0), ...votes(0, "b"), ...votes(1)]);
    expect(single.alternativesTo(votes(1), "votes")).to.deep.equal([votes(0), votes(0, "b")]);
  });
});
