import { sum } from "../../../base/collections.ts";
import { type ReplicaId, replicaPrincipal } from "../../../base/ids.ts";
import type { Ports } from "../../../base/messages.ts";
import { stakeOf } from "../../../base/stakes.ts";
import { encodeWireBriefly } from "../../../base/wire/cbor.ts";
import { requestsAreProven } from "../../recovery/vouching.ts";
import { type Batch, readBatch } from "../../replication/batch.ts";
import { signaturesMax } from "../../replication/config.ts";
import { KnownSignatures } from "../../replication/known-signatures.ts";
import { MEMORY_BOUNDS } from "../../replication/memory-bounds.ts";
import type { Message } from "../interface.ts";
import { type Fields, fieldsIn } from "../json.ts";
import { codec, type PackedCertificate, type ProtocolMessage } from "./messages.ts";
import type { RuntimeState } from "./state.ts";
import { Certified, fieldsOf, type SignedVote, unpack } from "./values.ts";

type Accepts = (vote: Message, from: number) => boolean;

/** Without a table: how many levels of certificates a message can have. A table limits them itself. */
const DEPTH_MAX = 2;
/** Release 0.4.0 let a vote have all levels, and then accepted it inside two more, because it knew the vote. */
const EARLIER_DEPTH_MAX = 2 * DEPTH_MAX;

const { knownBatches, knownCertificates, knownSignatures } = MEMORY_BOUNDS;

/** Turns messages and records into values for the protocol's code. One invalid part makes the whole message invalid. */
export class Reader {
  checks = 0;
  readonly #r: RuntimeState;
  readonly #accepts: Accepts;
  readonly #verify: Ports["verify"];
  /** The value of `checks` at which the reader gives up on the current message. */
  #checksMax = 0;
  readonly #known: KnownSignatures;
  readonly #batches = new Map<string, Batch>();
  /** `depth` is the fewest levels with which the certificate's votes have been read. */
  readonly #certificates = new Map<string, Readonly<{ certificate: Certified; depth: number }>>();

  constructor(r: RuntimeState, accepts: Accepts) {
    this.#r = r;
    this.#accepts = accepts;
    this.#known = new KnownSignatures(knownSignatures.count(r.config), knownSignatures.bytes());
    const verify: Ports["verify"] = (...signed) => this.checks++ < this.#checksMax && r.ports.verify(...signed);
    this.#verify = this.#known.before(verify);
  }

