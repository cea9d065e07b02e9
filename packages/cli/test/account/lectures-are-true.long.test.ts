import { expect } from "chai";
import { complaintsAbout, judge } from "./judge.js";
import { savedScripts } from "./script.js";

describe("the screens, after each step of a saved lecture", () => {
  for (const { title, scripts } of savedScripts("lectures.txt"))
    it(`stay true ${title}`, () => {
      expect(scripts.flatMap((saved) => complaintsAbout(saved, judge(saved.script)))).to.deep.equal([]);
    });
});
