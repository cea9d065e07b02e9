import { type Statement, whyNoMessageKinds } from "@bft/core";
import { BUILT_IN_NAMES, protocolNamed, wordsOf } from "@bft/core/protocols";
import { expect } from "chai";
import { isDroppedBy } from "../../src/messages/links.ts";

const VOTE = { view: 0, seq: 1, digest: "d" };
const CANDIDATE: Statement = { kind: "candidate", view: 1 };
const HEARTBEAT: Statement = { kind: "chosen", view: 1, upTo: 1 };

describe("the messages that a link certainly drops", () => {
  const cases: readonly (readonly [protocol: string, statement: Statement, kind: string, otherKind: string])[] = [
    ["pbft", { kind: "commit", ...VOTE }, "commit", "committed"],
    ["pbft", { kind: "other", message: "committed" }, "committed", "commit"],
    ["multipaxos", CANDIDATE, "prepare", "promise"],
    ["multipaxos", HEARTBEAT, "heartbeat", "chosen"],
    ["raft", { kind: "accepted", ...VOTE }, "appended", "append-entries"],
    ["raft", HEARTBEAT, "append-entries", "appended"],
    ["raft", CANDIDATE, "request-vote", "vote"],
    ["tendermint", { kind: "prepare", ...VOTE }, "prevote", "precommit"],
    ["tendermint", { kind: "checkpoint", seq: 1, stateDigest: "d" }, "checkpoint", "prevote"],
    ["hotstuff", { kind: "accepted", ...VOTE }, "vote", "accepted"],
  ];
  for (const [protocol, statement, kind, otherKind] of cases)
    it(`include a trace's ${statement.kind} of ${protocol} if the link drops each ${kind}, or everything`, () => {
      const isDropped = (drops?: readonly string[]) => isDroppedBy(drops, statement, wordsOf(protocol));
      expect([[kind], [otherKind, kind], ["*"]].map(isDropped)).to.deep.equal([true, true, true]);
      expect([[otherKind], [], undefined].map(isDropped)).to.deep.equal([false, false, false]);
    });

  it("are named in the words that --kind takes, in each protocol with a log", () => {
    for (const protocol of BUILT_IN_NAMES.map(protocolNamed).filter(({ classic }) => classic === undefined))
      expect(whyNoMessageKinds(protocol, Object.values(protocol.words.kinds)), protocol.name).to.equal(null);
  });
});
