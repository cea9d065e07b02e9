import {
  bytesEqual,
  encodeWire,
  firstWith,
  getOrCreate,
  isObject,
  LatestMap,
  mapFields,
  messageIdOf,
  objectOf,
  type ProtocolMessage,
  type ReplicaId,
  type Signed,
  stakeIn,
  stakeOf,
  stakeOfOne,
  votesNeeded,
} from "@bft/core";
import { Batch, type Claimed, claimOf, makeBatch, type Request } from "@bft/core/pbft";
import { type Behaviour, type Effects, Liar } from "../lie.ts";
import {
  BATCH,
  batchOf,
  CERTIFICATE,
  Certificate,
  type Deceit,
  type Fields,
  fieldsWith,
  type Instead,
  isHash,
  isOwn,
  read,
  type Said,
  withFields,
  write,
} from "./said.ts";

const HEARD_MAX = 16;
const CERTIFICATES_MAX = 64;
const HASHED_FIELDS_MAX = 8;
const GUESSES_MAX = 4;

type Vote = Pick<Signed, "payload" | "signature">;

const SPEAKERS = new WeakMap<Liar["config"], Speaker>();

/**
 * A liar that understands the messages of any protocol with certificates.
 * It can combine all batches and votes that it has seen.
 * With its own vote, it can build a certificate that nobody else knows, and show that certificate much later.
 * If a message contains a hash of other fields, such as the id of a block, the liar learns to compute that hash for its
 * lies.
 */
export class Speaker extends Liar {
  readonly rules = this.protocol.plain?.certificates ?? {};
  readonly #phases = this.protocol.words.phases.map(({ name }) => name);
  readonly proposalName = this.#phases[0] ?? "";
  readonly heard = new Map<string, Said[]>();
  /** The latest two leaders. */
  leaders: readonly number[] = [];
  readonly highestOfField = new Map<string, number>();
  /** The first known certificate of each `topic`, oldest first. */
  readonly certificates: Certificate[] = [];
  /** The votes from which the liar builds certificates, by `Certificate.topic` and signer. */
  readonly #ballots = new LatestMap<string, Map<number, Vote>>(128);
  readonly #batches = new LatestMap<string, Batch>(64);
  readonly #requests = new LatestMap<string, Claimed<Request>>(16);
  /** For each field that contains a hash: the fields from which the hash is computed. */
  readonly #covered = new Map<string, readonly string[]>();
  readonly #guesses = new Map<string, number>();
  /** The fields that contain the digest of the batch in the same message. */
  readonly #digests = new Set<string>();
  /** Maps each true hash to the hash that replaced it in a lie. */
  readonly #falsified = new LatestMap<string, string>(256);
  readonly #insisted = new LatestMap<string, true>(256);
  /**
   * Set when the liar sees a last-round vote for its false proposal.
   * Its own replica lacks that batch, and must fetch the decision.
   */
  #isBehind = false;
  #questions = 0;

  /** All lies of one replica share a speaker, so that a new lie knows what the replica has heard. */
  static of(liar: Liar): Speaker {
    return getOrCreate(SPEAKERS, liar.config, () => new Speaker(liar.protocol, liar.context));
  }

  /** What the protocol's messages call the view or the sequence number, such as `height`. */
  word(name: "view" | "seq"): string {
    const word = this.protocol.words[name];
    return word.includes(" ") ? name : word;
  }

  get proposals(): readonly Said[] {
    return this.heardOf(this.proposalName);
  }

  heardOf(name: string): readonly Said[] {
    return this.heard.get(name) ?? [];
  }

  /** Checks the message's name too, because a proposal can lack its batch if the receivers already have that batch. */
  isProposal(said: Said, toAll: boolean): boolean {
    return toAll && (said.kind === this.proposalName || batchOf(said) !== null);
  }

  /** Whether certificates consist of such messages. */
  isVote(kind: string): boolean {
    return Object.values(this.rules).some(({ of }) => of === kind);
  }

  /** Guesses whether the message tells the next leader what its sender knows, as PBFT's view-change does. */
  isReport(said: Said): boolean {
    const hasProofs = Object.values(said).some((value) => Array.isArray(value) || value instanceof Certificate);
    return hasProofs && !this.provesVotes(said);
  }

  /** Only votes for a proposal count, not certificates of checkpoints or reports. */
  provesVotes(said: Said): boolean {
    const isOfVotes = (name: string) => this.#phases.some((phase) => phase === this.rules[name]?.of);
    return Object.values(said).some((value) => value instanceof Certificate && isOfVotes(value.proof.name));
  }

