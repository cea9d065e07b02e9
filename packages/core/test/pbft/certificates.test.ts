import type { SeqNum, Signed } from "@bft/core";
import { type Committed, claimOf, type DropReason, type PbftMessage, type StableCheckpointMessage } from "@bft/core/pbft";
import { expect } from "chai";
import {
  batchNamed,
  byReplica,
  certificateOf,
  checkpointOf,
  commitOf,
  digestOf,
  NULL_DIGEST,
  newViewOf,
  type PreparedCertificate,
  prepareOf,
  type ViewChangeParts,
  viewChangeOf,
} from "../support/forge.ts";
import { droppedIn, Lone } from "../support/lone.ts";

const d = digestOf("d");
const state = digestOf("state");
const good = certificateOf(0, 9, d);
const C = [0, 1, 2].map((id) => checkpointOf(id, 8, state));
const forged = <M extends Signed>(signed: M): M => ({ ...signed, signature: signed.signature.map((byte) => byte ^ 1) });

/** Returns why replica 3 drops this view-change, or null. */
const verdict = (parts: ViewChangeParts, newView = 1, from = 2) =>
  droppedIn(new Lone(3).deliver(viewChangeOf(from, newView, parts)))[0] ?? null;
const withCertificate = (certificate: PreparedCertificate) => verdict({ stableSeq: 8, checkpoints: C, prepared: [certificate] });

describe("§4.4: a replica accepts a view-change only with proof", () => {
  const accepted: readonly (readonly [title: string, parts: ViewChangeParts])[] = [
    ["neither checkpoints nor certificates", {}],
    ["a quorum of checkpoints in C", { stableSeq: 8, checkpoints: C }],
    ["more than a quorum of checkpoints in C", { stableSeq: 8, checkpoints: [...C, checkpointOf(3, 8, state)] }],
    ["a certificate in P", { stableSeq: 8, checkpoints: C, prepared: [good] }],
    ["prepares from all backups in P", { prepared: [certificateOf(0, 1, d, [1, 2, 3])] }],
    ["gaps between the certificates in P", { prepared: [1, 5, 16].map((seq) => certificateOf(0, seq, d)) }],
  ];
  for (const [title, parts] of accepted)
    it(`a view-change with ${title} is accepted`, () => {
      expect(verdict(parts)).to.equal(null);
    });

  const refused: readonly (readonly [reason: DropReason, title: string, parts: ViewChangeParts])[] = [
    ["view-change-bad-checkpoints", "unnecessary checkpoints in C", { stableSeq: 0, checkpoints: C }],
    ["view-change-bad-checkpoints", "an unproven stable checkpoint", { stableSeq: 8 }],
    ["view-change-bad-checkpoints", "only f+1 checkpoints in C", { stableSeq: 8, checkpoints: C.slice(1) }],
    [
      "view-change-bad-checkpoints",
      "two checkpoints from one replica in C",
      { stableSeq: 8, checkpoints: [...C.slice(1), checkpointOf(2, 8, state)] },
    ],
    ["view-change-bad-checkpoints", "checkpoints for another sequence number in C", { stableSeq: 16, checkpoints: C }],
    [
      "view-change-bad-checkpoints",
      "checkpoints for two sequence numbers in C",
      { stableSeq: 8, checkpoints: [...C.slice(1), checkpointOf(0, 16, state)] },
    ],
    [
      "view-change-bad-checkpoints",
      "two state digests in C",
      { stableSeq: 8, checkpoints: [...C.slice(1), checkpointOf(0, 8, d)] },
    ],
    [
      "view-change-bad-checkpoints",
      "a forged checkpoint in C",
      { stableSeq: 8, checkpoints: [...C.slice(1), forged(checkpointOf(0, 8, state))] },
    ],
    [
      "view-change-bad-checkpoints",
      "a checkpoint from an unknown replica in C",
      { stableSeq: 8, checkpoints: [...C.slice(1), checkpointOf(4, 8, state)] },
    ],
    [
      "view-change-out-of-order",
      "a certificate below the window in P",
      { stableSeq: 8, checkpoints: C, prepared: [certificateOf(0, 8, d)] },
    ],
    [
      "view-change-out-of-order",
      "a certificate above the window in P",
      { stableSeq: 8, checkpoints: C, prepared: [certificateOf(0, 25, d)] },
    ],
    ["view-change-out-of-order", "unsorted certificates in P", { prepared: [certificateOf(0, 2, d), certificateOf(0, 1, d)] }],
    [
      "view-change-out-of-order",
      "two certificates for one sequence number in P",
      { prepared: [certificateOf(0, 1, d), certificateOf(0, 1, digestOf("e"))] },
    ],
    ["view-change-bad-certificate", "a certificate from the requested view in P", { prepared: [certificateOf(1, 1, d)] }],
    ["view-change-bad-certificate", "a certificate from a later view in P", { prepared: [certificateOf(5, 1, d)] }],
  ];
  for (const [reason, title, parts] of refused)
    it(`a view-change with ${title} is rejected (${reason})`, () => {
      expect(verdict(parts)).to.equal(reason);
    });

  const bad: readonly (readonly [title: string, certificate: PreparedCertificate])[] = [
    ["too few prepares", { ...good, prepares: good.prepares.slice(1) }],
    ["two prepares from one backup", { ...good, prepares: [prepareOf(1, 0, 9, d), prepareOf(1, 0, 9, d)] }],
    ["a prepare from the primary", { ...good, prepares: [prepareOf(0, 0, 9, d), prepareOf(1, 0, 9, d)] }],
    ["a pre-prepare from a backup", { ...good, prePrepare: byReplica(1, good.prePrepare.message) }],
    ["a prepare for another digest", { ...good, prepares: [prepareOf(1, 0, 9, d), prepareOf(2, 0, 9, state)] }],
    ["a prepare from another view", { ...good, prepares: [prepareOf(1, 0, 9, d), prepareOf(2, 4, 9, d)] }],
    ["a prepare for another sequence number", { ...good, prepares: [prepareOf(1, 0, 9, d), prepareOf(2, 0, 10, d)] }],
    ["a forged pre-prepare", { ...good, prePrepare: forged(good.prePrepare) }],
    ["a forged prepare", { ...good, prepares: [prepareOf(1, 0, 9, d), forged(prepareOf(2, 0, 9, d))] }],
    [
      "a prepare that one backup signed in another's name",
      { ...good, prepares: [prepareOf(1, 0, 9, d), { ...prepareOf(3, 0, 9, d), signer: prepareOf(2, 0, 9, d).signer }] },
    ],
    ["a prepare from an unknown replica", { ...good, prepares: [prepareOf(1, 0, 9, d), prepareOf(4, 0, 9, d)] }],
  ];
  for (const [title, certificate] of bad)
    it(`a view-change whose certificate has ${title} is rejected (view-change-bad-certificate)`, () => {
      expect(withCertificate(certificate)).to.equal("view-change-bad-certificate");
    });

  it("if n = 5 and f = 1, a certificate needs four votes", () => {
    const check = (backups: readonly number[]) =>
      droppedIn(new Lone(3, { replicas: 5 }).deliver(viewChangeOf(2, 1, { prepared: [certificateOf(0, 1, d, backups, 5)] })));
    expect(check([1, 2])).to.deep.equal(["view-change-bad-certificate"]);
    expect(check([1, 2, 4])).to.deep.equal([]);
  });
});

