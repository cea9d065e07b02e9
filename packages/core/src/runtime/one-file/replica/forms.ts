import { isObject, mapFields } from "../../../base/collections.ts";
import { isNatural } from "../../../base/ids.ts";
import type { Ports } from "../../../base/messages.ts";
import { mostVoters } from "../../../base/stakes.ts";
import { Batch } from "../../replication/batch.ts";
import type { Message } from "../interface.ts";
import { isDigest } from "../json.ts";
import { inOrder, isInOrder, type Mismatch, mismatchIn, type Reading, trimmed } from "../table/check.ts";
import { type Extent, largestMessages, lengthOf, whyTooLarge } from "../table/sizes.ts";
import { type FieldType, isUniform, type MessageTable } from "../table/table.ts";
import type { PackedCertificate, ProtocolMessage } from "./messages.ts";
import { BATCH, CERTIFICATE, Certified, fieldsOf, frozen, withFields } from "./values.ts";

/**
 * Decides whether a message has a form that a correct replica can give it. It checks no signatures.
 * A certificate contains each vote as its signer has encoded it. So every byte that a liar can add to a vote ends up
 * in the messages of correct replicas. Without a table, only padding that no field refers to can be recognized.
 */
export class Forms {
  readonly table: MessageTable | null;
  readonly #extent: Extent;
  readonly #requestsMax: number;
  #certificatesMax: number | null = null;
  readonly #onWire: Reading;
  readonly #inCode: Reading;
  /** The certificates whose votes all have the same bytes, and the kinds of those votes. */
  readonly #uniform = { names: new Set(["stable"]), kinds: new Set<string>() };

  /**
   * @param requestsMax the most requests in a batch
   * @throws RangeError if a declared message might not fit
   */
  constructor(table: MessageTable | null, extent: Extent, requestsMax: number) {
    const tooLarge = table && whyTooLarge(table, extent);
    if (tooLarge !== null) throw new RangeError(tooLarge);
    this.table = table;
    this.#extent = extent;
    this.#requestsMax = requestsMax;
    this.#onWire = { lengthOf: (max) => lengthOf(extent, max), isPart: isReference };
    this.#inCode = { ...this.#onWire, isPart: ({ is }, value) => value instanceof (is === "batch" ? Batch : Certified) };
    for (const tally of extent.tallies) {
      if (table === null || !isUniform(table, tally)) continue;
      this.#uniform.names.add(tally.name);
      this.#uniform.kinds.add(tally.of);
    }
  }

