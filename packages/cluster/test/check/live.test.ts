import { expect } from "chai";
import { livenessOf, stateLine, unlessLinksFail } from "../../src/check/live.ts";
import { judgedNow } from "../../src/check/suspects.ts";
import { observe } from "../../src/model/observe.ts";
import { allUp, crashTolerantCluster, isDown, reported, seen, status, statusWithCuts } from "../support/fixtures.ts";

type Machine = Parameters<typeof status>[2] extends { machine?: infer M } | undefined ? M : never;

/** Four replicas that report these values. */
function all(of: (id: number) => NonNullable<Machine>) {
  return seen(allUp(1, (id, n) => status(id, n, { machine: of(id) })));
}

const idle = seen(allUp());
/** Cuts four replicas into two halves. */
const HALVES = [
  [0, 2],
  [0, 3],
  [1, 2],
  [1, 3],
] as const;

describe("bft check on running replicas", () => {
  it("does not believe a single host that requests wait, or that links fail", () => {
    const stuck = (count: number) => {
      const model = all((id) => ({ queued: id < count ? 3 : 0, lastExecuted: 7 }));
      return { ...model, facts: { ...model.facts, isSpread: true } };
    };
    const judged = (model: ReturnType<typeof stuck>) =>
      judgedNow(model, (now) => unlessLinksFail(livenessOf(model, now, 10_000), now));
    expect(judged(stuck(1))).to.deep.include({ verdict: "unknown", replicas: [0] });
    expect(judged(stuck(2)).verdict).to.equal("violated");
  });

  it("confirms the liveness of an idle cluster", () => {
    expect(livenessOf(idle, idle, 0)).to.deep.include({
      verdict: "holds",
      looked: "4 of 4 replicas take part, 4 in view 0, no request is stuck",
    });
    expect(livenessOf(idle, seen([...allUp(), isDown(0)]), 0).verdict, "one is down").to.equal("holds");
  });

  it("confirms liveness while requests are being executed", () => {
    const before = all(() => ({ queued: 5, lastExecuted: 7 }));
    expect(
      livenessOf(
        before,
        all(() => ({ queued: 5, lastExecuted: 8 })),
        0,
      ).verdict,
    ).to.equal("holds");
  });

  it("reports stuck requests as a liveness violation", () => {
    const before = all((id) => ({ queued: id === 2 ? 3 : 0, lastExecuted: 7 }));
    expect(livenessOf(before, before, 10_000)).to.deep.include({
      verdict: "violated",
      why: "after 10 s, requests are waiting at replica 2, but nothing is executed",
      replicas: [2],
    });
  });

  it("reports a liveness violation if no quorum is in the same view", () => {
    for (const now of [
      all((id) => ({ view: id < 2 ? 1 : 2 })),
      all((id) => ({ viewChange: id < 2 ? { view: 1, votes: [id] } : null })),
    ])
      expect(livenessOf(idle, now, 12_300)).to.deep.include({
        verdict: "violated",
        why: "after 12 s, fewer than 3 of replicas 0 to 3 are in the same view",
      });
  });

  it("accepts a replica that asks for the next view alone, unless requests are stuck (§4.5.2)", () => {
    const alone = (queued: number) => {
      const of = (id: number) => (id === 2 ? { view: 1, viewChange: { view: 1, votes: [2] } } : { queued });
      return seen([...allUp(1, (id, n) => status(id, n, { machine: of(id) })), isDown(3)]);
    };
    expect(livenessOf(idle, alone(0), 10_000)).to.deep.include({
      verdict: "holds",
      looked: "3 of 4 replicas take part, 2 in view 0, no request is stuck",
    });
    expect(livenessOf(alone(1), alone(1), 10_000)).to.deep.include({ verdict: "violated", replicas: [0, 1] });
  });

  it("reports a liveness violation if a replica stays behind in an earlier view", () => {
    const behind = seen([...allUp(1, (id, n) => status(id, n, { machine: { view: id === 2 ? 0 : 1 } })), isDown(3)]);
    expect(livenessOf(idle, behind, 10_000).verdict).to.equal("violated");
  });

  it("reports a liveness violation if a Raft cluster has no leader", () => {
    const led = crashTolerantCluster("raft", { view: 4 });
    expect(livenessOf(led, led, 0).verdict).to.equal("holds");
    const without = crashTolerantCluster("raft", { view: 4, isPrimary: false, primary: null });
    expect(livenessOf(led, without, 0)).to.deep.include({
      verdict: "violated",
      why: "after 0 ms, term 4 has no leader",
      replicas: [0, 1, 2],
    });
  });

  it("cannot judge liveness if the leader of a Raft cluster lies", () => {
    const led = crashTolerantCluster("raft");
    const lying = reported({ ...status(0, 3, { behaviour: "equivocate", machine: { quorum: 2 } }), protocol: "raft" });
    expect(livenessOf(led, observe(led, lying), 0)).to.deep.include({
      verdict: "unknown",
      why: "the leader, replica 0, lies, so nothing is guaranteed",
    });
  });

  it("cannot judge liveness if too many replicas are down or lying", () => {
    const lying = reported(status(2, 4, { behaviour: "silent" }));
    for (const now of [seen([...allUp(), isDown(0), isDown(1)]), seen([...allUp(), isDown(0), lying])])
      expect(livenessOf(idle, now, 0)).to.deep.include({ verdict: "unknown", looked: "2 of 4 replicas take part" });
  });

  it("cannot judge liveness if cut links leave no connected quorum", () => {
    const apart = seen(allUp(1, statusWithCuts(HALVES)));
    expect(livenessOf(idle, apart, 0)).to.deep.include({
      verdict: "unknown",
      why: "some links are faulty; heal them with: bft heal",
    });
  });

  it("finds the leader's quorum if another replica's link to the leader is cut", () => {
    const led = { isPrimary: false, primary: 1 };
    const cut = crashTolerantCluster("raft", led, [[0, 1]]);
    const leader = reported({
      ...statusWithCuts([[0, 1]], () => ({ quorum: 2, primary: 1, isPrimary: true }))(1, 3),
      protocol: "raft",
    });
    expect(livenessOf(cut, observe(cut, leader), 0)).to.deep.include({
      verdict: "holds",
      looked: "2 of 3 replicas take part, 2 in term 0, no request is stuck",
    });
  });

  it("returns unknown, not violated, if nothing is executed because cut links leave no connected quorum", () => {
    const stuck = seen(
      allUp(
        1,
        statusWithCuts(HALVES, () => ({ queued: 1 })),
      ),
    );
    const found = livenessOf(stuck, stuck, 10_000);
    expect(found.verdict, "so that bft check waits for a while").to.equal("violated");
    expect(unlessLinksFail(found, stuck)).to.deep.include({
      verdict: "unknown",
      why: "after 10 s, requests are waiting at replicas 0 to 3, but nothing is executed; some links are faulty; heal them with: bft heal",
    });
    expect(unlessLinksFail(found, idle).verdict, "without faulty links").to.equal("violated");
  });

  describe("when comparing states", () => {
    const state = (seq: number, stateDigest: string) => ({ checkpoint: { seq, stateDigest } });

    it("accepts equal digests at the same checkpoint", () => {
      const model = all((id) => (id === 3 ? state(128, "aa") : state(256, "bb")));
      expect(stateLine(model, [])).to.deep.include({ verdict: "holds", looked: "the last checkpoints of replicas 0 to 3" });
    });

    it("reports two replicas with different digests at the same checkpoint", () => {
      const model = all((id) => state(256, id === 2 ? "aa" : "bb"));
      expect(stateLine(model, [])).to.deep.include({
        verdict: "violated",
        why: "replicas 0 and 2 have different states after sequence number 256",
        replicas: [0, 2],
        seq: 256,
      });
    });

    it("ignores any replica that has ever lied", () => {
      expect(
        stateLine(
          all((id) => state(256, id === 2 ? "aa" : "bb")),
          [2],
        ).verdict,
      ).to.equal("holds");
    });

    it("compares former liars if it has nobody else, but doesn't blame the protocol for their states", () => {
      const equal = all(() => state(256, "bb"));
      const different = all((id) => state(256, id === 2 ? "aa" : "bb"));
      expect([equal, different].map((model) => stateLine(model, [0, 1, 2]).verdict)).to.deep.equal(["holds", "unknown"]);
    });

    it("cannot reach a verdict from one replica alone", () => {
      expect(stateLine(seen([...allUp(), ...[1, 2, 3].map((id) => isDown(id))]), []).verdict).to.equal("unknown");
    });
  });
});
