import { type ReplicaId, replicaPrincipal, type Signed } from "@bft/core";
import { bindingOf, claimsIn, EvidenceBook, type Proof, verifyProof } from "@bft/core/evidence";
import { PBFT, type PbftMessage } from "@bft/core/pbft";
import { RAFT } from "@bft/core/raft";
import { expect } from "chai";
import * as fc from "fast-check";
import {
  batchNamed,
  byReplica,
  certificateOf,
  checkpointOf,
  commitOf,
  digestOf,
  newViewOf,
  ports,
  prePrepareOf,
  prepareOf,
  viewChangeOf,
} from "./support/forge.ts";
import { portsOf } from "./support/keys.ts";

const [a, b] = [digestOf("a"), digestOf("b")];
const context = { protocol: PBFT, replicas: 4, verify: ports.verify };

function proofOf(accused: number, first: Signed, second: Signed): Proof {
  return { accused, first, second };
}

function replyOf(
  timestamp: number,
  value: string,
  other: Partial<Record<"view" | "client" | "seq", number> & { ordered: boolean }> = {},
): Signed {
  const fields = {
    kind: "reply",
    view: 0,
    client: 0,
    session: 0,
    timestamp,
    seq: 5,
    ordered: true,
    results: [{ ok: true, value }],
    ...other,
  };
  return byReplica(1, fields as unknown as PbftMessage);
}

/** Returns the rule that the two messages break, or the reason why they prove nothing. Their order must not matter. */
function verdict(first: Signed, second: Signed, accused = 1): string {
  const [there, back] = [proofOf(accused, first, second), proofOf(accused, second, first)].map((proof) => {
    const judged = verifyProof(proof, context);
    return judged.ok ? judged.rule : judged.reason;
  });
  expect(there, "whichever comes first").to.equal(back);
  return there ?? "";
}

/** Raft's leader 1 appends entries with these digests in term 3. The signature is not valid. */
function appendOf(prevLogIndex: number, ...digests: readonly string[]): Signed {
  const entries = digests.map((digest) => ({ term: 3, digest, value: new Uint8Array([1]) }));
  const message = { kind: "append-entries", term: 3, prevLogIndex, prevLogTerm: 3, entries, leaderCommit: 0 };
  const payload = RAFT.codec.encode(message as never);
  return { ...byReplica(1, commitOf(1, 0, 1, a).message), kind: message.kind, message, payload, signature: new Uint8Array(64) };
}

