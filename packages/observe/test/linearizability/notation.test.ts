import { expect } from "chai";
import * as fc from "fast-check";
import { compareDecimals, type Decimal, decimalIn, decimalText } from "../../src/linearizability/notation/decimal.ts";
import { Reader, valueText } from "../../src/linearizability/notation/reader.ts";
import { ednText } from "../../src/linearizability/notation/values.ts";

describe("The reader of EDN", () => {
  /** The texts in one row are the same value, and no two rows are. */
  const ROWS = [
    ["1", "+1", "1N", "0x1", "1;one", "#_2 1", "#_ #_ 2 3 1", "#_#a/b 2 1"],
    ["0", "-0"],
    ["1.0", "1.00", "1e0", "10E-1"],
    ["1M", "1.0M"],
    ["1.00000000000000000001M"],
    ["1/2"],
    ["9007199254740993", "+9007199254740993", "9007199254740993N"],
    ["9007199254740992"],
    ["##Inf", "1e999"],
    ['"1"', '"\\u0031"'],
    ['"a\\nb"', '"a\nb"'],
    ['"a\\" 12345678901234567 ; \\\\"'],
    ["a"],
    [":a"],
    ["\\a", "\\u0061"],
    ["\\space", "\\u0020"],
    ['[\\" \\] \\; \\, \\\\]', '(\\"\\]\\;\\,\\\\)'],
    ["[1 2]", "(1,2)", "[1;\n2]", "[1 #_[3] 2 #_4]", "^{:line 1} [1 2]"],
    ["[12]"],
    ["#{1 2}", "#{2 1}"],
    ["{:a/b 1, :c 2}", "{:c 2 :a/b 1}", "#:a{:b 1, :_/c 2}"],
    ['#uuid "F81D4FAE-7DEC-11D0-A765-00A0C91E6BF6"', '#uuid"f81d4fae-7dec-11d0-a765-00a0c91e6bf6"'],
    ['#inst "1985-04-12T23:20:50.52Z"', '#inst "1985-04-12T23:20:50.520-00:00"'],
    ['#inst "1985-04-12T23:20:50.520000001Z"'],
    ['[#"\\d\\"" #<Atom@1: 5> ##NaN #\'a/b]'],
  ];

  it("gives two values the same text if and only if they are equal", () => {
    const texts = ROWS.map((row) => [...new Set(row.map((text) => valueText(text) ?? expect.fail(text)))]);
    for (const each of texts) expect(each).to.have.length(1);
    expect(new Set(texts.flat()).size).to.equal(ROWS.length);
  });

  it("refuses what the specification forbids", () => {
    for (const text of ["[1}", "{:a}", "{:a 1 :a 2}", "[1 #_]", "#a/b", '"\\x"', '"a', "\\", "1 2", ""])
      expect(valueText(text), text).to.equal(null);
  });

  it("ends with a value or a refusal, whatever the text is", async () => {
    const piece = fc.constantFrom(...'()[]{}"\\#_^;:<, \n1a.', "#{", "#:a", "##");
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 12 }), (pieces) => void valueText(pieces.join(""))),
      { numRuns: 5_000 },
    );
    for (const repeated of ["#_", "^", "#a ", "["]) expect(valueText(repeated.repeat(100_000))).to.equal(null);
  });
});

describe("The reader of JSON", () => {
  it("reads whatever `JSON.stringify` writes, however it is indented", async () => {
    const textOf = (json: string) => ednText(new Reader(json, "json").value());
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => textOf(JSON.stringify(value)) === textOf(JSON.stringify(value, null, 1))),
      { numRuns: 300 },
    );
    expect(textOf('{"a:b":[1.0,1e2,null,"\\/;"]}')).to.equal('{"a:b" [1 100 nil "/;"]}');
  });

  it("orders and writes numbers as JavaScript does, where that is exact", async () => {
    const number = fc.double({ noNaN: true, noDefaultInfinity: true });
    const exact = (value: number) => decimalIn(String(value)) as Decimal;
    await fc.assert(
      fc.property(number, number, (a, b) => Math.sign(compareDecimals(exact(a), exact(b))) === Math.sign(a - b)),
      { seed: 1 },
    );
    await fc.assert(
      fc.property(number, (a) => Number(decimalText(exact(a))) === a),
      { seed: 1 },
    );
  });
});
