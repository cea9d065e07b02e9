import { PROTOCOL_NAMES } from "@bft/core/protocols";
import { expect } from "chai";
import { filesOf, replaceMember } from "./breaking.ts";
import { groundOf, MUTANTS } from "./catalogue/index.ts";
import { ONE_FILE } from "./catalogue/one-file.ts";
import { UNJUDGED } from "./catalogue/unjudged.ts";
import { endHunting, hunt } from "./hunt.ts";
import { FILES } from "./modules.ts";
import { type Mutant, mutantsOf } from "./mutant.ts";
import { itCatches, replay } from "./repeating.ts";

/** These tests show that the simulator can find bugs: each seeded bug is caught in its recorded run. */
describe("negative controls: seeded protocol bugs", function () {
  this.timeout(3_600_000);
  after(endHunting);
  itCatches(MUTANTS);

  it("every protocol has at least eight mutants", () => {
    expect(MUTANTS.length).to.be.at.least(25);
    for (const protocol of PROTOCOL_NAMES)
      expect(MUTANTS.filter((mutant) => mutant.protocol === protocol).length, protocol).to.be.at.least(8);
    const names = [...MUTANTS, ...UNJUDGED].map(({ name }) => name);
    expect(new Set(names).size).to.equal(names.length);
  });

  for (const mutant of UNJUDGED)
    it(`the new mutant ${mutant.name}, which ${mutant.what}, can be applied`, async () => {
      expect(await hunt(mutant, groundOf(mutant, []))).to.equal(null);
    });

  it("a mutant can break only functions and classes", () => {
    const nothing = () => () => null;
    const [mutant] = mutantsOf("pbft", [{ name: "m", section: "§4", what: "nothing", breaks: {} }]);
    const breaking = (name: string) => ({ ...mutant, breaks: { [name]: nothing } }) as Mutant;
    expect([...filesOf(breaking("prepared"), FILES)]).to.have.lengthOf(1);
    expect(() => filesOf(breaking("DROP_REASONS"), FILES)).to.throw(RangeError, "m breaks DROP_REASONS, which is no function");
    expect(() => replaceMember(Map, "length", nothing)).to.throw(RangeError, "no method or getter length");
  });

  it("the simulator catches at least 86% of the blind mutants in the core, and 85% of those in protocols of one file", async () => {
    const inCore = MUTANTS.filter((mutant) => mutant.isBlind === true && !ONE_FILE.includes(mutant));
    for (const [mutants, least, share] of [
      [inCore, 130, 0.86],
      [ONE_FILE, 30, 0.85],
    ] as const) {
      let caught = 0;
      for (const mutant of mutants) if ((await replay(mutant)) !== null) caught += 1;
      expect(mutants.length).to.be.at.least(least);
      expect(caught / mutants.length).to.be.at.least(share);
    }
  });
});
