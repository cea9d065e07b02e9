import { Random } from "@bft/basics/random";
import { replicaPrincipal } from "@bft/core";
import type { Claimed, ClaimedCertificate, Commit, PbftMessage } from "@bft/core/pbft";
import { expect } from "chai";
import { portsOf } from "../../core/test/support/keys.ts";
import { misplaced } from "../src/pbft/misplaced-votes.ts";
import { cutOff, liarIn, type ReceivedCluster, served, survivesAnything } from "./received.ts";
import { executedDigests, ofKind, refusals } from "./support.ts";

const isGenuine = ({ signerId, payload, signature }: Claimed<PbftMessage>) => {
  const signer = replicaPrincipal(signerId as never);
  return portsOf(signer).verify(signer, payload, signature);
};

describe("a false certificate made of genuine votes", () => {
  const vote = (signerId: number, view: number, seq: number, digest: string) =>
    ({ signerId, message: { kind: "commit", view, seq, digest } }) as unknown as Claimed<Commit>;
  const place = { view: 1, seq: 5, digest: "D" } as unknown as Pick<Commit, "view" | "seq" | "digest">;
  const from = (votes: readonly Claimed<Commit>[], seed = 1) => misplaced(votes, place, 3, new Random(seed));

  it("can contain a single vote that does not match the others", () => {
    const right = [0, 1, 2, 3].map((id) => vote(id, 1, 5, "D"));
    for (const wrong of [vote(3, 0, 5, "D"), vote(3, 1, 4, "D"), vote(3, 1, 5, "E")]) {
      const votes = from([...right, wrong]);
      expect(votes?.map(({ signerId }) => signerId)).to.deep.equal([3, 0, 1]);
      expect(votes).to.include(wrong);
    }
  });

  it("can be a complete certificate for another batch", () => {
    const other = [0, 1, 2].map((id) => vote(id, 0, 4, "E"));
    expect(from(other)).to.have.members(other);
  });

  it("needs a quorum of votes, at least one of which does not match the certificate", () => {
    expect(from([])).to.equal(null);
    expect(from([vote(0, 0, 5, "D"), vote(1, 1, 5, "D"), vote(1, 0, 5, "D")])).to.equal(null);
    expect(from([0, 1, 2].map((id) => vote(id, 1, 5, "D")))).to.equal(null);
  });
});

describe("`misplaced-votes` (§4.2 to §4.4)", () => {
  /**
   * Replica 3 misses some work, and then reaches only the liar. After that, replicas 0 and 1 are cut off one after the other,
   * which changes the view. The liar itself is never cut off.
   */
  function troubled(liar: number, seed: number): ReceivedCluster {
    const world = liarIn(liar, "misplaced-votes", { seed, config: { checkpointInterval: 4 } });
    const { cluster } = world;
    served(cluster, 5);
    const backup = cutOff(cluster, 3);
    served(cluster, 5);
    backup.mended = true;
    const withLiar = cutOff(cluster, 3, liar);
    cluster.run(1000);
    withLiar.mended = true;
    for (const away of [0, 1].filter((id) => id !== liar)) {
      const cut = cutOff(cluster, away);
      const before = cluster.status(3).view;
      cluster.submit("set away 1");
      cluster.runUntil(() => cluster.status(3).view > before, 20_000);
      cut.mended = true;
      served(cluster, 3);
    }
    cluster.run(2000);
    return world;
  }

  const prepares = ({ prepares: votes }: ClaimedCertificate) => votes;

  for (const liar of [1, 2])
    it(`the other replicas reject replica ${liar}'s false certificates`, () => {
      const reasons = new Set<string>();
      for (let seed = 1; seed <= 12; seed++) {
        const { cluster, sent } = troubled(liar, seed);
        for (const { message } of ofKind(sent, "view-change"))
          for (const claim of [...message.checkpoints, ...message.prepared.flatMap(prepares)])
            expect(isGenuine(claim)).to.equal(true);
        for (const { message } of ofKind(sent, "committed"))
          for (const claim of message.commits) expect(isGenuine(claim)).to.equal(true);
        for (const id of [0, 3]) for (const reason of refusals(cluster, id)) reasons.add(reason);
        for (const [seq, digests] of executedDigests(cluster)) expect(digests.size, `batches executed at ${seq}`).to.equal(1);
      }
      expect([...reasons]).to.include.members([
        "view-change-bad-certificate",
        "view-change-bad-checkpoints",
        "committed-bad-certificate",
        "stable-checkpoint-bad-certificate",
        ...(liar === 1 ? ["new-view-bad-view-change"] : []),
      ]);
    });

  it("survives 500 hostile inputs", () => survivesAnything("misplaced-votes"));
});
