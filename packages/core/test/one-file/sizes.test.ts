import { addProtocol, type CustomProtocol, protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { ignoredFieldOf } from "../../src/runtime/one-file/fields.ts";
import { certified, OneFileReplica } from "../support/hosted.ts";

type Votes = NonNullable<NonNullable<CustomProtocol["certificates"]>[string]["votes"]>;

let count = 0;

/** Tolerates f lying replicas of 5f+1. A block is final with n-f votes, and `weak` needs this many. */
function add(weak: Votes, more: Partial<CustomProtocol> = {}) {
  const name = `./sizes-${count++}.js`;
  const votes = { of: "vote", same: ["view"] };
  addProtocol(name, {
    tolerates: "lies",
    replicas: (faults) => 5 * faults + 1,
    certificates: { weak: { ...votes, votes: weak }, final: { ...votes, votes: ({ replicas, faults }) => replicas - faults } },
    start: (replica) => ({
      advance() {
        for (const certificate of ["weak", "final"])
          if (replica.certificate(certificate, { view: 1 })) replica.tell({ kind: certificate, view: 1 });
      },
    }),
    ...more,
  });
  return name;
}

describe("A protocol with its own number of replicas and votes", () => {
  it("gets each certificate once enough replicas have voted", () => {
    const name = add(({ faults }) => 2 * faults + 1);
    expect(protocolNamed(name).replicasFor(2)).to.equal(11);
    const replica = new OneFileReplica(name, 5, undefined, { replicas: 6 });
    const hear = (from: number) => replica.hear([from, { kind: "vote", view: 1 }]).map(({ kind }) => kind);
    expect([0, 1, 2, 3, 4].map(hear)).to.deep.equal([[], [], ["weak"], [], ["final"]]);
  });

  it("can have a fast path with the votes of all replicas, which doesn't change the quorum", () => {
    const name = add(({ replicas }) => replicas, {
      start: (replica) => ({
        advance() {
          replica.tell({ kind: "vote", view: 1 });
          if (replica.certificate("weak", { view: 1 })) replica.tell({ kind: "fast" });
        },
      }),
    });
    expect(protocolNamed(name).quorums(6, 1).quorum).to.equal(5);
    const replica = new OneFileReplica(name, 5, undefined, { replicas: 6 });
    const isFast = (from: number) => replica.hear([from, { kind: "vote", view: 1 }]).some(({ kind }) => kind === "fast");
    expect([0, 1, 2, 3, 4].map(isFast)).to.deep.equal([false, false, false, false, true]);
  });

  it("gets a certificate without the votes that its filter rejects, even if one with them exists", () => {
    const name = add(({ faults }) => 2 * faults + 1, {
      start: (replica) => ({
        advance() {
          replica.certificate("weak", { view: 1 });
          const others = replica.certificate("weak", { view: 1 }, (_, from) => from !== 0);
          if (others) replica.tell({ kind: "voters", ids: others.votes.map(({ from }) => from).join() });
        },
      }),
    });
    const replica = new OneFileReplica(name, 5, undefined, { replicas: 6 });
    const hear = (from: number) => replica.hear([from, { kind: "vote", view: 1 }]).map((told) => told["ids"]);
    expect([0, 1, 2, 3, 4].map(hear)).to.deep.equal([[], [], [], ["1,2,3"], []]);
  });

  it("ignores what an earlier release ignored: `replicas` and `votes` that are no functions", () => {
    const earlier = {
      replicas: 4,
      certificates: { weak: { of: "vote", same: ["view"], votes: 3 } },
    } as unknown as Partial<CustomProtocol>;
    const name = add(() => 1, earlier);
    expect(protocolNamed(name).replicasFor(2)).to.equal(7);
    expect(protocolNamed(name).quorums(4, 1).quorum).to.equal(3);
    const written = { ...earlier, start: () => ({}) } as unknown as CustomProtocol;
    expect(ignoredFieldOf(written)?.path).to.deep.equal(["replicas"]);
  });

  it("refuses a certificate from others with too few votes", () => {
    const replica = new OneFileReplica(
      add(({ faults }) => 2 * faults + 1),
      5,
      undefined,
      { replicas: 6 },
    );
    const vote = { kind: "vote", view: 1 };
    const reasons = (voters: readonly number[], name: string) => {
      replica.hear([0, { kind: "proof", [name]: certified(name, vote, voters) }]);
      return replica.machine.effects.splice(0).flatMap((each) => (each.kind === "dropped" ? [each.reason] : []));
    };
    expect(reasons([0, 1, 2], "final")).to.deep.equal(["malformed"]);
    expect(reasons([0, 1, 2], "weak")).to.deep.equal([]);
  });

  it("is refused if two certificates need not share a correct replica, or if too few replicas are sure to vote", () => {
    expect(() => add(({ faults }) => 2 * faults)).to.throw(
      'with 11 replicas, the 4 votes of "weak" and the 9 of the largest certificate need not share a correct replica',
    );
    const all = { of: "vote", same: ["view"], votes: (({ replicas }) => replicas) as Votes };
    expect(() => add(() => 1, { certificates: { all } })).to.throw(
      "a certificate needs 6 votes, but with 6 replicas, only 5 are sure to vote",
    );
    expect(() => add(({ replicas }) => replicas + 1)).to.throw("a certificate needs 7 votes");
    expect(() => add(() => 1, { replicas: (faults) => 3.5 * faults })).to.throw("must return a whole number, not 3.5");
  });

  it("is refused with its name, the field and the reason if it has too few replicas", () => {
    expect(() => add(() => 1, { replicas: (faults) => 2 * faults + 1 })).to.throw(
      /^\S+\.js: "replicas" gives 3 for f = 1, but to tolerate lies it must give at least 3f\+1 = 4\. .*a bound on delays/,
    );
    expect(() => add(() => 1, { tolerates: "crashes", replicas: (faults) => faults + 1 })).to.throw("at least 2f+1 = 3");
  });
});
