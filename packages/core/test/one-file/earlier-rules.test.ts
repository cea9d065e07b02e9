import type { MessageBase, Request, Signed } from "@bft/core";
import type { CustomProtocol } from "@bft/core/protocols";
import { expect } from "chai";
import type { Message, Replica } from "../../src/runtime/one-file/interface.ts";
import type { ProtocolMessage } from "../../src/runtime/one-file/replica/messages.ts";
import { Certified } from "../../src/runtime/one-file/replica/values.ts";
import { batchOf, requestOf } from "../support/forge.ts";
import { certified, OneFileReplica, reasonsIn, replicaWith, saying, signedBy } from "../support/hosted.ts";
import { joinBy } from "../support/joins.ts";

const DECLARED: Partial<CustomProtocol> = {
  phases: ["block", "vote"],
  messages: {
    block: { view: "number", batch: "batch | null", qc: "qc | null", tc: "tc | null" },
    vote: { digest: "digest" },
    timeout: { view: "number" },
    go: { batch: "batch" },
  },
  certificates: { qc: { of: "vote", same: ["digest"] }, tc: { of: "timeout", same: ["view"] } },
};

const HUGE = batchOf(requestOf(["x".repeat(60_000), "y".repeat(9_000)]));
const voteFor = (digest: string) => ({ kind: "vote", digest });
const block = (fields: object) => ({ kind: "block", view: 0, batch: null, qc: null, tc: null, ...fields });

/** A certificate in which the vote of replica 0 carries this many bytes that nothing refers to. */
function paddedBy(bytes: number): Certified {
  const vote = voteFor("a".repeat(64));
  const plain = saying(0, vote).message;
  const signed = [signedBy<ProtocolMessage>(0, { ...plain, batches: [new Uint8Array(bytes)] }), saying(1, vote), saying(2, vote)];
  const votes = signed.map((each, from) => ({ ...each, from, message: vote }));
  return new Certified("qc", ["digest"], vote, votes);
}

/** Replica 3 in a cluster of an earlier release. It executes the batch in each `go`. */
function upgraded() {
  const heard: Message[] = [];
  const rules = (replica: Replica) => ({
    onMessage: (message: Message) => (message.kind === "go" ? replica.execute(message.batch) : void heard.push(message)),
  });
  const { name, replicas } = replicaWith(rules, DECLARED);
  const { machine } = new OneFileReplica(name, 3, undefined, { beganEarlier: true });
  let epoch = 0;
  const deliver = (signed: Signed<MessageBase>) => reasonsIn(machine.deliver(signed))[0] ?? "accepted";
  const hear = (from: number, message: Message) => deliver(saying(from, message, epoch));
  const join = (id: number, session: number, ...more: readonly Signed<Request>[]) => {
    expect(hear(0, { kind: "go", batch: batchOf(joinBy(id, 1, session), ...more) })).to.equal("accepted");
    epoch += 1;
  };
  return { heard, replicas, deliver, hear, join, announce: (...ids: number[]) => ids.map((id) => join(id, 2 ** 48)) };
}

describe("an upgraded replica under the rules of an earlier release", () => {
  it("accepts a padded vote inside a certificate, but not on its own", () => {
    const { hear } = upgraded();
    expect(hear(1, block({ qc: paddedBy(10) }))).to.equal("accepted");
    expect(hear(0, { ...voteFor("a".repeat(64)), note: 1 })).to.equal("malformed");
  });

  it("shows the protocol only the declared fields of a block", () => {
    const { hear, heard } = upgraded();
    hear(1, { kind: "block", view: 0, note: { batch: HUGE } });
    expect(heard).to.deep.equal([block({})]);
  });

  it("accepts a vote that might overflow a frame only once f+1 replicas have shown it", () => {
    const { hear } = upgraded();
    expect(hear(0, block({ qc: paddedBy(3 << 20) }))).to.equal("accepted");
    const shown = block({ qc: paddedBy(5 << 20) });
    expect([hear(0, shown), hear(0, shown), hear(1, shown)]).to.deep.equal(["oversized", "oversized", "accepted"]);
  });

  it("accepts an oversized batch only if a certificate names it", () => {
    const { hear } = upgraded();
    expect(hear(0, block({ batch: HUGE }))).to.equal("oversized");
    expect(hear(0, block({ qc: certified("qc", voteFor(HUGE.digest)) }))).to.equal("accepted");
    expect(hear(0, block({ batch: HUGE }))).to.equal("accepted");
  });

  it("refuses every oversized batch once n-f replicas have announced their upgrade", () => {
    const { hear, announce } = upgraded();
    const [first, second] = [block({ batch: HUGE }), block({ batch: HUGE, view: 1 })];
    announce(0, 1);
    expect([hear(0, first), hear(1, first)]).to.deep.equal(["oversized", "accepted"]);
    announce(2);
    expect([hear(0, second), hear(1, second)]).to.deep.equal(["malformed", "malformed"]);
  });

  it("refuses the earlier forms once all replicas have announced their upgrade", () => {
    const { hear, announce } = upgraded();
    announce(0, 1, 2);
    expect(hear(0, block({ note: 1 }))).to.equal("accepted");
    announce(3);
    expect(hear(0, block({ note: 1 }))).to.equal("malformed");
  });

  it("ignores the proposal of a replica's second join while a request waits since its first", () => {
    const { deliver, hear, join, replicas } = upgraded();
    const request = requestOf("set x 1");
    const again = block({ batch: batchOf(joinBy(1, 2)) });
    deliver(request);
    join(1, 1);
    expect([hear(1, again), hear(1, block({ batch: batchOf(joinBy(2, 1)) }))]).to.deep.equal(["repeated-join", "accepted"]);
    const replica = replicas.at(-1) as Replica;
    replica.view = 9;
    expect(hear(1, again), "each replica has led twice").to.equal("accepted");
    replica.view = 0;
    hear(0, { kind: "go", batch: batchOf(request) });
    expect(hear(1, again)).to.equal("accepted");
  });

  it("doesn't hold it against a replica if a liar repeats its earlier join", () => {
    const { deliver, hear, join } = upgraded();
    join(2, 1);
    deliver(requestOf("set x 1"));
    join(1, 1, joinBy(2, 1));
    expect(hear(0, block({ batch: batchOf(joinBy(2, 2)) }))).to.equal("accepted");
  });
});
