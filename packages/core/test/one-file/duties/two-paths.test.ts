import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { expect } from "chai";
import twoPaths from "../../../src/protocols/one-file/two-paths.ts";
import { batchNamed } from "../../support/forge.ts";
import { OneFileReplica } from "../../support/hosted.ts";

/** A replica in view 2 that has no certificates, and whose disk has these further fields. */
function votesOfReplicaWith(saved: object) {
  const name = `./two-paths-${Object.keys(saved).length}.js`;
  const start = (replica: Parameters<typeof twoPaths.start>[0]) => {
    const rules = twoPaths.start(replica);
    Object.assign(replica.remember({ seq: 0, view: 0, summed: 0 }), { seq: 1, view: 2, ...saved });
    return rules;
  };
  addProtocol(name, { ...twoPaths, start } as unknown as CustomProtocol);
  const batch = batchNamed("a");
  const proposal = { kind: "propose", seq: 1, view: 2, digest: batch.digest, batch, fast: null, slow: null };
  const said = new OneFileReplica(name, 0, undefined, { replicas: 6 }).hear([3, proposal]);
  return said.filter(({ kind }) => kind === "vote").length;
}

describe("the template two-paths", () => {
  it("trusts its lock only if that sums up all earlier views, which it doesn't on a disk of release 0.9.0", () => {
    expect([votesOfReplicaWith({ summed: 2 }), votesOfReplicaWith({})]).to.deep.equal([1, 0]);
  });
});
