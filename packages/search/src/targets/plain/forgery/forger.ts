import type { Random } from "@bft/basics/random";
import { distinct, type FieldType, getOrCreate, mapFields, without, withoutNull } from "@bft/core";
import type { Batch } from "@bft/core/pbft";
import { Inventor } from "@bft/lies";
import { countWork } from "@bft/sim";
import type { Tuning } from "../../../tuning/table.ts";
import { type Cluster, NOBODY } from "../cluster.ts";
import { areEqual, Certificate, type Envelope, type Message } from "../envelopes.ts";
import { isProof, type Setting } from "../setting.ts";
import { Certificates } from "./certificates.ts";
import { Editor } from "./editor.ts";
import { rehashed, withExpectedHash } from "./hashes.ts";

/** A lie gets at most so many of its hashes corrected, such as those of a block and of its child. */
const CORRECTIONS_MAX = 2;

/** A field of a kind of message in which a certificate can stand, with all fields of that kind. */
type CertificateField = Readonly<{ kind: string; field: string; fields: ReadonlyMap<string, FieldType> }>;

/**
 * Builds messages that no correct replica would send, from the protocol's table and from all that was said.
 * It tries until the protocol accepts one. It never signs for a correct replica.
 */
export class Forger {
  readonly certificates: Certificates;
  readonly inventor: Inventor;
  readonly #cluster: Cluster;
  readonly #setting: Setting;
  readonly #random: Random;
  readonly #tuning: Tuning["forgeries"];
  readonly #editor: Editor;

  constructor(cluster: Cluster, random: Random, { forgeries }: Tuning) {
    const { setting } = cluster.roles;
    const isFree = random.chance(forgeries.anyValue);
    const certificates = new Certificates(cluster, random, forgeries, (vote) => this.instead(vote));
    const stock = {
      mixesFields: isFree,
      heardOf: (kind: string) =>
        cluster.overheard
          .ofKind(kind)
          .slice(isFree ? 0 : -forgeries.recent)
          .map(({ message }) => message),
      certificatesNamed: (name: string) => [certificates.named(name)].filter((each) => each !== null),
      batchBesides: (truth: unknown) => random.pick(setting.batches.filter((batch) => batch !== truth)),
      digests: setting.batches.map(({ digest }) => digest),
      revision: () => cluster.log.length,
    };
    this.#cluster = cluster;
    this.#setting = setting;
    this.#random = random;
    this.#tuning = forgeries;
    this.inventor = new Inventor(setting.table, stock, random);
    this.certificates = certificates;
    this.#editor = new Editor(setting, random, forgeries, { inventor: this.inventor, certificates });
  }

