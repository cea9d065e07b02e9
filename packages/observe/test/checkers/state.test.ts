import type { UntimedEvent } from "@bft/core";
import { expect } from "chai";
import { simProtocolNamed } from "../../../sim/src/protocols/registry.ts";
import {
  accepts,
  asksForView,
  attests,
  changesView,
  check,
  claim,
  crashes,
  entersView,
  executes,
  FACTS,
  installs,
  invokes,
  keeps,
  lies,
  PARTIAL,
  replies,
  request,
  starts,
  status,
  takesForStable,
} from "./support/trace.ts";

const lost = (replica: number): UntimedEvent => ({ kind: "disk-lost", replica });

describe("the monotone checker", () => {
  it("accepts a replica that keeps its progress across a restart", () => {
    const trace = [starts(0), executes(0, 1, "A"), executes(0, 2, "B"), takesForStable(0, 2, "S"), entersView(0, 1), status(0)];
    const up = starts(0, { view: 1, lastExecuted: 2, lowWaterMark: 2 });
    expect(check(PARTIAL, ...trace, crashes(0), up, executes(0, 3, "C"), entersView(0, 2))).to.equal("holds");
  });

  it("reports lost progress if another replica might have seen that progress", () => {
    const executed = [starts(0), executes(0, 1, "A"), executes(0, 2, "B"), status(0), crashes(0)];
    expect(check(PARTIAL, ...executed, starts(0, { lastExecuted: 1 }))).to.equal(
      "monotone: replica 0 went back from sequence number 2 to 1.",
    );
    expect(
      check(PARTIAL, takesForStable(0, 4, "S"), status(0), crashes(0), starts(0, { lowWaterMark: 2, lastExecuted: 9 })),
    ).to.equal("monotone: replica 0 went back from stable checkpoint 4 to 2.");
    expect(check(PARTIAL, entersView(0, 3), status(0), crashes(0), starts(0, { view: 2 }))).to.equal(
      "monotone: replica 0 went back from view 3 to 2.",
    );
  });

  it("lets a power cut undo only the executions since the last checkpoint", () => {
    const powerLost: UntimedEvent = { kind: "power-lost", replica: 0 };
    const executed = [starts(0), executes(0, 1, "A"), executes(0, 2, "B"), takesForStable(0, 2, "S"), executes(0, 3, "C")];
    const trace = [...executed, entersView(0, 1), status(0), powerLost, crashes(0)];
    expect(check(PARTIAL, ...trace, starts(0, { view: 1, lowWaterMark: 2, lastExecuted: 2 }))).to.equal("holds");
    expect(check(PARTIAL, ...trace, starts(0, { view: 1, lowWaterMark: 2, lastExecuted: 1 }))).to.equal(
      "monotone: replica 0 went back from sequence number 2 to 1.",
    );
    expect(check(PARTIAL, ...trace, starts(0, { lowWaterMark: 2, lastExecuted: 2 }))).to.contain("went back from view 1 to 0");
    const again = [starts(0), replies(0, 1, 1, 1), executes(0, 1, "A"), powerLost, crashes(0), starts(0), executes(0, 1, "A")];
    expect(check(PARTIAL, ...again, crashes(0), starts(0)), "nobody can have seen it the second time").to.equal("holds");
  });

  it("lets any restart of a real replica undo the executions since the last checkpoint, because the power might have failed", () => {
    const real = { ...PARTIAL, exactOrder: false };
    const executed = [starts(0), executes(0, 1, "A"), executes(0, 2, "B"), takesForStable(0, 2, "S"), executes(0, 3, "C")];
    const after = (lastExecuted: number) => [...executed, replies(0, 1, 1, 3), starts(0, { lowWaterMark: 2, lastExecuted })];
    expect(check(real, ...after(2), executes(0, 3, "C"), status(0))).to.equal("holds");
    expect(check(real, ...after(1))).to.equal("monotone: replica 0 went back from sequence number 2 to 1.");
    expect(check(PARTIAL, ...after(2)), "the simulator knows").to.contain("went back from sequence number 3 to 2");
  });

  it("ignores lost progress if no other replica can have seen that progress", () => {
    const trace = [starts(0), executes(0, 1, "A"), takesForStable(0, 2, "S"), entersView(0, 3), crashes(0), starts(0)];
    expect(check(PARTIAL, ...trace, status(0))).to.equal("holds");
  });

  it("expects a replica to remember a view-change that it sent right before a crash", () => {
    expect(check(PARTIAL, changesView(0, claim(3)), crashes(0), starts(0, { view: 2 }))).to.contain("went back from view 3 to 2");
  });

  it("reports a replica that loses progress without a restart", () => {
    expect(check(PARTIAL, asksForView(0, 3), entersView(0, 2))).to.contain("went back from view 3 to 2");
    expect(check(PARTIAL, takesForStable(0, 4, "S4"), takesForStable(0, 2, "S2"))).to.contain(
      "went back from stable checkpoint 4 to 2",
    );
    expect(check(PARTIAL, executes(0, 5, "E"), installs(0, 4, "S4"))).to.contain("went back from sequence number 5 to 4");
  });

  it("lets a replica start from scratch after a disk loss", () => {
    const trace = [starts(0), executes(0, 1, "A"), entersView(0, 3), status(0), crashes(0)];
    expect(check(PARTIAL, ...trace, lost(0), starts(0))).to.equal("holds");
    expect(check(PARTIAL, ...trace, starts(0, { abstaining: true }))).to.equal("holds");
  });
});

