import { faultsOf, faultWarnings as warning } from "@bft/cluster/model/fault-count";
import { observe, type WatchAction } from "@bft/cluster/model/observe";
import { expect } from "chai";
import {
  allUp,
  crashTolerantCluster,
  isBusy,
  isDown,
  isPaused,
  reported,
  seen,
  slot,
  starts,
  status,
  statusWithCuts,
} from "../../../cluster/test/support/fixtures.ts";
import { dashboard, screenOf } from "../support/screens.ts";

const lies = (id: number, n = 4) => reported(status(id, n, { behaviour: "equivocate" }));
const after = (...actions: readonly WatchAction[]) => seen([...allUp(), ...actions]);
const cutOff = (...ids: readonly number[]) =>
  allUp(1, statusWithCuts(ids.flatMap((a) => [0, 1, 2, 3].flatMap((b) => (ids.includes(b) ? [] : [[a, b] as const])))));

const STALLS = "requests might get no answer; correct replicas still never disagree";
const BREAKS = "safety can break: correct replicas might disagree, and answers might be wrong";

describe("counting faults against f", () => {
  it("warns of nothing while at most f replicas are faulty", () => {
    for (const model of [after(), after(isDown(0)), after(isPaused(0)), after(lies(3)), seen(cutOff(2))])
      expect(warning(model)).to.deep.equal([]);
    expect(warning(seen([...allUp(2), lies(0, 7), lies(1, 7)], 2))).to.deep.equal([]);
    expect(warning(crashTolerantCluster("raft"))).to.deep.equal([]);
  });

  it("counts a crash and a lie together, and still promises agreement", () => {
    expect(warning(after(isDown(0), lies(1)))).to.deep.equal([
      "2 faults, but f = 1: replica 0 is down and replica 1 lies",
      STALLS,
      "to get back: bft restart 0, then bft byzantine 1 --off",
    ]);
  });

  it("promises no agreement if more than f replicas lie", () => {
    expect(warning(after(lies(0), lies(1), lies(3)))).to.deep.equal([
      "3 faults, but f = 1: replicas 0, 1 and 3 lie",
      BREAKS,
      "to get back: bft byzantine 0,1,3 --off",
    ]);
  });

  it("promises no agreement if one replica of Raft lies", () => {
    const liar = reported({ ...status(2, 3, { behaviour: "equivocate" }), protocol: "raft" });
    const [count, lost] = warning(observe(crashTolerantCluster("raft"), liar));
    expect([count, lost]).to.deep.equal(["Raft tolerates no lies: replica 2 lies", BREAKS]);
  });

  it("counts the replicas outside the largest group of a partition", () => {
    expect(warning(seen([...cutOff(3), isPaused(0)]))).to.deep.equal([
      "2 faults, but f = 1: replica 0 is paused and replica 3 is cut off",
      STALLS,
      "to get back: bft resume 0, then bft heal",
    ]);
  });

  it("blames neither side if two groups are equally large", () => {
    expect(warning(seen(cutOff(2, 3)))[0]).to.equal("2 faults, but f = 1: cut links divide replicas 0 to 3");
    const oneLink = allUp(1, statusWithCuts([[1, 2]]));
    expect(warning(seen([...oneLink, isDown(3)]))[0]).to.equal(
      "2 faults, but f = 1: replica 3 is down and cut links divide replicas 1 and 2",
    );
  });

  it("says that a fork outlasts the lies, and names replicas that never lied", () => {
    const executed = (id: number, digest: string) =>
      reported(status(id, 4, { liesTold: id < 2 ? 1 : 0, machine: { slots: [slot(1, 4, { digest })] } }));
    expect(warning(after(executed(0, "a"), executed(1, "b"), executed(2, "a"), executed(3, "b")))).to.deep.equal([
      "replicas 2 and 3 have diverged, so answers cannot be trusted; see: bft check",
      "to delete the data and start again: bft down, then bft up --fresh",
    ]);
  });

  it("counts a replica with two faults once, and a busy or starting one not at all", () => {
    expect(faultsOf(seen([...cutOff(3), lies(3)])).size).to.equal(1);
    expect(faultsOf(after(isBusy(1), starts(2, null))).size).to.equal(0);
  });

  it("is on the dashboard's page of metrics, in a terminal of 80 columns", () => {
    const metrics = (...actions: readonly WatchAction[]) =>
      screenOf({ ...dashboard([...allUp(), ...actions]), page: "metrics" }).join("\n");
    expect(metrics()).to.contain("view 0 · primary 0").and.contain("faults 0 of 1");
    expect(metrics(isDown(3))).to.contain("faults 1 of 1");
    expect(metrics(isDown(3), lies(1))).to.contain("faults 2 > f");
  });
});