  /** Something else that the signer of `truth` could say in its place. */
  instead(truth: Envelope): Envelope | null {
    const { replay, changeReplay } = this.#tuning;
    return this.#accepted(truth.from, truth.view, () => {
      const model = this.#random.chance(replay) ? this.#replayFor(truth) : truth.message;
      const lie =
        model !== null && (model === truth.message || this.#random.chance(changeReplay)) ? this.#editor.changed(model) : model;
      return areEqual(lie, truth.message) ? null : lie;
    });
  }

  /**
   * Begins with what the liar wants to claim in this view, and looks for proofs with which the protocol accepts that.
   * @param isWanted whether a message still makes the claim. If the model doesn't, it is changed first.
   */
  justified(liar: number, model: Message, view: number, isWanted: (lie: Message) => boolean): Envelope | null {
    const random = this.#random;
    const { log } = this.#cluster;
    let claim = isWanted(model) ? model : this.#editor.aboutAnotherBatch(model);
    for (let attempt = 0; !isWanted(claim); attempt++) {
      if (attempt === this.#tuning.attempts) return null;
      claim = this.#editor.changed(model);
    }
    const moved = this.#moved(claim, view);
    const seen = new Map<string, readonly unknown[]>();
    const valuesOf = (field: string) => distinct(log.map(({ envelope }): unknown => envelope.message[field])).filter(Boolean);
    const others = (field: string) => random.pick(getOrCreate(seen, field, () => valuesOf(field)));
    return this.#accepted(liar, view, () => {
      const lie = this.#editor.withOtherProofs(moved, others);
      return isWanted(lie) ? lie : null;
    });
  }

  /** The same message without what it may leave out: a vote for nil, or a report of no lock. */
  bare({ from, message, view }: Envelope): Envelope | null {
    return this.withRightHashes(
      from,
      this.#without(message, () => true),
      view,
    );
  }

  /** The same message about this batch. If its proofs don't allow that, it has none. */
  about({ from, message, view }: Envelope, batch: Batch): Envelope | null {
    const isNil = message["digest"] === null && !("batch" in message);
    const claim = isNil ? { ...message, digest: batch.digest } : this.#editor.aboutAnotherBatch(message, batch);
    if (claim === message) return null;
    const unproven = () => ({ ...this.#without(claim, isProof), ...("batch" in claim && { batch }) });
    return this.withRightHashes(from, claim, view) ?? this.withRightHashes(from, unproven(), view);
  }

  /** Empties the fields of these types, where the table allows that. */
  #without(message: Message, isUnwanted: (type: FieldType) => boolean): Message {
    const fields = this.#setting.table.get(message.kind)?.fields;
    return mapFields(message, (value, field) => {
      const type = fields?.get(field);
      if (type === undefined || !isUnwanted(type)) return value;
      if (type.is === "list") return [];
      return type.is === "nullable" ? null : value;
    }) as Message;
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
    const all = [lie, ...copies.filter((copy) => this.#cluster.isAccepted(copy))];
    return all.flatMap((each) => this.#setting.withSignedPart(each));
  }

  proofOrUnasked(liar: number, view: number): Envelope | null {
    return (this.#random.chance(this.#tuning.proof) ? this.#proof(liar, view) : null) ?? this.#unasked(liar, view);
  }

  /** A false proof of a decision, made from a true one. */
  #proof(liar: number, view: number): Envelope | null {
    const proofs = this.#cluster.log.filter(({ to, envelope }) => to === NOBODY && !this.#setting.isRelay(envelope.message.kind));
    if (proofs.length === 0) return null;
    return this.#accepted(liar, view, () => {
      const truth = this.#random.pick(proofs).envelope.message;
      const lie = this.#random.chance(this.#tuning.onlyMove) ? this.#renumbered(truth) : this.#editor.changed(truth);
      return areEqual(lie, truth) ? null : lie;
    });
  }

  /** A message of any kind that no rule has asked for. */
  #unasked(liar: number, view: number): Envelope | null {
    const kind = this.#random.pick(this.#setting.forgeable);
    return this.#accepted(liar, view, () => {
      const about = view + this.#random.pick(this.#tuning.viewsAhead);
      const earlier = this.#earlier(kind, about);
      if (earlier !== null) return this.#random.chance(this.#tuning.onlyMove) ? earlier : this.#editor.changed(earlier);
      const invented = this.inventor.message(kind);
      const keepsPlace = invented !== null && this.#random.chance(this.#tuning.keepPlace);
      return keepsPlace ? this.#moved(this.#renumbered(invented), about) : invented;
    });
  }

  /** A message around a certificate that the liars can form. It takes the fields that both have. */
  aroundCertificate(liar: number, view: number): Envelope | null {
    const place = this.#random.pick(this.#places());
    const certificate = place && this.certificates.lately(place.field, view);
    return certificate ? this.#filled(place, certificate, liar, view) : null;
  }

  /** Any message around this certificate that the protocol accepts. */
  around(certificate: Certificate, liar: number, view: number): Envelope | null {
    const places = this.#places().filter(({ field }) => field === Certificate.tallyOf(certificate).name);
    for (const place of this.#random.sample(places, places.length)) {
      const lie = this.#filled(place, certificate, liar, view);
      if (lie !== null) return lie;
    }
    return null;
  }

  #places(): readonly CertificateField[] {
    return [...this.#setting.table].flatMap(([kind, { fields }]) =>
      [...fields].flatMap(([field, type]) => (withoutNull(type).is === "certificate" ? { kind, field, fields } : [])),
    );
  }

  #filled(place: CertificateField, certificate: Certificate, liar: number, view: number): Envelope | null {
    const random = this.#random;
    const { viewField, batches } = this.#setting;
    return this.#accepted(liar, view, () => {
      const model = this.#cluster.overheard.ofKind(place.kind).at(-1)?.message ?? this.inventor.message(place.kind);
      if (model === null) return null;
      const lie = mapFields(model, (value, field) => {
        const type = place.fields.get(field);
        if (field === place.field) return certificate;
        if (field === viewField) return random.pick([view, view + 1, Number(certificate[field] ?? view) + 1]);
        if (field === "batch") return batches.find(({ digest }) => digest === certificate["digest"]) ?? value;
        if (field in certificate && field !== "votes") return certificate[field];
        return type?.is === "nullable" && isProof(type) ? null : value;
      });
      return rehashed(this.#setting, lie as Message);
    });
  }

  /** Null unless the protocol accepts the message, as it is or with other hashes. */
  withRightHashes(liar: number, message: Message, view: number): Envelope | null {
    return this.#withRightHashes(this.#setting.envelope(liar, message, view), CORRECTIONS_MAX);
  }

  #accepted(liar: number, view: number, draw: () => Message | null): Envelope | null {
    for (let attempt = 0; attempt < this.#tuning.attempts; attempt++) {
      countWork("forged message");
      const message = draw();
      if (message === null) continue;
      this.#cluster.used.add("reused-values");
      const lie = this.#withRightHashes(this.#setting.envelope(liar, message, view), CORRECTIONS_MAX);
      if (lie !== null) return lie;
    }
    return null;
  }

  /** Null unless the protocol accepts the lie, as it is or with other hashes. */
  #withRightHashes(lie: Envelope, corrections: number): Envelope | null {
    const setting = this.#setting;
    setting.latestHash = null;
    if (this.#cluster.isAccepted(lie)) return lie;
    if (corrections === 0 || setting.latestHash === null) return null;
    const corrected = withExpectedHash(setting, lie.message, setting.latestHash);
    if (corrected.length === 0) return null;
    return this.#withRightHashes(setting.envelope(lie.from, this.#random.pick(corrected), lie.view), corrections - 1);
  }

  /** What somebody has said before, as if it were about this view. */
  #earlier(kind: string, view: number): Message | null {
    const message = this.#random.pick(this.#cluster.overheard.ofKind(kind))?.message ?? this.#borrowed(kind);
    if (message === undefined) return null;
    return this.#moved(this.#random.chance(this.#tuning.renumber) ? this.#renumbered(message) : message, view);
  }

  /** An earlier message, or a rival of it, in place of `truth`. Other certificates can justify it in this view. */
  #replayFor({ from, message: truth, view }: Envelope): Message | null {
    const earlier = this.#earlier(truth.kind, view);
    if (earlier === null) return null;
    const claim = this.#random.pick([true, false]) ? earlier : this.#editor.aboutAnotherBatch(earlier);
    const isAccepted = (lie: Message) => this.#cluster.isAccepted(this.#setting.envelope(from, lie, view));
    const needsExcuse = !isAccepted(claim);
    const lie: Record<string, unknown> = { ...claim };
    for (const [field, declared] of this.#setting.table.get(truth.kind)?.fields ?? []) {
      const type = withoutNull(declared);
      if (type.is !== "certificate") continue;
      const excuse = needsExcuse ? this.certificates.leastInformed(type.name, view) : null;
      const excused = excuse && rehashed(this.#setting, { ...claim, [field]: excuse });
      if (excused !== null && isAccepted(excused)) return excused;
      if (this.#random.pick([true, false])) lie[field] = this.certificates.named(type.name) ?? truth[field];
    }
    return rehashed(this.#setting, lie as Message);
  }

  /** For a kind that nobody has sent yet: the latest message that has all its fields, such as a block for its copy. */
  #borrowed(kind: string): Message | undefined {
    const fields = [...(this.#setting.table.get(kind)?.fields.keys() ?? [])];
    const latest = [...this.#setting.table.keys()].flatMap((each) => this.#cluster.overheard.ofKind(each).at(-1)?.message ?? []);
    const model = this.#random.pick(latest.filter((message) => fields.every((field) => field in message)));
    return model && { ...Object.fromEntries(fields.map((field) => [field, model[field]])), kind };
  }

  #moved(message: Message, view: number): Message {
    const { viewField } = this.#setting;
    return viewField in message ? rehashed(this.#setting, { ...message, [viewField]: view }) : message;
  }

  /** The same message about the next number of some correct replica. */
  #renumbered(message: Message): Message {
    const { seqField } = this.#setting;
    const { executed } = this.#cluster.node(this.#random.pick(this.#cluster.roles.correct));
    return seqField in message ? rehashed(this.#setting, { ...message, [seqField]: executed + 1 }) : message;
  }
}
