import { expect } from "chai";
import { refusePastedSigns } from "../../src/command-line/pasted.ts";

describe("the check for signs that a text program has put into a command", () => {
  const refused: readonly (readonly [argv: readonly string[], message: string])[] = [
    ...["“set x 1”", "„set x 1“", "”set x 1”", "« set x 1 »", "‘set x 1’", "「set x 1」", "＂set x 1＂"].map(
      (typed) => [["submit", ...typed.split(" ")], 'use straight quotes: bft submit "set x 1"'] as const,
    ),
    [["submit", "«\u00a0set", "x", "1\u202f»"], 'use straight quotes: bft submit "set x 1"'],
    [["submit", "“set", "x", "it’s”", "--quiet"], 'use straight quotes: bft submit "set x it’s" --quiet'],
    [["bench", "--fault=“kill", "0", "@5s”"], 'use straight quotes: bft bench --fault="kill 0 @5s"'],
    [["up", "–detach"], '"–detach" begins with a dash instead of hyphens; type --detach'],
    [["up", "—detach"], '"—detach" begins with a dash instead of hyphens; type --detach'],
    [["up", "–f", "1"], '"–f" begins with a dash instead of hyphens; type --f'],
    [["up", "–-f", "1"], '"–-f" begins with a dash instead of hyphens; type --f'],
    [["submit", "get x", "–q"], '"–q" begins with a dash instead of hyphens; type -q'],
    [["submit", "add", "−50"], '"−50" begins with a dash instead of hyphens; type -50'],
    [
      ["submit", "set\u00a0x\u00a01"],
      '"set\u00a0x\u00a01" contains a no-break space, as in text copied from a web page; replace it with a usual one',
    ],
  ];
  for (const [argv, message] of refused)
    it(`says what to type instead of "${argv.join(" ")}"`, () => {
      expect(() => refusePastedSigns(argv)).to.throw(message);
    });

  it("accepts them inside straight quotes, inside words and after --", () => {
    for (const argv of [
      ["submit", "set x “it’s” – fine"],
      ["submit", "set", "it’s"],
      ["submit", "--", "“x”"],
      ["submit", "-"],
    ])
      refusePastedSigns(argv);
  });
});
