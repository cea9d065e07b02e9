import { expect } from "chai";
import {
  check,
  committed,
  crashes,
  executes,
  FACTS,
  lies,
  ok,
  PARTIAL,
  replies,
  request,
  starts,
  status,
  type Trace,
  verdict,
  votes,
} from "./support/trace.ts";

/** Two liars make replica 2 commit A and replica 3 commit B (n = 4, f = 1). */
const SPLIT: Trace = [
  ...["A", "B"].map((digest, index) => [
    votes("pre-prepare", 0, 1, digest, { to: [1, 2 + index] }),
    votes("prepare", 2 + index, 1, digest),
    votes("prepare", 1, 1, digest, { to: [0, 2 + index] }),
    votes("commit", 2 + index, 1, digest),
    votes("commit", 0, 1, digest, { to: [2 + index] }),
    votes("commit", 1, 1, digest, { to: [2 + index] }),
  ]),
  executes(2, 1, "A"),
  executes(3, 1, "B"),
];

describe("the agreement checker", () => {
  it("accepts a trace in which all replicas execute the same batch (§4.2)", () => {
    const requests = [request(0, 1)];
    const trace = [committed(1, "A"), [0, 1, 2, 3].map((id) => executes(id, 1, "A", { requests }))];
    expect(check(PARTIAL, ...trace)).to.equal("holds");
  });

  it("explains a disagreement by naming two quorums that share only liars", () => {
    expect(check({ ...FACTS, liars: [0, 1] }, ...SPLIT)).to.equal(
      "agreement: replica 3 executed B (view 0) at sequence number 1, but replica 2 had executed A (view 0). " +
        "The quorums {0,1,2} and {0,1,3} meet only in the liars 0 and 1: 2 replicas lie, but f = 1.",
    );
    expect(verdict({ ...FACTS, liars: [0, 1] }, SPLIT)).to.include({ seq: 1, at: 13 });
  });

  it("names two batches by their operations, and by their requests if the operations are the same", () => {
    const fork = (operation: string) => {
      const other = executes(3, 1, "B", { requests: [request(1, 1, { operations: [operation] })] });
      return check(PARTIAL, executes(2, 1, "A", { requests: [request(0, 1)] }), other);
    };
    expect(fork("get x")).to.match(/3 executed "get x" \(view 0\) .* 2 had executed "set x 1" \(view 0\)/);
    expect(fork("set x 1")).to.match(/3 executed "set x 1" as request 1\/1 .* 2 had executed "set x 1" as request 0\/1 /);
  });

  it("names no quorums if the trace shows no votes", () => {
    expect(check({ ...PARTIAL, liars: [0] }, executes(2, 1, "A"), executes(3, 1, "B"))).to.match(
      /^agreement: replica 3 executed B \(view 0\) at sequence number 1, but replica 2 had executed A \(view 0\)\.$/,
    );
  });

  it("explains a disagreement between views by naming a quorum from each view", () => {
    const trace = [
      [0, 1, 2].map((id) => votes("commit", id, 1, "A")),
      votes("commit", 3, 1, "A", { to: [1] }),
      [1, 2, 3].map((id) => votes("commit", id, 1, "B", { view: 1, to: [0] })),
      executes(0, 1, "A"),
      executes(3, 1, "B", { view: 1 }),
    ];
    expect(verdict({ ...PARTIAL, liars: [1, 2] }, trace)?.what).to.contain(
      "The quorums {0,1,2} and {1,2,3} (commits of views 0 and 1) meet only in the liars 1 and 2: 2 replicas lie, but f = 1.",
    );
  });

  it("names the views of the deciding certificates, and not those that the replicas have entered since", () => {
    const proven = (view: number, voters: readonly number[]) => [{ certificate: "final", of: "finalize", voters, view }];
    const trace = [
      { ...executes(0, 1, "A", { view: 2 }), proof: proven(1, [0, 1, 2]) },
      { ...executes(3, 1, "B", { view: 3 }), proof: proven(2, [1, 2, 3]) },
    ];
    expect(verdict(PARTIAL, trace)?.what).to.contain("(votes of views 1 and 2)").and.not.contain("view 3");
  });

  it("explains a disagreement by naming a correct replica that voted for both conflicting batches", () => {
    const trace = [
      [0, 1, 2].map((id) => votes("commit", id, 1, "A")),
      [1, 2, 3].map((id) => votes("commit", id, 1, "B", { view: 1 })),
      [executes(0, 1, "A"), executes(1, 1, "B", { view: 1 })],
    ];
    expect(check({ ...PARTIAL, liars: [2, 3] }, ...trace)).to.contain(
      "meet in the correct replica 1 and in the liar 2: 2 replicas lie, but f = 1.",
    );
  });

  it("reports two replicas that disagree on the requests or results of a batch", () => {
    const first = executes(0, 1, "A", { requests: [request(0, 1), request(1, 1)] });
    const wrong = executes(1, 1, "A", { requests: [request(0, 1), request(1, 1, { results: [ok("other")] })] });
    expect(check(PARTIAL, first, wrong)).to.equal(
      "agreement: two replicas executed one batch differently at sequence number 1: replica 1 executed " +
        'request 1/1 ["set x 1"] with the results ["other"], ' +
        'but replica 0 had executed request 1/1 ["set x 1"] with the results ["done"].',
    );
    const less = executes(1, 1, "A", { requests: [request(0, 1)] });
    expect(check(PARTIAL, first, less)).to.contain(
      "executed one batch differently at sequence number 1: replica 1 executed one request fewer",
    );
    expect(check(PARTIAL, first, executes(1, 1, "A", { requests: [request(0, 1), request(1, 1)] }))).to.equal("holds");
  });

  it("ignores a replica that has lied", () => {
    const trace = [executes(0, 1, "A"), status(0), lies(1), executes(1, 1, "B"), status(1)];
    expect(check(PARTIAL, ...trace)).to.equal("holds");
    expect(check(PARTIAL, ...trace, { kind: "behaves", replica: 1, behaviour: null }, executes(1, 2, "B"))).to.equal("holds");
  });

  describe("an execution that is not durable yet", () => {
    const before = [executes(0, 1, "A")];
    const after = [starts(0), executes(0, 1, "B"), status(0)];
    const B = [executes(1, 1, "B"), status(1)];

    it("is ignored if the replica crashes before sending a message", () => {
      expect(check(PARTIAL, before, crashes(0), after, B)).to.equal("holds");
      expect(check(PARTIAL, before, after, B)).to.equal("holds");
    });

    it("counts as soon as the replica sends another message", () => {
      expect(check(PARTIAL, before, status(0), B)).to.contain("agreement: replica 1 executed B");
    });

    it("counts if the replica has already replied to the client", () => {
      expect(check(PARTIAL, replies(0, 0, 1, 1), before, crashes(0), B)).to.contain("agreement: replica 1 executed B");
    });

    for (const end of [crashes(0), starts(0), lies(0)])
      it(`counts on a real cluster, whose traces wait for the disk, even if the next event is "${end.kind}"`, () => {
        const real = { ...PARTIAL, exactOrder: false };
        expect(check(real, before, end, B)).to.contain("agreement: replica 1 executed B");
        expect(check(real, B, before, end)).to.contain("agreement: replica 0 executed A");
      });

    it("counts if the replica is still running at the end of the trace", () => {
      expect(check(PARTIAL, before, B)).to.contain("agreement: replica 0 executed A");
    });
  });
});
