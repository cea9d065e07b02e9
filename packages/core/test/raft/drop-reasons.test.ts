import {
  type ClientId,
  clientPrincipal,
  type Digest,
  INTEGER_MAX,
  type ReplicaId,
  replicaPrincipal,
  type SeqNum,
  type Signed,
  type View,
} from "@bft/core";
import { type AppendEntries, type Appended, RAFT, type RaftDropReason, type RaftMessage, raftCodec } from "@bft/core/raft";
import { expect } from "chai";
import { DROP_REASONS } from "../../src/protocols/raft/drop-reasons.ts";
import { REPLY } from "../support/client-messages.ts";
import { Random } from "../support/random.ts";
import { leavesWithLongKeys, savedAfterEnd, stateWith, UNUSABLE, USABLE } from "../support/states.ts";
import {
  appendedOf,
  appendOf,
  byReplica,
  droppedIn,
  executedIn,
  installOf,
  leading,
  logOf,
  lone,
  of,
  ports,
  receivedOf,
  requestOf,
  requestVoteOf,
  signAs,
  type TestEntry,
  voteOf,
} from "./lone.ts";

const MAX = INTEGER_MAX;
const after = (first: readonly Signed<RaftMessage>[], ...then: readonly Signed<RaftMessage>[]) => {
  const replica = lone(1);
  replica.deliver(...first);
  return droppedIn(replica.deliver(...then));
};
const ofLeader = (...messages: readonly Signed<RaftMessage>[]) => droppedIn(leading(0).deliver(...messages));
const committed = appendOf(0, 1, [0, 0], of(1, "ab"), 2);
const changed = (change: (message: AppendEntries) => AppendEntries) =>
  byReplica<AppendEntries>(0, change(appendOf(0, 1, [0, 0], of(1, "a")).message));
const withValue = (value: Uint8Array, digest = ports.hash(value)) =>
  changed((message) => ({ ...message, entries: [{ term: 1 as View, digest, value }] }));

/** One case for each reason. */
const REACHED: Record<RaftDropReason, () => readonly RaftDropReason[]> = {
  "not-from-the-client": () => after([], signAs(clientPrincipal(1 as ClientId), requestOf("x", 0).message)),
  "unknown-client": () => after([], requestOf("x", 2)),
  "request-too-large": () => after([], requestOf("x".repeat(2000))),
  "reads-are-ordered": () => after([], signAs(clientPrincipal(0 as ClientId), { ...requestOf("get x").message, readOnly: true })),
  "request-already-executed": () => {
    const leader = leading(0);
    leader.deliver(requestOf("set a 1"), appendedOf(1, 1, 2));
    return droppedIn(leader.deliver(requestOf("set a 1")));
  },
  "request-too-old": () => {
    const leader = leading(0);
    leader.deliver(requestOf("set a 1", 0, 2, 2), appendedOf(1, 1, 2));
    return droppedIn(leader.deliver(requestOf("set a 1")));
  },
  "cluster-ended": () => droppedIn(lone(1, {}, savedAfterEnd()).deliver(requestOf("x"))),
  "request-known": () => ofLeader(requestOf("x"), requestOf("x")),
  "client-window-full": () => {
    const leader = leading(0, { clientWindow: 1, pipelineDepth: 1 });
    return droppedIn(leader.deliver(requestOf("x", 0, 1), requestOf("x", 0, 2)));
  },
  "not-leader": () => after([], requestOf("x")),
  "not-from-a-replica": () => after([], signAs(clientPrincipal(0 as ClientId), voteOf(0, 1).message)),
  "own-message": () => after([], voteOf(1, 1)),
  relayed: () => droppedIn(lone(1).deliverVia(replicaPrincipal(2 as ReplicaId), requestVoteOf(0, 1))),
  "not-for-a-replica": () => after([], REPLY),
  "old-term": () => after([requestVoteOf(0, 3)], appendOf(2, 2, [0, 0])),
  "not-asked-for": () => after([], voteOf(0, 0)),
  "second-leader": () => after([appendOf(0, 1, [0, 0])], appendOf(2, 1, [0, 0])),
  "conflicts-with-committed": () => after([committed], appendOf(2, 2, [0, 0], [[2, "x"]])),
  "value-malformed": () => after([], withValue(Uint8Array.of(1))),
  "entry-of-later-term": () => after([], appendOf(0, 1, [0, 0], [[2, "a"]])),
  "beyond-window": () => after([], appendOf(0, 1, [MAX - 1, 1], of(1, "a"))),
  "beyond-log": () => ofLeader(appendedOf(1, 1, 2)),
  "snapshot-malformed": () => after([], installOf(0, 1, { leaves: [Uint8Array.of(1)] })),
  "snapshot-digest-mismatch": () => after([], installOf(0, 1)),
};

describe("Raft: reasons to drop a message", () => {
  it("each reason has a case", () => {
    expect(REACHED).to.have.all.keys(Object.keys(DROP_REASONS));
  });

  for (const [reason, reach] of Object.entries(REACHED))
    it(`a server can drop a message for the reason "${reason}"`, () => {
      expect(reach()).to.include(reason);
    });

  it("`step()` and `reasonToDrop()` give the same reason for dropping a message", () => {
    for (const signed of [requestOf("x", 2), REPLY, voteOf(1, 1), byReplica(7, voteOf(2, 1).message)]) {
      const replica = lone(1);
      const reason = replica.replica.reasonToDrop(signed.signer, signed.message);
      expect(reason).to.not.equal(null);
      expect(droppedIn(replica.deliver(signed))).to.deep.equal([reason]);
    }
  });
});