describe("evidence from two signed messages", () => {
  const cases: readonly (readonly [title: string, first: Signed, second: Signed, verdict: string])[] = [
    [
      "pre-prepares for two batches in one slot and view (§4.2)",
      prePrepareOf(1, 5, batchNamed("a")),
      prePrepareOf(1, 5, batchNamed("b")),
      "two-pre-prepares",
    ],
    [
      "pre-prepares for two batches in different slots",
      prePrepareOf(1, 5, batchNamed("a")),
      prePrepareOf(1, 6, batchNamed("b")),
      "no-contradiction",
    ],
    ["prepares for two batches in one slot and view (§4.2)", prepareOf(1, 0, 5, a), prepareOf(1, 0, 5, b), "two-prepares"],
    ["prepares for two batches in different views", prepareOf(1, 0, 5, a), prepareOf(1, 2, 5, b), "no-contradiction"],
    ["the same prepare twice", prepareOf(1, 0, 5, a), prepareOf(1, 0, 5, a), "no-contradiction"],
    ["commits for two batches in one slot and view (§4.2)", commitOf(1, 0, 5, a), commitOf(1, 0, 5, b), "two-commits"],
    ["a prepare for one batch and a commit for another", prepareOf(1, 0, 5, a), commitOf(1, 0, 5, b), "no-contradiction"],
    ["two digests for one checkpoint (§4.3)", checkpointOf(1, 8, a), checkpointOf(1, 8, b), "two-checkpoints"],
    ["different digests for different checkpoints", checkpointOf(1, 8, a), checkpointOf(1, 16, b), "no-contradiction"],
    [
      "two different view-changes for one view (§4.4)",
      viewChangeOf(1, 2),
      viewChangeOf(1, 2, { prepared: [certificateOf(0, 1, a)] }),
      "two-view-changes",
    ],
    [
      "different view-changes for different views",
      viewChangeOf(1, 2),
      viewChangeOf(1, 3, { prepared: [certificateOf(2, 1, a)] }),
      "no-contradiction",
    ],
    [
      "two different new-views for one view (§4.4)",
      newViewOf(
        1,
        [0, 2, 3].map((id) => viewChangeOf(id, 1)),
        [],
      ),
      newViewOf(
        1,
        [0, 2, 3].map((id) => viewChangeOf(id, 1)),
        [[1, a]],
      ),
      "two-new-views",
    ],
    [
      "a view-change that hides the certificate of an earlier commit (§4.4)",
      commitOf(1, 0, 5, a),
      viewChangeOf(1, 1),
      "hidden-certificate",
    ],
    [
      "a view-change that shows the certificate of an earlier commit",
      commitOf(1, 0, 5, a),
      viewChangeOf(1, 1, { prepared: [certificateOf(0, 5, a)] }),
      "no-contradiction",
    ],
    [
      "a view-change that replaces a commit's certificate with a later one",
      commitOf(1, 0, 5, a),
      viewChangeOf(1, 3, { prepared: [certificateOf(2, 5, b)] }),
      "no-contradiction",
    ],
    [
      "a view-change that replaces a commit's certificate with an earlier one",
      commitOf(1, 2, 5, a),
      viewChangeOf(1, 3, { prepared: [certificateOf(0, 5, b)] }),
      "hidden-certificate",
    ],
    [
      "a view-change that omits certificates older than its stable checkpoint",
      commitOf(1, 0, 5, a),
      viewChangeOf(1, 1, { stableSeq: 8 }),
      "no-contradiction",
    ],
    ["a view-change and then a commit for the same view", commitOf(1, 1, 5, a), viewChangeOf(1, 1), "no-contradiction"],
    ["two different results for one request (§4.1)", replyOf(3, "a"), replyOf(3, "b"), "two-replies"],
    ["two sequence numbers for one request", replyOf(3, "a", { seq: 5 }), replyOf(3, "a", { seq: 6 }), "two-replies"],
    ["the same result for one request in two views", replyOf(3, "a"), replyOf(3, "a", { view: 1 }), "no-contradiction"],
    ["different results for different requests", replyOf(3, "a"), replyOf(4, "b"), "no-contradiction"],
    ["different results for different clients", replyOf(3, "a"), replyOf(3, "b", { client: 1 }), "no-contradiction"],
    [
      "different results for one unordered read",
      replyOf(3, "a", { ordered: false }),
      replyOf(3, "b", { ordered: false }),
      "no-contradiction",
    ],
    [
      "different results for a read and a write with the same timestamp",
      replyOf(3, "a", { ordered: false }),
      replyOf(3, "b"),
      "no-contradiction",
    ],
    ["a checkpoint and a commit with different digests", checkpointOf(1, 8, a), commitOf(1, 0, 8, b), "no-contradiction"],
  ];
  for (const [title, first, second, expected] of cases)
    it(expected === "no-contradiction" ? `no rule forbids ${title}` : `the rule ${expected} forbids ${title}`, () => {
      expect(verdict(first, second)).to.equal(expected);
    });

  it("two different entries for one index and term prove that a Raft leader is faulty", () => {
    const judge = (first: Signed, second: Signed) => {
      const judged = verifyProof(proofOf(1, first, second), { protocol: RAFT, replicas: 3, verify: () => true });
      return judged.ok ? `${judged.rule} at ${judged.seq}` : judged.reason;
    };
    expect(judge(appendOf(4, a, b), appendOf(5, a))).to.equal("two-proposals at 6");
    expect(judge(appendOf(4, a, b), appendOf(5, b))).to.equal("no-contradiction");
  });
});

