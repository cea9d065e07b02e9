import { blockOf, getOrCreate, groupBy, linkedKindsOf, mismatchIn, type Protocol, type Request, type Signed } from "@bft/core";
import { Batch, claimOf, makeBatch } from "@bft/core/pbft";
import type { Wording } from "../../plan/wording.ts";
import { type Content, type Fields, hash, isRecord, ownMessageOf } from "./content.ts";

const OPERATIONS_SHOWN = 40;
const LENGTH_MAX = 250;
const DESCRIPTION = /^((?:\S+ (?:in|of) )?\S+)((?: \w+ -?\d+)*) (from \d+)(?: #(\d+))?$/;

export function isHash(value: unknown): value is string {
  return typeof value === "string" && /^[0-9a-f]{64}$/.test(value);
}

/**
 * Names the batches, hashes and links of one run by where they come from, such as `id of header round 3 from 1`.
 * A new field changes a block's hash, but not its name. Transcripts contain these names, so they must not change.
 */
export class Names {
  readonly #protocol: Protocol;
  readonly #blockKinds: ReadonlySet<string>;
  readonly #values = new Map<string, unknown>();
  /** The first name of each value, by its key. */
  readonly #names = new Map<string, string>();
  /** The keys of the different values that have the same origin. */
  readonly #rivals = new Map<string, string[]>();
  /** The values from messages, each with its message, by names without numbers, such as `id in block from 1`. */
  readonly #sources = new Map<string, { readonly fields: Fields; readonly value: unknown }[]>();

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
    this.#blockKinds = linkedKindsOf(protocol.plain?.table ?? null);
    this.#addBatch(makeBatch([], { hash }));
  }

  valueNamed(name: string): unknown {
    return this.#values.get(name) ?? this.#valueDescribed(name);
  }

  /** People can pick a message by any of its numbers, in any order. */
  #valueDescribed(name: string): unknown {
    const [, start, numbers = "", sender, nth = 1] = (name.length <= LENGTH_MAX && DESCRIPTION.exec(name)) || [];
    const { view, seq } = this.#protocol.words;
    const ownWords = new Map(Object.entries({ view, seq }));
    const wanted = [...numbers.matchAll(/ (\w+) (\S+)/g)];
    const fitting = (this.#sources.get(`${start} ${sender}`) ?? []).filter(({ fields }) =>
      wanted.every(([, field = "", number]) => (fields[field] ?? fields[ownWords.get(field) ?? field]) === Number(number)),
    );
    return [...groupBy(fitting, ({ value }) => keyOf(value)).values()][Number(nth) - 1]?.[0].value;
  }

  nameFor(value: unknown): string | undefined {
    return this.#names.get(keyOf(value) ?? "");
  }

  add(content: Content): void {
    const { signed, fields } = content;
    if (signed.kind === "request") return this.#addBatch(makeBatch([claimOf(signed as Signed<Request>)], { hash }));
    this.addBlock(content);
    const leaves = leavesIn(fields);
    for (const [, value] of leaves) if (value instanceof Batch) this.#addBatch(value);
    for (const [path, value] of leaves) if (isHash(value)) this.#addFrom(content, `${path} in `, value);
  }

  /** Does nothing unless the message is a block of a DAG. */
  addBlock(content: Content): void {
    const { signed, kind, fields } = content;
    const table = this.#protocol.plain?.table;
    const type = table?.get(kind);
    if (!table || type === undefined || !this.#blockKinds.has(kind)) return;
    const message = ownMessageOf(this.#protocol, kind, fields);
    if (mismatchIn(type, message, { lengthOf: () => Number.POSITIVE_INFINITY, isPart: () => true }) !== null) return;
    const { link } = blockOf(table, Number(fields["$epoch"] ?? 0), signed.signer.id, message, hash);
    this.#addFrom(content, "", link);
    this.#addFrom(content, "id of ", link.id);
  }

  #addFrom(content: Content, prefix: string, value: unknown): void {
    const { signed, kind, fields } = content;
    this.#add(prefix + subjectOf(content, signed.signer.id), value);
    getOrCreate(this.#sources, `${prefix}${kind} from ${signed.signer.id}`, () => []).push({ fields, value });
  }

  #addBatch(batch: Batch): void {
    const text = batchText(batch);
    this.#add(`batch of ${text}`, batch);
    this.#add(`digest of ${text}`, batch.digest);
  }

  #add(origin: string, value: unknown): void {
    const plain = origin.slice(0, LENGTH_MAX).replace(/[^ -~]|[<>"#]/g, "?");
    const key = keyOf(value) ?? "";
    const rivals = getOrCreate(this.#rivals, plain, () => []);
    if (rivals.includes(key)) return;
    const nth = rivals.push(key);
    const name = nth === 1 ? plain : `${plain} #${nth}`;
    this.#values.set(name, value);
    if (!this.#names.has(key)) this.#names.set(key, name);
  }
}

/** The end of a batch's name, such as `set x a`. */
export function batchText({ commands }: Batch): string {
  return (
    commands
      .flatMap(({ operations }) => operations)
      .join("; ")
      .slice(0, OPERATIONS_SHOWN) || "nothing"
  );
}

/** The same for equal batches, hashes or links. Null for all other values. */
export function keyOf(value: unknown): string | null {
  if (value instanceof Batch) return `batch ${value.digest}`;
  if (!isRecord(value)) return isHash(value) ? value : null;
  const { round, from, id, ...rest } = value;
  const isLink = typeof round === "number" && typeof from === "number" && isHash(id) && Object.keys(rest).length === 0;
  return isLink ? `link ${round} ${from} ${id}` : null;
}

/** The parts that are neither lists nor plain objects, each with a path such as `lock.digest`. */
export function leavesIn(value: unknown, path = ""): readonly (readonly [path: string, value: unknown])[] {
  if (!Array.isArray(value) && !isRecord(value)) return [[path, value]];
  return Object.entries(value).flatMap(([field, part]) => leavesIn(part, path === "" ? field : `${path}.${field}`));
}

/** For example `vote seq 1 view 0 from 2`. */
export function subjectOf({ kind, fields }: Wording, signer: number): string {
  const place = ["seq", "height", "view", "round"].filter((name) => typeof fields[name] === "number");
  return [kind, ...place.map((name) => `${name} ${fields[name]}`), `from ${signer}`].join(" ");
}
