import { range } from "@bft/core";
import { expect } from "chai";
import { POOL_MAX } from "../../../src/runtime/one-file/duties/pool.ts";
import { fromThree, type Own, resentBy, running } from "../../support/duties.ts";
import { batchNamed } from "../../support/forge.ts";
import { certified } from "../../support/hosted.ts";

const a = batchNamed("a");
const ballot = { seq: "number", view: "number", digest: "digest | null" };
const same = ["seq", "view", "digest"];
const tableWith = (mark: object) => ({
  messages: { vote: ballot, commit: ballot, report: { locks: "lock[2]" }, block: { batch: "batch" }, bundle: { tc: "tc" } },
  records: { lock: { qc: "qc" } },
  certificates: { qc: { of: "vote", same, ...mark }, done: { of: "commit", same }, tc: { of: "report", same: [] } },
  decides: ["done"],
});
const vote = (view: number, digest: string | null = a.digest, seq = 1) => ({ kind: "vote", seq, view, digest });
const report = (...votes: ReturnType<typeof vote>[]) => ({
  kind: "report",
  locks: votes.map((each) => ({ qc: certified("qc", each) })),
});
const viewsIn = ({ replica }: { replica: Own }) => replica.certificates("qc").map(({ view }) => view);

describe("A kept certificate", () => {
  it("is found by some of its fields, whether it was formed here or has come inside a message", () => {
    const { hosted, seen } = running(tableWith({ keep: true }));
    hosted.hear(...fromThree(vote(4)), [0, report(vote(2, null))]);
    expect(viewsIn(seen)).to.deep.equal([2, 4]);
    expect(seen.replica.certificate("qc", { seq: 1 })?.["view"]).to.equal(4);
    expect(seen.replica.certificate("qc", { digest: null })?.["view"]).to.equal(2);
    expect(seen.replica.certificate("qc", { view: 3 })).to.equal(null);
  });

  it("is not found by a field that it lacks, or that is undefined", () => {
    const { replica } = running(tableWith({ keep: true })).seen;
    expect(() => replica.certificate("qc", { slot: 1 })).to.throw('the certificate "qc" has no field "slot"');
    expect(() => replica.certificates("qc", { view: undefined })).to.throw('got undefined for "view"');
    expect(replica.certificate("qc", vote(1))).to.equal(null);
  });

  it("also counts if it stands inside a vote of another certificate", () => {
    const { hosted, seen } = running(tableWith({ keep: true }));
    hosted.hear([0, { kind: "bundle", tc: certified("tc", report(vote(7))) }]);
    expect(viewsIn(seen)).to.deep.equal([7]);
  });

  it("does not count if its message is refused", () => {
    const { hosted, seen } = running(tableWith({ keep: true }), () => ({ accepts: ({ kind }) => kind !== "report" }));
    hosted.hear([0, report(vote(2))]);
    expect(viewsIn(seen)).to.deep.equal([]);
  });

  it("survives a restart, and ends when its number is executed", () => {
    const { hosted, seen, restarted } = running(tableWith({ keep: true }));
    hosted.hear([0, report(vote(2), vote(0, null, 2))]);
    const again = restarted();
    expect(viewsIn(seen)).to.deep.equal([2, 0]);
    again.hear([0, { kind: "block", batch: a }], ...fromThree({ ...vote(2), kind: "commit" }));
    expect([again.executed, viewsIn(seen)]).to.deep.equal([1, [0]]);
  });

  it("is sent to nobody", () => {
    const { hosted } = running(tableWith({ keep: true }));
    expect([...hosted.hear(...fromThree(vote(0))), ...resentBy(hosted)]).to.deep.equal([]);
  });

  it("makes room for later views in a full pool, and an earlier one then costs no record on disk", () => {
    const { hosted, seen } = running(tableWith({ forward: true }));
    for (const view of range(POOL_MAX + 5)) hosted.hear([view % 3, report(vote(view))]);
    expect(viewsIn(seen)).to.deep.equal(range(POOL_MAX, 5));
    const records = hosted.machine.records.length;
    expect(hosted.hear([0, report(vote(1))])).to.deep.equal([]);
    expect(hosted.machine.records).to.have.length(records);
    expect(resentBy(hosted)).to.have.length.within(POOL_MAX, POOL_MAX + 1);
  });
});

describe("A forwarded certificate", () => {
  it("goes to all replicas once, however often it comes", () => {
    const { hosted } = running(tableWith({ forward: true }));
    const said = hosted.hear([0, report(vote(1))], [1, report(vote(1))], ...fromThree(vote(1)));
    expect(said.map(({ kind, view }) => [kind, view])).to.deep.equal([["forward", 1]]);
  });

  it("has its own message beside a rival of the same view", () => {
    const { hosted } = running(tableWith({ forward: true }));
    expect(hosted.hear([0, report(vote(1), vote(1, null))])).to.have.length(2);
  });

  it("is not resent to a replica that has forwarded it itself", () => {
    const { hosted } = running(tableWith({ forward: true }));
    const forward = (view: number) => ({ kind: "forward", seq: 1, view, qc: certified("qc", vote(view)) });
    hosted.hear([0, forward(0)], [1, forward(1)], [1, forward(2)], [0, forward(2)]);
    expect(resentBy(hosted).map(({ view }) => view)).to.deep.equal([1]);
  });

  it("is resent with all others of its number, also after a restart, until that is executed", () => {
    const { hosted, restarted } = running(tableWith({ forward: true }));
    hosted.hear([0, report(vote(0), vote(1))]);
    const again = restarted();
    expect(resentBy(again).map(({ view }) => view)).to.deep.equal([0, 1]);
    again.hear([0, { kind: "block", batch: a }], ...fromThree({ ...vote(1), kind: "commit" }), [0, report(vote(0, null, 2))]);
    expect(resentBy(again).map(({ seq }) => seq)).to.deep.equal([2]);
  });
});