  /** `lie` is called once for each message, so a retransmission repeats the same lie. */
  saying(lie: Deceit): Behaviour {
    const lies = new LatestMap<string, Instead | null>(256);
    const replaceOwn = this.replacing((signed, to, toAll) => {
      const own = signed.message;
      if (!isOwn(own)) return null;
      const instead = getOrCreate(lies, messageIdOf(signed), () => lie(read(own, this.protocol, this.ports), toAll));
      if (instead === null) return null;
      return to.flatMap((id) => {
        const said = instead(id)?.map((each) => this.#signed(each, own));
        return this.send([id], ...(said ?? [signed]));
      });
    });
    return (input, honest) => {
      for (const signed of this.seen(input, honest)) this.#note(signed);
      const isCurious = this.decisions.length === 0 && this.ownIn(honest).some(({ kind }) => kind === "status");
      const asks = isCurious || this.#isBehind;
      this.#isBehind = false;
      return asks ? [...replaceOwn(input, honest), ...this.#ask()] : replaceOwn(input, honest);
    };
  }

  /** The liar needs the others' latest decisions as models for false proofs, and to catch up (`#isBehind`). */
  #ask(): Effects {
    const next = this.others[this.#questions++ % this.others.length] as ReplicaId;
    const question = { kind: "fetch-decisions", after: Math.max(0, (this.highestOfField.get(this.word("seq")) ?? 0) - 4) };
    return this.tell([next], question);
  }

  /** Messages that prove a decision, and contain its batch. */
  get decisions(): readonly Said[] {
    const all = [...this.heard.values()].flat();
    return all.filter((said) => said.kind !== this.proposalName && batchOf(said) !== null && this.provesVotes(said));
  }

  #signed(said: Said, truth: ProtocolMessage): Signed {
    const signed = this.sign(write(said, truth));
    // Count the false vote, so that the liar's own certificates can contain it.
    this.#count(said, signed);
    return signed;
  }

  #note(signed: Signed): void {
    const { message, signer } = signed;
    if (signed.kind === "request") this.#keep(claimOf(signed as Signed<Request>));
    if (!isOwn(message)) return;
    const said = read(message, this.protocol, this.ports);
    this.#collect(said);
    this.#count(said, signed);
    const isLastVote = said.kind === this.#phases.at(-1);
    this.#isBehind ||= isLastVote && Object.values(said).some((value) => isHash(value) && this.#insisted.has(value));
    const batch = batchOf(said);
    if (batch !== null) for (const field of fieldsWith(said, (value) => value === batch.digest)) this.#digests.add(field);
    this.#understand(said);
    for (const [name, value] of Object.entries(said))
      if (typeof value === "number") this.highestOfField.set(name, Math.max(value, this.highestOfField.get(name) ?? 0));
    if (said.kind === this.proposalName && this.leaders.at(-1) !== signer.id)
      this.leaders = [...this.leaders.slice(-1), signer.id];
    const same = getOrCreate(this.heard, said.kind, () => []);
    this.#addTo(same, said, HEARD_MAX);
  }

