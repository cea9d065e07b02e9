import type { ReplicaId, View } from "@bft/core";
import { expect } from "chai";
import { ElectionBackoff } from "../src/runtime/crash-tolerant/state.ts";
import { LonePaxos, messagesIn } from "./multipaxos/lone.ts";
import { leading } from "./raft/lone.ts";
import { ports } from "./support/forge.ts";
import { messagesIn as raftMessagesIn } from "./support/lone-replica.ts";

describe("a leader without a majority", () => {
  it("speaks less and less often, so that others can be elected, but never falls silent for good", () => {
    const [raft, paxos] = [leading(0), new LonePaxos(0)];
    for (const beat of [
      () => raftMessagesIn(raft.fire("heartbeat"), "append-entries").length > 0,
      () => messagesIn(paxos.fire("tick"), "heartbeat").length > 0,
    ]) {
      const beats = Array.from({ length: 300 }, beat);
      const silentFrom = beats.indexOf(false);
      const later = beats.flatMap((speaks, index) => (speaks && index > silentFrom ? [index - silentFrom + 1] : []));
      expect(later.slice(0, 4)).to.deep.equal([16, 32, 64, 128]);
    }
  });
});

describe("the timeout for a leader that only tolerates crashes", () => {
  /** Returns the shortest timeout that can be drawn, as a multiple of the configured one. */
  const times = (backoff: ElectionBackoff) => backoff.longestMs(100) / 200;
  const rule = (backoff: ElectionBackoff, heartbeats: number) => {
    for (let i = 0; i < heartbeats; i++) backoff.heartbeat();
  };

  it("doubles with each attempt to replace the leader, and shrinks under a lasting one", () => {
    const backoff = new ElectionBackoff();
    backoff.countAttempt();
    backoff.countAttempt();
    expect(times(backoff)).to.equal(4);
    expect(backoff.drawMs(100, 0 as ReplicaId, 1 as View, ports)).to.be.within(400, 800);
    rule(backoff, 31);
    expect(times(backoff)).to.equal(4);
    rule(backoff, 33);
    expect(times(backoff)).to.equal(1);
  });

  it("shrinks later each time if the replaced leader was only slow", () => {
    const backoff = new ElectionBackoff();
    const replace = () => {
      backoff.countAttempt();
      backoff.begin();
      backoff.hearOldLeader();
      backoff.hearOldLeader();
    };
    replace();
    rule(backoff, 63);
    expect(times(backoff)).to.equal(2);
    replace();
    rule(backoff, 127);
    expect(times(backoff)).to.equal(4);
    rule(backoff, 129);
    expect(times(backoff), "the links are fast again").to.equal(1);
    backoff.countAttempt();
    backoff.begin();
    rule(backoff, 32);
    expect(times(backoff)).to.equal(1);
  });
});
