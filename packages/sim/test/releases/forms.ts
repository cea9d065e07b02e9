import { bytesEqual, objectOf, PAYLOAD_BYTES_MAX, type PackedCertificate, type ProtocolMessage, type Signed } from "@bft/core";
import { type Batch, makeBatch } from "@bft/core/pbft";
import { both, costlyBatch, fillerBatch, PADDED_MAX } from "../../../lies/src/excess.ts";
import { type Behaviour, inGroup, type Liar, type Lie } from "../../../lies/src/lie.ts";
import { batchOf, fieldsWith, isOwn, read, say, write } from "../../../lies/src/one-file/said.ts";
import { Speaker } from "../../../lies/src/one-file/speaker.ts";

// These lies change the form of a message, but not its meaning. So a release that accepts them goes on, and stores them.

type Change = (own: ProtocolMessage, liar: Liar) => ProtocolMessage;

const withBody = (own: ProtocolMessage, change: (fields: [string, unknown][]) => [string, unknown][]): ProtocolMessage => ({
  ...own,
  body: JSON.stringify(Object.fromEntries(change(Object.entries(JSON.parse(own.body))))),
});

function withUnusedBatch(bytes: number): Change {
  return (own, liar) => ({ ...own, batches: [...own.batches, fillerBatch(liar, bytes, 0).bytes] });
}

/** The certificate with a changed vote of the liar in place of another vote. */
function withVote(liar: Liar, certificate: PackedCertificate, change: Change): PackedCertificate {
  const { name, payloads, votes } = certificate;
  const others = votes.filter(({ signer }) => signer !== liar.config.self).slice(0, votes.length - 1);
  const decoded = liar.protocol.codec.decode(payloads[others[0]?.payload ?? 0] as Uint8Array);
  if (!decoded.ok || !isOwn(decoded.message)) return certificate;
  const { payload, signature } = liar.sign(change(decoded.message, liar));
  const own = { signer: liar.config.self, payload: payloads.length, signature };
  return { name, payloads: [...payloads, payload], votes: [...others, own] };
}

/** Changes all messages of the liar, and its votes in the certificates that it shows. */
function changing(change: Change) {
  return (liar: Liar): Behaviour =>
    liar.replacing(({ message }, to) => {
      if (!isOwn(message)) return null;
      const certificates = message.certificates.map((each) => withVote(liar, each, change));
      return liar.tell(to, change({ ...message, certificates }, liar));
    });
}

/** Pads the liar's vote in a certificate until the message just fits into a frame. A longer message with it doesn't. */
function filling(liar: Liar): Behaviour {
  let left = PADDED_MAX;
  return liar.replacing(({ message }, to) => {
    const [first, ...others] = isOwn(message) ? message.certificates : [];
    if (first === undefined || left-- <= 0) return null;
    const padded = (bytes: number) => {
      const pad: Change = (vote) => ({ ...vote, batches: [new Uint8Array(bytes)] });
      return { ...message, certificates: [withVote(liar, first, pad), ...others] };
    };
    const some = 1 << 16;
    return liar.tell(to, padded(some + PAYLOAD_BYTES_MAX - liar.protocol.codec.encode(padded(some)).length));
  });
}

/** Adds the liar's own vote, and all others that it has heard, to each certificate. */
function surplus(liar: Liar): Behaviour {
  let heard: readonly Signed[] = [];
  const withAll = (certificate: PackedCertificate): PackedCertificate => {
    const [payload = new Uint8Array()] = certificate.payloads;
    const signatures = new Map<number, Uint8Array>([[liar.config.self, liar.ports.sign(payload)]]);
    for (const each of heard) if (bytesEqual(each.payload, payload)) signatures.set(each.signer.id, each.signature);
    for (const { signer } of certificate.votes) signatures.delete(signer);
    const more = [...signatures].map(([signer, signature]) => ({ signer, payload: 0, signature }));
    return { ...certificate, votes: [...certificate.votes, ...more] };
  };
  const lie = liar.replacing(({ message }, to) =>
    isOwn(message) ? liar.tell(to, { ...message, certificates: message.certificates.map(withAll) } as ProtocolMessage) : null,
  );
  return (input, honest) => {
    heard = [...heard, ...liar.seen(input, [])].slice(-64);
    return lie(input, honest);
  };
}

