import { expect } from "chai";
import { untriedFieldsText } from "../../src/report/untried-fields.ts";

const row = (field: string, changed: number, received: number) => ({ kind: "vote", field, changed, received });

describe("the line about untried fields", () => {
  it("names a field until a correct replica has received a lie about it", () => {
    expect(untriedFieldsText([row("a", 0, 0), row("b", 2, 0), row("c", 2, 1)])).to.equal("lies aimed at vote.a, vote.b");
    expect(untriedFieldsText([row("c", 2, 1)])).to.equal(null);
  });

  it("counts the fields for which it has no room", () => {
    expect(untriedFieldsText([..."abcdefghij"].map((name) => row(name, 0, 0)))).to.match(/vote\.h and 2 more \(see --json\)$/);
  });
});
