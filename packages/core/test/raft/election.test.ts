import type { Effect, View } from "@bft/core";
import { RAFT, type RaftMessage } from "@bft/core/raft";
import { expect } from "chai";
import { CrashCluster } from "../support/crash-cluster.ts";
import { effectsIn, messagesIn } from "../support/lone-replica.ts";
import { appendedOf, appendOf, droppedIn, leading, lone, of, requestVoteOf, voteOf } from "./lone.ts";

const granted = (effects: readonly Effect<RaftMessage>[]) => messagesIn(effects, "vote").map((vote) => vote.granted);
const MAX = Number.MAX_SAFE_INTEGER;

describe("Raft §5.1: terms", () => {
  it("a leader that receives a message from a later term becomes a follower", () => {
    const leader = leading(0);
    expect(leader.status).to.include({ view: 1, isPrimary: true });
    leader.deliver(appendedOf(1, 5, 0, false));
    expect(leader.status).to.include({ view: 5, isPrimary: false, primary: null });
  });

  it("a server rejects a message from an earlier term", () => {
    const follower = lone();
    follower.deliver(appendOf(2, 7, [0, 0]));
    const effects = follower.deliver(appendOf(0, 3, [0, 0], [[3, "a"]]));
    expect(droppedIn(effects)).to.deep.equal(["old-term"]);
    expect(messagesIn(effects, "appended")).to.deep.include({
      ...messagesIn(effects, "appended")[0],
      success: false,
      term: 7 as View,
    });
    expect(follower.status.slots).to.deep.equal([]);
  });

  it("a server in the highest possible term doesn't start an election", () => {
    const follower = lone();
    follower.deliver(requestVoteOf(0, MAX));
    expect(follower.status.view).to.equal(MAX);
    follower.fire("election");
    expect(follower.status.view).to.equal(MAX);
    expect(droppedIn(follower.deliver(appendOf(0, MAX, [MAX, MAX], [], MAX)))).to.deep.equal(["beyond-window"]);
  });
});

