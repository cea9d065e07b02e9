import type { Tally } from "@bft/core";
import { Batch } from "@bft/core/pbft";
import type { CustomProtocol } from "@bft/core/protocols";

export type Replica = Parameters<CustomProtocol["start"]>[0];
export type Message = Parameters<Replica["tell"]>[0];
export type Fields = Readonly<Record<string, unknown>>;

/** What a vote is for. */
export interface Ballot {
  /** Votes with the same key count together. */
  readonly key: string;
  /** The same for rivals: the kind of vote, the view and the number. */
  readonly phase: string;
  readonly message: Message;
  readonly kind: string;
  readonly view: number;
  readonly seq: number;
  readonly batch: string;
  /** In a chain: the batches of the blocks before it, as far as its hash shows them. Index 0 has number 1. */
  readonly ancestors: readonly (string | undefined)[];
  readonly needed: number;
  /** Whether the leader's proposal counts as its vote. */
  readonly isForBackups: boolean;
}

/** A message and its signer. It has no bytes and no signature until a script needs them (script.ts). */
export class Envelope {
  readonly from: number;
  readonly message: Message;
  /** The view that the message names, or else the view in which it was sent. */
  readonly view: number;
  /** The view and the number that the message names, if any. */
  readonly namedView: unknown;
  readonly seq: unknown;
  /** Whether replicas accept the message, once one has been asked. They all give the same answer. */
  isAccepted: boolean | null = null;
  /** The result of `ballotOf`, once it is known. */
  ballot: Ballot | null | undefined;
  /** The result of `votesIn`, once it is known. */
  votes: readonly Envelope[] | undefined;
  /** The step in which a correct replica has sent it. */
  cause: object | null = null;
  #parts: readonly (Batch | Certificate)[] | null = null;
  #content: string | null = null;
  #gist: string | null = null;

  constructor(from: number, message: Message, sentIn: number, namedView: unknown, seq: unknown) {
    this.from = from;
    this.seq = seq;
    this.message = message;
    this.namedView = namedView;
    this.view = typeof namedView === "number" ? namedView : sentIn;
  }

  /** The outermost batches and certificates in the message. */
  get parts(): readonly (Batch | Certificate)[] {
    this.#parts ??= partsIn(this.message);
    return this.#parts;
  }

  /** The same text for messages that differ only in the signers of their certificates. */
  get content(): string {
    this.#content ??= `${this.from} ${this.gist}`;
    return this.#content;
  }

  /** The same without the sender. */
  get gist(): string {
    this.#gist ??= textOf(this.message);
    return this.#gist;
  }
}

/** An envelope that was sent. `to` is null for all replicas. `author` is the sender. */
export type Post = Readonly<{ envelope: Envelope; to: number | null; author: number }>;

export class Certificate {
  readonly [field: string]: unknown;
  readonly votes: readonly Envelope[];
  readonly #tally: Tally;

  constructor(tally: Tally, fields: Fields, votes: readonly Envelope[]) {
    for (const field of tally.same) (this as Record<string, unknown>)[field] = fields[field];
    this.votes = votes;
    this.#tally = tally;
  }

  static tallyOf(certificate: Certificate): Tally {
    return certificate.#tally;
  }
}

/** Compares lists and objects by their parts, but batches and certificates by their identity. */
export function areEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (!isPlain(a) || !isPlain(b)) return false;
  for (const field in a) if (!areEqual(a[field], b[field])) return false;
  for (const field in b) if (!(field in a)) return false;
  return true;
}

/** Whether the value is a list or an object, but no batch or certificate. */
export function isPlain(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !(value instanceof Batch) && !(value instanceof Certificate);
}

/** Leaves out the votes of certificates. */
export function textOf(value: unknown): string {
  if (typeof value !== "object" || value === null) return typeof value === "string" ? `"${value}"` : String(value);
  if (value instanceof Batch) return `batch ${value.digest}`;
  const isCertificate = value instanceof Certificate;
  let text = isCertificate ? Certificate.tallyOf(value).name : "";
  for (const field in value) if (!isCertificate || field !== "votes") text += `${field}:${textOf((value as Fields)[field])},`;
  return Array.isArray(value) ? `[${text}]` : `{${text}}`;
}

/** A copy in which `change` has replaced each outermost certificate. */
export function withCertificates<T>(value: T, change: (certificate: Certificate) => unknown): T {
  if (value instanceof Certificate) return change(value) as T;
  if (Array.isArray(value)) return value.map((item) => withCertificates(item, change)) as T;
  if (!isPlain(value)) return value;
  const fields = value instanceof Envelope ? { from: value.from, message: value.message } : value;
  return Object.fromEntries(Object.entries(fields).map(([field, part]) => [field, withCertificates(part, change)])) as T;
}

/** The outermost batches and certificates in a value. */
export function partsIn(value: unknown, found: (Batch | Certificate)[] = []): readonly (Batch | Certificate)[] {
  if (typeof value !== "object" || value === null) return found;
  if (Array.isArray(value)) for (const item of value) partsIn(item, found);
  else if (value instanceof Batch || value instanceof Certificate) found.push(value);
  else for (const field in value) partsIn((value as Fields)[field], found);
  return found;
}

/** The votes in the message's outermost certificates. */
export function votesIn(envelope: Envelope): readonly Envelope[] {
  if (envelope.votes === undefined) {
    const votes: Envelope[] = [];
    for (const part of envelope.parts) if (part instanceof Certificate) votes.push(...part.votes);
    envelope.votes = votes;
  }
  return envelope.votes;
}
