import { getOrCreate, mapFields } from "../../../base/collections.ts";
import { mostVoters, type Staked } from "../../../base/stakes.ts";
import { PAYLOAD_BYTES_MAX } from "../../../base/wire/link-limits.ts";
import { type FieldType, isUniform, type ListMax, type MessageTable, type SimpleType, TEXT_MAX } from "./table.ts";

/** What one message of a protocol can hold on the wire (replica/messages.ts). */
export const MESSAGE_LIMITS = {
  bytes: PAYLOAD_BYTES_MAX,
  body: 1 << 20,
  batches: 1024,
  certificates: 1024,
  items: 100_000,
} as const;

/**
 * The most that a value can need of each limit.
 * `body` counts the characters of its JSON, `bytes` also its batches and certificates, and `items` the values in its
 * CBOR.
 */
export type Size = Readonly<Record<keyof typeof MESSAGE_LIMITS, number>>;

/** A cluster, as far as it decides the sizes. */
export interface Extent {
  readonly replicas: number;
  /** The number of sequence numbers between `low` and `high`. */
  readonly window: number;
  readonly batchBytes: number;
  /** For each certificate: its votes, and how many of them it has. */
  readonly tallies: readonly Readonly<Staked & { name: string; of: string; same: readonly string[]; needed: number }>[];
}

export function lengthOf({ replicas, window }: Pick<Extent, "replicas" | "window">, max: ListMax): number {
  if (max === "replicas") return replicas;
  return max === "window" ? window : max;
}

/** The longest JSON of each type. A character can become an escape of six. */
const JSON_LENGTHS: Readonly<Record<SimpleType, number>> = {
  number: 16,
  integer: 17,
  boolean: 5,
  digest: 66,
  text: 6 * TEXT_MAX + 2,
};
/** `{"(batch)":"<digest>"}` and `{"(certificate)":1023}`. */
const REFERENCE_LENGTHS = { batch: 78, certificate: 22 };
/** The most that CBOR adds. A `vote` is a signer, an index and a signature, and a `checkpoint` is a whole payload. */
const BYTES = { message: 24, certificate: 9, part: 5, vote: 71, checkpoint: 48 };
const ITEMS = { message: 7, certificate: 4, vote: 4 };

const NOTHING: Size = { bytes: 0, body: 0, batches: 0, certificates: 0, items: 0 };
const json = (length: number): Size => ({ ...NOTHING, bytes: length, body: length });
const plus = (a: Size, b: Partial<Size>, times = 1): Size =>
  mapFields(a, (own, name) => own + times * (b[name as keyof Size] ?? 0)) as Size;

/**
 * The largest message of each kind that passes the check, whoever sends it.
 * @throws RangeError if a kind can contain itself
 */
export function largestMessages(table: MessageTable, extent: Extent): ReadonlyMap<string, Size> {
  const sizes = new Map<string, Size>();

  /** @param outer the kinds of the messages that contain this one */
  function ofKind(kind: string, outer: readonly string[]): Size {
    if (outer.includes(kind))
      throw new RangeError(`the message "${kind}" can contain a certificate of such messages, so its size has no limit`);
    const frame = { bytes: BYTES.message + kind.length, items: ITEMS.message };
    return getOrCreate(sizes, kind, () => plus(ofType(table.get(kind) as FieldType, [...outer, kind]), frame));
  }

  function ofType(type: FieldType, outer: readonly string[]): Size {
    switch (type.is) {
      case "simple":
        return json(JSON_LENGTHS[type.name]);
      case "nullable":
        // No type is shorter than `null`, except for lists and records that are always empty.
        return plus(ofType(type.of, outer), json(type.of.is === "list" || type.of.is === "record" ? 2 : 0));
      case "batch":
        return plus(json(REFERENCE_LENGTHS.batch), { bytes: BYTES.part + extent.batchBytes, batches: 1, items: 1 });
      case "list":
        return plus(json(2), plus(ofType(type.of, outer), json(1)), lengthOf(extent, type.max));
      case "record":
        return [...type.fields].reduce((size, [name, of]) => plus(plus(size, json(name.length + 4)), ofType(of, outer)), json(2));
      case "certificate":
        return plus(json(REFERENCE_LENGTHS.certificate), ofCertificate(type.name, outer));
    }
  }

  /** The votes' own parts count only as bytes, because each vote is encoded on its own. */
  function ofCertificate(name: string, outer: readonly string[]): Partial<Size> {
    const tally = name === "stable" ? undefined : extent.tallies.find((each) => each.name === name);
    const votes = tally === undefined ? extent.replicas : mostVoters(tally, tally.needed);
    const payloads = tally === undefined || isUniform(table, tally) ? 1 : votes;
    const payload = BYTES.part + (tally === undefined ? BYTES.checkpoint : ofKind(tally.of, outer).bytes);
    const bytes = BYTES.certificate + name.length + payloads * payload + votes * BYTES.vote;
    return { bytes, certificates: 1, items: ITEMS.certificate + payloads + votes * ITEMS.vote };
  }

  return new Map([...table.keys()].map((kind) => [kind, ofKind(kind, [])]));
}

const UNITS: Readonly<Record<keyof Size, string>> = {
  bytes: "bytes",
  body: "characters of JSON",
  batches: "batches",
  certificates: "certificates",
  items: "encoded values",
};

/** Null if every message fits. @throws RangeError as `largestMessages` does */
export function whyTooLarge(table: MessageTable, extent: Extent): string | null {
  for (const [kind, size] of largestMessages(table, extent))
    for (const [limit, unit] of Object.entries(UNITS) as [keyof Size, string][]) {
      if (size[limit] <= MESSAGE_LIMITS[limit]) continue;
      const amounts = `${grouped(size[limit])} ${unit}, but there is room for ${grouped(MESSAGE_LIMITS[limit])}`;
      return `with ${extent.replicas} replicas, a message "${kind}" can have ${amounts}; shorten its lists, or name batches by their digests`;
    }
  return null;
}

function grouped(amount: number): string {
  return String(amount).replace(/\B(?=(\d{3})+$)/g, ",");
}
