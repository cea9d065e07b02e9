import { expect } from "chai";
import { recipesFor } from "../../src/mutants/changes/recipes.ts";

const read = (source: string) => recipesFor(source, { isTypeScript: true, hasStakes: false });
const skippedIn = (source: string) => read(source).recipes.flatMap(({ mutant, skipped }) => (skipped === null ? [] : mutant));

describe("a skip comment", () => {
  for (const [source, kinds] of Object.entries({
    "if (n > faults) tell(m); // bft-mutants skip threshold: the check is enough": ["threshold"],
    "if (n > faults) tell(m); // bft-mutants skip checks, message": ["check", "message"],
    "if (n > faults) tell(m); // bft-mutants skip: check is repeated below": ["check", "threshold", "message"],
    "if (n > faults) tell(m); // bft-mutants skip message - resent anyway": ["message"],
    "if (n > faults) tell(m); // bft-mutants skip message (resent anyway)": ["message"],
    "// bft-mutants skip: a\n// b\n\nif (\na > b\n) {\ntell(m);\n}": ["check"],
    "/**\n * Rule 3.\n * bft-mutants skip\n */\nif (a > b) go();\nelse if (c > d) go();": ["check"],
    "if (\na > b\n)\ngo(); // bft-mutants skip": ["check"],
    "if (a > b)\ntell(m); // bft-mutants skip": ["message"],
    "const ok = a > b; // bft-mutants skip\nif (ok) tell(m);": ["check"],
  }))
    it(`skips ${kinds.join(", ")} in ${JSON.stringify(source)}`, () => {
      expect(skippedIn(source).map(({ kind }) => kind)).to.deep.equal(kinds);
      expect(read(source).warnings).to.deep.equal([]);
    });

  for (const [text, ids, warning] of [
    [" A: harmless, unlike C", "A", null],
    [" A is harmless, unlike C", "A", null],
    [" A and B: harmless", "A B", null],
    [": B is harmless", "B", null],
    [": harmless, unlike C", "", "skips no C: its code has no such mutant"],
    [" A: harmless, like B", "A B", "also skips B, which its reason names; put that id before the colon, or remove it"],
    [" check is repeated below", "A B", "skips all 2 mutants of its code; if you mean that, put a colon right after skip"],
    [" treshold: why", "A B", "skips all 2 mutants of its code; if you mean that, put a colon right after skip"],
  ] as const)
    it(`"skip${text}" skips ${ids || "nothing"} in a line with the copies A and B`, () => {
      const code = "if (a > b && c > d) go();\nif (e > f) stop();";
      const withIds = (words: string) =>
        words.replace(/[ABC]/g, (name) => read(code).recipes["ABC".indexOf(name)]?.mutant.id ?? "");
      const source = code.replace("\n", ` // bft-mutants skip${withIds(text)}\n`);
      const skipped = skippedIn(source).map(({ id }) => id);
      expect(skipped.join(" ")).to.equal(withIds(ids));
      expect(read(source).warnings).to.deep.equal(warning === null ? [] : [`the comment in line 1 ${withIds(warning)}`]);
    });

  for (const [source, warning] of Object.entries({
    "go(); // bft-mutants skip\ntell(m);": "skips nothing: its code has no mutant",
    "tell(m); // bft-mutants skip threshold: why": "skips no threshold: its code has no such mutant",
    "tell(m); // bft-mutants skip message-12: why": "skips no message-12: its code has no such mutant",
    "tell(m); // bft-mutants skip mesage-bd92: why": "skips no mesage-bd92: its code has no such mutant",
    "tell(m); // bft-mutants skip mesage-bd92 is resent": "skips no mesage-bd92: its code has no such mutant",
    "tell(m); // L42. bft-mutants skip: why": "skips nothing; write it as: // bft-mutants skip: the reason",
    "tell(m); // bft-mutants ignore": "skips nothing; write it as: // bft-mutants skip: the reason",
  }))
    it(`has no effect, and gets a warning, in ${JSON.stringify(source)}`, () => {
      expect(skippedIn(source)).to.deep.equal([]);
      expect(read(source).warnings).to.deep.equal([`the comment in line 1 ${warning}`]);
    });
});
