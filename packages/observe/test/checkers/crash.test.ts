import type { UntimedEvent } from "@bft/core";
import { expect } from "chai";
import type { ClusterFacts } from "../../src/checkers/checker.ts";
import { check, crashes, executes, FACTS, invokes, lies, says, starts, status, type Trace } from "./support/trace.ts";

/** n = 3 and f = 1, so a majority is two replicas. */
const RAFT: ClusterFacts = { ...FACTS, protocol: "raft", replicas: 3 };
const PAXOS: ClusterFacts = { ...RAFT, protocol: "multipaxos" };

const offers = (leader: number, seq: number, digest: string, view: number, ...to: number[]) =>
  says(leader, { kind: "accept", view, values: [{ seq, digest }] }, to);
const accepts = (replica: number, seq: number, digest: string, view: number, leader = 0) =>
  says(replica, { kind: "accepted", view, seq, digest }, [leader]);
const letsLead = (replica: number, view: number, candidate: number) =>
  says(replica, { kind: "promise", view, candidate, accepted: [] }, [candidate]);
const enters = (replica: number, view: number, primary: number): UntimedEvent => ({
  kind: "view-entered",
  replica,
  view,
  primary,
});

/** Replica 0 leads in view 0, and replica 1 accepts A at sequence number 1. */
const CHOSEN: Trace = [enters(0, 0, 0), offers(0, 1, "A", 0, 1, 2), accepts(1, 1, "A", 0)];