  /** Avoids a second signature check when the vote arrives inside a certificate. */
  note({ from, message, payload, signature }: SignedVote): void {
    if (this.#r.tallies.some(({ of }) => of === message.kind))
      this.#known.add(replicaPrincipal(from as ReplicaId), payload, signature);
  }

  /**
   * A message that needs too many signature checks is dropped, because a liar could keep this replica busy with it.
   * But the replica remembers the valid signatures, so it gets further with each resend.
   * @param checksRequests if false, the caller must check the clients' signatures in the batches with `areSigned`
   */
  message(own: ProtocolMessage, checksRequests = true): Message | null {
    const { config, forms, earlierForms } = this.#r;
    this.#checksMax = this.checks + config.batchOperationsMax + signaturesMax(config);
    if (earlierForms.areValid && mustBePlain(this.#r, own) && !forms.isPlain(own)) return null;
    return this.#message(own, depthOf(this.#r, own), checksRequests);
  }

  #message(received: ProtocolMessage, depth: number, checksRequests = true): Message | null {
    const { forms, earlierForms, ports, places } = this.#r;
    const own = forms.isWellFormed(received) ? received : earlierForms.areValid && forms.tidied(received, ports);
    if (!own) return null;
    const batches = new Map<string, Batch>();
    for (const bytes of own.batches) {
      const batch = this.#batch(bytes, checksRequests);
      if (batch === null) return null;
      batches.set(batch.digest, batch);
    }
    const certificates: Certified[] = [];
    for (const packed of own.certificates) {
      const certificate =
        depth === 0 || !forms.canContain(own.name, packed.name) ? null : this.#certificate(packed, own.epoch, depth - 1);
      if (certificate === null) return null;
      certificates.push(certificate);
    }
    const message = unpack(fieldsOf(own), batches, certificates, places) as Message | null;
    if (message === null) return null;
    for (const { of, same } of this.#r.tallies)
      if (of === message.kind && !same.every((field) => isSimple(message[field]))) return null;
    return message;
  }

  /**
   * Reads a record from this replica's own log, and checks no signatures. Returns null if the record is damaged.
   * @param batches the batches of earlier records, to which this record can refer.
   * The method adds the record's own batches.
   * @param body the decoded `packed.body`. For a vote, it also has the field `kind`.
   */
  record(
    packed: Omit<ProtocolMessage, "kind" | "name">,
    batches: Map<string, Batch>,
    body = fieldsIn(packed.body),
  ): Fields | null {
    for (const bytes of packed.batches) {
      const batch = readBatch(bytes, this.#r.ports.hash(bytes));
      if (batch === null) return null;
      batches.set(batch.digest, batch);
    }
    const certificates = packed.certificates.map((each) => this.#trusted(each));
    return certificates.includes(null) ? null : unpack(body, batches, certificates as Certified[], null);
  }

  #batch(bytes: Uint8Array, checksRequests: boolean): Batch | null {
    const { forms, earlierForms, ports } = this.#r;
    const digest = ports.hash(bytes);
    const known = this.#batches.get(digest);
    if (known !== undefined) return known;
    const batch = readBatch(bytes, digest);
    if (batch === null || !(forms.isUsualBatch(batch) || earlierForms.canBeLarge)) return null;
    return !checksRequests || this.#areSigned(batch) ? batch : null;
  }

  /** Reads a batch that has arrived on its own. */
  batch(bytes: Uint8Array): Batch | null {
    const batch = this.#batch(bytes, false);
    return batch !== null && this.areSigned(batch) ? batch : null;
  }

  areSigned(batch: Batch): boolean {
    this.#checksMax = this.checks + this.#r.config.batchOperationsMax;
    return this.#areSigned(batch);
  }

  #areSigned(batch: Batch): boolean {
    // If leaders can't lie, only the leader checks the clients' signatures.
    const areValid = this.#batches.has(batch.digest) || !this.#r.toleratesLies || requestsAreProven(this.#r, batch, this.#verify);
    if (areValid) this.trust(batch);
    return areValid;
  }

  trust(batch: Batch): void {
    if (this.#r.forms.isUsualBatch(batch)) remember(this.#batches, batch.digest, batch, knownBatches.count());
  }

  #certificate(packed: PackedCertificate, epoch: number, depth: number): Certified | null {
    const { name, payloads, votes } = packed;
    const signers = new Set(votes.map(({ signer }) => signer));
    const rule = this.#r.tallies.find((each) => each.name === name);
    if (rule === undefined || signers.size < votes.length || stakeOf(rule, signers) < rule.needed) return null;
    if (votes.some(({ signer }) => signer >= this.#r.config.replicas)) return null;
    const parts = votes.flatMap(({ signer, payload, signature }) => [signer, payload, signature]);
    const id = this.#r.ports.hash(encodeWireBriefly([epoch, name, ...payloads, ...parts]));
    const known = this.#certificates.get(id);
    // A liar could first show a deep certificate outside a vote, where there is room for it.
    if (known !== undefined && known.depth <= depth) return known.certificate;
    const signed = votesIn(packed, (own) => (own.epoch === epoch && own.name === rule.of ? this.#message(own, depth) : null));
    for (const vote of signed) {
      if (vote === null || !this.#verify(replicaPrincipal(vote.from as ReplicaId), vote.payload, vote.signature)) return null;
      // A liar could put an invalid vote into a certificate, so the protocol checks each vote.
      if (name !== "stable" && !this.#accepts(vote.message, vote.from)) return null;
    }
    const certificate = known?.certificate ?? this.#certified(name, signed as SignedVote[]);
    if (certificate !== null && sum(payloads, ({ length }) => length) <= knownCertificates.bytes())
      remember(this.#certificates, id, { certificate, depth }, knownCertificates.count());
    return certificate;
  }

  #trusted(packed: PackedCertificate): Certified | null {
    const { forms, ports } = this.#r;
    const signed = votesIn(packed, (stored) => {
      // What stayed unread when the vote arrived might be unreadable.
      const own = forms.isPlain(stored) ? stored : (forms.tidied(stored, ports) ?? stored);
      return this.record(own, new Map(), fieldsOf(own)) as Message | null;
    });
    return signed.includes(null) ? null : this.#certified(packed.name, signed as SignedVote[]);
  }

  #certified(name: string, votes: readonly SignedVote[]): Certified | null {
    const rule = this.#r.tallies.find((each) => each.name === name);
    const first = votes[0]?.message;
    if (rule === undefined || first === undefined) return null;
    const isAlike = ({ message }: SignedVote) =>
      message.kind === rule.of && rule.same.every((field) => isSimple(first[field]) && message[field] === first[field]);
    return votes.every(isAlike) ? new Certified(name, rule.same, first, votes, this.#r.seats) : null;
  }
}

/** How many levels of certificates the message can have. A vote must still be readable inside a certificate. */
function depthOf(r: RuntimeState, own: ProtocolMessage): number {
  if (r.forms.table !== null) return Number.POSITIVE_INFINITY;
  const most = r.earlierForms.areValid ? EARLIER_DEPTH_MAX : DEPTH_MAX;
  return isVote(r, own) ? most - 1 : most;
}

/**
 * A replica of an earlier release passes on the fields that a liar has added to a block or proof. Only a table makes
 * those wrong. But a vote can end up in a new certificate, and a window keeps many messages, so those get no exception.
 */
function mustBePlain(r: RuntimeState, own: ProtocolMessage): boolean {
  return r.forms.table === null || r.isWindowed || isVote(r, own);
}

function isVote({ tallies }: RuntimeState, { name }: ProtocolMessage): boolean {
  return tallies.some(({ of }) => of === name);
}

/** Checks no signatures. A vote that cannot be read becomes null. */
function votesIn(
  { name, payloads, votes }: PackedCertificate,
  read: (own: ProtocolMessage) => Message | null,
): (SignedVote | null)[] {
  const messages = payloads.map((payload): Message | null => {
    const decoded = codec.decode(payload);
    if (!decoded.ok) return null;
    if (name === "stable") return decoded.message.kind === "checkpoint" ? { ...decoded.message } : null;
    return decoded.message.kind === "own" ? read(decoded.message) : null;
  });
  return votes.map(({ signer: from, payload: index, signature }) => {
    const payload = payloads[index];
    const message = messages[index];
    return payload && message ? { from, message, payload, signature } : null;
  });
}

function isSimple(value: unknown): boolean {
  return value === null || (value !== undefined && typeof value !== "object");
}

function remember<T>(known: Map<string, T>, id: string, value: T, most: number): void {
  known.set(id, value);
  if (known.size > most) known.delete(known.keys().next().value as string);
}
