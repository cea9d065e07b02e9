import { type Effect, noOp } from "@bft/core";
import { RAFT, type RaftMessage } from "@bft/core/raft";
import { expect } from "chai";
import {
  appendedOf,
  appendOf,
  digestOf,
  elect,
  type LoneRaft,
  leading,
  lone,
  of,
  ports,
  requestOf,
  requestVoteOf,
} from "./lone.ts";

/** Returns the trace's statements about the messages that these effects send. */
function statementsIn(replica: LoneRaft, effects: readonly Effect<RaftMessage>[]): readonly object[] {
  return effects.flatMap((effect) => {
    const event = RAFT.telling.ofEffect(effect, replica.config.self, 3);
    return event?.kind === "sent" ? [{ to: event.to, ...event.statement }] : [];
  });
}

describe("a Raft server's trace", () => {
  it("a trace shows an election and the first committed entry", () => {
    const replica = lone(0);
    const accept = { kind: "accept", view: 1, values: [{ seq: 1, digest: digestOf(null) }] };
    expect(noOp(ports).digest).to.equal(digestOf(null));
    expect(statementsIn(replica, elect(replica))).to.deep.equal([
      { to: [1, 2], kind: "candidate", view: 1 },
      { to: [1], ...accept },
      { to: [2], ...accept },
    ]);
    replica.deliver(appendedOf(1, 1, 1), appendedOf(2, 1, 1));
    expect(statementsIn(replica, replica.fire("heartbeat"))).to.deep.equal([
      { to: [1], kind: "chosen", view: 1, upTo: 1 },
      { to: [2], kind: "chosen", view: 1, upTo: 1 },
    ]);
  });

  it("a trace names a candidate only if the server votes for it", () => {
    const replica = lone(1);
    expect(statementsIn(replica, replica.deliver(requestVoteOf(2, 1), requestVoteOf(0, 1)))).to.deep.equal([
      { to: [2], kind: "promise", view: 1, candidate: 2, accepted: [] },
      { to: [0], kind: "other", message: "vote" },
    ]);
  });

  it("a trace shows an entry as accepted only if the acknowledgement counts towards a majority", () => {
    const replica = lone(1, { checkpointInterval: 2 });
    expect(statementsIn(replica, replica.deliver(appendOf(0, 1, [0, 0], of(1, "ab"))))).to.deep.equal([
      { to: [0], kind: "accepted", view: 1, seq: 2, digest: digestOf("b") },
    ]);
    expect(statementsIn(replica, replica.deliver(appendOf(0, 1, [9, 1])))).to.deep.equal([
      { to: [0], kind: "other", message: "appended" },
    ]);
    const forgetful = lone(1, {}, { state: null, records: [], lost: true });
    expect(statementsIn(forgetful, forgetful.deliver(appendOf(0, 1, [0, 0], of(1, "a"))))).to.deep.equal([
      { to: [0], kind: "other", message: "appended" },
    ]);
  });
});

describe("the inspected state of a Raft server", () => {
  it("a leader lists the servers that hold each entry", () => {
    const leader = leading(0);
    leader.deliver(requestOf("set a 1"), appendedOf(2, 1, 1));
    const [first, second] = leader.status.slots;
    expect(leader.status).to.include({ view: 1, primary: 0, isPrimary: true, lastExecuted: 1, quorum: 2, queued: 1 });
    expect(first).to.include({ seq: 1, view: 1, requests: 0, prePrepared: true, committed: true, executed: true });
    expect(first?.commits).to.deep.equal([0, 2]);
    expect(second).to.include({ seq: 2, requests: 1, operations: 1, committed: false, executed: false });
    expect(second?.commits).to.deep.equal([0]);
  });

  it("a follower lists only itself and the leader as holders of an entry", () => {
    const follower = lone(1);
    follower.deliver(appendOf(0, 1, [0, 0], of(1, "a")));
    expect(follower.status).to.include({ primary: 0, isPrimary: false });
    expect(follower.status.slots[0]?.commits).to.deep.equal([0, 1]);
    follower.fire("election");
    expect(follower.status).to.deep.include({ primary: null, viewChange: { view: 2, votes: [1] } });
  });
});
