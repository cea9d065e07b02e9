import { Random } from "@bft/basics/random";
import { type DecodeError, type Digest, encodeWire, fromHex, type View, WIRE_LIMITS } from "@bft/core";
import { type PbftMessage, pbftCodec } from "@bft/core/pbft";
import { raftCodec } from "@bft/core/raft";
import { expect } from "chai";
import * as fc from "fast-check";
import { SEEDS } from "../../../test/support/profile.ts";
import {
  batchNamed,
  certificateOf,
  checkpointOf,
  digestOf,
  newViewOf,
  prePrepareOf,
  prepareOf,
  requestOf,
  viewChangeOf,
} from "./support/forge.ts";
import { anyMessage } from "./support/messages.ts";

const refusal = (payload: Uint8Array) => {
  const decoded = pbftCodec.decode(payload);
  return decoded.ok ? null : decoded.error;
};

describe("the codec", () => {
  it("encodes and decodes every kind of message", async () => {
    const kinds = new Set<string>();
    for (const seed of SEEDS)
      await fc.assert(
        fc.property(anyMessage, (message) => {
          kinds.add(message.kind);
          expect(pbftCodec.decode(pbftCodec.encode(message))).to.deep.equal({ ok: true, message });
        }),
        { seed, numRuns: 600 },
      );
    expect([...kinds].sort()).to.deep.equal(KINDS);
  });

  it("reads a message's kind without decoding the rest", () => {
    expect(pbftCodec.kindOf(pbftCodec.encode(prepareOf(1, 0, 1, digestOf("d")).message))).to.equal("prepare");
    expect(raftCodec.kindOf(raftCodec.encode({ kind: "vote", term: 3 as View, granted: true }))).to.equal("vote");
  });

  /** One payload for each error code. */
  const cases: Record<DecodeError["code"], Uint8Array> = {
    "payload-truncated": fromHex("84"),
    "payload-trailing-bytes": Uint8Array.of(...pbftCodec.encode(requestOf("x").message), 0),
    "payload-forbidden-type": fromHex("a0"),
    "payload-too-deep": fromHex(`${"81".repeat(8)}00`),
    "payload-too-many-items": encodeWire([13, 1, Array.from({ length: 400_000 }, () => null)]),
    "payload-integer-too-large": fromHex("82061b0020000000000000"),
    "payload-not-canonical": fromHex("82180600"),
    "payload-bad-utf8": fromHex("8401000181 61ff f4".replaceAll(" ", "")),
    "payload-unknown-kind": encodeWire([200]),
    "payload-bad-shape": encodeWire([6, 1]),
  };
  for (const [code, payload] of Object.entries(cases))
    it(`reports ${code} for a malformed payload`, () => {
      expect(refusal(payload)?.code).to.equal(code);
    });

  const digest = fromHex(digestOf("d"));
  const badShapes: readonly (readonly [title: string, payload: Uint8Array, detail: RegExp])[] = [
    ["a payload that isn't an array", encodeWire(6), /expected an array/],
    ["an empty array", encodeWire([]), /begins with a kind/],
    ["a kind that isn't a number", encodeWire(["request"]), /kind/],
    ["a message with a missing field", encodeWire([3, 0, 1]), /field 4 is missing/],
    ["a message with an extra field", encodeWire([3, 0, 1, digest, 0]), /expected 4 fields, got 5/],
    ["a string instead of a view number", encodeWire([3, "0", 1, digest]), /view/],
    ["a digest of 31 bytes", encodeWire([3, 0, 1, digest.subarray(1)]), /32 bytes/],
    ["a digest of 33 bytes", encodeWire([3, 0, 1, new Uint8Array(33)]), /32 bytes/],
    ["a digest encoded as a string", encodeWire([3, 0, 1, digestOf("d")]), /digest/],
    ["a client number over 32 bits", encodeWire([1, 2n ** 32n, 1, ["x"], false]), /client/],
    [
      "a timestamp from an earlier session",
      encodeWire([1, 0, 0, 5, 5, null, ["x"], false, 0, null]),
      /timestamp: expected a value shortly after/,
    ],
    [
      "a timestamp that is too high for the session",
      encodeWire([1, 0, 0, 5, 2n ** 41n, null, ["x"], false, 0, null]),
      /timestamp: expected a value shortly after/,
    ],
    ["a request without operations", encodeWire([1, 0, 0, 0, 1, null, [], false, 0, null]), /at least one/],
    [
      "a request whose operation isn't a string",
      encodeWire([1, 0, 0, 0, 1, null, [digest], false]),
      /operations: expected a text of at most/,
    ],
    [
      "too many operations",
      encodeWire([1, 0, 0, 0, 1, null, Array.from({ length: WIRE_LIMITS.operationsPerRequestMax + 1 }, () => "x"), false]),
      /at most 1024 items/,
    ],
    [
      "an overlong operation",
      encodeWire([1, 0, 0, 0, 1, null, ["x".repeat(WIRE_LIMITS.operationLengthMax + 1)], false]),
      /operation/,
    ],
    [
      "a request that is older than the oldest outstanding one",
      encodeWire([1, 0, 0, 0, 1, null, ["x"], false, 2, null]),
      /oldest: expected a timestamp that is not later/,
    ],
    ["a request without repliers", encodeWire([1, 0, 0, 0, 1, null, ["x"], false, 0]), /field 10 is missing/],
    [
      "repliers that aren't a list",
      encodeWire([1, 0, 0, 0, 1, null, ["x"], false, 0, 3]),
      /repliers: expected an array of at most 256/,
    ],
    [
      "a replier that isn't a replica ID",
      encodeWire([1, 0, 0, 0, 1, null, ["x"], false, 0, [256]]),
      /repliers: expected an integer from 0 to 255/,
    ],
    ["a duplicate replier", encodeWire([1, 0, 0, 0, 1, null, ["x"], false, 0, [1, 1]]), /repliers: expected ascending ids/],
    ["unsorted repliers", encodeWire([1, 0, 0, 0, 1, null, ["x"], false, 0, [2, 1]]), /repliers: expected ascending ids/],
    [
      "too many repliers",
      encodeWire([1, 0, 0, 0, 1, null, ["x"], false, 0, Array(257).fill(0)]),
      /repliers: expected an array of at most 256/,
    ],
    ["a number instead of a boolean", encodeWire([9, 0, 1, 0, 0]), /true or false/],
    ["an overlong path", encodeWire([13, 0, ["a".repeat(WIRE_LIMITS.pathLengthMax + 1)]]), /path/],
    ["too many paths", encodeWire([13, 0, Array.from({ length: WIRE_LIMITS.pathsMax + 1 }, () => "a")]), /at most 256/],
    ["a result that isn't a pair", encodeWire([5, 0, 0, 0, 1, 1, true, [[true]]]), /missing/],
    ["a certificate with a signature of 63 bytes", claimed(6, new Uint8Array(63)), /signature: expected 64 bytes/],
    ["a prepare instead of a checkpoint", inside(prepareOf(1, 0, 1, digestOf("d")).payload), /well-formed checkpoint/],
    [
      "a nested checkpoint with an extra byte",
      inside(Uint8Array.of(...checkpointOf(1, 8, digestOf("d")).payload, 0)),
      /well-formed checkpoint/,
    ],
    ["a view-change inside a view-change", inside(viewChangeOf(1, 1).payload), /well-formed checkpoint/],
  ];
  for (const [title, payload, detail] of badShapes)
    it(`rejects ${title} (payload-bad-shape)`, () => {
      const error = refusal(payload);
      expect(error?.code).to.equal("payload-bad-shape");
      expect(error?.detail).to.match(detail);
    });

  it("omits the peer's data from error messages", () => {
    const secret = "do not print me";
    for (const payload of [encodeWire([secret]), encodeWire([1, secret, 1, ["x"], false]), encodeWire([3, 0, 1, secret])])
      expect(JSON.stringify(refusal(payload))).to.not.contain(secret);
  });

  it("returns messages that don't share memory with the payload", () => {
    const payload = pbftCodec.encode(viewChangeOf(1, 1, { prepared: [certificateOf(0, 1, digestOf("d"))] }).message);
    const decoded = pbftCodec.decode(payload);
    const before = JSON.stringify(decoded, bytesAsText);
    payload.fill(0xff);
    expect(JSON.stringify(decoded, bytesAsText)).to.equal(before);
  });

  it("never throws on random bytes", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => void pbftCodec.decode(bytes)),
      { numRuns: 3000 },
    );
  });

  it("can re-encode every mutated message that it accepts", () => {
    const random = new Random(7);
    let passed = 0;
    for (const valid of SAMPLES)
      for (let i = 0; i < 500; i++) {
        const decoded = pbftCodec.decode(mutated(valid, random));
        if (!decoded.ok) continue;
        passed += 1;
        expect(pbftCodec.decode(pbftCodec.encode(decoded.message))).to.deep.equal(decoded);
      }
    expect(passed).to.be.greaterThan(100);
  });
});

