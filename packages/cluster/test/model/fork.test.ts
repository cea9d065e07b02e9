import { VIEWS_PER_EPOCH } from "@bft/core";
import { expect } from "chai";
import { forkOf, saysMore, withForkInLogs, withForksIn } from "../../src/model/fork.ts";
import { newModel, observe } from "../../src/model/observe.ts";
import { allUp, facts, START_MS, seen, slot, status } from "../support/fixtures.ts";

const executing = (digests, other = () => ({})) =>
  allUp(1, (id) => status(id, 4, { machine: { lastExecuted: 2, slots: [slot(2, 4, { digest: digests[id] })] }, ...other(id) }));
const atCheckpoint = (digests, viewOf = () => 0) =>
  allUp(1, (id) => status(id, 4, { machine: { view: viewOf(id), checkpoint: { seq: 128, stateDigest: digests[id] } } }));
const onHosts = (actions) => actions.reduce(observe, newModel({ ...facts(), isSpread: true }, START_MS));

describe("a fork in the model", () => {
  it("outlasts the slots that have shown it, and ends with the cluster", () => {
    const model = seen([...executing("aaab"), ...atCheckpoint("aaab"), ...allUp()]);
    expect(forkOf(model)).to.deep.equal({ seq: 2, replicas: [0, 3], differs: "batch", areCorrect: true, seenAtMs: START_MS });
    expect(forkOf(observe(model, { kind: "replaced", facts: facts(), atMs: START_MS }))).to.equal(null);
  });

  it("shows at a checkpoint if nobody has watched it, but not between the states of two epochs", () => {
    expect(forkOf(seen(atCheckpoint("aaab")))).to.include({ seq: 128, differs: "state" });
    expect(forkOf(seen(atCheckpoint("aaab", (id) => (id === 3 ? VIEWS_PER_EPOCH : 0))))).to.equal(null);
  });

  it("shows in the batches although one side has begun another epoch", () => {
    const ahead = { machine: { view: VIEWS_PER_EPOCH, lastExecuted: 2, slots: [slot(2, 4, { digest: "b" })] } };
    expect(forkOf(seen(executing("aaab", (id) => (id === 3 ? ahead : {}))))).to.include({ seq: 2, differs: "batch" });
  });

  it("names correct replicas rather than former liars", () => {
    const model = seen(executing("abab", (id) => ({ liesTold: id < 2 ? 1 : 0 })));
    expect(forkOf(model)).to.deep.include({ replicas: [2, 3], areCorrect: true });
  });

  it("knows a former liar from the folder or from its status, in statuses, logs and accounts", () => {
    const lied = { afterSeq: 1, clusterId: facts().clusterId };
    const fromFolder = [{ kind: "liars", atMs: START_MS, liars: [{ id: 3, afterSeq: 1 }] }];
    const fromStatus = allUp(1, (id) => status(id, 4, id === 3 ? { lied } : {}));
    const executed = [..."aaab"].map((digest, id) => ({ id, replica: id, seq: 2, digest }));
    for (const known of [fromFolder, fromStatus]) {
      const model = seen([...known, ...allUp()]);
      const models = [
        seen([...known, ...executing("aaab")]),
        seen([...known, ...atCheckpoint("aaab")]),
        withForkInLogs(model, executed),
        withForksIn(model, [{ seq: 2, liars: new Map(), executions: executed }], START_MS),
      ];
      for (const { fork } of models) expect(fork).to.deep.include({ replicas: [0, 3], areCorrect: false });
    }
  });

  it("counts a liar as correct for what it had executed before its first lie", () => {
    const liars = { kind: "liars", atMs: START_MS, liars: [{ id: 3, afterSeq: 2 }] };
    expect(forkOf(seen([liars, ...executing("aaab")]))).to.include({ areCorrect: true });
  });

  it("doesn't take a new member for the liar that it replaces, although that liar still answers", () => {
    const old = allUp(1, (id) => status(id, 4, id === 3 ? { lied: { afterSeq: 0, clusterId: facts().clusterId } } : {}));
    const members = { kind: "members", atMs: START_MS, facts: { ...facts(), clusterId: "c1".repeat(16) }, seq: 1, added: [3] };
    expect([seen(old), seen([...old, members, ...old])].map(({ replicas }) => replicas[3].hasLied)).to.deep.equal([true, false]);
  });

  it("of correct replicas is not replaced after one of them has lied", () => {
    const ofCorrect = { seq: 128, replicas: [0, 3], differs: "state", areCorrect: true, seenAtMs: START_MS };
    expect(saysMore({ ...ofCorrect, seq: 130, differs: "batch", areCorrect: false }, ofCorrect)).to.equal(false);
  });

  it("is shown but not kept if one lying host could have made it up", () => {
    expect(forkOf(onHosts(executing("aaab")))).to.include({ seq: 2 });
    expect(forkOf(onHosts([...executing("aaab"), ...allUp()]))).to.equal(null);
    const afterTurns = executing("aaab", (id) => ({ liesTold: id < 2 ? 1 : 0 }));
    expect(forkOf(onHosts([...afterTurns, ...allUp()]))).to.equal(null);
    expect(forkOf(onHosts([...executing("aabb"), ...allUp()]))).to.include({ seq: 2 });
  });
});
