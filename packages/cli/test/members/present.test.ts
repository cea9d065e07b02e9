import type { ClusterConfig } from "@bft/replica";
import { expect } from "chai";
import { haveData } from "../../src/members/present.ts";

describe("a lying replica cannot prevent a change of the members", () => {
  it("by saying that it still has no data", () => {
    const withKeys = (...keys: string[]) =>
      ({ faults: 1, start: { seq: 9 }, replicas: keys.map((publicKey, id) => ({ id, publicKey })) }) as unknown as ClusterConfig;
    const [before, now] = [withKeys("a", "b", "c", "d"), withKeys("a", "b", "c", "d", "e")];
    expect(haveData(now, before, [9, 0, 9, 9, 9])).to.equal(true);
    expect(haveData(now, before, [9, 0, 9, null, 9]), "too many are missing").to.equal(false);
    expect(haveData(now, before, [9, 9, 9, 9, 0]), "the new one copies the data").to.equal(false);
  });
});
