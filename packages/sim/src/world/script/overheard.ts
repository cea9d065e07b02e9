import {
  ascending,
  getOrCreate,
  mapFields,
  messageIdOf,
  type Principal,
  type Protocol,
  principalName,
  type Signed,
  toHex,
} from "@bft/core";
import { Batch } from "@bft/core/pbft";
import { NAME, nameIn, type SentWording, type Wording } from "../../plan/wording.ts";
import { Content, contentOf, type Fields, isRecord, mapParts, Votes } from "./content.ts";
import { keyOf, leavesIn, Names } from "./names.ts";

/** All messages of a run, and the votes inside them. Puts a message into words, and finds it again by these words. */
export class Overheard {
  readonly names: Names;
  readonly #protocol: Protocol;
  readonly #isLiar: (signer: Principal) => boolean;
  readonly #ids = new Set<string>();
  /** By signer and kind, in the order in which they were first seen. */
  readonly #contents = new Map<string, Content[]>();
  /** The latest message of each kind from a correct replica. */
  readonly examples = new Map<string, Fields>();

  constructor(protocol: Protocol, isLiar: (signer: Principal) => boolean) {
    this.#protocol = protocol;
    this.#isLiar = isLiar;
    this.names = new Names(protocol);
  }

  add(signed: Signed): void {
    this.#add(contentOf(this.#protocol, signed));
  }

  #add(content: Content): void {
    const { signed, kind, fields } = content;
    if (this.#ids.has(messageIdOf(signed))) return;
    this.#ids.add(messageIdOf(signed));
    for (const [, part] of leavesIn(fields)) {
      if (part instanceof Content) this.#add(part);
      if (part instanceof Votes) for (const vote of part.all) this.#add(vote);
    }
    this.#from(signed.signer, kind).push(content);
    this.names.add(content);
    if (signed.signer.role === "replica" && !this.#isLiar(signed.signer)) this.examples.set(kind, fields);
  }

  #from(signer: Principal, kind: string): Content[] {
    return getOrCreate(this.#contents, `${principalName(signer)} ${kind}`, () => []);
  }

  find({ signer, kind, fields, nth }: SentWording): Content | undefined {
    return this.#from(signer, kind).filter((each) => this.#fits(fields, each.fields))[nth - 1];
  }

  /** Ignores the fields that only one side has, because the protocol has added or removed them. */
  #fits(worded: unknown, value: unknown): boolean {
    const name = nameIn(worded);
    if (name !== null) return keyOf(value) !== null && keyOf(value) === keyOf(this.names.valueNamed(name));
    if (Array.isArray(worded))
      return Array.isArray(value) && value.length === worded.length && worded.every((item, i) => this.#fits(item, value[i]));
    if (!isRecord(worded)) return worded === value;
    if (value instanceof Votes) return this.#fitsVotes(worded, value);
    const fields = outlineOf(value);
    if (!isRecord(fields)) return false;
    return Object.keys(worded).every((field) => !Object.hasOwn(fields, field) || this.#fits(worded[field], fields[field]));
  }

  /** A line can name the signers of a certificate, some of its votes, and fields that all of its votes have. */
  #fitsVotes({ $from, $votes = [], ...common }: Fields, votes: Votes): boolean {
    const signers = Array.isArray($from) ? ascending($from.filter((id) => typeof id === "number")) : $from;
    return (
      (signers === undefined || this.#fits({ $from: signers }, outlineOf(votes))) &&
      [$votes].flat().every((worded) => votes.all.some((vote) => this.#fits(worded, vote))) &&
      votes.all.every((vote) => this.#fits(common, vote))
    );
  }

  /** Enough words to find a message again. */
  sentWordingOf({ signed, kind, fields: all }: Content): SentWording {
    const worded = (value: unknown): unknown => this.#named(value) ?? mapParts(outlineOf(value), worded);
    const fields = mapFields(signed.kind === "request" ? { operations: all["operations"] } : all, worded);
    const alike = this.#from(signed.signer, kind).filter((each) => this.#fits(fields, each.fields));
    const index = alike.findIndex((each) => messageIdOf(each.signed) === messageIdOf(signed));
    return { signer: signed.signer, kind, fields, nth: Math.max(0, index) + 1 };
  }

  /** Enough words for a liar to sign the message again (forger.ts). */
  lieWordingOf({ kind, fields }: Content): Wording {
    const worded = (value: unknown): unknown => {
      if (value instanceof Votes) return { $votes: value.all.map(worded) };
      if (value instanceof Uint8Array) return { $bytes: toHex(value) };
      if (value instanceof Batch) return this.#named(value) ?? { $bytes: toHex(value.bytes) };
      if (!(value instanceof Content)) return this.#named(value) ?? mapParts(value, worded);
      const { signer } = value.signed;
      const inner = this.#isLiar(signer) ? { ...this.lieWordingOf(value), nth: 1 } : this.sentWordingOf(value);
      return { $kind: inner.kind, $from: signer.id, ...(inner.nth > 1 && { $number: inner.nth }), ...inner.fields };
    };
    return { kind, fields: mapFields(fields, worded) };
  }

  #named(value: unknown): Fields | null {
    const name = this.names.nameFor(value);
    return name === undefined ? null : { [NAME]: name };
  }
}

/** The paths of the fields that a line names, and that the value doesn't have. */
export function unknownFields(worded: unknown, value: unknown, path: string): readonly string[] {
  if (Array.isArray(worded) && Array.isArray(value)) return worded.flatMap((item, i) => unknownFields(item, value[i], path));
  const fields = value instanceof Votes ? { ...value.all[0]?.fields, $votes: value.all } : outlineOf(value);
  if (!isRecord(worded) || !isRecord(fields)) return [];
  return Object.entries(worded).flatMap(([field, part]) => {
    if (Object.hasOwn(fields, field)) return unknownFields(part, Reflect.get(fields, field), `${path}.${field}`);
    return field.startsWith("$") ? [] : `${path}.${field}`;
  });
}

/** What a line says about a part of a message that it only has to recognise. */
function outlineOf(value: unknown): unknown {
  if (value instanceof Votes) return { $from: value.all.map(({ signed }) => signed.signer.id).sort((a, b) => a - b) };
  if (value instanceof Content) return { $kind: value.kind, $from: value.signed.signer.id, ...value.fields };
  return value instanceof Uint8Array || value instanceof Batch ? {} : value;
}
