import { expect } from "chai";
import { faultText, kindsOf, parseFault } from "../src/faults.ts";

/** The kinds that a link fault with these options affects, or why the options are refused. */
function kindsIn(options: string): readonly string[] | string | null {
  const fault = parseFault(`link 0 1 ${options}`);
  if (!fault.ok) return fault.error;
  expect(parseFault(faultText(fault.value)), "the fault is read back from its text").to.deep.equal(fault);
  return fault.value.kind === "link" ? kindsOf(fault.value.impairment ?? {}) : null;
}

describe("the option --kind of a link fault", () => {
  it("takes a name or a list, can be repeated, and keeps each name once", () => {
    expect(kindsIn("--drop 1")).to.equal(null);
    expect(kindsIn("--drop 1 --kind commit")).to.deep.equal(["commit"]);
    expect(kindsIn("--drop 1 --kind prepare,commit")).to.deep.equal(["prepare", "commit"]);
    expect(kindsIn("--kind prepare --drop 1 --kind commit,prepare")).to.deep.equal(["prepare", "commit"]);
  });

  it("refuses an empty or invalid name, a list that no replica would accept, and kinds without a fault", () => {
    for (const list of ["", "commit,", ",commit", "*", "--drop"])
      expect(kindsIn(`--drop 1 --kind ${list}`), list).to.contain("--kind needs a kind of message");
    const many = Array.from({ length: 300 }, (_, index) => `k${index}`);
    expect(kindsIn(`--drop 1 --kind ${many}`)).to.equal("--kind takes at most 1000 characters");
    expect(kindsIn("--kind prepare --kind commit")).to.contain("--kind needs a fault");
  });
});