describe("evidence: a proof", () => {
  const [first, second] = [commitOf(1, 0, 5, a), commitOf(1, 0, 5, b)];

  it("a proof names the accused replica and the broken rule", () => {
    expect(verifyProof(proofOf(1, first, second), context)).to.deep.equal({
      ok: true,
      accused: 1,
      rule: "two-commits",
      view: 0,
      seq: 5,
      first: "commit",
      second: "commit",
    });
  });

  it("a proof can't accuse a replica that doesn't exist (unknown-replica)", () => {
    for (const accused of [4, -1, 0.5, Number.NaN, 2 ** 60]) expect(verdict(first, second, accused)).to.equal("unknown-replica");
  });

  it("a proof needs two messages signed by the accused replica (signature-invalid)", () => {
    expect(verdict(first, second, 2)).to.equal("signature-invalid");
    expect(verdict(first, commitOf(2, 0, 5, b))).to.equal("signature-invalid");
    expect(verdict(first, { ...second, signature: new Uint8Array(64) })).to.equal("signature-invalid");
  });

  it("a proof can't contain signed bytes that aren't a message (not-a-message)", () => {
    const payload = new Uint8Array([0xff, 0xff]);
    const nonsense = { ...second, payload, signature: signedBy1(payload) };
    expect(verdict(first, nonsense)).to.equal("not-a-message");
  });

  it("a proof can't be forged from a correct replica's messages", async () => {
    const honest: readonly Signed[] = [
      prepareOf(1, 0, 5, a),
      commitOf(1, 0, 5, a),
      prepareOf(1, 2, 5, b),
      commitOf(1, 2, 5, b),
      checkpointOf(1, 8, a),
      prePrepareOf(1, 9, batchNamed("a")),
      viewChangeOf(1, 3, { prepared: [certificateOf(2, 5, b)] }),
      viewChangeOf(1, 6, { stableSeq: 8 }),
    ];
    const any = fc.constantFrom(...honest);
    const changed = fc.tuple(any, fc.nat(), fc.integer({ min: 1, max: 255 }), fc.boolean()).map(([signed, at, by, inPayload]) => {
      const flip = (bytes: Uint8Array) => bytes.map((byte, index) => (index === at % bytes.length ? byte ^ by : byte));
      return inPayload ? { ...signed, payload: flip(signed.payload) } : { ...signed, signature: flip(signed.signature) };
    });
    await fc.assert(
      fc.property(fc.oneof(any, changed), fc.oneof(any, changed), fc.nat({ max: 3 }), (x, y, accused) => {
        expect(verifyProof(proofOf(accused, x, y), context).ok).to.equal(false);
      }),
      { numRuns: 400 },
    );
  });
});

function signedBy1(payload: Uint8Array): Uint8Array {
  return portsOf(replicaPrincipal(1 as ReplicaId)).sign(payload);
}

