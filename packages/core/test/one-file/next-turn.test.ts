import { expect } from "chai";
import { OneFileReplica } from "../support/hosted.ts";

describe("the next turn in a replica's status", () => {
  for (const [protocol, unit] of [
    ["tendermint", "seq"],
    ["hotstuff", "view"],
  ] as const)
    it(`is a ${unit} in ${protocol}`, () => {
      const turns = [0, 1, 2, 3].map((id) => new OneFileReplica(protocol, id).machine.status.turn);
      expect(turns).to.deep.equal([4, 1, 2, 3].map((at) => ({ unit, at })));
    });
});
