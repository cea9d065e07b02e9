import { expect } from "chai";
import { canonical, signatureOf, summaryOf, withMarks } from "../../src/program/lines.ts";

describe("what programs read about evidence", () => {
  const said = { type: "message", from: 1, body: { vote: 3 } };

  it("is valid only if its sender said it, word for word", () => {
    const line = { ...said, sig: signatureOf(said) };
    expect(withMarks({ votes: [line, { ...line, body: { vote: 4 } }] })).to.deep.equal({
      votes: [
        { ...line, valid: true },
        { ...line, body: { vote: 4 }, valid: false },
      ],
    });
  });

  it("is not valid if a liar says so in something that nobody signed", () => {
    expect(withMarks({ votes: [{ ...said, valid: true }], own: { valid: true } })).to.deep.equal({
      votes: [said],
      own: { valid: true },
    });
  });
});

describe("the text that a signature covers", () => {
  it("is JSON with sorted names", () => {
    const [numbers, texts] = [
      [-0, 1e21, 0.5, Number.POSITIVE_INFINITY],
      ["", "set a-1.5", "a\n", '"\\é\ud800'],
    ];
    expect(canonical({ texts, numbers, '"': {} })).to.equal(JSON.stringify({ '"': {}, numbers, texts }));
  });
});

describe("the summary of a message", () => {
  const proof = (number: number) => ({ type: "proof", view: 1, number, request: { op: "set a 1" }, prepares: [{}, {}, {}] });

  it("says what one or two proofs are about, and only counts more of them", () => {
    const summary = (...numbers: number[]) => summaryOf({ type: "view-change", view: 2, proofs: numbers.map(proof) });
    expect(summary(7)).to.equal('view-change view 2, proofs (view 1, number 7, "set a 1", prepares (3))');
    expect(summary(7, 8, 9)).to.equal("view-change view 2, proofs (3)");
    expect(summary()).to.equal("view-change view 2, proofs (0)");
  });
});
