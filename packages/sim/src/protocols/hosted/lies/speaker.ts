import {
  bytesEqual,
  type Effect,
  encodeWire,
  type MessageBase,
  messageIdOf,
  type ReplicaId,
  type Signed,
  type SignedOf,
  votesNeeded,
} from "@bft/core";
import { type Claimed, claimOf, makeBatch, type Request, readBatch } from "@bft/core/pbft";
import { type Behaviour, Liar } from "../../../byzantine/lie.js";
import { getOrCreate, isObject, LatestMap } from "../../../collections.js";

export type Fields = Readonly<Record<string, unknown>>;

/** A message as the author of the protocol sees it. Its fields contain batches and certificates as values. */
export interface Said {
  readonly name: string;
  readonly fields: Fields;
}

/** A message as it travels (core/src/own/host/messages.ts). */
interface Own extends MessageBase {
  readonly kind: "own";
  readonly epoch: number;
  readonly name: string;
  readonly body: string;
  readonly batches: readonly Uint8Array[];
  readonly certificates: readonly Votes[];
}

interface Votes {
  readonly name: string;
  readonly payloads: readonly Uint8Array[];
  readonly votes: readonly Readonly<{ signer: number; payload: number; signature: Uint8Array }>[];
}

export class Proposed {
  readonly requests: readonly Claimed<Request>[];
  readonly bytes: Uint8Array;
  readonly digest: string;

  constructor(requests: readonly Claimed<Request>[], bytes: Uint8Array, digest: string) {
    this.requests = requests;
    this.bytes = bytes;
    this.digest = digest;
  }
}

export class Certificate {
  readonly proof: Votes;
  /** The fields that all votes have in common. */
  readonly common: Fields;
  /** Identifies what the certificate is about, regardless of its signers. */
  readonly topic: string;

  constructor(proof: Votes, common: Fields) {
    this.proof = proof;
    this.common = common;
    this.topic = `${proof.name} ${JSON.stringify(common)}`;
  }
}

const [BATCH, CERTIFICATE] = ["(batch)", "(certificate)"];
const HASH = /^[0-9a-f]{64}$/;
const HEARD_MAX = 16;
const CERTIFICATES_MAX = 64;
const BALLOTS_MAX = 128;
const BATCHES_MAX = 64;
const REQUESTS_MAX = 16;
/** The liar doesn't analyse a hash if the message has more other fields than this. */
const HASHED_FIELDS_MAX = 8;
const GUESSES_MAX = 4;

interface Vote {
  readonly payload: Uint8Array;
  readonly signature: Uint8Array;
}

/** What to say to each replica instead of a message. Undefined stands for the truth. */
export type Instead = (to: ReplicaId) => readonly Said[] | undefined;

/** Tells everybody the same. */
export const say =
  (...said: readonly Said[]): Instead =>
  () =>
    said;

/** Chooses what to say instead of each message. Null tells the truth. */
export type Deceit = (truth: Said, toAll: boolean) => Instead | null;

const SPEAKERS = new WeakMap<Liar["config"], Speaker>();

/**
 * A liar that understands the messages of any protocol with certificates. It can sign anything, and combine all batches and certificates
 * that it has seen, but it cannot forge the votes of other replicas. It collects votes and adds its own, so it can build a certificate
 * that nobody else knows, and show that certificate much later. If a message contains a hash of its other fields, such as the id of a
 * block, the liar finds out which fields the hash covers. So the liar's own messages have correct hashes.
 */
export class Speaker extends Liar {
  /** The latest different messages of each kind, whoever sent them. */
  readonly heard = new Map<string, Said[]>();
  readonly leaders: number[] = [];
  /** The highest value of each field so far. */
  readonly highest = new Map<string, number>();
  /** The latest different certificates, and some old ones. */
  readonly certificates: Certificate[] = [];
  /** For each topic of a certificate, the latest vote of each replica. */
  readonly #ballots = new LatestMap<string, Map<number, Vote>>(BALLOTS_MAX);
  readonly #batches = new LatestMap<string, Proposed>(BATCHES_MAX);
  readonly #requests = new LatestMap<string, Claimed<Request>>(REQUESTS_MAX);
  /** The fields that each hash covers. */
  readonly #covered = new Map<string, readonly string[]>();
  readonly #guesses = new Map<string, number>();
  /** The fields that contain the digest of the batch in the same message. */
  readonly #digests = new Set<string>();
  /** Maps each true hash to the hash that replaced it in an earlier lie. */
  readonly #falsified = new LatestMap<string, string>(256);
  readonly #insisted = new LatestMap<string, true>(256);
  /** True if other replicas are about to decide a batch that the liar proposed as a lie. */
  #isBehind = false;
  #questions = 0;

