import { cut, fit, printable, replicasNamed, shorten, widthOf } from "@bft/basics/format";
import { listed } from "@bft/core";
import { expect } from "chai";
import * as fc from "fast-check";
import { anyCharacter } from "../../../../test/support/characters.ts";
import { wrapped } from "../../src/terminal/rows.ts";

describe("text for the terminal", () => {
  it("has its control characters escaped", () => {
    expect(printable("a\u001b[2Jb\u0007\n\u202ec")).to.equal("a\\u001b[2Jb\\u0007\\n\\u202ec");
    expect(printable("größe 値 ✓ 🎉")).to.equal("größe 値 ✓ 🎉");
    expect(printable(String.fromCodePoint(0xffff, 0xd800, 0x1ffff))).to.equal("\\uffff\\ud800\\u{1ffff}");
  });

  it("contains only characters that terminals and XML can show, whatever the input", () => {
    const edges = ["\uffff", "a\ufffe", "\u{1ffff}", "\ud800", "b\udc00"].map((text): [string] => [text]);
    return fc.assert(
      fc.property(fc.string({ unit: anyCharacter }), (text) => {
        // The characters of XML 1.0 (§2.2), without control characters.
        expect(printable(text)).to.match(/^[ -~\u00a0-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]*$/u);
      }),
      { examples: edges },
    );
  });

  it("is measured in columns, not in characters", () => {
    expect(widthOf("abc")).to.equal(3);
    expect(widthOf("値")).to.equal(2);
    expect(widthOf("◆●‖✓…")).to.equal(5);
  });

  it("is never wider than the available columns", () => {
    return fc.assert(
      fc.property(fc.string({ unit: "grapheme" }), fc.nat(20), (text, columns) => {
        const shown = printable(text);
        expect(widthOf(cut(shown, columns))).to.be.at.most(columns);
        expect(widthOf(shorten(shown, columns))).to.be.at.most(columns);
        expect(widthOf(fit(shown, columns))).to.equal(columns);
      }),
    );
  });

  it("ends with an ellipsis if it was shortened", () => {
    expect(shorten("abcdef", 4)).to.equal("abc…");
    expect(shorten("値値値", 4)).to.equal("値…");
    expect(shorten("abc", 3)).to.equal("abc");
    expect(fit("7", 3, "right")).to.equal("  7");
  });

  it("separates the items of a list with commas and a final 'and'", () => {
    expect(listed([])).to.equal("");
    expect(listed([1])).to.equal("1");
    expect(listed([1, 2, 3])).to.equal("1, 2 and 3");
    expect(replicasNamed([3])).to.equal("replica 3");
    expect(replicasNamed([3, 0])).to.equal("replicas 0 and 3");
    expect(replicasNamed([0, 1, 2, 4, 5, 6, 7])).to.equal("replicas 0, 1, 2 and 4 to 7");
  });

  it("is wrapped between words", () => {
    expect(wrapped("one two three four", 9)).to.deep.equal(["one two", "three", "four"]);
    expect(wrapped("incomprehensible no", 5)).to.deep.equal(["incomprehensible", "no"]);
  });
});