describe("the checkpoint-equality checker", () => {
  it("accepts equal state digests at the same sequence number (§4.3)", () => {
    const trace = [attests(0, 2, "S"), attests(1, 2, "S"), attests(2, 4, "S4"), takesForStable(0, 2, "S"), installs(3, 2, "S")];
    expect(check(PARTIAL, ...trace)).to.equal("holds");
    expect(check({ ...PARTIAL, liars: [1] }, attests(0, 2, "S"), attests(1, 2, "X"))).to.equal("holds");
  });

  for (const [verb, event] of [
    ["signed", attests(1, 2, "X")],
    ["has a stable checkpoint with", takesForStable(1, 2, "X")],
    ["installed", installs(1, 2, "X")],
  ] as const) {
    it(`reports a replica that ${verb} a different state`, () => {
      expect(check(PARTIAL, attests(0, 2, "S"), event)).to.equal(
        `checkpoint-equality: replica 1 ${verb} the state X at sequence number 2, but replica 0 had S there.`,
      );
    });
  }

  it("reports a replica that signs two states at one sequence number", () => {
    expect(check(PARTIAL, attests(0, 2, "S"), crashes(0), lost(0), starts(0, { abstaining: true }), attests(0, 2, "X"))).to.equal(
      "checkpoint-equality: replica 0 signed the state X at sequence number 2, but it had reported S there.",
    );
  });
});

describe("the bounded-memory checker", () => {
  const bounds = simProtocolNamed("pbft").bounds(FACTS, 1);

  it("derives the bounds from the cluster's configuration", () => {
    const expected = { slots: 4, votes: 32, requests: 48, batches: 28, viewChanges: 4, checkpointVotes: 8, snapshots: 10 };
    expect(bounds).to.deep.equal(expected);
  });

  it("accepts a replica that exactly reaches the bounds", () => {
    expect(check(PARTIAL, keeps(0, bounds))).to.equal("holds");
  });

  for (const kept of Object.keys(bounds) as (keyof typeof bounds)[]) {
    it(`reports a replica that keeps too many ${kept}`, () => {
      expect(check(PARTIAL, keeps(2, { [kept]: bounds[kept] + 1 }))).to.match(
        new RegExp(`^bounded-memory: replica 2 keeps ${bounds[kept] + 1} [a-z -]+, but the limit is ${bounds[kept]}\\.$`),
      );
    });
  }

  it("does not limit the memory of a liar", () => {
    expect(check({ ...PARTIAL, liars: [2] }, keeps(2, { slots: 1_000 }))).to.equal("holds");
  });
});

