import { expect } from "chai";
import { falsehoodOf, seenTruths } from "../../src/account/falsehood.ts";

describe("a liar's messages on one subject", () => {
  const honest = { isLiar: true, said: ["a", "a"], truths: ["a", "b"] };

  it("are no lie if a correct replica could have sent them, or if there are none", () => {
    expect(falsehoodOf(honest)).to.equal(null);
    expect(falsehoodOf({ ...honest, said: [] })).to.equal(null);
  });

  it("are a lie if they differ, even if each could be true", () => {
    expect(falsehoodOf({ ...honest, said: ["a", "b"] })).to.equal("two-faced");
  });

  it("are a lie if no correct replica could say that, as far as the observer knows", () => {
    expect(falsehoodOf({ ...honest, said: ["c"] })).to.equal("unfounded");
    expect(falsehoodOf({ ...honest, said: ["c"], truths: seenTruths([]) })).to.equal(null);
  });

  it("are a lie if a correct replica refuses one", () => {
    expect(falsehoodOf({ ...honest, isRefused: true })).to.equal("refused");
  });

  it("would be a bug, and no lie, from a correct replica", () => {
    expect(falsehoodOf({ ...honest, isLiar: false, said: ["a", "c"] })).to.equal(null);
  });
});
