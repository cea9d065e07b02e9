import type { Random } from "@bft/basics/random";
import { getOrCreate, withoutNull } from "@bft/core";
import { countWork } from "@bft/sim";
import type { FieldCounts } from "../../../driver/field-counts.ts";
import type { Tuning } from "../../../tuning/table.ts";
import type { Cluster } from "../cluster.ts";
import { Certificate, type Envelope, type Fields, type Message, textOf } from "../envelopes.ts";
import { Forger } from "../forgery/forger.ts";
import { withExpectedHash } from "../forgery/hashes.ts";
import { type DeclaredField, valuesAt } from "./paths.ts";
import { refitted, resigned } from "./refit.ts";

/** Makes lies in which one chosen field is false, from the true messages that a liar may send at one moment. */
export class Falsifier {
  readonly forger: Forger;
  readonly #cluster: Cluster;
  readonly #random: Random;
  readonly #tuning: Tuning;
  readonly #counts: FieldCounts;
  readonly #models = new Map<string, readonly Envelope[]>();

  constructor(cluster: Cluster, random: Random, tuning: Tuning, counts: FieldCounts) {
    this.forger = new Forger(cluster, random, tuning);
    this.#cluster = cluster;
    this.#random = random;
    this.#tuning = tuning;
    this.#counts = counts;
  }

  /** Null if no message has the field yet, if the liars know no other value, or if the protocol refuses the lie. */
  lieAbout(target: DeclaredField): Envelope | null {
    const random = this.#random;
    const models = this.modelsOf(target.kind).filter(({ message }) => valuesAt(message, target.path).length > 0);
    const truth = random.chance(this.#tuning.falseFields.latest) ? models.at(-1) : random.pick(models);
    if (truth === undefined) return null;
    countWork("forged message");
    const refits = random.chance(this.#tuning.falseFields.refit);
    const message = this.#changed(truth.message, target.path, target, refits) as Message | undefined;
    const { setting } = this.#cluster.roles;
    if (message === undefined || !setting.isAsDeclared(message)) return null;
    const lie = setting.envelope(truth.from, message, truth.view);
    this.#counts.note("changed", target);
    setting.latestHash = null;
    if (this.#cluster.isAccepted(lie)) return lie;
    const corrected = refits ? this.#withExpectedHash(lie, truth) : null;
    // A correct replica has refused the lie. An accepted one counts once it is delivered.
    if (corrected === null) this.#counts.note("received", target);
    return corrected;
  }

  /** The latest messages of this kind, from each liar that the protocol allows to send them. */
  modelsOf(kind: string): readonly Envelope[] {
    const cluster = this.#cluster;
    const { setting, liars } = cluster.roles;
    return getOrCreate(this.#models, kind, () => {
      const recent = cluster.overheard.ofKind(kind).slice(-this.#tuning.forgeries.recent);
      const different = [...new Map(recent.map((each) => [each.gist, each])).values()];
      const copies = different.flatMap(({ message, view }) => liars.map((liar) => setting.envelope(liar, message, view)));
      return copies.filter((copy) => cluster.isAccepted(copy) && cluster.overheard.allows(copy));
    });
  }

  /** For hashes that refit.ts doesn't recognize, such as that of a list. */
  #withExpectedHash({ from, message, view }: Envelope, truth: Envelope): Envelope | null {
    const { roles } = this.#cluster;
    const { setting } = roles;
    if (setting.latestHash === null) return null;
    const corrected = this.#random.pick(withExpectedHash(setting, message, setting.latestHash));
    if (corrected === undefined) return null;
    const lie = setting.envelope(from, resigned(roles, message, corrected) as Message, view);
    return lie.gist !== truth.gist && this.#cluster.isAccepted(lie) ? lie : null;
  }

  /** Undefined if the liars know no other value. */
  #changed(truth: unknown, path: readonly string[], target: DeclaredField, refits: boolean): unknown {
    const [name, ...rest] = path;
    if (name === undefined) return this.#otherValue(truth, target);
    if (Array.isArray(truth)) {
      const place = this.#random.pick([...truth.keys()].filter((index) => valuesAt(truth[index], path).length > 0));
      const item = this.#changed(truth[place], path, target, refits);
      return item === undefined ? undefined : truth.with(place, item);
    }
    const record = truth as Fields;
    const value = this.#changed(record[name], rest, target, refits);
    if (value === undefined) return undefined;
    return refits ? refitted(this.#cluster.roles, record, { [name]: value }) : { ...record, [name]: value };
  }

  #otherValue(truth: unknown, { type, path }: DeclaredField): unknown {
    const { inventor, certificates } = this.forger;
    for (let attempt = 0; attempt < this.#tuning.falseFields.values; attempt++) {
      const value = inventor.value(type, path.at(-1) as string, truth);
      if (value !== undefined && textOf(value) !== textOf(truth)) return value;
    }
    if (truth instanceof Certificate) {
      const other = certificates.insteadOf(truth);
      const claimsIn = ({ votes }: Certificate) => textOf(votes.map(({ gist }) => gist).sort());
      return other !== null && claimsIn(other) !== claimsIn(truth) ? other : undefined;
    }
    const bare = withoutNull(type);
    // The inventor only repeats the strings that it has seen.
    return bare.is === "simple" && bare.name === "text" ? `not ${truth}` : undefined;
  }
}
