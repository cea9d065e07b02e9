import { expect } from "chai";
import { liesFor } from "../../src/program-lies/index.ts";

describe("the lies that random plans draw for a program", () => {
  it("are all except those that a search or a scenario must set up", () => {
    const undrawn = liesFor(null).filter(({ occasion }) => occasion.share === 0);
    expect(undrawn.map(({ name }) => name)).to.have.members(["twin", "recycle", "on-cue", "filibuster"]);
  });
});