describe("the liveness checker", () => {
  const healed = { kind: "healed", core: [0, 1, 2], withinMs: 500 } as const;
  const up = [0, 1, 2, 3].map((id) => starts(id));
  const all = [0, 1, 2].map((id) => [executes(id, 1, "A", { requests: [request(0, 1)] }), status(id)]);
  const answer = [invokes(0, 1), accepts(0, 1, 1, [{ ok: true, value: "done" }])];

  it("does not require a replica outside the core to recover", () => {
    expect(check(PARTIAL, up, crashes(3), healed, answer, all)).to.equal("holds");
  });

  it("requires no answers before the network has healed", () => {
    expect(check(PARTIAL, up, invokes(0, 1))).to.equal("holds");
  });

  it("names the request that has waited longest for an answer", () => {
    const trace = [up, invokes(1, 4), invokes(0, 1), healed, executes(1, 1, "A"), asksForView(1, 2), crashes(2)];
    expect(check(PARTIAL, ...trace)).to.equal(
      'liveness: 500 ms after the network healed, request 1/4 ["set x 4"], submitted at 4 ms, still has no answer. The replicas that must make progress: ' +
        "replica 0 has executed up to 0 in view 0; replica 1 has executed up to 1 in view 2; replica 2 is down.",
    );
  });

  it("does not expect an answer to a request that was submitted shortly before the end", () => {
    const time = (ms: number) => Array.from({ length: ms }, (): UntimedEvent => ({ kind: "fault", what: "time passes" }));
    expect(check(PARTIAL, up, healed, time(300), invokes(0, 1), time(200))).to.contain('request 0/1 ["set x 1"]');
    expect(check(PARTIAL, up, healed, time(400), invokes(0, 1), time(100))).to.equal("holds");
  });

  it("expects an answer to a read that is retried as an ordered request", () => {
    const fellBack = { kind: "fell-back", client: 0, from: 1, timestamp: 2 } as const;
    const read = [invokes(0, 1, ["get x"], true), fellBack];
    expect(check(PARTIAL, up, healed, read)).to.contain('request 0/2 ["get x"]');
    expect(check(PARTIAL, up, healed, read, accepts(0, 2, 1))).to.equal("holds");
    expect(check(PARTIAL, up, healed, read, { kind: "client-behaves", client: 0, behaviour: "backwards" })).to.equal("holds");
    const four = { kind: "healed", core: [0, 1, 2, 3], withinMs: 500 } as const;
    expect(check({ ...PARTIAL, liars: [3] }, up, four, answer, all)).to.equal("holds");
  });

  it("expects no progress without a quorum of correct replicas", () => {
    expect(check({ ...PARTIAL, liars: [1, 2] }, up, invokes(0, 1), healed)).to.equal("holds");
  });

  it("reports a replica in the core that has not recovered", () => {
    const later = Array.from({ length: 500 }, (): UntimedEvent => ({ kind: "fault", what: "time passes" }));
    expect(check(PARTIAL, up, healed, answer, all.slice(0, 2), later)).to.equal(
      "liveness: 500 ms after the network healed, replica 2 has not executed sequence number 1. The replicas that must make progress: replica 0 has executed up to 1 " +
        "in view 0; replica 1 has executed up to 1 in view 0; replica 2 has executed up to 0 in view 0.",
    );
    expect(check(PARTIAL, up, healed, answer, all, crashes(1))).to.contain("liveness: replica 1 should be up, but is down.");
    const abstaining = [up, { kind: "abstaining", replica: 1, until: 8 } as const, healed, answer, all];
    expect(check(PARTIAL, ...abstaining)).to.contain(
      "liveness: 500 ms after the network healed, replica 1 still abstains from voting.",
    );
    expect(check(PARTIAL, ...abstaining, { kind: "votes-again", replica: 1, seq: 8 })).to.equal("holds");
    expect(check(PARTIAL, up, healed, answer, all.slice(0, 2), installs(2, 1, "S"))).to.equal("holds");
  });
});

describe("the needless-view-change checker", () => {
  const CALM = { ...PARTIAL, calm: true };

  it("reports a view change in a healthy cluster", () => {
    expect(check(CALM, asksForView(2, 1))).to.equal(
      "needless-view-change: replica 2 asked for view 1 although nothing was wrong: request 0/1 was not executed within 1000 ms.",
    );
  });

  it("accepts a view change after a replica crashes", () => {
    expect(check(PARTIAL, asksForView(2, 1))).to.equal("holds");
    expect(check(CALM, crashes(0), asksForView(2, 1))).to.equal("holds");
    expect(check({ ...CALM, liars: [2] }, asksForView(2, 1))).to.equal("holds");
  });
});

describe("the `broke` checker", () => {
  it("reports exceptions in both correct and lying replicas", () => {
    const error = "InvariantError: h is the last stable checkpoint";
    expect(check(PARTIAL, { kind: "broke", replica: 2, error })).to.equal(`broke: replica 2 stopped because of a bug: ${error}`);
    expect(check(PARTIAL, lies(2), { kind: "broke", replica: 2, error })).to.equal(
      `broke: the liar 2 stopped because of a bug: ${error}`,
    );
  });
});
