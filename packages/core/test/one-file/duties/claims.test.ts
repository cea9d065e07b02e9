import { expect } from "chai";
import type { Message, Rules } from "../../../src/runtime/one-file/interface.ts";
import { Certified } from "../../../src/runtime/one-file/replica/values.ts";
import { load, type Own, resentBy, running } from "../../support/duties.ts";
import { certified, reasonsIn, saying } from "../../support/hosted.ts";

const timeout = (qcView: number) => ({ kind: "timeout", seq: 1, view: 5, qcView });
const qcOf = (view: number) => certified("qc", { kind: "vote", view });
const evidence = (qcView: number) => ({ ...timeout(qcView), kind: "timeout-evidence", qc: qcOf(qcView) });

/** The timeouts of replicas 0, 1 and 2, which claim a qc of these views. */
function tcOf(...claims: readonly number[]): Certified {
  const votes = claims.map((claim, from) => ({ ...saying(from, timeout(claim)), from, message: timeout(claim) }));
  return new Certified("tc", ["seq", "view"], timeout(0), votes);
}

const forward = (tc: Certified) => ({ kind: "forward", seq: 1, view: 5, tc });
const block = (tc: Certified, qc: Certified | null = null) => ({ kind: "block", qc, tc });
const relay = (tc: Certified, qcView: number, qc = qcOf(qcView)) => ({
  ...timeout(qcView),
  kind: "evidence-for-tc",
  qc,
  certifiedBy: { tc },
});
const kindsOf = (messages: readonly Message[]) => messages.map(({ kind }) => kind);

/** After `go`, the replica sends the certificate that it has got in a block, and has stored itself. */
function start(marks: object = { forward: true }) {
  const table = {
    messages: {
      vote: { view: "number" },
      timeout: { signed: { seq: "number", view: "number", qcView: "number" }, attached: { qc: "qc | null" } },
      block: { qc: "qc | null", tc: "tc" },
      go: {},
    },
    certificates: { qc: { of: "vote", same: ["view"] }, tc: { of: "timeout", same: ["seq", "view"], ...marks } },
  };
  const got: string[] = [];
  const rules = (replica: Own): Rules => {
    const my = replica.remember({ tc: null });
    return {
      justifies: ({ qcView, qc }) => (qc?.view ?? 0) === qcView,
      onMessage(message) {
        got.push(message.kind);
        if (message.kind === "block") my.tc = message["tc"];
        if (message.kind === "go") replica.tell({ kind: "block", qc: null, tc: my.tc });
      },
    };
  };
  const replica = running(table, rules);
  const claims = () => replica.seen.replica.certificate("tc", timeout(0))?.votes.map(({ message }) => message["qcView"]);
  return { ...replica, got, claims };
}

describe("A certificate whose votes need evidence", () => {
  it("is neither kept nor forwarded with a claim that lacks evidence, so the true one finds room", () => {
    const { hosted, claims } = start();
    expect(hosted.hear([2, forward(tcOf(0, 0, 4))])).to.deep.equal([]);
    expect(claims()).to.equal(undefined);
    expect(kindsOf(hosted.hear([0, timeout(0)], [1, timeout(0)], [2, timeout(0)]))).to.deep.equal(["forward"]);
    expect(claims()).to.deep.equal([0, 0, 0]);
  });

  for (const [what, marks] of Object.entries({ forwarded: { forward: true }, kept: { keep: true }, "left to the rules": {} }))
    it(`keeps the message around it from the rules until the evidence comes, if it is ${what}`, () => {
      const { hosted, seen, got, claims } = start(marks);
      const tc = tcOf(0, 0, 4);
      hosted.hear([2, block(tc)]);
      expect([got, seen.replica.heard({ kind: "block" }).size, claims()]).to.deep.equal([[], 0, undefined]);
      hosted.hear([2, relay(tc, 4)]);
      expect([got, seen.replica.heard({ kind: "block" }).size]).to.deep.equal([["block"], 1]);
    });

  it("needs no evidence for a claim that f+1 of its voters make", () => {
    const { hosted, claims } = start();
    expect(kindsOf(hosted.hear([2, forward(tcOf(0, 4, 4))]))).to.deep.equal(["forward"]);
    expect(claims()).to.deep.equal([0, 4, 4]);
  });

  it("can have its evidence beside it, as in a block of an earlier release", () => {
    const { hosted, got } = start();
    hosted.hear([2, block(tcOf(0, 0, 4), qcOf(4))]);
    expect(got).to.deep.equal(["block"]);
  });

  it("is forwarded and resent with the evidence that only this replica has heard", () => {
    const { hosted, restarted } = start();
    const said = hosted.hear([0, timeout(0)], [1, timeout(0)], [2, evidence(4)], [2, timeout(4)]);
    expect(kindsOf(said)).to.deep.equal(["evidence-for-tc", "forward"]);
    expect(kindsOf(resentBy(restarted()))).to.deep.equal(["evidence-for-tc", "forward"]);
  });

  it("counts once the evidence for its last claim has come", () => {
    const { hosted, claims } = start();
    const tc = tcOf(0, 3, 4);
    hosted.hear([1, forward(tc)], [1, relay(tc, 4)]);
    expect(claims()).to.equal(undefined);
    hosted.hear([1, relay(tc, 3)]);
    expect(claims()).to.deep.equal([0, 3, 4]);
  });

  it("doesn't count with evidence for something else", () => {
    const { hosted, claims } = start();
    const tc = tcOf(0, 0, 4);
    hosted.hear([1, relay(tc, 4, qcOf(3))], [1, relay(tc, 3)]);
    expect([claims(), reasonsIn(hosted.machine.effects)]).to.deep.equal([undefined, ["refused", "refused"]]);
  });

  it("has its evidence on disk, also if only the rules have stored the certificate", () => {
    const { hosted, restarted } = start({});
    const tc = tcOf(0, 0, 4);
    hosted.hear([2, relay(tc, 4)], [2, block(tc)]);
    expect(kindsOf(restarted().hear([0, { kind: "go" }]))).to.deep.equal(["evidence-for-tc", "block"]);
  });
});

describe("A kept certificate", () => {
  it("can't be so small through `fewer` that liars alone form it", () => {
    const withFewer = (fewer: number) =>
      load({ messages: { vote: { seq: "number" } }, certificates: { qc: { of: "vote", same: ["seq"], keep: true, fewer } } });
    expect(() => withFewer(2)).to.throw('liars alone can form "qc"');
    expect(() => withFewer(1)).not.to.throw();
  });
});
