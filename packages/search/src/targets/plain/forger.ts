import { areAlike, firstWith, isObject, mapFields, stakeIn, type Tally, without, withoutNull } from "@bft/core";
import { Batch } from "@bft/core/pbft";
import { Inventor, type Random } from "@bft/lies";
import type { Tuning } from "../../tuning/table.js";
import { ballotOf } from "./ballots.js";
import { type Cluster, isPublic, NOBODY } from "./cluster.js";
import {
  areEqual,
  Certificate,
  type Envelope,
  type Fields,
  isPlain,
  type Message,
  partsIn,
  textOf,
  votesIn,
} from "./envelopes.js";
import type { Setting } from "./setting.js";

/**
 * Builds messages that no correct replica would send, from the protocol's table and from all that was said.
 * It tries until the protocol accepts one. It never signs for a correct replica.
 */
export class Forger {
  readonly #cluster: Cluster;
  readonly #setting: Setting;
  readonly #random: Random;
  readonly #tuning: Tuning["forgeries"];
  readonly #inventor: Inventor;
  readonly #known = new Map<string, Envelope[]>();
  #read = 0;
  #isInsideVote = false;

  constructor(cluster: Cluster, random: Random, { forgeries }: Tuning) {
    const { setting } = cluster.roles;
    const isFree = random.chance(forgeries.anyValue);
    const stock = {
      mixesFields: isFree,
      heardOf: (kind: string) => this.#envelopesOf(kind, isFree ? undefined : forgeries.recent).map(({ message }) => message),
      certificatesNamed: (name: string) => this.certificatesNamed(name),
      batchBesides: (truth: unknown) => random.pick(setting.batches.filter((batch) => batch !== truth)),
      digests: setting.batches.map(({ digest }) => digest),
      revision: () => cluster.log.length,
    };
    this.#cluster = cluster;
    this.#setting = setting;
    this.#random = random;
    this.#tuning = forgeries;
    this.#inventor = new Inventor(setting.table, stock, random);
  }

  #envelopesOf(kind: string, most = Number.POSITIVE_INFINITY): readonly Envelope[] {
    const { log } = this.#cluster;
    for (const post of log.slice(this.#read)) {
      if (!isPublic(post) && this.#cluster.isCorrect(post.author)) continue;
      const envelopes = this.#known.get(post.envelope.message.kind);
      if (envelopes === undefined) this.#known.set(post.envelope.message.kind, [post.envelope]);
      else envelopes.push(post.envelope);
    }
    this.#read = log.length;
    return (this.#known.get(kind) ?? []).slice(-most);
  }

  /** Something else that the signer of `truth` could say in its place. */
  instead(truth: Envelope): Envelope | null {
    const { replay, changeReplay } = this.#tuning;
    return this.#accepted(truth.from, truth.view, () => {
      const model = this.#random.chance(replay) ? this.#replayFor(truth) : truth.message;
      const lie = model !== null && (model === truth.message || this.#random.chance(changeReplay)) ? this.#changed(model) : model;
      return areEqual(lie, truth.message) ? null : lie;
    });
  }

  /** The same message about another view. */
  inView({ from, message }: Envelope, view: number): Envelope | null {
    const moved = this.#setting.envelope(from, this.#moved(message, view), view);
    return this.#cluster.isAccepted(moved) ? moved : null;
  }

  /** The same message from each liar that may send it. Together, they might pass a threshold that is too low. */
  fromAll(lie: Envelope): readonly Envelope[] {
    const copies = without(this.#cluster.roles.liars, lie.from).map((liar) =>
      this.#setting.envelope(liar, lie.message, lie.view),
    );
    return [lie, ...copies.filter((copy) => this.#cluster.isAccepted(copy))];
  }

  /** A vote for no batch instead of this vote, if the protocol has such votes. */
  abstention({ from, message, view }: Envelope): Envelope | null {
    const vote = this.#setting.envelope(from, { ...message, digest: null }, view);
    return "digest" in message && ballotOf(this.#setting, vote) === null && this.#cluster.isAccepted(vote) ? vote : null;
  }

  proofOrUnasked(liar: number, view: number): Envelope | null {
    return (this.#random.chance(this.#tuning.proof) ? this.#proof(liar, view) : null) ?? this.unasked(liar, view);
  }

  /** A false proof of a decision, made from a true one. */
  #proof(liar: number, view: number): Envelope | null {
    const proofs = this.#cluster.log.filter(({ to }) => to === NOBODY);
    if (proofs.length === 0) return null;
    return this.#accepted(liar, view, () => {
      const truth = this.#random.pick(proofs).envelope.message;
      const lie = this.#random.chance(this.#tuning.onlyMove) ? this.#renumbered(truth) : this.#changed(truth);
      return areEqual(lie, truth) ? null : lie;
    });
  }

  /** A message of any kind that no rule has asked for. */
  unasked(liar: number, view: number): Envelope | null {
    const kind = this.#random.pick([...this.#setting.table.keys()]);
    return this.#accepted(liar, view, () => {
      const about = view + this.#random.pick(this.#tuning.viewsAhead);
      const earlier = this.#earlier(kind, about);
      if (earlier !== null) return this.#random.chance(this.#tuning.onlyMove) ? earlier : this.#changed(earlier);
      const invented = this.#inventor.message(kind);
      const keepsPlace = invented !== null && this.#random.chance(this.#tuning.keepPlace);
      return keepsPlace ? this.#moved(this.#renumbered(invented), about) : invented;
    });
  }

