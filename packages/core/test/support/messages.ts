import type { ClientId, Digest, ReplicaId, SeqNum, SessionId, Timestamp, View } from "@bft/core";
import { claimOf, type PbftMessage } from "@bft/core/pbft";
import * as fc from "fast-check";
import { anyCharacter } from "../../../../test/support/characters.ts";
import { certificateOf, checkpointOf, commitOf, newViewOf, viewChangeOf } from "./forge.ts";

const natural = fc.oneof(fc.nat(300), fc.maxSafeNat());
const view = natural.map((n) => n as View);
const seq = natural.map((n) => n as SeqNum);
const client = fc.nat(0xffff_ffff).map((n) => n as ClientId);
const timestamp = natural.map((n) => n as Timestamp);
const session = natural.map((n) => n as SessionId);
const digest = fc.uint8Array({ minLength: 32, maxLength: 32 }).map((bytes) => Buffer.from(bytes).toString("hex") as Digest);
const text = fc.string({ unit: anyCharacter, maxLength: 80 }).map((each) => `_${each.toWellFormed()}`);
const vote = { view, seq, digest };

const viewChange = fc.record({ view: fc.nat(9), digest, count: fc.nat(3) }).map(({ view, digest, count }) =>
  viewChangeOf(1, view + 1, {
    stableSeq: 8,
    checkpoints: [0, 2].map((id) => checkpointOf(id, 8, digest)),
    prepared: Array.from({ length: count }, (_, i) => certificateOf(view, 9 + i, digest)),
  }),
);

/** Generates well-formed messages of every kind. */
export const anyMessage: fc.Arbitrary<PbftMessage> = fc.oneof(
  fc
    .record({
      kind: fc.constant("request" as const),
      client,
      session,
      after: fc.nat(300).map((n) => n as Timestamp),
      length: fc.oneof(fc.integer({ min: 1, max: 300 }), fc.integer({ min: 1, max: 2 ** 40 })),
      operations: fc.array(text, { minLength: 1, maxLength: 4 }),
      readOnly: fc.boolean(),
      repliers: fc.option(
        fc.uniqueArray(fc.nat(255)).map((ids) => ids.sort((a, b) => a - b) as readonly number[] as readonly ReplicaId[]),
      ),
    })
    .chain(({ length, ...request }) => {
      const timestamp = request.after + length;
      return fc.tuple(fc.nat(timestamp), fc.option(fc.nat(timestamp - 1))).map(([oldest, previous]) => ({
        ...request,
        timestamp: timestamp as Timestamp,
        previous: previous as Timestamp | null,
        oldest: oldest as Timestamp,
      }));
    }),
  fc.record({ kind: fc.constant("fetch-session" as const), client }),
  fc.record({ kind: fc.constant("last-session" as const), client, session, timestamp }),
  fc.record({ kind: fc.constant("pre-prepare" as const), ...vote }),
  fc.record({ kind: fc.constant("prepare" as const), ...vote }),
  fc.record({ kind: fc.constant("commit" as const), ...vote }),
  fc.record({
    kind: fc.constant("reply" as const),
    view,
    client,
    session,
    timestamp,
    seq,
    ordered: fc.boolean(),
    results: fc.array(fc.record({ ok: fc.boolean(), value: fc.option(text) }), { maxLength: 4 }),
  }),
  fc.record({ kind: fc.constant("checkpoint" as const), seq, stateDigest: digest }),
  viewChange.map(({ message }) => message),
  fc
    .record({ changes: fc.array(viewChange, { maxLength: 2 }), digest })
    .map(({ changes, digest }) => newViewOf(1, changes, [[9, digest]]).message),
  fc.record({
    kind: fc.constant("status" as const),
    view,
    inView: fc.boolean(),
    lastExecuted: seq,
    stableSeq: seq,
  }),
  fc.record({ kind: fc.constant("fetch-batch" as const), seq, digest }),
  fc.record({ kind: fc.constant("batch" as const), seq, digest }),
  fc.record({ seq, digest }).map(({ seq, digest }) => ({
    kind: "committed" as const,
    seq,
    commits: [1, 2].map((id) => claimOf(commitOf(id, 0, 1, digest))),
    last: seq % 2 === 0,
  })),
  fc.record({ kind: fc.constant("fetch-committed" as const), from: seq }),
  digest.map((each) => ({
    kind: "stable-checkpoint" as const,
    checkpoints: [1, 2].map((id) => claimOf(checkpointOf(id, 8, each))),
  })),
  fc.record({ kind: fc.constant("fetch-state" as const), seq, paths: fc.array(text, { maxLength: 4 }) }),
  fc.record({
    kind: fc.constant("state-nodes" as const),
    seq,
    nodes: fc.array(fc.record({ path: text, bytes: fc.uint8Array() }), { maxLength: 3 }),
  }),
);
