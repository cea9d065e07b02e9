import { CrashPoints } from "@bft/search";
import { expect } from "chai";
import { SEEDS, scaled } from "../../../test/support/profile.ts";

function usedIn(protocol: string, runs: number, crashes?: number) {
  return SEEDS.flatMap((seed) => {
    const search = new CrashPoints({ protocol, f: 1 }, { seed, crashes });
    while (search.runs < runs) expect(search.next()).to.equal(null);
    return [...search.used];
  });
}

describe("crashes at chosen moments", () => {
  for (const protocol of ["pbft", "raft", "tendermint"])
    it(`break no rule of ${protocol}`, () => {
      expect(usedIn(protocol, scaled(30, 90))).to.include.members(["power-failures", "checkpoints", "lost-disks"]);
    });

  it("destroy no files if the user allows no faulty replica", () => {
    expect(usedIn("raft", 30, 0))
      .to.include("power-failures")
      .and.not.include("lost-disks");
  });
});