  #collect(value: unknown): void {
    if (value instanceof Certificate) this.#remember(value);
    else if (value instanceof Batch) {
      this.#batches.set(value.digest, value);
      for (const request of value.requests) this.#keep(request);
    } else if (typeof value === "object" && value !== null) for (const part of Object.values(value)) this.#collect(part);
  }

  #remember(certificate: Certificate): void {
    const isKnown = this.certificates.some(({ topic }) => topic === certificate.topic);
    if (!isKnown) this.#addTo(this.certificates, certificate, CERTIFICATES_MAX);
  }

  /** A full list drops a random item, so that some old items stay. */
  #addTo<T>(list: T[], item: T, max: number): void {
    list.push(item);
    if (list.length > max) list.splice(this.random.below(max), 1);
  }

  /** The liar adds its own vote to each ballot by signing a copy of the first vote. */
  #count(said: Said, { signer, payload, signature }: Signed): void {
    const { ports, config } = this;
    for (const [place, { of, same }] of Object.entries(this.rules)) {
      if (of !== said.kind) continue;
      const common = objectOf(same, (field) => said[field]);
      const own = (): Map<number, Vote> => new Map([[config.self, { payload, signature: ports.sign(payload) }]]);
      const votes = getOrCreate(this.#ballots, `${place} ${JSON.stringify(common)}`, own);
      votes.set(signer.id, { payload, signature });
      const surplus = stakeIn(config, [...votes.keys()], Number) - this.#neededFor(place);
      if (surplus >= 0 && surplus < stakeOfOne(config, signer.id)) this.#remember(certificateOf(place, common, [...votes]));
    }
  }

  #neededFor(place: string): number {
    return votesNeeded(this.rules[place] ?? {}, this.quorums);
  }

  /**
   * Rebuilds a certificate from a random choice of the matching votes.
   * This matters if each vote also carries its signer's lock: the new certificate might omit the highest lock.
   */
  recounted({ proof: { name }, common, topic }: Certificate): Certificate | null {
    const votes = this.#ballots.get(topic);
    const needed = this.#neededFor(name);
    if (votes === undefined || stakeOf(this.config, votes.keys()) < needed) return null;
    return certificateOf(
      name,
      common,
      firstWith(this.config, this.random.sample([...votes], needed), needed, ([id]) => id),
    );
  }

  #keep(request: Claimed<Request>): void {
    this.#requests.set(`${request.signerId} ${request.message.timestamp}`, request);
  }

  /**
   * Applies `changes`, and updates the digests and hashes that depend on the changed fields.
   * Certificates stay as they are.
   */
  changed(said: Said, changes: Fields): Said {
    const [before, after] = [said["batch"], changes["batch"]];
    const renamed = (value: unknown): unknown => {
      if (Array.isArray(value)) return value.map(renamed);
      if (isObject(value)) return value instanceof Certificate || value instanceof Batch ? value : changedParts(value);
      return before instanceof Batch && after instanceof Batch && value === before.digest ? after.digest : value;
    };
    const changedParts = (parts: Fields): Fields => this.#consistent(mapFields(parts, renamed));
    const digests = before === null && after instanceof Batch ? [...this.#digests].filter((field) => field in said) : [];
    const named = objectOf(digests, () => (after as Batch).digest);
    return this.#consistent({ ...changedParts(said), ...named, ...changes }) as Said;
  }

  withOtherRequests(truth: Said, changes: Fields = {}): Said {
    const batch = "batch" in truth && { batch: this.otherBatch(batchOf(truth)) };
    return this.insisting(truth, this.changed(truth, { ...changes, ...batch }));
  }

  /** From now on, `supporting` replaces the hashes of `truth` with those of `lie`. */
  insisting(truth: Said, lie: Said): Said {
    for (const [name, value] of Object.entries(truth)) {
      const instead = lie[name];
      if (!isHash(value) || !isHash(instead) || value === instead) continue;
      this.#falsified.set(value, instead);
      this.#insisted.set(instead, true);
    }
    return lie;
  }

  /** Replaces each true hash in `said` with the false hash that the liar has proposed instead. */
  supporting(said: Said): Said | null {
    // A message with a batch stays true, because it answers a replica that has asked for the true proposal.
    if ("batch" in said) return null;
    const names = fieldsWith(said, (value) => isHash(value) && this.#falsified.has(value));
    return names.length === 0 ? null : withFields(said, names, (name) => this.#falsified.get(String(said[name])));
  }

  /** Turns a vote into one for the latest proposal, whatever the protocol's rules say. */
  agreeing(said: Said): Said | null {
    const [view, seq] = [this.word("view"), this.word("seq")];
    const isAbout = (proposal: Said) => proposal[view] === said[view] && proposal[seq] === said[seq];
    const proposed = said["batch"] === undefined ? this.proposals.findLast(isAbout) : undefined;
    const names = fieldsWith(said, (value, name) => (value === null || isHash(value)) && isHash(proposed?.[name]));
    return names.length === 0 ? null : withFields(said, names, (name) => proposed?.[name]);
  }

  /** A batch with another known request, or else with the same requests reversed or repeated. */
  otherBatch(batch: Batch | null): Batch {
    const requests = batch?.requests ?? [];
    const signatures = new Set(requests.map(({ signature }) => String(signature)));
    const others = [...this.#requests.values()].filter(({ signature }) => !signatures.has(String(signature)));
    if (others.length > 0) return makeBatch([this.random.pick(others.slice(-4))], this.ports);
    return makeBatch(requests.length > 1 ? requests.toReversed() : [...requests, ...requests], this.ports);
  }

  batchIn({ common }: Certificate): Batch | null {
    const hashes = Object.values(common).filter(isHash);
    return hashes.flatMap((hash) => this.#batches.get(hash) ?? [])[0] ?? null;
  }

  /**
   * Makes a vote for this proposal in each phase: the latest vote heard in that phase, with the proposal's numbers and
   * hashes.
   */
  votesFor(proposal: Said): readonly Said[] {
    return this.#phases.slice(1).flatMap((phase) => {
      const like = this.heardOf(phase).at(-1);
      if (like === undefined) return [];
      const about = fieldsWith(like, (_, field) => typeof proposal[field] === "number" || isHash(proposal[field]));
      return [withFields(like, about, (field) => proposal[field])];
    });
  }

  /** Finds out which fields a hash covers, by trying all combinations. */
  #understand({ kind: _, ...fields }: Said): void {
    for (const [hash, value] of Object.entries(fields)) {
      const guesses = this.#guesses.get(hash) ?? 0;
      if (!isHash(value) || this.#covered.has(hash) || guesses >= GUESSES_MAX) continue;
      this.#guesses.set(hash, guesses + 1);
      const others = fieldsWith(fields, (part, name) => name !== hash && !(part instanceof Batch));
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
    return mapFields(fields, (value, hash) => {
      const covered = this.#covered.get(hash);
      return isHash(value) && covered?.every((name) => name in fields) ? this.#hash(fields, covered) : value;
    });
  }

  /** Must match `canonical` in core/src/runtime/one-file/replica/values.ts. */
  #hash(fields: Fields, covered: readonly string[]): string {
    const chosen = objectOf(covered, (name) => fields[name]);
    const text = JSON.stringify(chosen, (_, part: unknown) => {
      if (part instanceof Batch) return { [BATCH]: part.digest };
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