describe("§4.4: a replica accepts a new-view only with a correct V and O", () => {
  const V = [0, 2, 3].map((id) =>
    viewChangeOf(id, 1, id === 0 ? { stableSeq: 8, checkpoints: C, prepared: [certificateOf(0, 10, d)] } : {}),
  );
  const O = [
    [9, NULL_DIGEST],
    [10, d],
  ] as const;
  const verdictOn = (...messages: readonly Signed<PbftMessage>[]) => droppedIn(new Lone(3).deliver(...messages))[0] ?? null;

  it("a new-view is accepted if it has a quorum of view-changes (V), and its pre-prepares (O) follow from V", () => {
    expect(verdictOn(newViewOf(1, V, O))).to.equal(null);
  });

  it("a new-view from a backup is rejected (new-view-not-from-primary)", () => {
    expect(verdictOn(newViewOf(1, V, O, 2))).to.equal("new-view-not-from-primary");
  });

  const [zero, two, three] = V as [(typeof V)[number], (typeof V)[number], (typeof V)[number]];
  const badV: readonly (readonly [reason: DropReason, title: string, V: typeof V])[] = [
    ["new-view-not-a-quorum", "too few view-changes", [zero, two]],
    ["new-view-not-a-quorum", "two view-changes from one replica", [zero, two, two]],
    ["new-view-not-a-quorum", "a quorum of view-changes and a duplicate", [zero, two, three, three]],
    ["new-view-bad-view-change", "a view-change for another view", [zero, two, viewChangeOf(3, 2)]],
    ["new-view-bad-view-change", "a forged view-change", [zero, two, forged(three)]],
    ["new-view-bad-view-change", "a view-change from an unknown replica", [zero, two, viewChangeOf(4, 1)]],
    [
      "new-view-bad-view-change",
      "a view-change with a bad certificate",
      [zero, two, viewChangeOf(3, 1, { prepared: [{ ...good, prepares: [] }] })],
    ],
    [
      "new-view-bad-view-change",
      "a view-change with bad checkpoints",
      [zero, two, viewChangeOf(3, 1, { stableSeq: 16, checkpoints: C })],
    ],
  ];
  for (const [reason, title, changes] of badV)
    it(`a new-view whose V has ${title} is rejected (${reason})`, () => {
      expect(verdictOn(newViewOf(1, changes, O))).to.equal(reason);
    });

  const badO: readonly (readonly [title: string, O: readonly (readonly [number, typeof d])[]])[] = [
    ["no pre-prepare for the prepared request", [[9, NULL_DIGEST]]],
    ["no null request for the gap", [[10, d]]],
    ["no pre-prepares", []],
    ["an extra pre-prepare", [...O, [11, state]]],
    [
      "another request instead of the prepared one",
      [
        [9, NULL_DIGEST],
        [10, state],
      ],
    ],
    [
      "a request instead of a null request",
      [
        [9, state],
        [10, d],
      ],
    ],
    [
      "a null request instead of the prepared request",
      [
        [9, NULL_DIGEST],
        [10, NULL_DIGEST],
      ],
    ],
    [
      "unsorted pre-prepares",
      [
        [10, d],
        [9, NULL_DIGEST],
      ],
    ],
    [
      "a duplicate pre-prepare",
      [
        [9, NULL_DIGEST],
        [9, NULL_DIGEST],
      ],
    ],
    [
      "a pre-prepare for min-s itself",
      [
        [8, NULL_DIGEST],
        [9, NULL_DIGEST],
        [10, d],
      ],
    ],
  ];
  for (const [title, order] of badO)
    it(`a new-view whose O has ${title} is rejected (new-view-wrong-pre-prepares)`, () => {
      expect(verdictOn(newViewOf(1, V, order))).to.equal("new-view-wrong-pre-prepares");
    });

  it("a new-view with an invalid pre-prepare in O is rejected (new-view-wrong-pre-prepares)", () => {
    const { message } = newViewOf(1, V, O);
    const [first, second] = message.prePrepares as [(typeof message.prePrepares)[number], (typeof message.prePrepares)[number]];
    const replaced = [
      claimOf(byReplica(2, first.message)),
      claimOf(byReplica(1, { ...first.message, view: 5 as typeof first.message.view })),
      { ...first, signature: second.signature },
    ];
    for (const each of replaced)
      expect(verdictOn(byReplica(1, { ...message, prePrepares: [each, second] }))).to.equal("new-view-wrong-pre-prepares");
  });

  it("a forged view-change in V is detected even if the genuine one arrived earlier", () => {
    const lie = forged(viewChangeOf(0, 1, { prepared: [certificateOf(0, 1, d)] }));
    const lone = new Lone(3);
    lone.deliver(zero);
    expect(droppedIn(lone.deliver(newViewOf(1, [lie, two, three], [[1, d]])))).to.deep.equal(["new-view-bad-view-change"]);
  });
});