describe("evidence: the record of signed messages", () => {
  /** Adds the messages in order. Returns the findings, such as `1: two-commits`. */
  function read(messages: readonly Signed<PbftMessage>[], subjects?: number): string[] {
    const book = new EvidenceBook<Signed>(({ tag }) => isGenuine(tag), subjects);
    return messages.flatMap((signed) => {
      const binding = bindingOf(signed.message, signed.signer.id, PBFT, 4);
      const finding = book.add({ signer: signed.signer.id, ...binding, payload: signed.payload, tag: signed });
      return finding === null ? [] : [`${finding.accused}: ${finding.rule}`];
    });
  }
  const forged = (signed: Signed<PbftMessage>) => ({ ...signed, signature: new Uint8Array(64) });

  it("reports each contradiction only once", () => {
    expect(
      read([
        commitOf(1, 0, 5, a),
        commitOf(2, 0, 5, b),
        commitOf(1, 0, 5, b),
        commitOf(1, 0, 5, b),
        commitOf(1, 0, 6, a),
        commitOf(1, 0, 6, b),
        viewChangeOf(1, 2),
        checkpointOf(3, 8, a),
        checkpointOf(3, 8, b),
      ]),
    ).to.deep.equal(["1: two-commits", "1: two-commits", "1: hidden-certificate", "3: two-checkpoints"]);
  });

  it("reports each contradiction only once, even if a message proposes several values", () => {
    const book = new EvidenceBook<null>(() => true);
    const found = [appendOf(4, a, a), appendOf(4, a, b), appendOf(5, b)].map(({ message, payload }) =>
      book.add({ signer: 1, ...bindingOf(message, 1, RAFT, 3), payload, tag: null }),
    );
    expect(found.map((each) => each?.seq ?? null)).to.deep.equal([null, 6, null]);
  });

  it("detects a view-change that omits a prepared batch, even if the matching commit arrives later", () => {
    expect(read([viewChangeOf(1, 2), commitOf(1, 0, 5, a)])).to.deep.equal(["1: hidden-certificate"]);
    expect(read([viewChangeOf(1, 2, { prepared: [certificateOf(0, 5, a)] }), commitOf(1, 0, 5, a)])).to.deep.equal([]);
  });

  it("reports only contradictions between genuine messages", () => {
    expect(read([forged(commitOf(1, 0, 5, b)), commitOf(1, 0, 5, a)])).to.deep.equal([]);
    expect(read([commitOf(1, 0, 5, a), forged(commitOf(1, 0, 5, b))])).to.deep.equal([]);
    expect(read([forged(commitOf(1, 0, 5, b)), commitOf(1, 0, 5, a), commitOf(1, 0, 5, b)])).to.deep.equal(["1: two-commits"]);
    expect(read([commitOf(1, 0, 5, a), forged(viewChangeOf(1, 2)), viewChangeOf(1, 2)])).to.deep.equal(["1: hidden-certificate"]);
    expect(read([forged(commitOf(1, 0, 5, a)), commitOf(1, 0, 6, a), viewChangeOf(1, 2)])).to.deep.equal([
      "1: hidden-certificate",
    ]);
    expect(read([forged(viewChangeOf(1, 2)), viewChangeOf(1, 3), commitOf(1, 0, 5, a)])).to.deep.equal(["1: hidden-certificate"]);
  });

  it("keeps only the latest messages", () => {
    const many = Array.from({ length: 10 }, (_, seq) => commitOf(1, 0, seq + 1, a));
    expect(read([...many, commitOf(1, 0, 10, b)], 5)).to.deep.equal(["1: two-commits"]);
    expect(read([...many, commitOf(1, 0, 1, b)], 5)).to.deep.equal([]);
  });

  it("forgets old contradictions, so that a faulty replica cannot fill the memory", () => {
    const lies = [1, 2, 3].flatMap((seq) => [commitOf(1, 0, seq, a), commitOf(1, 0, seq, b)]);
    expect(read([...lies, ...lies], 2)).to.deep.equal(new Array(6).fill("1: two-commits"));
    expect(read([...lies, ...lies], 3)).to.deep.equal(new Array(3).fill("1: two-commits"));
  });

  it("claimsIn() finds all signed messages inside a new-view", () => {
    const votes = [0, 2, 3].map((id) => viewChangeOf(id, 1, { prepared: [certificateOf(0, 5, a)] }));
    const kinds = [...claimsIn(newViewOf(1, votes, [[5, a]]).message)].map(
      ({ signerId, message }) => `${signerId} ${message.kind}`,
    );
    expect(kinds.filter((each) => each.endsWith("view-change"))).to.deep.equal([
      "0 view-change",
      "2 view-change",
      "3 view-change",
    ]);
    expect(kinds.filter((each) => each === "0 pre-prepare")).to.have.lengthOf(3);
    expect(
      kinds.filter((each) => each === "1 pre-prepare"),
      "of O",
    ).to.have.lengthOf(1);
    expect(kinds.filter((each) => each === "1 prepare")).to.have.lengthOf(3);
    expect([...claimsIn(commitOf(1, 0, 5, a).message)]).to.deep.equal([]);
  });
});

function isGenuine({ signer, payload, signature }: Signed): boolean {
  return ports.verify(signer, payload, signature);
}