  /** A liar that changes its behaviour still knows what it has heard. */
  static of(liar: Liar): Speaker {
    return getOrCreate(SPEAKERS, liar.config, () => new Speaker(liar.protocol, liar.context));
  }

  /** The name of the view or number field in the protocol's messages, such as `height`. If the protocol's word has a space, returns `name`. */
  word(name: "view" | "seq"): string {
    const word = this.protocol.words[name];
    return word.includes(" ") ? name : word;
  }

  /** The name of the messages with which leaders propose something. */
  get proposal(): string {
    return this.protocol.words.phases[0]?.name ?? "";
  }

  /** Also checks the message's name, because some proposals only name a batch that the receivers already have. */
  isProposal({ name, fields }: Said, toAll: boolean): boolean {
    return toAll && (name === this.proposal || fields["batch"] instanceof Proposed);
  }

  /** True if the message contains a certificate of votes for a proposal, and not only of checkpoints or of reports to a leader. */
  provesVotes({ fields }: Said): boolean {
    const { phases } = this.protocol.words;
    const isOfVotes = (name: string) => phases.some((phase) => phase.name === this.#rules[name]?.of);
    return Object.values(fields).some((value) => value instanceof Certificate && isOfVotes(value.proof.name));
  }

  /** `lie` is called only once for each of the liar's messages, so a retransmission repeats the same lie. A null result sends the truth. */
  saying(lie: Deceit): Behaviour {
    const lies = new LatestMap<string, Instead | null>(256);
    const replaceOwn = this.replacing((signed, to, toAll) => {
      const own = signed.message as MessageBase;
      if (!isOwn(own)) return null;
      const instead = getOrCreate(lies, messageIdOf(signed), () => lie(this.#read(own), toAll));
      if (instead === null) return null;
      return to.flatMap((id) => {
        const said = instead(id)?.map((each) => this.#signed(each, own));
        return this.send([id], ...(said ?? [signed]));
      });
    });
    return (input, honest) => {
      for (const signed of this.seen(input, honest)) this.#note(signed);
      const isCurious = this.decisions.length === 0 && honest.some((effect) => this.own(effect)?.kind === "status");
      const asks = isCurious || this.#isBehind;
      this.#isBehind = false;
      return asks ? [...replaceOwn(input, honest), ...this.#ask()] : replaceOwn(input, honest);
    };
  }

  /** Asks for the latest decisions, to learn what their proofs look like, or because the liar's honest part doesn't know the false proposal. */
  #ask(): readonly Effect<MessageBase>[] {
    const { others } = this;
    const next = others[this.#questions++ % others.length] as ReplicaId;
    const question = { kind: "fetch-decisions", after: Math.max(0, (this.highest.get(this.word("seq")) ?? 0) - 4) };
    return this.send([next], this.sign<MessageBase>(question));
  }

  /** Messages that prove a decision, and contain its batch. */
  get decisions(): readonly Said[] {
    return [...this.heard].flatMap(([name, same]) => {
      const isDecision = (said: Said) => said.fields["batch"] instanceof Proposed && this.provesVotes(said);
      return name === this.proposal ? [] : same.filter(isDecision);
    });
  }

  #signed(said: Said, truth: Own): Signed {
    const signed = this.sign<MessageBase>(this.#write(said, truth));
    // Count the false vote, so that the liar's own certificates can contain it.
    this.#count(said, signed as SignedOf<MessageBase>);
    return signed;
  }

  #note(signed: SignedOf<MessageBase>): void {
    const message: MessageBase = signed.message;
    if (signed.kind === "request") this.#keep(claimOf(signed as unknown as Signed<Request>));
    if (!isOwn(message)) return;
    const said = this.#read(message);
    for (const part of partsOf(said.fields)) {
      if (part instanceof Certificate) this.#remember(part);
      if (!(part instanceof Proposed)) continue;
      this.#batches.set(part.digest, part);
      for (const request of part.requests) this.#keep(request);
    }
    this.#count(said, signed);
    const isLastVote = said.name === this.protocol.words.phases.at(-1)?.name;
    this.#isBehind ||= isLastVote && Object.values(said.fields).some((value) => isHash(value) && this.#insisted.has(value));
    const { batch } = said.fields;
    if (batch instanceof Proposed)
      for (const [field, value] of Object.entries(said.fields)) if (value === batch.digest) this.#digests.add(field);
    this.#understand(said.fields);
    for (const [name, value] of Object.entries(said.fields))
      if (typeof value === "number") this.highest.set(name, Math.max(value, this.highest.get(name) ?? 0));
    if (said.name === this.proposal && this.leaders.at(-1) !== signed.signer.id) {
      this.leaders.push(signed.signer.id);
      if (this.leaders.length > HEARD_MAX) this.leaders.shift();
    }
    const same = getOrCreate(this.heard, said.name, () => []);
    same.push(said);
    // Drop a random message instead of the oldest, so that some old messages stay.
    if (same.length > HEARD_MAX) same.splice(this.random.below(HEARD_MAX), 1);
  }

  #remember(certificate: Certificate): void {
    const { random } = this;
    if (this.certificates.some(({ topic }) => topic === certificate.topic)) return;
    this.certificates.push(certificate);
    if (this.certificates.length > CERTIFICATES_MAX) this.certificates.splice(random.below(CERTIFICATES_MAX), 1);
  }

  /** Collects votes, and makes a certificate once there are enough. With the first vote on a topic, the liar adds its own vote. */
  #count({ name, fields }: Said, { signer, payload, signature }: SignedOf<MessageBase>): void {
    const { ports, config } = this;
    for (const [place, { of, same }] of Object.entries(this.#rules)) {
      if (of !== name) continue;
      const common = Object.fromEntries(same.map((field) => [field, fields[field]]));
      const own = (): Map<number, Vote> => new Map([[config.self, { payload, signature: ports.sign(payload) }]]);
      const votes = getOrCreate(this.#ballots, `${place} ${JSON.stringify(common)}`, own);
      votes.set(signer.id, { payload, signature });
      if (votes.size === this.#neededFor(place)) this.#remember(certificateOf(place, common, [...votes]));
    }
  }

  get #rules() {
    return this.protocol.plain?.certificates ?? {};
  }

  #neededFor(place: string): number {
    return votesNeeded(this.#rules[place] ?? {}, this.quorums);
  }

  /** A certificate on the same topic, from a random choice of signers. If votes say what their senders know, it can prove something else. */
  recounted({ proof: { name }, common, topic }: Certificate): Certificate | null {
    const votes = this.#ballots.get(topic);
    const needed = this.#neededFor(name);
    if (votes === undefined || votes.size < needed) return null;
    return certificateOf(name, common, this.random.sample([...votes], needed));
  }

  #keep(request: Claimed<Request>): void {
    this.#requests.set(`${request.signerId} ${request.message.timestamp}`, request);
  }

  /** Changes some fields, and whatever depends on them. Certificates stay as they are. */
  changed({ name, fields }: Said, changes: Fields): Said {
    const [before, after] = [fields["batch"], changes["batch"]];
    const renamed = (value: unknown): unknown => {
      if (Array.isArray(value)) return value.map(renamed);
      if (isObject(value)) return value instanceof Certificate || value instanceof Proposed ? value : changedParts(value);
      return before instanceof Proposed && after instanceof Proposed && value === before.digest ? after.digest : value;
    };
    const changedParts = (parts: Fields): Fields =>
      this.#consistent(Object.fromEntries(Object.entries(parts).map(([field, value]) => [field, renamed(value)])));
    const digests = before === null && after instanceof Proposed ? [...this.#digests].filter((field) => field in fields) : [];
    const named = Object.fromEntries(digests.map((field) => [field, after instanceof Proposed ? after.digest : null]));
    return { name, fields: this.#consistent({ ...changedParts(fields), ...named, ...changes }) };
  }

  withOtherRequests(truth: Said, changes: Fields = {}): Said {
    const lie = this.changed(truth, {
      ...changes,
      ...("batch" in truth.fields && { batch: this.otherBatch(truth.fields["batch"]) }),
    });
    return this.insisting(truth, lie);
  }

  /** Remembers the hashes in `lie`. From now on, `supporting` replaces the hashes of `truth` with them. */
  insisting(truth: Said, lie: Said): Said {
    for (const [name, value] of Object.entries(truth.fields)) {
      const instead = lie.fields[name];
      if (!isHash(value) || !isHash(instead) || value === instead) continue;
      this.#falsified.set(value, instead);
      this.#insisted.set(instead, true);
    }
    return lie;
  }

  /** Returns `said` with the hashes of earlier lies in place of the true hashes, or null if it contains no such hash. */
  supporting(said: Said): Said | null {
    // Leave messages with a batch unchanged, because a replica gets a copy of the true proposal only if it has asked for one.
    if ("batch" in said.fields) return null;
    const names = fieldsWith(said, (value) => isHash(value) && this.#falsified.has(value));
    return names.length === 0 ? null : withFields(said, names, (name) => this.#falsified.get(String(said.fields[name])));
  }

  /** Turns the vote `said` into one for the latest proposal, whatever the liar's own rules say. Null if it is no vote, or has no proposal. */
  agreeing(said: Said): Said | null {
    const { fields } = said;
    const [view, seq] = [this.word("view"), this.word("seq")];
    const isAbout = (proposal: Said) => proposal.fields[view] === fields[view] && proposal.fields[seq] === fields[seq];
    const proposed = fields["batch"] === undefined ? this.heard.get(this.proposal)?.findLast(isAbout) : undefined;
    const names = fieldsWith(said, (value, name) => (value === null || isHash(value)) && isHash(proposed?.fields[name]));
    return names.length === 0 ? null : withFields(said, names, (name) => proposed?.fields[name]);
  }

  /** Returns a batch with another known request, or else with the same requests reversed or repeated. Clients have signed all these requests. */
  otherBatch(batch: unknown): Proposed {
    const { random } = this;
    const requests = batch instanceof Proposed ? batch.requests : [];
    const signatures = new Set(requests.map(({ signature }) => String(signature)));
    const others = [...this.#requests.values()].filter(({ signature }) => !signatures.has(String(signature)));
    const latest = others.slice(-4);
    const instead =
      latest.length > 0 ? [random.pick(latest)] : requests.length > 1 ? requests.toReversed() : [...requests, ...requests];
    return this.batchOf(instead);
  }

  batchOf(requests: readonly Claimed<Request>[]): Proposed {
    const { bytes, digest } = makeBatch(requests, this.ports);
    return new Proposed(requests, bytes, digest);
  }

  /** The batch that a certificate is about, if the liar has seen it. */
  batchIn({ common }: Certificate): Proposed | null {
    const digest = Object.values(common).find((value) => isHash(value) && this.#batches.has(value));
    return (isHash(digest) && this.#batches.get(digest)) || null;
  }

  /** The votes of all rounds for a proposal. Each vote is modelled on the latest vote of that round from any replica. */
  votesFor({ fields }: Said): readonly Said[] {
    return this.protocol.words.phases.slice(1).flatMap(({ name }): readonly Said[] => {
      const like = this.heard.get(name)?.at(-1);
      if (like === undefined) return [];
      const about = fieldsWith(like, (_, field) => typeof fields[field] === "number" || isHash(fields[field]));
      return [withFields(like, about, (field) => fields[field])];
    });
  }

  #read(own: Own): Said {
    const { ports, protocol } = this;
    const batches = new Map<unknown, Proposed>();
    for (const bytes of own.batches) {
      const digest = ports.hash(bytes);
      const requests = readBatch(bytes, digest)?.requests;
      if (requests !== undefined) batches.set(digest, new Proposed(requests, bytes, digest));
    }
    const { kind: _, ...fields } = protocol.plain?.read(own) ?? { kind: own.name };
    const parts = (value: unknown): unknown => {
      if (Array.isArray(value)) return value.map(parts);
      if (!isObject(value)) return value;
      const { [BATCH]: digest, [CERTIFICATE]: index, ...rest } = value;
      if (digest !== undefined) return batches.get(digest) ?? null;
      const proof = own.certificates[Number(index)];
      if (proof !== undefined) return new Certificate(proof, proof.name in this.#rules ? rest : this.#topicOf(proof));
      return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, parts(part)]));
    };
    return { name: own.name, fields: parts(fields) as Fields };
  }

  /** For a checkpoint's certificate, which the protocol doesn't declare. All its votes have the same payload, so the first one gives the topic. */
  #topicOf({ payloads: [payload] }: Votes): Fields {
    const vote = payload === undefined ? null : this.protocol.codec.decode(payload);
    return vote?.ok ? { ...vote.message } : {};
  }

  #write({ name, fields }: Said, truth: Own): Own {
    const batches = new Map<string, Uint8Array>();
    const certificates: Votes[] = [];
    const body = JSON.stringify(fields, (_, part: unknown) => {
      if (part instanceof Proposed) {
        batches.set(part.digest, part.bytes);
        return { [BATCH]: part.digest };
      }
      return part instanceof Certificate ? { [CERTIFICATE]: certificates.push(part.proof) - 1 } : part;
    });
    return { ...truth, name, body, batches: [...batches.values()], certificates };
  }

  /** Finds out which fields a hash covers, by trying all combinations. */
  #understand(fields: Fields): void {
    for (const [hash, value] of Object.entries(fields)) {
      const guesses = this.#guesses.get(hash) ?? 0;
      if (!isHash(value) || this.#covered.has(hash) || guesses >= GUESSES_MAX) continue;
      this.#guesses.set(hash, guesses + 1);
      const others = Object.keys(fields).filter((name) => name !== hash && !(fields[name] instanceof Proposed));
      if (others.length > HASHED_FIELDS_MAX) continue;
      for (let choice = 2 ** others.length - 1; choice > 0; choice--) {
        const covered = others.filter((_, index) => (choice >> index) & 1);
        if (this.#hash(fields, covered) !== value) continue;
        this.#covered.set(hash, covered);
        break;
      }
    }
  }

  #consistent(fields: Fields): Fields {
    const hashes = [...this.#covered].filter(
      ([hash, covered]) => isHash(fields[hash]) && covered.every((name) => name in fields),
    );
    return { ...fields, ...Object.fromEntries(hashes.map(([hash, covered]) => [hash, this.#hash(fields, covered)])) };
  }

  /** Computes a hash in the same way as a replica's `hash` (core/src/own/host/values.ts). */
  #hash(fields: Fields, covered: readonly string[]): string {
    const text = JSON.stringify(Object.fromEntries(covered.map((name) => [name, fields[name]])), (_, part: unknown) => {
      if (part instanceof Proposed) return { [BATCH]: part.digest };
      const plain = part instanceof Certificate ? { [CERTIFICATE]: part.proof.name, ...part.common } : part;
      return isObject(plain) ? Object.fromEntries(Object.entries(plain).sort(([a], [b]) => (a < b ? -1 : 1))) : plain;
    });
    return this.ports.hash(encodeWire(text));
  }
}

function certificateOf(name: string, common: Fields, votes: readonly (readonly [number, Vote])[]): Certificate {
  const payloads: Uint8Array[] = [];
  const signed = votes.map(([signer, { payload, signature }]) => {
    const known = payloads.findIndex((each) => bytesEqual(each, payload));
    return { signer, payload: known < 0 ? payloads.push(payload) - 1 : known, signature };
  });
  return new Certificate({ name, payloads, votes: signed }, common);
}

/** All batches and certificates in a message. */
function* partsOf(value: unknown): Iterable<Proposed | Certificate> {
  if (value instanceof Proposed || value instanceof Certificate) yield value;
  else if (typeof value === "object" && value !== null) for (const part of Object.values(value)) yield* partsOf(part);
}

function isOwn(message: MessageBase): message is Own {
  return message.kind === "own" && "certificates" in message;
}

export function isHash(value: unknown): value is string {
  return typeof value === "string" && HASH.test(value);
}

/** Returns the message with another value in each of these fields. */
export function withFields({ name, fields }: Said, names: readonly string[], change: (name: string) => unknown): Said {
  return { name, fields: { ...fields, ...Object.fromEntries(names.map((each) => [each, change(each)])) } };
}

export function fieldsWith({ fields }: Said, isWanted: (value: unknown, name: string) => boolean): readonly string[] {
  return Object.keys(fields).filter((name) => isWanted(fields[name], name));
}