describe("Raft §5.2: leader election", () => {
  it("a follower that doesn't hear from a leader becomes a candidate in the next term", () => {
    const follower = lone(1);
    const effects = follower.fire("election");
    expect(effects.map(({ kind }) => kind)).to.deep.equal(["persist", "view-change-started", "broadcast", "start-timer"]);
    expect(messagesIn(effects, "request-vote")).to.have.length(1);
    expect(follower.status.viewChange).to.deep.equal({ view: 1, votes: [1] });
  });

  it("a server writes its vote to disk before sending it", () => {
    const effects = lone().deliver(requestVoteOf(0, 1));
    const kinds = effects.map(({ kind }) => kind);
    expect(kinds.lastIndexOf("persist")).to.be.lessThan(kinds.indexOf("send")).and.at.least(0);
    expect(granted(effects)).to.deep.equal([true]);
  });

  it("a server votes for only one candidate per term", () => {
    const follower = lone();
    expect(granted(follower.deliver(requestVoteOf(0, 1), requestVoteOf(2, 1), requestVoteOf(0, 1)))).to.deep.equal([
      true,
      false,
      true,
    ]);
  });

  it("a server remembers its vote after a restart", () => {
    const follower = lone();
    follower.deliver(requestVoteOf(0, 1));
    const again = follower.restarted();
    expect(granted(again.deliver(requestVoteOf(2, 1), requestVoteOf(0, 1)))).to.deep.equal([false, true]);
  });

  it("a candidate doesn't vote for another candidate in the same term", () => {
    const candidate = lone(1);
    candidate.fire("election");
    expect(granted(candidate.deliver(requestVoteOf(2, 1)))).to.deep.equal([false]);
    expect(granted(candidate.restarted().deliver(requestVoteOf(2, 1)))).to.deep.equal([false]);
  });

  it("a candidate needs votes from a majority to become the leader", () => {
    const candidate = lone(0, { replicas: 5, faults: 2 });
    candidate.fire("election");
    candidate.fire("election");
    candidate.deliver(voteOf(1, 2), voteOf(1, 2), voteOf(2, 2, false), voteOf(3, 1));
    expect(candidate.status.isPrimary).to.equal(false);
    const effects = candidate.deliver(voteOf(4, 2));
    expect(candidate.status).to.include({ isPrimary: true, primary: 0, viewChange: null });
    expect(effectsIn(effects, "view-entered")).to.deep.equal([{ kind: "view-entered", view: 2, primary: 0 }]);
  });

  it("a candidate that hears from a leader in the same term becomes a follower", () => {
    const candidate = lone(1);
    candidate.fire("election");
    const effects = candidate.deliver(appendOf(2, 1, [0, 0]));
    expect(candidate.status).to.include({ view: 1, primary: 2, viewChange: null });
    expect(effectsIn(effects, "view-entered")).to.deep.equal([{ kind: "view-entered", view: 1, primary: 2 }]);
    expect(effectsIn(candidate.deliver(appendOf(2, 1, [0, 0])), "view-entered")).to.deep.equal([]);
  });

  it("after a split vote, the candidates choose different timeouts", () => {
    const candidates = [0, 1, 2].map((id) => lone(id));
    const delays = candidates.map((candidate) => {
      candidate.fire("election");
      for (const other of [0, 1, 2]) if (other !== candidate.config.self) candidate.deliver(requestVoteOf(other, 1));
      expect(candidate.status).to.include({ isPrimary: false, view: 1 });
      return candidate.timers.get("election");
    });
    expect(new Set(delays).size).to.equal(3);
  });

  it("the election timeout doubles with each failed election, up to a limit", () => {
    const follower = lone();
    const waits = Array.from({ length: 12 }, (_, index) => {
      follower.fire("election");
      follower.deliver(voteOf(2, index + 1, false));
      return follower.timers.get("election") ?? 0;
    });
    const between = (wait: number, doublings: number) => wait >= 1000 * 2 ** doublings && wait < 2000 * 2 ** doublings;
    expect(waits.every((wait, index) => between(wait, Math.min(index, 6)))).to.equal(true);
    const heartbeats = (count: number) => {
      for (let i = 0; i < count; i++) follower.deliver(appendOf(0, 20, [0, 0]));
      return follower.timers.get("election") ?? 0;
    };
    // A few heartbeats prove nothing, because they could have arrived in time by chance.
    expect(between(heartbeats(10), 6)).to.equal(true);
    expect(between(heartbeats(1000), 0)).to.equal(true);
  });

  it("a candidate that no majority has answered keeps its term and its timeout, and asks again (unlike the paper)", () => {
    const candidate = lone(1, { replicas: 5, faults: 2 });
    candidate.fire("election");
    candidate.deliver(voteOf(2, 1));
    for (let i = 0; i < 10; i++) {
      const asked = candidate
        .fire("election")
        .flatMap((each) => (each.kind === "send" ? [[each.to, each.signed.message.term]] : []));
      expect(asked).to.deep.equal([
        [0, 1],
        [3, 1],
        [4, 1],
      ]);
      expect(candidate.timers.get("election")).to.be.below(2000);
    }
  });

  it("a repeated request for a vote is granted again, but doesn't restart the election timer", () => {
    const voter = lone();
    voter.deliver(requestVoteOf(2, 1));
    expect(voter.deliver(requestVoteOf(2, 1)).map((each) => each.signed?.message)).to.deep.equal([
      { kind: "vote", term: 1, granted: true },
    ]);
  });

  it("after 500 failed elections, 200 heartbeats bring the election timeout back to its normal length", () => {
    const follower = lone();
    for (let term = 1; term <= 500; term++) {
      follower.fire("election");
      follower.deliver(voteOf(2, term, false));
    }
    for (let i = 0; i < 200; i++) follower.deliver(appendOf(0, 500, [0, 0]));
    expect(follower.timers.get("election")).to.be.below(2000);
  });

  it("granting a vote restarts the election timer, but refusing one doesn't", () => {
    const timers = (effects: readonly Effect<RaftMessage>[]) => effectsIn(effects, "start-timer").map(({ timer }) => timer);
    const follower = lone();
    expect(timers(follower.deliver(requestVoteOf(0, 1)))).to.deep.equal(["election"]);
    expect(timers(follower.deliver(requestVoteOf(2, 1)))).to.deep.equal([]);
    expect(timers(follower.deliver(appendOf(0, 1, [0, 0])))).to.deep.equal(["election"]);
    expect(timers(follower.deliver(appendOf(2, 0, [0, 0])))).to.deep.equal([]);
  });

  it("a leader sends at least three heartbeats within the shortest election timeout", () => {
    const leader = leading(0, { viewChangeTimeoutMs: 90 });
    expect(leader.timers.get("heartbeat")).to.equal(30);
    expect(leader.timers.has("election")).to.equal(false);
    leader.deliver(appendedOf(1, 1, 1), appendedOf(2, 1, 1));
    const beats = messagesIn(leader.fire("heartbeat"), "append-entries");
    expect(beats.map(({ entries }) => entries.length)).to.deep.equal([0, 0]);
  });

  it("the other servers replace a leader that no longer receives their messages", () => {
    const cluster = new CrashCluster(RAFT);
    cluster.ask("set a 1");
    const deaf = cluster.leader() as number;
    cluster.cut = (from, to) => from.role === "replica" && to.role === "replica" && to.id === deaf;
    cluster.ask("set a 2");
    expect(cluster.leader()).to.not.equal(deaf);
  });

  it("server 0 becomes the first leader of a new cluster", () => {
    const cluster = new CrashCluster(RAFT);
    cluster.run(250);
    expect(cluster.configs.map((_, id) => cluster.status(id).primary)).to.deep.equal([0, 0, 0]);
  });
});

