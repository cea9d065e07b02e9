import { firstWith, mapFields, stakeIn } from "@bft/core";
import { Batch } from "@bft/core/pbft";
import type { Cluster } from "../cluster.ts";
import { Certificate, type Envelope, type Fields, isPlain, type Message } from "../envelopes.ts";
import { rehashed } from "../forgery/hashes.ts";

/** The names that protocols give to views, in fields such as `lockedRound`. */
const VIEW_LIKE = /view|round|slot|term|ballot|period|iteration/i;

const voterOf = ({ from }: Envelope) => from;

/**
 * Moves a lie to a later view. Its certificates, hashes and batches become those that the correct replicas have made in
 * their place. What was already old when the lie was told stays as it is.
 */
export class LaterLie {
  readonly #cluster: Cluster;
  readonly #shift: number;
  /** Views before this one are old. */
  readonly #oldest: number;
  /** The digests and hashes that change, and how much higher the numbers of a chain are. */
  readonly #renamed = new Map<unknown, unknown>();
  #growth = 0;

  /** @param toldIn the view in which the lie was told */
  constructor(cluster: Cluster, toldIn: number, shift: number) {
    this.#cluster = cluster;
    this.#shift = shift;
    this.#oldest = toldIn - cluster.roles.setting.plan.replicas;
  }

  of(message: Message): Message {
    // Certificates come first, because the fields around them follow.
    return this.#withNames(this.#withCertificates(message)) as Message;
  }

  #withCertificates(value: unknown): unknown {
    if (value instanceof Certificate) return this.#certificate(value);
    if (Array.isArray(value)) return value.map((item) => this.#withCertificates(item));
    return isPlain(value) ? mapFields(value, (part) => this.#withCertificates(part)) : value;
  }

  #certificate(old: Certificate): Certificate {
    const { overheard, roles } = this.#cluster;
    const tally = Certificate.tallyOf(old);
    const { view: before } = old.votes[0] as Envelope;
    const view = before < this.#oldest ? before : before + this.#shift;
    const isNil = ({ digest }: Fields) => digest === null;
    const groups = overheard.groupsOf(tally).filter(([vote]) => vote?.view === view && isNil(vote.message) === isNil(old));
    const isSameBatch = ([vote]: readonly Envelope[]) => Number(vote?.message["digest"] === old["digest"]);
    for (const group of groups.sort((a, b) => isSameBatch(b) - isSameBatch(a))) {
      const correct = group.filter(
        ({ from }, i) => !roles.liars.includes(from) && group.findIndex((each) => each.from === from) === i,
      );
      const model = (correct[0] ?? (group[0] as Envelope)).message;
      const own = roles.liars.map((liar) => this.#ownVote(liar, old, model, view));
      const placeOf = ({ from }: Envelope) => old.votes.findIndex((vote) => vote.from === from) + 1 || old.votes.length + 1;
      const votes = [...correct, ...own.filter((vote) => this.#cluster.isAccepted(vote))].sort((a, b) => placeOf(a) - placeOf(b));
      if (stakeIn(tally, votes, voterOf) < tally.needed) continue;
      this.#follow(old, model);
      return new Certificate(tally, model, firstWith(tally, votes, tally.needed, voterOf));
    }
    return old;
  }

  /** Where votes can differ, the liar makes its earlier claims again. */
  #ownVote(liar: number, old: Certificate, model: Message, view: number): Envelope {
    const { same } = Certificate.tallyOf(old);
    const earlier = old.votes.find(({ from }) => from === liar)?.message;
    const common = Object.fromEntries(same.map((field) => [field, model[field]]));
    return this.#cluster.roles.setting.envelope(liar, earlier === undefined ? model : { ...this.of(earlier), ...common }, view);
  }

  #follow(before: Fields, after: Fields): void {
    const { seqField } = this.#cluster.roles.setting;
    for (const field in before) if (typeof before[field] === "string") this.#renamed.set(before[field], after[field]);
    if (typeof before[seqField] === "number") this.#growth = Math.max(this.#growth, Number(after[seqField]) - before[seqField]);
  }

  #withNames(value: unknown): unknown {
    if (Array.isArray(value)) return value.map((item) => this.#withNames(item));
    if (value instanceof Batch) {
      const digest = this.#nameAfter(value.digest);
      return this.#cluster.roles.setting.batches.find((batch) => batch.digest === digest) ?? value;
    }
    if (typeof value === "string") return this.#nameAfter(value);
    if (!isPlain(value)) return value;
    const { setting } = this.#cluster.roles;
    const named = mapFields(value, (part) => this.#withNames(part));
    const moved = mapFields(named, (part, field) => {
      if (typeof part !== "number") return part;
      if (field === setting.seqField) return part + this.#growth;
      return (field === setting.viewField || VIEW_LIKE.test(field)) && part >= Math.max(0, this.#oldest)
        ? part + this.#shift
        : part;
    });
    return rehashed(setting, moved);
  }

  /** A name that a correct replica has used lately becomes the one in the same message of the later view. */
  #nameAfter(name: string): unknown {
    if (this.#renamed.has(name) || name.length < 32) return this.#renamed.get(name) ?? name;
    const { log, roles } = this.#cluster;
    const toldIn = this.#oldest + roles.setting.plan.replicas;
    const said = log.flatMap(({ envelope, author }) =>
      envelope.view >= this.#oldest && roles.correct.includes(author) ? envelope : [],
    );
    const source = said.findLast(({ view, message }) => view <= toldIn && Object.values(message).includes(name));
    const field = source && Object.keys(source.message).find((each) => source.message[each] === name);
    if (source === undefined || field === undefined) return name;
    const later = said.filter(
      ({ view, message }) => view === source.view + this.#shift && message.kind === source.message.kind && message[field],
    );
    const heir =
      later.find(({ message }) => message[field] === name) ?? later.find(({ from }) => from === source.from) ?? later[0];
    if (heir !== undefined) this.#follow(source.message, heir.message);
    return heir?.message[field] ?? name;
  }
}