describe("proofs of commitment and of stable checkpoints", () => {
  const batch = batchNamed("a");
  const proof = (commits: readonly Signed<ReturnType<typeof commitOf>["message"]>[], seq = 1) =>
    byReplica<Committed>(2, { kind: "committed", seq: seq as SeqNum, commits: commits.map(claimOf), last: true }, batch.bytes);
  const quorum = [0, 1, 2].map((id) => commitOf(id, 0, 1, batch.digest));
  const [, one, two] = quorum as [(typeof quorum)[number], (typeof quorum)[number], (typeof quorum)[number]];

  it("a quorum of commits from one view proves that a batch is committed (§4.2)", () => {
    const lone = new Lone(3);
    lone.deliver(proof([0, 1, 2].map((id) => commitOf(id, 7, 1, batch.digest))));
    expect(lone.replica.inspect().lastExecuted).to.equal(1);
  });

  const bad: readonly (readonly [title: string, commits: typeof quorum])[] = [
    ["too few commits", [one, two]],
    ["two commits from one replica", [one, two, two]],
    ["commits from two views", [one, two, commitOf(0, 1, 1, batch.digest)]],
    ["commits for two digests", [one, two, commitOf(0, 0, 1, d)]],
    ["commits for another batch", [0, 1, 2].map((id) => commitOf(id, 0, 1, d))],
    ["commits for another sequence number", [0, 1, 2].map((id) => commitOf(id, 0, 2, batch.digest))],
    ["a forged commit", [one, two, forged(commitOf(0, 0, 1, batch.digest))]],
    ["a commit from an unknown replica", [one, two, commitOf(4, 0, 1, batch.digest)]],
    ["no commits", []],
  ];
  for (const [title, commits] of bad)
    it(`a proof of commitment with ${title} is rejected (committed-bad-certificate)`, () => {
      const lone = new Lone(3);
      expect(droppedIn(lone.deliver(proof(commits)))).to.deep.equal(["committed-bad-certificate"]);
      expect(lone.replica.inspect().lastExecuted).to.equal(0);
    });

  const stableBad: readonly (readonly [title: string, checkpoints: typeof C])[] = [
    ["too few checkpoints", C.slice(1)],
    ["two checkpoints from one replica", [...C.slice(1), checkpointOf(1, 8, state)]],
    ["two digests", [...C.slice(1), checkpointOf(0, 8, d)]],
    ["a forged checkpoint", [...C.slice(1), forged(checkpointOf(0, 8, state))]],
  ];
  for (const [title, checkpoints] of stableBad)
    it(`a proof of stability with ${title} is rejected (stable-checkpoint-bad-certificate)`, () => {
      const message: StableCheckpointMessage = { kind: "stable-checkpoint", checkpoints: checkpoints.map(claimOf) };
      expect(droppedIn(new Lone(3).deliver(byReplica(2, message)))).to.deep.equal(["stable-checkpoint-bad-certificate"]);
    });
});