describe("Raft: unusual messages", () => {
  const refused: readonly (readonly [string, Signed<RaftMessage>])[] = [
    ["an entry that conflicts with a committed one", appendOf(2, 2, [0, 0], of(2, "xy"))],
    ["entries whose previous term conflicts with a committed entry", appendOf(2, 2, [2, 2], [[2, "x"]])],
    ["an entry from a later term", appendOf(2, 2, [2, 1], [[9, "x"]])],
    ["a value that doesn't match its digest", withValue(Uint8Array.of(0x80), "0".repeat(64) as Digest)],
    ["a message with the highest possible index", appendOf(2, 2, [MAX, MAX], [], MAX)],
    ["a snapshot at the highest possible index", installOf(2, 2, { lastIncludedIndex: MAX as SeqNum })],
    ["a snapshot from a later term", installOf(2, 2, { lastIncludedTerm: 9 as View })],
    ["a snapshot without its state", installOf(2, 2)],
  ];
  for (const [title, signed] of refused)
    it(`a server ignores ${title}`, () => {
      const replica = lone(1);
      replica.deliver(committed);
      const before = logOf(replica);
      const effects = replica.deliver(signed);
      expect(droppedIn(effects)).to.have.length(1);
      expect(executedIn(effects)).to.deep.equal([]);
      expect(logOf(replica)).to.deep.equal(before);
      expect(executedIn(replica.deliver(appendOf(0, 3, [2, 1], [[3, "z"]], 3)))).to.deep.equal([[3, 3]]);
    });

  it("a server refuses a snapshot that it could not use", () => {
    for (const entry of USABLE) expect(after([], installOf(0, 1, stateWith(entry, ports))), entry.join(" ")).to.deep.equal([]);
    for (const entry of UNUSABLE)
      expect(after([], installOf(0, 1, stateWith(entry, ports))), entry.join(" ")).to.deep.equal(["snapshot-malformed"]);
    expect(after([], installOf(0, 1, { leaves: leavesWithLongKeys() }))).to.deep.equal(["snapshot-malformed"]);
  });

  it("a follower limits the length of its log even if the leader commits no entries", () => {
    const replica = lone(1, { checkpointInterval: 2 });
    let refusals = 0;
    for (let index = 0; index < 3000; index++)
      refusals += droppedIn(replica.deliver(appendOf(0, 1, [index, index === 0 ? 0 : 1], [[1, null]]))).length;
    expect(refusals).to.be.greaterThan(0);
    expect(replica.status.retained.slots).to.be.at.most(4 * 4 + 1024);
  });

  it("an acknowledgement without a digest survives encoding and decoding", () => {
    const message = appendedOf(1, 1, 0).message;
    const decoded = raftCodec.decode(raftCodec.encode(message));
    expect(decoded).to.deep.equal({ ok: true, message });
    const wrong = raftCodec.encode({ ...message, digest: "00" as Digest } as Appended);
    expect(raftCodec.decode(wrong).ok).to.equal(false);
  });

  it("a server handles thousands of random messages without an exception", () => {
    const random = new Random(5);
    const number = () => random.pick([0, 1, 2, 3, 4, 5, 8, 9, 100, 2 ** 32, MAX - 1, MAX]);
    const some = (sender: number): Signed<RaftMessage> => {
      const term = random.pick([1, 2, 3, number()]);
      const entries = Array.from(
        { length: random.below(4) },
        (): TestEntry => [random.pick([1, 2, term]), random.pick(["a", "b", null])],
      );
      return random.pick([
        () => requestVoteOf(sender, term, [number(), number()]),
        () => voteOf(sender, term, random.chance(0.5)),
        () => appendOf(sender, term, [number(), number()], entries, number()),
        () => appendOf(sender, term, [random.below(5), random.below(3)], entries, number()),
        () => appendedOf(sender, term, number(), random.chance(0.5), random.chance(0.9)),
        () =>
          installOf(sender, term, {
            lastIncludedIndex: number() as SeqNum,
            lastIncludedTerm: number() as View,
            piece: random.below(3),
            pieces: random.below(3),
          }),
        () => receivedOf(sender, term, number(), random.pick([0, 1, 4096])),
        () => requestOf("set a 1", 0, random.below(9) + 1),
      ])();
    };
    for (let run = 0; run < 100; run++) {
      const replica = run % 2 === 0 ? lone(1, { checkpointInterval: 2 }) : leading(1, { checkpointInterval: 2 });
      for (let i = 0; i < 60; i++) {
        replica.deliver(some(random.pick([0, 2])));
        if (random.chance(0.1)) replica.fire(random.pick(["election", "heartbeat"]));
      }
      const { view, lastExecuted, highWaterMark } = replica.status;
      expect([view, lastExecuted, highWaterMark].every(Number.isSafeInteger)).to.equal(true);
      expect(replica.restarted().status).to.include({ view, lastExecuted });
    }
  });
});

describe("the rules for Raft clients", () => {
  it("a client cannot use fast reads, because every read goes through the Raft log", () => {
    const system = RAFT.quorums(3, 1);
    expect(RAFT.clientRules(system, "ordered")).to.deep.equal({ answers: 1, liars: 0, quorum: 2, asks: "who-answered" });
    expect(() => RAFT.clientRules(system, "fast")).to.throw(RangeError, "this protocol orders all reads");
  });
});
