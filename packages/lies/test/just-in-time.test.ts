import type { ReplicaConfig } from "@bft/core";
import { PBFT } from "@bft/core/pbft";
import { expect } from "chai";
import type { Envelope, TestCluster } from "../../core/test/support/cluster.ts";
import { backupTimers, delaying, type Tactics } from "../src/pbft/just-in-time.ts";
import { PbftLiar } from "../src/pbft/tools.ts";
import { survivesAnything } from "./received.ts";
import { clusterWith, contextOf, ofKind, watched } from "./support.ts";

const TIMEOUT_MS = 1000;
const ORDERS_AT_ONCE: Tactics = {
  victim: null,
  onArrival: "order it",
  onVictimsExpiry: "nothing",
  onExpiry: "order the request",
  lead: 0.1,
  filler: "empty batches",
  fillsEvery: null,
  ordersTooEarly: false,
  ordersAllAfter: Number.POSITIVE_INFINITY,
};

/** A cluster whose first primary uses these tactics. */
function steered(tactics: Partial<Tactics>): { readonly cluster: TestCluster; readonly sent: readonly Envelope[] } {
  const { cluster, sent } = clusterWith(0, "just-in-time", { config: { checkpointInterval: 4 } });
  const context = contextOf(cluster.configs[0] as ReplicaConfig, [0], 1);
  cluster.behaviours.set(0, delaying(new PbftLiar(PBFT, context), { ...ORDERS_AT_ONCE, ...tactics }));
  watched(cluster);
  return { cluster, sent };
}

/** The backups that got a proposal, by sequence number. */
function backupsBySeq(sent: readonly Envelope[]): ReadonlyMap<number, ReadonlySet<number>> {
  const backups = new Map<number, Set<number>>();
  for (const { to, message } of ofKind(sent, "pre-prepare"))
    backups.set(message.seq, (backups.get(message.seq) ?? new Set()).add(to));
  return backups;
}

describe("the primary's estimate of a backup's timer", () => {
  it("is based on the oldest unanswered request that the backup has relayed", () => {
    const timers = backupTimers(100);
    timers.relayed(1 as never, "0/1", 10);
    timers.relayed(1 as never, "0/2", 20);
    timers.relayed(2 as never, "0/2", 30);
    expect(timers.dueBy(109)).to.deep.equal([]);
    expect(timers.dueBy(110)).to.deep.equal([{ backup: 1, request: "0/1", at: 110 }]);
    timers.served("0/1", 90);
    expect(timers.dueBy(200)).to.deep.equal([
      { backup: 1, request: "0/2", at: 190 },
      { backup: 2, request: "0/2", at: 130 },
    ]);
    timers.restarted(2 as never, 130);
    expect(timers.dueBy(200)).to.deep.equal([{ backup: 1, request: "0/2", at: 190 }]);
    timers.served("0/2", 150);
    expect(timers.dueBy(1000)).to.deep.equal([]);
  });
});

describe("the just-in-time primary", () => {
  it("can delay its proposal for a request until just before the backups time out", () => {
    const { cluster } = steered({ onArrival: "wait" });
    cluster.run(50);
    const start = cluster.now;
    expect(cluster.ask("set x 1").view).to.equal(0);
    expect(cluster.now - start).to.be.within(0.8 * TIMEOUT_MS, 1.5 * TIMEOUT_MS);
  });

  it("can ignore one client and still serve the others", () => {
    const { cluster } = steered({ victim: 0 });
    cluster.run(50);
    const start = cluster.now;
    expect(cluster.ask("set x 1", 1).view).to.equal(0);
    expect(cluster.now - start).to.be.below(100);
    expect(cluster.ask("set y 1", 0).view, "answered by the next primary").to.equal(1);
  });

  it("can stop sending proposals to a backup that is about to time out", () => {
    const { cluster, sent } = steered({ victim: 0, onVictimsExpiry: "leave it out" });
    cluster.submit("set x 1", 0);
    cluster.run(300 + TIMEOUT_MS);
    const partly = [...backupsBySeq(sent)].filter(([, backups]) => backups.size === 2).map(([seq]) => seq);
    expect(partly).to.include(4);
    expect(partly.length).to.be.greaterThan(1);
    const executed = [1, 2, 3].map((id) => cluster.status(id).lastExecuted);
    expect(Math.max(...executed)).to.be.greaterThan(3);
  });

  it("can order a request before the one that must execute first, so that the replicas skip it", () => {
    const { cluster } = steered({ onArrival: "wait", ordersTooEarly: true });
    cluster.run(50);
    cluster.submit("set x 1", 0, false, true);
    cluster.submit("set x 2", 0, false, true);
    cluster.runUntil(() => cluster.accepted(0) === 2);
    const executed = cluster.effectsOf(1, "executed").map(({ requests }) => requests.map(({ timestamp }) => timestamp as number));
    expect(executed[0], "the second request").to.deep.equal([]);
    expect(executed.flat()).to.deep.equal([1, 2]);
  });

  for (const [filler, requests] of [
    ["empty batches", 0],
    ["old requests", 1],
  ] as const)
    it(`can look busy by proposing ${filler}`, () => {
      const { cluster } = steered({ filler, fillsEvery: 0.5 });
      cluster.ask("set x 1");
      cluster.run(2000);
      const executed = cluster.effectsOf(1, "executed").slice(1);
      expect(executed.length).to.be.within(10, 21);
      for (const batch of executed) expect(batch.requests, "nothing is executed twice").to.deep.equal([]);
      const slots = cluster.status(1).slots.filter(({ seq }) => seq > 1);
      expect(slots.every((slot) => slot.requests === requests)).to.equal(true);
    });

  it("survives 500 hostile inputs", () => survivesAnything("just-in-time"));
});