  #accepted(liar: number, view: number, draw: () => Message | null): Envelope | null {
    for (let attempt = 0; attempt < this.#tuning.attempts; attempt++) {
      const message = draw();
      const envelope = message && this.#setting.envelope(liar, message, view);
      if (envelope === null) continue;
      this.#cluster.used.add("reused-values");
      if (this.#cluster.isAccepted(envelope)) return envelope;
    }
    return null;
  }

  /** What somebody has said before, as if it were about this view. */
  #earlier(kind: string, view: number): Message | null {
    const message = this.#random.pick(this.#envelopesOf(kind))?.message ?? this.#borrowed(kind);
    if (message === undefined) return null;
    return this.#moved(this.#random.chance(this.#tuning.renumber) ? this.#renumbered(message) : message, view);
  }

  /** An earlier message, or a rival of it, in place of `truth`. Other certificates can justify it in this view. */
  #replayFor({ from, message: truth, view }: Envelope): Message | null {
    const earlier = this.#earlier(truth.kind, view);
    if (earlier === null) return null;
    const claim = this.#random.pick([true, false]) ? earlier : this.#aboutAnotherBatch(earlier);
    const isAccepted = (lie: Message) => this.#cluster.isAccepted(this.#setting.envelope(from, lie, view));
    const needsExcuse = !isAccepted(claim);
    const lie: Record<string, unknown> = { ...claim };
    for (const [field, declared] of this.#setting.table.get(truth.kind)?.fields ?? []) {
      const type = withoutNull(declared);
      if (type.is !== "certificate") continue;
      const excuse = needsExcuse ? this.#leastInformed(type.name, view) : null;
      const excused = excuse && this.#rehashed({ ...claim, [field]: excuse });
      if (excused !== null && isAccepted(excused)) return excused;
      if (this.#random.pick([true, false])) lie[field] = this.#random.pick(this.certificatesNamed(type.name)) ?? truth[field];
    }
    return this.#rehashed(lie as Message);
  }

  /** A certificate of the change to this view, from the votes that know the least. It justifies the oldest claims. */
  #leastInformed(name: string, view: number): Certificate | null {
    const tally = this.#setting.tallies.find((each) => each.name === name);
    if (tally === undefined) return null;
    const recent = this.#envelopesOf(tally.of).filter((vote) => vote.view === view || vote.view === view - 1);
    const model = this.#random.pick(recent);
    const alike = recent.filter((vote) => areAlike(tally.same, vote.message, model.message));
    return this.#formed(tally, alike, true);
  }

  /** For a kind that nobody has sent yet: the latest message that has all its fields, such as a block for its copy. */
  #borrowed(kind: string): Message | undefined {
    const fields = [...(this.#setting.table.get(kind)?.fields.keys() ?? [])];
    const latest = [...this.#known.values()].map((envelopes) => (envelopes.at(-1) as Envelope).message);
    const model = this.#random.pick(latest.filter((message) => fields.every((field) => field in message)));
    return model && { ...Object.fromEntries(fields.map((field) => [field, model[field]])), kind };
  }

  #moved(message: Message, view: number): Message {
    const { viewField } = this.#setting;
    return viewField in message ? this.#rehashed({ ...message, [viewField]: view }) : message;
  }

  /** The same message about the next number of some correct replica. */
  #renumbered(message: Message): Message {
    const { seqField } = this.#setting;
    const { executed } = this.#cluster.node(this.#random.pick(this.#cluster.roles.correct));
    return seqField in message ? this.#rehashed({ ...message, [seqField]: executed + 1 }) : message;
  }

  #changed(truth: Message): Message {
    const random = this.#random;
    const { table, viewField, seqField } = this.#setting;
    if (random.chance(this.#tuning.otherBatch)) return this.#aboutAnotherBatch(truth);
    const fields = [...(table.get(truth.kind)?.fields ?? [])];
    const claims = fields.filter(([field]) => field !== viewField && field !== seqField);
    let lie = truth;
    for (const [field, type] of random.sample(
      claims.length > 0 && random.chance(this.#tuning.keepPlace) ? claims : fields,
      random.pick(this.#tuning.fields),
    )) {
      const value = this.#inventor.value(type, field, lie[field]);
      if (value !== undefined) lie = { ...lie, ...this.#following(lie, field, value), [field]: value };
    }
    return this.#rehashed(lie);
  }

  /** Wherever the message names one batch outside of its certificates, it names another one. */
  #aboutAnotherBatch(truth: Message): Message {
    const { batches } = this.#setting;
    const text = textOf(truth);
    const before = this.#random.pick(batches.filter(({ digest }) => text.includes(digest)));
    if (before === undefined) return truth;
    const after = this.#random.pick(without(batches, before));
    const swapped = (value: unknown): unknown => {
      if (value === before || value === before.digest) return value === before ? after : after.digest;
      if (Array.isArray(value)) return value.map(swapped);
      if (!isPlain(value)) return value;
      const fields = Object.entries(value).map(([field, part]) => [field, swapped(part)] as const);
      return fields.every(([field, part]) => part === value[field]) ? value : this.#rehashed(Object.fromEntries(fields));
    };
    return swapped(truth) as Message;
  }

  /**
   * Often, the fields that agreed with the old value change along with it. Not always, because the protocol might fail
   * to compare them.
   */
  #following(message: Message, field: string, value: unknown): Fields {
    const random = this.#random;
    const { batches, seqField } = this.#setting;
    const following: Record<string, unknown> = {};
    const { alone, followNull } = this.#tuning;
    if (random.chance(alone)) return following;
    const before: unknown = message[field];
    const digestOf = (part: unknown) => (isObject(part) ? (part as Fields)["digest"] : part) ?? null;
    const subject = digestOf(message["batch"] ?? message["digest"]);
    const hasAgreed = before === null ? random.chance(followNull) : digestOf(before) === subject;
    const isAboutBatch = field === "digest" || value instanceof Batch || value instanceof Certificate || value === null;
    if (isAboutBatch && hasAgreed && (value !== null || random.chance(followNull))) {
      if ("digest" in message) following["digest"] = digestOf(value);
      if ("batch" in message) following["batch"] = batches.find(({ digest }) => digest === digestOf(value)) ?? null;
    }
    // In a chain, a block's number follows from that of its parent's certificate.
    const seqOf = (part: unknown) => Number((part instanceof Certificate && part[seqField]) || 0);
    const isNext = message[seqField] === seqOf(before) + 1 && (before !== null || random.chance(followNull));
    if (isNext && (value instanceof Certificate || before instanceof Certificate)) following[seqField] = seqOf(value) + 1;
    return before instanceof Certificate ? { ...following, ...this.#namesOfParent(message, before, value) } : following;
  }

  /** A block can also name its parent by a hash, and repeat its view. This gives those fields for another parent. */
  #namesOfParent(message: Message, before: Certificate, after: unknown): Fields {
    const { hashed, viewField, seqField } = this.#setting;
    const parent = after instanceof Certificate ? after : null;
    const names: Record<string, unknown> = {};
    for (const [field, value] of Object.entries(message)) {
      if (field === viewField || field === seqField) continue;
      if (value === before[viewField]) names[field] = parent?.[viewField] ?? 0;
      const header = typeof value === "string" ? hashed.get(value) : undefined;
      if (isObject(header) && areAlike(Object.keys(header), header, before))
        names[field] = parent && this.#setting.hash(mapFields(header, (_, name) => parent[name]));
    }
    return names;
  }

  /** If a field is a hash of other fields, such as the id of a block, this computes it again. */
  #rehashed<T extends Fields>(message: T): T {
    let lie = message;
    for (const [field, value] of Object.entries(message)) {
      const hashed = typeof value === "string" ? this.#setting.hashed.get(value) : undefined;
      if (!isObject(hashed) || !Object.keys(hashed).every((name) => name in message)) continue;
      // A parent's header has the same fields as its child, among them this one. No message has its own hash.
      if (field in hashed) continue;
      const parts = Object.fromEntries(Object.keys(hashed).map((name) => [name, message[name]]));
      lie = { ...lie, [field]: this.#setting.hash(parts) };
    }
    return lie;
  }

  /** One certificate, if the liars can form one or have seen one. */
  certificatesNamed(name: string): readonly Certificate[] {
    const tally = this.#setting.tallies.find((each) => each.name === name);
    if (tally === undefined) return [];
    const votes = this.#envelopesOf(tally.of);
    for (const { message } of this.#random.sample(votes, this.#tuning.attempts)) {
      const alike = votes.filter((vote) => areAlike(tally.same, vote.message, message));
      const certificate = this.#formed(tally, alike, this.#random.pick([true, false]));
      if (certificate !== null) return [certificate];
    }
    const parts = [...this.#known.values()].flat().flatMap(({ message }) => partsIn(message));
    return parts.filter((part): part is Certificate => part instanceof Certificate && Certificate.tallyOf(part) === tally);
  }

  /** @param hides whether to choose the votes that show the oldest certificates. A replica can have voted twice. */
  #formed(tally: Tally, alike: readonly Envelope[], hides: boolean): Certificate | null {
    const random = this.#random;
    const { liars } = this.#cluster.roles;
    const latestIn = (vote: Envelope) => (hides ? Math.max(-1, ...votesIn(vote).map(({ view }) => view)) : 0);
    const ranked = (votes: readonly Envelope[]) => random.sample(votes, votes.length).sort((a, b) => latestIn(a) - latestIn(b));
    const choices = ranked(alike);
    const correct = new Map(
      choices
        .toReversed()
        .filter(({ from }) => !liars.includes(from))
        .map((vote) => [vote.from, vote]),
    );
    const [model] = choices;
    if (model === undefined || stakeIn(tally, [...correct.keys(), ...liars], Number) < tally.needed) return null;
    const lies = liars.map((liar) => this.#voteLike(tally, this.#setting.envelope(liar, model.message, model.view)));
    const votes = [...correct.values(), ...lies].filter((vote) => this.#cluster.isAccepted(vote));
    const voterOf = ({ from }: Envelope) => from;
    if (stakeIn(tally, votes, voterOf) < tally.needed) return null;
    return new Certificate(tally, model.message, firstWith(tally, ranked(votes), tally.needed, voterOf));
  }

  /** In the fields in which votes can differ, the liar's own vote can claim anything. */
  #voteLike({ same }: Tally, model: Envelope): Envelope {
    const hasClaims = Object.keys(model.message).length > same.length + 1;
    if (!hasClaims || this.#isInsideVote || !this.#random.chance(this.#tuning.insideVote)) return model;
    this.#isInsideVote = true;
    const lie = this.instead(model);
    this.#isInsideVote = false;
    return lie !== null && areAlike(same, lie.message, model.message) ? lie : model;
  }
}