describe("the checkers for Multi-Paxos and Raft", () => {
  for (const facts of [RAFT, PAXOS]) {
    const word = facts.protocol === "raft" ? "term" : "ballot";

    it(`allow a replica to execute a value that a majority has accepted (${facts.protocol})`, () => {
      expect(check(facts, CHOSEN, executes(0, 1, "A"), executes(2, 1, "A"))).to.equal("holds");
    });

    it(`report a replica that executes a value accepted only by the leader (${facts.protocol})`, () => {
      expect(check(facts, enters(0, 0, 0), offers(0, 1, "A", 0, 1), executes(0, 1, "A"))).to.equal(
        "majority: replica 0 executed A at sequence number 1, but fewer than 2 replicas had accepted it.",
      );
    });

    it(`report a replica that breaks its promise to ignore lower views (${facts.protocol})`, () => {
      expect(check(facts, letsLead(1, 4, 1), accepts(1, 1, "A", 3))).to.equal(
        `promises: replica 1 accepted sequence number 1 in ${word} 3 after it had promised ${word} 4.`,
      );
      expect(check(facts, accepts(1, 1, "A", 3), letsLead(1, 2, 2))).to.equal(
        `promises: replica 1 voted for replica 2 in ${word} 2 after it had promised ${word} 3.`,
      );
    });

    it(`report a leader that proposes two values for one sequence number in one view (${facts.protocol})`, () => {
      expect(check(facts, offers(0, 1, "A", 0, 1), offers(0, 1, "B", 0, 2))).to.equal(
        `one-value: replica 0 proposed B at sequence number 1 in ${word} 0, but it had proposed A before.`,
      );
      expect(check(facts, offers(0, 1, "A", 0, 1), offers(1, 1, "B", 1, 2), offers(0, 1, "A", 0, 2))).to.equal("holds");
    });

    it(`report a later leader whose proposal contradicts a chosen value (${facts.protocol})`, () => {
      expect(check(facts, CHOSEN, offers(2, 1, "B", 2, 0, 1))).to.equal(
        `leader-completeness: replica 2 proposed B at sequence number 1 in ${word} 2, but A had been chosen in ${word} 0.`,
      );
      expect(check(facts, CHOSEN, offers(2, 1, "A", 2, 0, 1))).to.equal("holds");
      // The leader alone is not a majority of three, and an earlier leader can propose anything.
      expect(check(facts, offers(0, 1, "A", 0, 1), offers(2, 1, "B", 2, 0, 1))).to.equal("holds");
      expect(check(facts, offers(1, 1, "A", 4, 0), accepts(0, 1, "A", 4, 1), offers(0, 1, "B", 3, 2))).to.equal("holds");
    });

    it(`check leader completeness only in complete traces without liars (${facts.protocol})`, () => {
      expect(check(facts, lies(0), CHOSEN, offers(2, 1, "B", 2, 0, 1))).to.equal("holds");
      expect(check({ ...facts, historyComplete: false }, CHOSEN, offers(2, 1, "B", 2, 0, 1))).to.equal("holds");
    });

    it(`report a replica that accepts a value other than its leader's proposal (${facts.protocol})`, () => {
      expect(check(facts, offers(0, 1, "A", 0, 1), accepts(1, 1, "B", 0))).to.equal(
        `log-matching: replica 1 accepted B at sequence number 1 in ${word} 0, but leader 0 had proposed A.`,
      );
      expect(check(facts, lies(0), offers(0, 1, "A", 0, 1), accepts(1, 1, "B", 0))).to.equal("holds");
    });

    it(`report any attempt to replace the leader when nothing is wrong (${facts.protocol})`, () => {
      const calm = { ...facts, calm: true };
      const asks = (view: number): UntimedEvent => ({
        kind: "view-change-started",
        replica: 2,
        view,
        because: "it was so quiet",
      });
      const everybody = [0, 1, 2].map((replica) => enters(replica, 1, 0));
      expect(check(calm, ...everybody, asks(2))).to.equal(
        `needless-view-change: replica 2 asked for ${word} 2 although nothing was wrong: it was so quiet.`,
      );
      expect(check(facts, ...everybody, asks(2))).to.equal("holds");
    });
  }

  it("report a replica that votes for two candidates in one term (Raft §5.2)", () => {
    const stands = says(1, { kind: "candidate", view: 2 }, [0, 2]);
    expect(check(RAFT, letsLead(1, 2, 0), letsLead(1, 2, 2))).to.equal(
      "promises: replica 1 voted for both replica 0 and replica 2 in term 2.",
    );
    expect(check(RAFT, stands, letsLead(1, 2, 0))).to.equal(
      "promises: replica 1 voted for both replica 1 and replica 0 in term 2.",
    );
    expect(check(RAFT, letsLead(1, 2, 0), letsLead(1, 2, 0), letsLead(1, 3, 2))).to.equal("holds");
  });

  it("report two leaders in one term (Raft §5.2)", () => {
    expect(check(RAFT, enters(0, 1, 0), enters(1, 1, 0), enters(2, 1, 2))).to.equal(
      "one-leader: replica 2 followed leader 2 in term 1, but replica 0 had followed leader 0.",
    );
  });

  it("treat a Raft acknowledgement as covering all earlier entries (§5.3)", () => {
    const trace = [enters(0, 0, 0), offers(0, 1, "A", 0, 1), offers(0, 2, "B", 0, 1), accepts(1, 2, "B", 0), executes(0, 1, "A")];
    expect(check(RAFT, ...trace)).to.equal("holds");
    expect(check(PAXOS, ...trace)).to.equal(
      "majority: replica 0 executed A at sequence number 1, but fewer than 2 replicas had accepted it.",
    );
  });

  it("allow Raft to repeat elections before there is a leader (§5.2)", () => {
    const asks = (replica: number, view: number): UntimedEvent => ({
      kind: "view-change-started",
      replica,
      view,
      because: "no leader",
    });
    const elections = [asks(0, 1), asks(1, 1), asks(1, 2), enters(1, 2, 1), enters(0, 2, 1), asks(2, 3)];
    expect(check({ ...RAFT, calm: true }, ...elections)).to.equal("holds");
    expect(check({ ...PAXOS, calm: true }, ...elections)).to.match(/^needless-view-change: replica 0/);
  });

  it("know that a majority alone does not commit an inherited entry (Raft §5.4.2, figure 8)", () => {
    const inherited = [offers(0, 2, "N", 4, 1), offers(0, 1, "A", 4, 1), accepts(1, 1, "A", 4)];
    expect(check(RAFT, ...inherited, offers(2, 1, "B", 5, 1))).to.equal("holds");
    expect(check(RAFT, ...inherited, accepts(1, 2, "N", 4), offers(2, 1, "B", 5, 1))).to.equal(
      "leader-completeness: replica 2 proposed B at sequence number 1 in term 5, but A had been chosen in term 4.",
    );
  });

  it("use each protocol's own word for a view", () => {
    expect(check(RAFT, enters(1, 3, 0), status(1), crashes(1), starts(1, { view: 2 }))).to.equal(
      "monotone: replica 1 went back from term 3 to 2.",
    );
    const healed: UntimedEvent = { kind: "healed", core: [0, 1], withinMs: 10 };
    expect(check(PAXOS, healed, invokes(0, 1), enters(1, 4, 1), status(1))).to.match(
      /replica 1 has executed up to 0 in ballot 4\.$/,
    );
  });

  it("allow a replica to acknowledge an inherited entry (Raft §5.3)", () => {
    expect(check(RAFT, accepts(1, 1, "A", 3))).to.equal("holds");
  });

  const split = (facts: ClusterFacts) =>
    check(
      facts,
      lies(0),
      enters(1, 0, 0),
      offers(0, 1, "A", 0, 1),
      offers(0, 1, "B", 0, 2),
      accepts(1, 1, "A", 0),
      accepts(2, 1, "B", 0),
      executes(1, 1, "A"),
      executes(2, 1, "B"),
    );

  it("name the liar that belongs to two conflicting majorities", () => {
    const trace = (view: string) =>
      `agreement: replica 2 executed B (${view} 0) at sequence number 1, but replica 1 had executed A (${view} 0). ` +
      "The majorities {0,1} and {0,2} meet only in the liar 0: 1 replica lies, but this protocol tolerates none.";
    expect(split(RAFT)).to.equal(trace("term"));
    expect(split(PAXOS)).to.equal(trace("ballot"));
  });

  it("name a liar that claims a nonexistent majority", () => {
    expect(check(RAFT, lies(0), offers(0, 1, "A", 0, 1), executes(1, 1, "A"), executes(2, 1, "B"))).to.equal(
      "agreement: replica 2 executed B (term 0) at sequence number 1, but replica 1 had executed A (term 0). " +
        "Replicas {0} accepted A, and replicas {} accepted B, but a majority is 2: the liar 0 convinced others that both values were chosen.",
    );
  });
});
