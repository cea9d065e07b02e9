import { expect } from "chai";
import { currentPrimary, currentView } from "../../src/model/model.ts";
import { observe } from "../../src/model/observe.ts";
import { verdictOf } from "../../src/model/verdict.ts";
import { allUp, isBusy, isDown, isPaused, reported, START_MS, seen, slot, starts, status } from "../support/fixtures.ts";

const lying = (id: number, liesTold = 1) => reported(status(id, 4, { behaviour: "silent", liesTold }));

/** These replicas have no connection to any other, because nobody was listening when they last dialled. */
function unconnected(ids: readonly number[], uptimeMs: number) {
  return allUp(1, (id) => {
    const own = status(id, 4, { uptimeMs });
    const isDialling = (to: number) => ids.includes(id) || ids.includes(to);
    const refused = { connected: false, problem: "ECONNREFUSED" } as const;
    return { ...own, links: own.links.map((link) => (isDialling(link.replica) ? { ...link, ...refused } : link)) };
  });
}

describe("the verdict on a cluster", () => {
  const cases: readonly [
    name: string,
    actions: Parameters<typeof seen>[0],
    headline: string,
    why: string | null,
    serves: boolean | null,
  ][] = [
    ["all replicas are up", allUp(), "AGREES · 4/4 up", null, true],
    ["the replicas still dial each other", unconnected([2, 3], 300), "STARTING: 4 of 4 up", null, false],
    ["a backup still dials the others", unconnected([2], 300), "SERVES with 3 of 4", "replica 2 starting", true],
    ["the primary still dials the others", unconnected([0], 300), "SERVES with 3 of 4", "replica 0 starting", true],
    ["a backup has long had no connection", unconnected([2], 60_000), "SERVES with 3 of 4", "replica 2 cut off", true],
    ["a backup is down", [...allUp(), isDown(3)], "SERVES with 3 of 4", "replica 3 down", true],
    ["a backup lies", [...allUp(), lying(2)], "SERVES with 3 of 4", "replica 2 lying", true],
    ["the primary lies", [...allUp(), lying(0)], "SERVES with 3 of 4", "replica 0 lying", true],
    ["the primary is down", [...allUp(), isDown(0)], "WAITING: primary 0 is down", "the next request starts a view change", true],
    [
      "the primary is paused",
      [...allUp(), isPaused(0)],
      "WAITING: primary 0 is paused",
      "the next request starts a view change",
      true,
    ],
    [
      "two replicas are down",
      [...allUp(), isDown(2), isDown(3)],
      "STALLED: 2 of 4 up, quorum 3",
      "bring one back with: bft restart 2",
      false,
    ],
    [
      "three replicas are down",
      [...allUp(), isDown(1), isDown(2), isDown(3)],
      "STALLED: 1 of 4 up, quorum 3",
      "bring 2 back with: bft restart 1,2",
      false,
    ],
    [
      "two replicas are paused",
      [...allUp(), isPaused(2), isPaused(3)],
      "STALLED: 2 of 4 up, quorum 3",
      "resume one with: bft resume 2",
      false,
    ],
    [
      "one replica is down and another one lies",
      [...allUp(), isDown(3), lying(1)],
      "UNKNOWN: depends on replica 1, which lies",
      "2 of 4 are sure to vote, quorum 3",
      null,
    ],
    [
      "two replicas are down and another one lies",
      [...allUp(), isDown(2), isDown(3), lying(1)],
      "STALLED: 2 of 4 up, quorum 3",
      "bring 2 back with: bft restart 2,3",
      false,
    ],
    [
      "one replica is down and two are paused",
      [...allUp(), isDown(1), isPaused(2), isPaused(3)],
      "STALLED: 1 of 4 up, quorum 3",
      "bring 2 back with: bft restart 1, then bft resume 2",
      false,
    ],
    ["two replicas lie", [...allUp(), lying(1), lying(2)], "BEYOND f: 2 of 4 lie", "f = 1 tolerates only 1 liar", false],
    [
      "two replicas have not had an opportunity to lie yet",
      [...allUp(), lying(1, 0), lying(2, 0)],
      "BEYOND f: 2 of 4 are set to lie",
      "f = 1 tolerates only 1 liar",
      false,
    ],
    [
      "the primary is down while a request is waiting",
      [...[1, 2, 3].map((id) => reported(status(id, 4, { machine: { queued: 1 } }))), isDown(0)],
      "WAITING: primary 0 is down",
      "the backups ask for a new view after a timeout",
      null,
    ],
    [
      "all replicas are down",
      seen([]).replicas.map(({ id }) => isDown(id)),
      "STALLED: 0 of 4 up, quorum 3",
      "start the cluster with: bft up",
      false,
    ],
    [
      "two replicas are down and the first one cannot start",
      [...allUp(), isDown(1, START_MS, "its key is damaged"), isDown(2)],
      "STALLED: 2 of 4 up, quorum 3",
      "bring one back with: bft restart 2",
      false,
    ],
    [
      "two replicas are down and cannot start",
      [...allUp(), isDown(1, START_MS, "its key is damaged"), isDown(2, START_MS, "its key is damaged")],
      "STALLED: 2 of 4 up, quorum 3",
      "to see why replica 1 is down: bft restart 1",
      false,
    ],
    ["one replica is busy", [...allUp(), isBusy(3)], "SERVES with 3 of 4", "replica 3 busy", true],
    [
      "two replicas are busy",
      [...allUp(), isBusy(1), isBusy(3)],
      "UNKNOWN: depends on replicas 1 and 3",
      "2 of 4 are sure to vote, quorum 3",
      null,
    ],
    [
      "two replicas are replaying their logs",
      [...allUp(), starts(1, { replayed: 3000, records: 3400 }), starts(2, { replayed: 1200, records: 3400 })],
      "STARTING: 2 of 4 up",
      "replica 2 is replaying its log: 1,200 of 3,400 records",
      false,
    ],
    ["one replica is starting", [...allUp(), starts(3, null)], "SERVES with 3 of 4", "replica 3 starting", true],
  ];
  for (const [name, actions, headline, why, serves] of cases) {
    it(`is "${headline}" if ${name}`, () => {
      const verdict = verdictOf(seen(actions));
      expect(verdict).to.include({ headline, why, serves, of: 4, quorum: 3 });
    });
  }

  it("treats a replica as unable to vote if it has forgotten its earlier votes", () => {
    const forgetful = reported(status(3, 4, { machine: { abstaining: { until: 128 } } }));
    expect(verdictOf(seen([...allUp(), forgetful]))).to.include({
      kind: "serves",
      headline: "SERVES with 3 of 4",
      why: "replica 3 abstaining",
    });
    expect(verdictOf(seen([...allUp(), forgetful, isPaused(2)]))).to.include({ kind: "stalled", serves: false });
  });

  it("raises no alarm before the replicas have had time to answer", () => {
    expect(verdictOf(seen([]))).to.include({ kind: "unknown", serves: null, headline: "ASKING the replicas" });
    expect(verdictOf(seen(allUp().slice(0, 7))).cause).to.deep.equal({ kind: "looking" });
    const starting = [...allUp().slice(0, 4), starts(2, null), starts(3, null)];
    expect(verdictOf(seen(starting))).to.include({ headline: "STARTING: 2 of 4 up" });
  });

  it("says which view the cluster is changing to", () => {
    const changing = allUp(1, (id, n) => status(id, n, { machine: { viewChange: { view: 1, votes: [1, 2] } } }));
    expect(verdictOf(seen(changing))).to.include({
      kind: "waits",
      headline: "CHANGING to view 1",
      why: "2 of 3 replicas ask for view 1",
    });
    expect(currentView(seen(changing).replicas), "nobody is in a view").to.equal(null);
  });

  it("says how long requests have been waiting", () => {
    const waiting = allUp(1, (id, n) => status(id, n, { machine: { queued: 2 } }));
    const later = { kind: "tick", atMs: START_MS + 4000 } as const;
    const model = observe(observe(seen(waiting), later), reported(status(1, 4, { machine: { queued: 2 } }), START_MS + 4000));
    expect(verdictOf({ ...model, replicas: model.replicas.map((replica) => ({ ...replica, answers: true })) })).to.include({
      kind: "waits",
      headline: "WAITING for 4 s",
      why: "2 requests not executed yet",
    });
  });

  describe("while requests wait and nothing is executed", () => {
    const waitingAt = (ids: readonly number[], waitedMs: number) =>
      verdictOf(seen(allUp(1, (id, n) => status(id, n, ids.includes(id) ? { waitedMs, machine: { queued: 2 } } : {}))));

    it("doesn't say that the cluster serves, even at the first look", () => {
      expect(waitingAt([0, 1, 2, 3], 4_000)).to.include({ serves: null, headline: "WAITING for 4 s" });
      expect(waitingAt([0, 1, 2, 3], 30_000)).to.include({
        kind: "stalled",
        serves: false,
        headline: "STALLED for 30 s",
        why: "2 requests not executed yet; see: bft explain",
      });
    });

    it("doesn't call the cluster stalled because of a request that only one backup has", () => {
      expect(waitingAt([2], 30_000)).to.include({ kind: "waits", serves: null });
    });

    it("ignores the requests of a liar", () => {
      const stuck = reported(status(2, 4, { behaviour: "silent", waitedMs: 30_000, machine: { queued: 1 } }));
      expect(verdictOf(seen([...allUp(), stuck]))).to.include({ kind: "serves", serves: true });
    });
  });

  it("says that the cluster has diverged if honest replicas executed different batches", () => {
    const diverged = allUp(1, (id, n) => status(id, n, { machine: { slots: [slot(5, n, { digest: id < 2 ? "aa" : "bb" })] } }));
    expect(verdictOf(seen(diverged))).to.include({
      kind: "diverged",
      headline: "DIVERGED at 5",
      why: "replicas 0 and 2 executed different things; see: bft check",
    });
  });

  it("detects honest replicas with different states at the same checkpoint", () => {
    const diverged = allUp(1, (id, n) =>
      status(id, n, { machine: { checkpoint: { seq: 128, stateDigest: id === 3 ? "ee" : "dd" } } }),
    );
    expect(verdictOf(seen(diverged))).to.include({ kind: "diverged", headline: "DIVERGED at 128" });
  });

  it("does not say that the cluster has diverged if only a lying replica's batch differs", () => {
    const actions = allUp(1, (id, n) =>
      status(id, n, {
        behaviour: id === 1 ? "wrong-digest" : null,
        machine: { slots: [slot(5, n, { digest: id === 1 ? "aa" : "bb" })] },
      }),
    );
    expect(verdictOf(seen(actions)).kind).to.equal("serves");
  });

  it("uses the view that most honest replicas are in", () => {
    const actions = allUp(1, (id, n) => status(id, n, { machine: { view: id === 3 ? 0 : 1, primary: id === 3 ? 0 : 1 } }));
    expect(currentPrimary(seen(actions).replicas)?.id).to.equal(1);
  });
});