  /** For a message from another replica, or a vote inside one. */
  isWellFormed(own: ProtocolMessage): boolean {
    const { batches, certificates } = own;
    return (
      this.isPlain(own) && batches.every((bytes) => this.isBatchSize(bytes)) && certificates.every((each) => this.#isLean(each))
    );
  }

  /** Whether the signer has added nothing. This doesn't look into the batches and certificates. */
  isPlain(own: ProtocolMessage): boolean {
    const fields = fieldsOf(own);
    if (fields === null || !this.#isAsDeclared(fields) || !isPlainJson(own, fields)) return false;
    const parts = own.batches.length + own.certificates.length;
    // Each reference must find its part later. So if there are as many references as parts, no part is left over.
    return parts === 0 || new Set(own.body.match(REFERENCES)).size === parts;
  }

  /**
   * What counts of a message in a form that an earlier release has accepted (earlier-forms.ts): its declared fields,
   * and the parts that they refer to. Null if a declared field is wrong.
   */
  tidied(own: ProtocolMessage, ports: Pick<Ports, "hash">): ProtocolMessage | null {
    const fields = fieldsOf(own);
    const message = fields && this.#trimmed(fields);
    return message !== null && this.#isAsDeclared(message) ? withFields(own, message, ports) : null;
  }

  /** Trims each message in a value that an earlier release has stored, so that this replica can send it again. */
  withTrimmedMessages(value: unknown): unknown {
    if (this.table === null || value instanceof Batch || value instanceof Certified) return value;
    if (Array.isArray(value)) return frozen(value.map((item) => this.withTrimmedMessages(item)));
    if (!isObject(value)) return value;
    if (this.table.has(value["kind"] as string)) return frozen(this.#trimmed(value as Message));
    return frozen(mapFields(value, (part) => this.withTrimmedMessages(part)));
  }

  #trimmed(message: Message): Message {
    const type = this.table?.get(message.kind);
    return type === undefined ? message : { kind: message.kind, ...(trimmed(type, message) as object) };
  }

  /**
   * Whether such a certificate can stand anywhere in this kind of message.
   * Ask this before reading its votes: it stops a liar that nests certificates under false names.
   */
  canContain(kind: string, certificate: string): boolean {
    const has = (type: FieldType): boolean => {
      if (type.is === "record") return [...type.fields.values()].some(has);
      return "of" in type ? has(type.of) : type.is === "certificate" && type.name === certificate;
    };
    const type = this.table?.get(kind);
    return this.table === null || (type !== undefined && has(type));
  }

  /** The most certificates in a declared message. */
  get certificatesMax(): number {
    const sizes = () => (this.table === null ? [] : [...largestMessages(this.table, this.#extent).values()]);
    this.#certificatesMax ??= Math.max(0, ...sizes().map(({ certificates }) => certificates));
    return this.#certificatesMax;
  }

  isBatchSize({ length }: Uint8Array): boolean {
    return length <= this.#extent.batchBytes;
  }

  isUsualBatch({ bytes, summary }: Batch): boolean {
    return this.isBatchSize(bytes) && summary.requests <= this.#requestsMax;
  }

  #isAsDeclared(fields: Message): boolean {
    if (this.table === null) return true;
    const type = this.table.get(fields.kind);
    if (type === undefined || mismatchIn(type, fields, this.#onWire) !== null) return false;
    return !this.#uniform.kinds.has(fields.kind) || isInOrder(type, fields);
  }

  /** True if the certificate has no payload or vote that it doesn't need. */
  #isLean({ name, payloads, votes }: PackedCertificate): boolean {
    if (this.#uniform.names.has(name) && payloads.length > 1) return false;
    if (new Set(votes.map(({ payload }) => payload)).size !== payloads.length) return false;
    const tally = this.#extent.tallies.find((each) => each.name === name);
    if (this.table === null || name === "stable") return true;
    return tally?.stakes === undefined ? votes.length === tally?.needed : votes.length <= mostVoters(tally, tally.needed);
  }

  /** For a message of this replica's own code. Null if it is as declared. */
  mismatchIn(message: Message): Mismatch | null {
    if (this.table === null) return null;
    const type = this.table.get(message.kind);
    return type === undefined ? { path: "", what: "is no declared kind of message" } : mismatchIn(type, message, this.#inCode);
  }

  inOrder(message: Message): Message {
    return inOrder(this.table?.get(message.kind), message);
  }
}

/** `unpack` checks later that the part exists, and that a certificate has the name of its field. */
function isReference({ is }: Parameters<Reading["isPart"]>[0], value: unknown): boolean {
  if (!isObject(value) || Object.keys(value).length !== 1) return false;
  return is === "batch" ? isDigest(value[BATCH]) : isNatural(value[CERTIFICATE]);
}

/** In plain JSON, no text contains this, because its quotes would be escaped. */
const REFERENCES = /\{"\((?:batch|certificate)\)":(?:"[0-9a-f]{64}"|\d+)\}/g;

/** True if the body has no spaces, repeated fields or needless escapes. */
function isPlainJson({ body }: ProtocolMessage, fields: Message): boolean {
  try {
    return JSON.stringify({ ...fields, kind: undefined }) === body;
  } catch {
    // The body is nested too deeply.
    return false;
  }
}
