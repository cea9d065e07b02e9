import type { Random } from "@bft/basics/random";
import { areAlike, type FieldType, isObject, mapFields, without, withoutNull } from "@bft/core";
import { Batch } from "@bft/core/pbft";
import type { Inventor } from "@bft/lies";
import type { Tuning } from "../../../tuning/table.ts";
import { Certificate, type Fields, isPlain, type Message, textOf } from "../envelopes.ts";
import { isProof, type Setting } from "../setting.ts";
import type { Certificates } from "./certificates.ts";
import { rehashed } from "./hashes.ts";

/** Where an editor gets new values. */
export type Sources = Readonly<{ inventor: Inventor; certificates: Certificates }>;

/** Changes a message at any depth, and then makes the fields around the change fit it. */
export class Editor {
  readonly #setting: Setting;
  readonly #random: Random;
  readonly #tuning: Tuning["forgeries"];
  readonly #sources: Sources;

  constructor(setting: Setting, random: Random, tuning: Tuning["forgeries"], sources: Sources) {
    this.#setting = setting;
    this.#random = random;
    this.#tuning = tuning;
    this.#sources = sources;
  }

  changed(truth: Message): Message {
    return this.#changedRecord(truth, this.#setting.table.get(truth.kind)?.fields ?? new Map());
  }

  /** The same claim, with other certificates or records beside it: those of `others`, or new ones. */
  withOtherProofs(claim: Message, others: (field: string) => unknown): Message {
    const random = this.#random;
    const fields = [...(this.#setting.table.get(claim.kind)?.fields ?? [])];
    const proofs = fields.filter(([, type]) => isProof(type));
    let lie = claim;
    for (const [field, type] of random.sample(proofs, random.pick(this.#tuning.fields))) {
      const value = (random.pick([true, false]) ? others(field) : undefined) ?? this.#other(type, field, lie[field]);
      if (value !== undefined) lie = { ...lie, ...(lie[field] !== null && this.#following(lie, field, value)), [field]: value };
    }
    return lie === claim ? claim : this.#rehashed(lie);
  }

  #changedRecord<T extends Fields>(truth: T, declared: ReadonlyMap<string, FieldType>): T {
    const random = this.#random;
    const { viewField, seqField } = this.#setting;
    const rival = random.chance(this.#tuning.otherBatch) ? this.aboutAnotherBatch(truth) : truth;
    if (rival !== truth) return rival;
    const fields = [...declared];
    const claims = fields.filter(([field]) => field !== viewField && field !== seqField);
    const choices = claims.length > 0 && random.chance(this.#tuning.keepPlace) ? claims : fields;
    let lie = truth;
    for (const [field, type] of random.sample(choices, random.pick(this.#tuning.fields))) {
      const value = this.#other(type, field, lie[field]);
      if (value !== undefined) lie = { ...lie, ...this.#following(lie, field, value), [field]: value };
    }
    return this.#rehashed(lie);
  }

  /** The protocol might fail to check a hash. If it does check, the forger learns the right one from it (hashes.ts). */
  #rehashed<T extends Fields>(lie: T): T {
    return this.#random.chance(this.#tuning.keepHash) ? lie : rehashed(this.#setting, lie);
  }

  #other(type: FieldType, field: string, truth: unknown): unknown {
    const goesInside = typeof truth === "object" && this.#random.chance(this.#tuning.inside);
    const changed = goesInside ? this.#changedInside(withoutNull(type), field, truth) : null;
    return changed ?? this.#sources.inventor.value(type, field, truth);
  }

  #changedInside(type: FieldType, field: string, truth: unknown): unknown {
    if (truth instanceof Certificate) return this.#sources.certificates.insteadOf(truth);
    if (type.is === "record" && isPlain(truth)) return this.#changedRecord(truth, type.fields);
    if (type.is !== "list" || !Array.isArray(truth) || truth.length === 0) return null;
    const place = this.#random.below(truth.length);
    return truth.with(place, this.#other(type.of, field, truth[place]) ?? truth[0]);
  }

  /** Wherever the message names one batch outside of its certificates, it names another one. */
  aboutAnotherBatch<T extends Fields>(truth: T, wanted?: Batch): T {
    const { batches } = this.#setting;
    const text = textOf(truth);
    const before = this.#random.pick(batches.filter(({ digest }) => text.includes(digest)));
    if (before === undefined) return truth;
    const after = wanted ?? this.#random.pick(without(batches, before));
    const swapped = (value: unknown): unknown => {
      if (value === before || value === before.digest) return value === before ? after : after.digest;
      if (Array.isArray(value)) return value.map(swapped);
      if (!isPlain(value)) return value;
      const fields = Object.entries(value).map(([field, part]) => [field, swapped(part)] as const);
      return fields.every(([field, part]) => part === value[field]) ? value : this.#rehashed(Object.fromEntries(fields));
    };
    return swapped(truth) as T;
  }

  /**
   * Often, the fields that agreed with the old value change along with it. Not always, because the protocol might fail
   * to compare them.
   */
  #following(message: Fields, field: string, value: unknown): Fields {
    const random = this.#random;
    const { batches, seqField } = this.#setting;
    const following: Record<string, unknown> = {};
    const { alone, followNull } = this.#tuning;
    if (random.chance(alone)) return following;
    const before: unknown = message[field];
    const digestOf = (part: unknown) => (isObject(part) ? (part as Fields)["digest"] : part) ?? null;
    const subject = digestOf(message["batch"] ?? message["digest"]);
    const hasAgreed = before === null ? random.chance(followNull) : digestOf(before) === subject;
    const isAboutBatch = field === "digest" || value === null || value instanceof Batch || (isObject(value) && "digest" in value);
    if (isAboutBatch && hasAgreed && (value !== null || random.chance(followNull))) {
      if ("digest" in message) following["digest"] = digestOf(value);
      if ("batch" in message) following["batch"] = batches.find(({ digest }) => digest === digestOf(value)) ?? null;
    }
    // In a chain, a block's number follows from that of its parent's certificate.
    const seqOf = (part: unknown) => Number((part instanceof Certificate && part[seqField]) || 0);
    const isNext = message[seqField] === seqOf(before) + 1 && (before !== null || random.chance(followNull));
    if (isNext && (value instanceof Certificate || before instanceof Certificate)) following[seqField] = seqOf(value) + 1;
    else if (seqField in message && message[seqField] === seqOf(before) && seqOf(value) > 0 && random.chance(followNull))
      following[seqField] = seqOf(value);
    return before instanceof Certificate ? { ...this.#namesOfParent(message, before, value), ...following } : following;
  }

  /** A block can also name its parent by a hash, and repeat its view. This gives those fields for another parent. */
  #namesOfParent(message: Fields, before: Certificate, after: unknown): Fields {
    const { hashed, viewField, seqField } = this.#setting;
    const parent = after instanceof Certificate ? after : null;
    const names: Record<string, unknown> = {};
    for (const [field, value] of Object.entries(message)) {
      if (field === viewField || field === seqField) continue;
      if (value === before[viewField]) names[field] = parent?.[viewField] ?? 0;
      const repeated = typeof value === "string" ? Object.keys(before).find((name) => before[name] === value) : undefined;
      if (repeated !== undefined && hashed.has(value as string)) names[field] = parent?.[repeated] ?? null;
      const header = typeof value === "string" ? hashed.get(value) : undefined;
      if (isObject(header) && areAlike(Object.keys(header), header, before))
        names[field] = parent && this.#setting.hash(mapFields(header, (_, name) => parent[name]));
    }
    return names;
  }
}
