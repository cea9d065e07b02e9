import { expect } from "chai";
import { nextViewChangeTimer, viewChangeOf } from "../../src/model/view-change.ts";
import { allUp, crashTolerantCluster, isDown, reported, START_MS, seen, status } from "../support/fixtures.ts";

const wants = (replica: number, view: number) => ({ replica, view });

describe("the report on a view change", () => {
  it("is omitted if no replica wants a new view", () => {
    expect(viewChangeOf(seen(allUp()))).to.equal(null);
  });

  it("shows which replicas want the new view", () => {
    const actions = [
      ...allUp(),
      isDown(0),
      reported(status(1, 4, { machine: { view: 1, viewChange: { view: 1, votes: [1, 3] } } }), START_MS + 100),
      reported(status(2, 4, { machine: { wants: [wants(1, 1)] } }), START_MS + 200),
      reported(status(3, 4, { machine: { view: 1, viewChange: { view: 1, votes: [3] } } }), START_MS + 300),
    ];
    const model = seen(actions);
    expect(viewChangeOf(model)).to.deep.include({ view: 1, wanting: [1, 3], primary: 1, others: [] });
    expect(model.changingSinceMs).to.equal(START_MS + 100);
    const after = seen([...actions, ...[1, 2, 3].map((id) => reported(status(id, 4, { machine: { view: 1 } }), START_MS + 900))]);
    expect(viewChangeOf(after)).to.equal(null);
    expect(after.changingSinceMs).to.equal(null);
  });

  it("shows which view each replica wants if the replicas disagree", () => {
    const model = seen(
      allUp(2, (id, n) =>
        status(id, n, { machine: id > 2 ? { viewChange: { view: id === 6 ? 3 : 2, votes: [id] } } : { wants: [wants(3, 2)] } }),
      ),
      2,
    );
    expect(viewChangeOf(model)).to.deep.include({ view: 2, wanting: [3, 4, 5], primary: 2, others: [wants(6, 3)] });
  });

  it("ignores outdated information and anything that a lying replica says", () => {
    const stale = seen(allUp(1, (id, n) => status(id, n, { machine: { wants: id === 2 ? [wants(1, 4)] : [] } })));
    expect(viewChangeOf(stale)).to.equal(null);
    const lying = seen(allUp(1, (id, n) => status(id, n, id === 3 ? { behaviour: "x", machine: { wants: [wants(0, 9)] } } : {})));
    expect(viewChangeOf(lying)).to.equal(null);
    const down = seen([...allUp(1, (id, n) => status(id, n, { machine: { wants: id === 2 ? [wants(0, 4)] : [] } })), isDown(0)]);
    expect(viewChangeOf(down)).to.deep.include({ view: 4, wanting: [0] });
  });

  it("names no leader while several Raft replicas are candidates", () => {
    const one = crashTolerantCluster("raft", {});
    const standing = { ...one, replicas: one.replicas.map((replica) => ({ ...replica })) };
    expect(viewChangeOf(standing)).to.equal(null);
    const all = crashTolerantCluster("raft", { view: 5, primary: null, viewChange: { view: 5, votes: [1, 2] } });
    expect(viewChangeOf(all)).to.deep.include({ view: 5, wanting: [0, 1, 2], primary: null });
    expect(viewChangeOf(crashTolerantCluster("multipaxos", { view: 4, viewChange: { view: 4, votes: [1] } }))?.primary).to.equal(
      1,
    );
  });

  it("ignores the timers of replicas that have not joined the view change", () => {
    const timers = (dueInMs: number) => [
      { timer: "status", dueInMs: 1 },
      { timer: "view-change", dueInMs },
    ];
    const model = seen(
      allUp(1, (id, n) =>
        status(id, n, { timers: timers(1000 - id), machine: id === 1 ? { viewChange: { view: 1, votes: [1] } } : {} }),
      ),
    );
    expect(viewChangeOf(model)?.timer).to.deep.equal({ replica: 1, dueAtMs: START_MS + 999 });
    expect(nextViewChangeTimer(model.replicas)).to.deep.include({ replica: 3, dueAtMs: START_MS + 997 });
  });
});