/** Each vote carries the latest certificate, whose votes can carry earlier ones. */
function carrying(liar: Liar): Behaviour {
  const speaker = Speaker.of(liar);
  const lie = liar.replacing(({ message }, to) => {
    const known = speaker.certificates.findLast(({ proof }) => proof.name in speaker.rules);
    if (!isOwn(message) || known === undefined || !speaker.isVote(message.name)) return null;
    const more = { [known.proof.name]: known };
    return liar.tell(to, write({ ...read(message, liar.protocol, liar.ports), more }, message));
  });
  return both(
    speaker.saying(() => null),
    lie,
  );
}

/** As leader, leaves out the fields that have no certificate. That changes the id of a first block. */
function omitting(liar: Liar): Behaviour {
  const speaker = Speaker.of(liar);
  return speaker.saying((truth) => {
    const empty = fieldsWith(truth, (value, name) => value === null && name in speaker.rules);
    const without = () =>
      speaker.insisting(
        truth,
        speaker.changed(
          truth,
          objectOf(empty, () => undefined),
        ),
      );
    const lie = truth.kind === speaker.proposalName ? without() : speaker.supporting(truth);
    return lie && say(lie);
  });
}

/** As leader, adds these requests to each batch, and votes for it. */
function enlarging(more: (liar: Liar) => Batch) {
  return (liar: Liar): Behaviour => {
    const speaker = Speaker.of(liar);
    return speaker.saying((truth) => {
      const batch = truth.kind === speaker.proposalName ? batchOf(truth) : null;
      const larger = batch && makeBatch([...batch.requests, ...more(liar).requests], liar.ports);
      const lie =
        larger === null ? speaker.supporting(truth) : speaker.insisting(truth, speaker.changed(truth, { batch: larger }));
      return lie && say(lie);
    });
  };
}

/** The bytes that the lie `huge-vote` adds to a vote. */
export const HUGE_PADDING = 5 << 20;

const FORMS: Readonly<Record<string, Lie["create"]>> = {
  "extra-field": changing((own) => withBody(own, (fields) => [...fields, ["note", 1]])),
  "missing-field": changing((own) => withBody(own, (fields) => fields.filter(([, value]) => value !== null))),
  "missing-certificate": omitting,
  "other-order": changing((own) => withBody(own, (fields) => fields.toReversed())),
  spaces: changing((own) => ({ ...own, body: `${own.body} ` })),
  "unused-batch": changing(withUnusedBatch(100)),
  /** Release 0.4.0 refused this. But what a later release skips, it must also skip when it reads its log. */
  "unreadable-parts": changing((own) => ({
    ...own,
    batches: [...own.batches, new Uint8Array(3)],
    certificates: [...own.certificates, { name: "none", payloads: [], votes: [] }],
  })),
  /** A message with two such votes doesn't fit into a frame. */
  "huge-vote": changing((own, liar) => (liar.random.chance(0.1) ? withUnusedBatch(HUGE_PADDING)(own, liar) : own)),
  "full-frame": filling,
  "large-vote": changing(withUnusedBatch(100 << 10)),
  "surplus-votes": surplus,
  "certificate-in-vote": carrying,
  "long-batch": enlarging((liar) => fillerBatch(liar, 4 * liar.config.batchBytesMax, 0)),
  "many-requests": enlarging((liar) => costlyBatch(liar, liar.config.batchOperationsMax, 0)),
};

export const FORM_LIES: readonly Lie[] = inGroup(
  "forms",
  Object.fromEntries(Object.entries(FORMS).map(([name, create]) => [name, { summary: name, holds: "", create }])),
);