describe("Raft §5.4.1: the election restriction", () => {
  const follower = () => {
    const replica = lone(1);
    replica.deliver(appendOf(0, 2, [0, 0], [...of(1, "a"), ...of(2, "bc")]));
    return replica;
  };
  const cases: readonly (readonly [string, [number, number], boolean])[] = [
    ["a longer log that ends in an earlier term", [9, 1], false],
    ["a shorter log that ends in the same term", [2, 2], false],
    ["an equal log", [3, 2], true],
    ["a longer log that ends in the same term", [4, 2], true],
    ["a shorter log that ends in a later term", [1, 3], true],
  ];
  for (const [title, last, vote] of cases)
    it(`a follower ${vote ? "votes" : "doesn't vote"} for a candidate with ${title}`, () => {
      expect(granted(follower().deliver(requestVoteOf(2, 9, last)))).to.deep.equal([vote]);
    });

  it("a follower with a compacted log doesn't vote for a candidate with an outdated log", () => {
    const replica = lone(1, { checkpointInterval: 2 });
    replica.deliver(appendOf(0, 2, [0, 0], of(2, "ab"), 2));
    expect(replica.status.lowWaterMark).to.equal(2);
    expect(granted(replica.deliver(requestVoteOf(2, 8, [1, 2]), requestVoteOf(2, 9, [2, 2])))).to.deep.equal([false, true]);
  });

  it("a server that missed a committed entry cannot win an election", () => {
    const cluster = new CrashCluster(RAFT);
    cluster.ask("set a 1");
    const leader = cluster.leader() as number;
    const sleeper = cluster.configs.findIndex((_, id) => id !== leader);
    const third = 3 - leader - sleeper;
    cluster.run(500);
    cluster.kill(sleeper);
    cluster.ask("set b 1");
    cluster.kill(leader);
    cluster.start(sleeper);
    cluster.runUntil(() => cluster.leader() !== null);
    expect(cluster.leader()).to.equal(third);
    expect(cluster.ask("get b").results[0]?.value).to.equal("1");
  });
});