const KINDS: readonly PbftMessage["kind"][] = [
  "batch",
  "checkpoint",
  "commit",
  "committed",
  "fetch-batch",
  "fetch-committed",
  "fetch-session",
  "fetch-state",
  "last-session",
  "new-view",
  "pre-prepare",
  "prepare",
  "reply",
  "request",
  "stable-checkpoint",
  "state-nodes",
  "status",
  "view-change",
];

const SAMPLES: readonly Uint8Array[] = [
  requestOf(["set x 1", "get é"]).payload,
  prePrepareOf(0, 1, batchNamed("a")).payload,
  viewChangeOf(1, 1, {
    stableSeq: 8,
    checkpoints: [0, 1, 2].map((id) => checkpointOf(id, 8, digestOf("s"))),
    prepared: [certificateOf(0, 9, digestOf("d"))],
  }).payload,
  newViewOf(1, [viewChangeOf(2, 1), viewChangeOf(3, 1)], [[1, digestOf("d") as Digest]]).payload,
];

function claimed(kind: number, signature: Uint8Array): Uint8Array {
  return encodeWire([7, 1, 8, [[0, encodeWire([kind, 8, fromHex(digestOf("d"))]), signature]], []]);
}

/** Returns a view-change with one claim in its C. */
function inside(payload: Uint8Array): Uint8Array {
  return encodeWire([7, 1, 8, [[1, payload, new Uint8Array(64)]], []]);
}

function bytesAsText(_key: string, value: unknown): unknown {
  return value instanceof Uint8Array ? [...value].join() : value;
}

function mutated(valid: Uint8Array, random: Random): Uint8Array {
  const bytes = [...valid];
  for (let edits = 1 + random.below(3); edits > 0; edits--) {
    const at = random.below(bytes.length);
    const edit = random.below(4);
    if (edit === 0) bytes[at] = random.below(256);
    if (edit === 1) bytes.splice(at, 1);
    if (edit === 2) bytes.splice(at, 0, random.below(256));
    if (edit === 3) bytes[at] = (bytes[at] as number) ^ (1 << random.below(8));
  }
  return Uint8Array.from(bytes);
}
